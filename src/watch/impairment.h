/*
 * Decides whether this proxy serves users worse than another one, and must therefore
 * leave the virtual IP to it. As in CARP, the proxies are compared: a defect that all
 * share, or a probe that is wrong everywhere, moves nothing, and neither does silence.
 *
 * A proxy is *sound* when it has had no defect for a while. It becomes *impaired* when
 * a defect has lasted while another proxy is sound. An impaired holder asks for relief,
 * waits until the backups that are not sound have withdrawn, and then yields. A proxy
 * that has withdrawn becomes a candidate again if nobody takes the address.
 *
 * The functions are pure, so that tests/model can search their states. Times are the
 * watcher's seconds, of which none passes while its machine is frozen.
 */
#ifndef CMONHA_WATCH_IMPAIRMENT_H
#define CMONHA_WATCH_IMPAIRMENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum defect {
	DEFECT_NONE,
	DEFECT_NO_DATA,
	DEFECT_BROKEN_PATH,
	DEFECT_NO_ROUTE,
	DEFECT_UNREACHABLE,
};

/* A proxy reports these bits to the others. They are part of heartbeat.h's format. */
enum standing {
	STANDING_SOUND = 1 << 0,
	STANDING_ACTIVE = 1 << 1,
	STANDING_CANDIDATE = 1 << 2, /* the proxy would take the address */
	STANDING_WANTS_RELIEF = 1 << 3,
	STANDING_DEFECTIVE = 1 << 4, /* it has a defect at present, however brief */
};

/* The model uses shorter times, which keep the number of its states small. */
struct impairment_times {
	int patience; /* how long a defect, or its absence, must last to count */
	/* That time doubles at most this often for a proxy that yields repeatedly. */
	int doublings;
	int memory; /* time without a defect until earlier moves are forgotten */
};
extern const struct impairment_times impairment_usual_times;

struct impairment_facts {
	enum defect defect;
	bool is_excused; /* an apply is under way, or HAProxy has not answered */
	bool may_yield;  /* the cluster file allows yielding */
	bool is_active;
	bool is_isolated;     /* nothing is heard of any other node */
	bool is_held;         /* another node is known to have the address */
	bool would_preempt;   /* this node would take the address from that node */
	const uint8_t *peers; /* each peer's standing; 0 if it is silent */
	size_t peer_count;
};

/* This structure starts zeroed. */
struct impairment {
	enum defect defect; /* the last defect is kept while the proxy is impaired */
	int16_t bad, good;  /* seconds in a row with and without a defect */
	int16_t pause;      /* time until it may yield again for the same defect */
	uint8_t moves;      /* how often it has moved the address lately */
	uint8_t vacancy;    /* seconds without a holder since it withdrew */
	bool is_impaired, is_sound;
	bool wants_relief;
	/*
	 * The proxy stays active, but must not draw users from a holder that it cannot
	 * hear.
	 */
	bool is_muted;
	bool withdraws; /* the result: it may not hold the address */
};

/* Call this once a second. */
void impairment_tick(struct impairment *impairment,
    const struct impairment_facts *facts, const struct impairment_times *times);

/* `is_ready` means that nothing else keeps the proxy from taking the address. */
uint8_t
impairment_standing(const struct impairment *impairment, bool is_active, bool is_ready);

/* Returns why the proxy withdraws, as a constant string, or NULL if it does not. */
const char *impairment_reason(const struct impairment *impairment);

/* These return the words for a finding. */
const char *defect_sentence(enum defect defect);
const char *defect_remedy(enum defect defect);

#endif
