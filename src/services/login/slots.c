#include "login/slots.h"

#include <fcntl.h>
#include <sys/mman.h>

#include "base/log.h"

/*
 * A slot is a lock on one byte of a file, which the kernel releases however its process
 * ends. Each kind of slot has a range of bytes.
 */
static const struct {
	int first, end;
} ranges[] = {
    [SLOT_RENEWAL] = {0, 50},
    [SLOT_LOGOUT] = {50, 200},
    [SLOT_LATE_LOGOUT] = {200, 250},
};

int
slots_open(void)
{
	int slots = memfd_create("slots", MFD_CLOEXEC);

	return slots < 0 ? log_warn("cannot create a file in memory") : slots;
}

bool
slots_claim(int slots, enum slot_kind kind)
{
	fcntl(slots, F_SETLK, &(struct flock){.l_type = F_UNLCK});
	for (int at = ranges[kind].first; at < ranges[kind].end; at++)
		if (fcntl(slots, F_SETLK,
			&(struct flock){
			    .l_type = F_WRLCK, .l_start = at, .l_len = 1}) == 0)
			return true;
	return false;
}
