/*
 * The directories of this package's files; a file has its name where it is used.
 */
#ifndef CMONHA_BASE_PATHS_H
#define CMONHA_BASE_PATHS_H

#define STATE_DIRECTORY  "/var/lib/cmonha-ui"
#define CONFIG_DIRECTORY "/etc/cmonha-ui"
/* The validated copy of the certificate that HAProxy serves. */
#define SERVED_CERTIFICATE CONFIG_DIRECTORY "/haproxy.pem"
#define GENERATIONS        CONFIG_DIRECTORY "/generations"
#define CURRENT_LINK       GENERATIONS "/current"
#define PREVIOUS_LINK      GENERATIONS "/previous"
/* The copies of the administrator's templates that the last apply has used. */
#define TEMPLATES_APPLIED CURRENT_LINK "/templates"
#define UNITS_DIRECTORY   "/etc/systemd/system"
#define RUNTIME_DIRECTORY "/run/cmonha-ui"
#define HAPROXY_CHROOT    RUNTIME_DIRECTORY "/chroot"
/*
 * What keepalived reads and writes: SELinux's policy lets it use files whose path
 * begins with /run/keepalived (keepalived.fc), and no others of /run.
 */
#define VRRP_DIRECTORY "/run/keepalived-cmonha-ui"

/* The user of the health check; the packages create it. */
#define CHECK_USER "cmonha-ui"

#endif
