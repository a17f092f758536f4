/*
 * The files by which keepalived, its unit, HAProxy's unit and the watcher exchange what
 * they know: /run/keepalived-cmonha-ui. Every function takes the directory `root` that
 * all paths are below; "" is this machine.
 */
#ifndef CMONHA_VRRP_VRRP_DIRECTORY_H
#define CMONHA_VRRP_VRRP_DIRECTORY_H

#include <stdbool.h>

#include "base/paths.h"
#include "vrrp/vrrp_instance.h"

/* keepalived.conf(5), vrrp_notify_fifo: each change of state, in order. */
#define VRRP_FIFO VRRP_DIRECTORY "/transitions"

/*
 * The file that keepalived tracks (track_file with weight 0): whether this node may
 * hold the virtual IP. HAProxy's unit writes it at a start and a stop, and the watcher
 * by what it finds. keepalived notices a change at once. 0, or -1 after a message.
 */
int vrrp_set_fit(const char *root, bool fit);
/* Whether it says so; false if it does not exist. */
bool vrrp_is_fit(const char *root);
/* Makes it if it is missing, and never overwrites what those two have written. */
int vrrp_make_fitness(const char *root);

/*
 * Tells the hook that completes the next handover whether HAProxy stops afterwards.
 * systemd cannot know that if the units are stopped one by one.
 */
void vrrp_set_haproxy_ending(const char *root, bool is_ending);
bool vrrp_is_haproxy_ending(const char *root);

/*
 * Writes the number that keepalived adds to its priority; a missing file counts as 0.
 * Returns 0, or -1 after logging an error.
 */
int vrrp_set_priority_offset(const char *root, int offset);

/*
 * Whether keepalived is to stop repeating its announcements. Returns whether that has
 * changed, in which case it must be reloaded.
 */
bool vrrp_set_muted(const char *root, bool is_muted);

/*
 * Makes the FIFO, mode 0600, if it does not exist; otherwise keepalived would make and
 * remove it at every start and stop. 0, or -1 after a message.
 */
int vrrp_make_fifo(const char *root);

/*
 * The number of the interface (if_nametoindex) that keepalived was started with: it
 * cannot use one that was deleted and made again under the same name. Read: 0 if none
 * was written. Written: 0, or -1 after a message.
 */
int vrrp_set_interface(const char *root, unsigned number);
unsigned vrrp_interface(const char *root);

/*
 * The instance that keepalived runs, which is not that of its file between an apply and
 * the reload: its unit keeps a copy whenever it loads the file.
 * The stamp is another one after each time.
 */
void vrrp_keep_instance(const char *root);
void vrrp_forget_instance(const char *root);
void vrrp_read_instance(const char *root, struct vrrp_instance *instance);
uint64_t vrrp_instance_stamp(const char *root);

#endif
