/* How the agent of agent.h is started, for those who run it or name it in advice. */
#ifndef CMONHA_REMOTE_AGENT_COMMAND_H
#define CMONHA_REMOTE_AGENT_COMMAND_H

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

#endif
