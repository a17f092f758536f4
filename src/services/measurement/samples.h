/*
 * Turns one node's samples into spans. A sample is a request through the virtual IP,
 * together with what all nodes reported at that moment. It passes if a web UI answers
 * that reaches the leader, and that leader replies. Samples overlap and are judged in
 * their order, each as soon as its fate is known. The functions are pure, and times are
 * those of clock_now().
 *
 * Users' own connections and responses are no evidence, since a scanner's look the
 * same. Requests and responses are padded beyond the MTU, so that they need full-size
 * frames as those of users do.
 */
#ifndef CMONHA_MEASUREMENT_SAMPLES_H
#define CMONHA_MEASUREMENT_SAMPLES_H

#include "cluster/cluster.h"
#include "measurement/node_report.h"

/* A controller that replies within this time was only slow. */
#define SILENCE_MS 11000
/* At most two samples are taken a second, and none waits for longer than SILENCE_MS. */
#define SAMPLES_MAX 32

enum outcome {
	OUTCOME_OPEN,
	OUTCOME_ANSWERED,
	OUTCOME_NOT_CONNECTED,
	OUTCOME_FAILED,
	OUTCOME_VOID, /* the request has only shown that it needs another form */
};

struct sample {
	clock_ms_t sent, ended;
	enum outcome outcome;
	int web_ui; /* the node that has answered; -1: not known */
	bool holds;
	/* samples_note_reports() sets the rest. */
	bool has_reports, is_isolated, finds_holder, has_old_peer, is_restricted;
	bool finds_defect; /* the holder reports one */
	bool
	    is_unchecked; /* the check of the web UI's node does not answer this node */
	enum has_data data; /* DATA_UNKNOWN: the controller of `source` is silent */
	size_t source;
	clock_ms_t replied; /* the last known reply of that controller */
};

/* This structure starts zeroed. The caller sets `is_on_link` and `is_balanced`. */
struct samples {
	struct sample ring[SAMPLES_MAX];
	size_t taken, judged; /* these counters only increase */
	size_t source; /* the last controller with the data, and its last reply */
	clock_ms_t replied;
	/* A request has got through while another node had the virtual IP. */
	bool has_got_through;
	/* The node is in the subnet of the virtual IP, so it should get through. */
	bool is_on_link;
	/*
	 * There is no virtual IP, and each proxy that takes users counts as a holder.
	 */
	bool is_balanced;
	size_t web_ui;           /* the node whose web UI has answered last */
	int silences[NODES_MAX]; /* how many queries in a row each check has missed */
	struct span current;
	struct spans ended; /* the caller collects these spans */
};

/* Returns the place for a new sample, or NULL if too many are undecided. */
struct sample *samples_take(struct samples *samples, clock_ms_t now, bool holds);

/*
 * Gives the newest sample the reports of all `count` nodes, which may also decide
 * earlier ones.
 */
void samples_note_reports(struct samples *samples, const struct node_report *reports,
    size_t count, size_t self);

/* Judges the samples that are ready, and returns whether there were any. */
bool samples_judge(struct samples *samples);

/* Ends the current span, and continues it with another of the same result. */
void samples_cut(struct samples *samples);

#endif
