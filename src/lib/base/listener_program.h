/*
 * Which programs listen on a port of this host, by proc(5). Only root sees the programs
 * of others.
 */
#ifndef CMONHA_BASE_LISTENER_PROGRAM_H
#define CMONHA_BASE_LISTENER_PROGRAM_H

#include <stdbool.h>
#include <sys/types.h>

#include "base/address.h"

/* A program's name as the kernel keeps it, proc(5). */
#define LISTENER_NAME_MAX 64

struct listener_program {
	char name[LISTENER_NAME_MAX]; /* as in /proc/PID/comm, which it can change */
	int pid;                      /* the oldest, if several share the socket */
	uid_t user;                   /* who made the socket, as in listener.h */
	/*
	 * Its parent has the socket too, and is the one to judge by: until a child of
	 * systemd runs its program, it has a passing name and all of systemd's sockets.
	 */
	bool inherited;
};

/*
 * The programs whose sockets accept connections to `address`, as listener_accepts()
 * has it. At most `size` different ones are filled in; returns how many. Of sockets
 * whose program is not seen the users are listed, with the name "" and the PID 0.
 */
size_t listener_programs(const struct address *address, int port,
    struct listener_program *programs, size_t size);

#endif
