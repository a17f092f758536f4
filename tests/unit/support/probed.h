/*
 * A probe whose own controller leads, with or without two followers, and its rounds.
 *
 *	tcase_add_checked_fixture(cases, begin_with_peers, end_probe);
 */
#ifndef CMONHA_UNIT_PROBED_H
#define CMONHA_UNIT_PROBED_H

#include "role/probe.h"
#include "fake_cmon.h"

#define PEERS_MAX 2
#define ROUND_MS  750

extern struct fake_cmon own, others[PEERS_MAX];
extern struct config *config;
extern struct probe *probe;
extern struct verdict verdict; /* of the last round */

void begin_alone(void);
void begin_with_peers(void);
void end_probe(void);
/* Sets up only the controllers and `config`, for a test that makes its own probe. */
void begin_controllers(size_t peers);
void end_controllers(void);

struct endpoint endpoint_of(const struct fake_cmon *fake);

/*
 * These return how many milliseconds the round took. A round may leave pings open;
 * those that nothing delays have ended on return, whichever controller has replied
 * first.
 */
int run_round_for(int milliseconds);
int run_round(void);
/* Runs a round when the last verdict has expired, as a resident check does. */
void run_next_round(void);

/* The test fails unless that is the verdict. */
void expect(enum role role, enum reason reason);

#endif
