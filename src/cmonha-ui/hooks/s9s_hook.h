/* cmonha-ui-s9s.service: runs s9s as root for as long as this node's check needs it. */
#ifndef CMONHA_HOOKS_S9S_HOOK_H
#define CMONHA_HOOKS_S9S_HOOK_H

#include "deploy/machine.h"

int hook_s9s(const struct machine *machine);

#endif
