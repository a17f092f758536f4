/*
 * The history service: measures whether users are served, and keeps the archive. The
 * service runs without privileges, and nothing that serves users or moves the virtual
 * IP reads its results.
 */
#ifndef CMONHA_MEASUREMENT_MEASUREMENT_H
#define CMONHA_MEASUREMENT_MEASUREMENT_H

/*
 * Runs the service, and exits when its program was replaced or this host is no longer a
 * node.
 */
_Noreturn void measurement_run(void);

#endif
