/*
 * What in xinetd's own file, /etc/xinetd.conf, keeps it from serving the check:
 * settings for all services that the file of one service cannot override. See
 * xinetd.conf(5).
 */
#ifndef CMONHA_PROGRAMS_XINETD_CONF_H
#define CMONHA_PROGRAMS_XINETD_CONF_H

#include "deploy/machine.h"

/*
 * Adds each such line of the file's text to `problems`, as an error; and of the files
 * that it includes, unless `machine` is NULL.
 */
void xinetd_conf_check(const struct machine *machine, const struct text *content,
    struct problems *problems);

#endif
