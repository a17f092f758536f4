/*
 * `apply --cluster` runs this agent on every node, as root, for the whole of its run.
 * The agent greets with {protocol, version, addresses, may_not_execute}, and then
 * answers each request on its standard input with {status, output, messages, …}: an
 * exit status, and what the step has printed to standard output and error. A request
 * names its `step`:
 *
 *	lock    {operator}      nobody else may run the command from now on
 *	export  {dry_run}       replies with this node's `files`, see bundle.h, and with
 *	                        its `lineage` including them, see deploy/lineage.h; a
 *	                        dry run gets `originals`, the digests of placeholders.h
 *	sent    {lineage}       stores the lineage on a host that only sends the files
 *	check   {node, files, lineage, force, dry_run, originals}
 *	                        changes nothing; replies as in dry_run.h, and with the
 *	                        `conflicts` of conflict.h and `knows_stand_ins`
 *	apply                   applies those files; after a failure, replies `undone`
 *	undo, commit
 *	visit   {vip}           follows the commit; replies as in visit.h
 *
 * A request for sudo's password may precede the greeting; see sudo.h. It names no
 * protocol, so a command before 0.9.0 advises installing the same version everywhere.
 *
 * If the input ends or falls silent between apply and commit, the agent undoes the
 * change, as the command does on the other nodes when it loses one.
 */
#ifndef CMONHA_REMOTE_AGENT_H
#define CMONHA_REMOTE_AGENT_H

#include "deploy/machine.h"

/* The agent's command line: fixed, so that sudoers and authorized_keys can name it. */
#define AGENT_PROGRAM "/usr/sbin/cmonha-ui"
#define AGENT_HOOK    "cluster-agent"
#define AGENT_COMMAND AGENT_PROGRAM " hook " AGENT_HOOK

/*
 * The advice to turn an option of sudo off for the agent alone. A Defaults line can
 * name arguments only through an alias, and no alias may be defined twice.
 */
#define AGENT_EXEMPTION(alias, option)                                                 \
	"use visudo there to add the lines \"Cmnd_Alias " alias " = " AGENT_COMMAND    \
	"\" and \"Defaults!" alias " !" option "\""

/* Serves requests until the connection ends, and returns an exit status. */
int agent_run(const struct machine *machine);

#endif
