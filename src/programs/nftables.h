/*
 * This package's table in nftables, address.nft. Whoever loads firewall rules may flush
 * it, or put a copy in its place that was saved with other addresses. So what the
 * kernel has is compared with what it had when UNIT_ADDRESS last loaded the file.
 */
#ifndef CMONHA_PROGRAMS_NFTABLES_H
#define CMONHA_PROGRAMS_NFTABLES_H

#include "deploy/machine.h"

/* Whether the table should be there, and is missing or has other rules. */
bool nftables_differs(const struct machine *machine);

/* Has the file loaded again if it does; does not wait for that. */
void nftables_repair(const struct machine *machine);

/* The hook of UNIT_ADDRESS after each load. Returns an exit status. */
int nftables_note_loaded(const struct machine *machine);

#endif
