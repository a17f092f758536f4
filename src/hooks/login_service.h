/*
 * cmonha-ui-login.service, which serves login/shared_login.h to HAProxy.
 */
#ifndef CMONHA_HOOKS_LOGIN_SERVICE_H
#define CMONHA_HOOKS_LOGIN_SERVICE_H

#include "deploy/machine.h"

/* Standard input is the listening socket. Returns only if it is not. */
int login_service_run(const struct machine *machine);

#endif
