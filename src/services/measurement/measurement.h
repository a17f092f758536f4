/*
 * The history service: measures whether users are served, and keeps the archive. It
 * runs without privileges, and nothing that serves users or moves the virtual IP reads
 * its results.
 */
#ifndef CMONHA_MEASUREMENT_MEASUREMENT_H
#define CMONHA_MEASUREMENT_MEASUREMENT_H

/* Exits when the program was replaced, or this host is no longer a node. */
_Noreturn void measurement_run(void);

#endif
