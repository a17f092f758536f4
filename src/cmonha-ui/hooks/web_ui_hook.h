/* The hook that follows a change of ccmgr's file. It returns an exit status. */
#ifndef CMONHA_HOOKS_WEB_UI_HOOK_H
#define CMONHA_HOOKS_WEB_UI_HOOK_H

#include "deploy/machine.h"

int hook_ui_changed(const struct machine *machine);

#endif
