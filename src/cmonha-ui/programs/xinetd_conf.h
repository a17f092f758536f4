/*
 * Finds settings in /etc/xinetd.conf that keep xinetd from serving the check. They
 * apply to all services, and the file of one service cannot override them. See
 * xinetd.conf(5).
 */
#ifndef CMONHA_PROGRAMS_XINETD_CONF_H
#define CMONHA_PROGRAMS_XINETD_CONF_H

#include "deploy/machine.h"

/*
 * Adds an error to `problems` for each such line in `content`. Included files are
 * checked too, unless `machine` is NULL.
 */
void xinetd_conf_check(const struct machine *machine, const struct text *content,
    struct problems *problems);

#endif
