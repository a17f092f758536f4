/*
 * Finds the rules of a firewall that will not cover a virtual IP which the node is
 * about to get. A site may keep hosts from the web UI, from ssh or from MySQL by rules
 * that name the node's address. Those servers answer at the virtual IP too, where the
 * rules do not apply.
 *
 * The search guesses (own_address.h), so by itself it never stops an apply. A refusal
 * would come during the outage of a migration, would block a rollback or a replaced
 * node, and would leave an unattended installation unconfigured. Only the first `apply
 * --cluster` of a new site stops for it; see remote/remote_apply.c.
 */
#ifndef CMONHA_FIREWALL_NEW_ADDRESS_H
#define CMONHA_FIREWALL_NEW_ADDRESS_H

#include "plan/plan.h"

/*
 * Adds "exposed" for each such rule, if this host has not had one of the cluster's
 * virtual IPs in its applied file. closed_find() then adds none of that kind.
 */
void new_address_find(const struct cluster *cluster, const struct node *self,
    const struct host_facts *facts, json_t *findings);

#endif
