/*
 * Finds out whether SELinux may be the reason for a failure on the host below `root`.
 */
#ifndef CMONHA_HOST_SELINUX_H
#define CMONHA_HOST_SELINUX_H

#include <stdbool.h>

bool selinux_is_enforcing(const char *root);
bool selinux_has_boolean(const char *root, const char *name);

/* Says where to look after a service has failed, if SELinux is enforcing. */
void selinux_explain_failure(const char *root);

#endif
