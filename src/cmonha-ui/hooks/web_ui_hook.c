#include "hooks/web_ui_hook.h"

#include <stdlib.h>

#include "base/service_notify.h"
#include "host/inspection_report.h"
#include "programs/ccmgr.h"
#include "programs/ccmgr_server.h"

/* This renews the TimeoutStartSec= of UNIT_WEB_UI. */
#define MORE_TIME "EXTEND_TIMEOUT_USEC=45000000"

/*
 * This runs after ccmgr was installed, or after ccmgr or an administrator changed its
 * file. The change is reported only once, and no inspection follows while the watcher
 * is stopped. So the unit waits for the lock however long that takes.
 */
int
hook_ui_changed(const struct machine *machine)
{
	AUTO_CLOSE int lock = -1;

	while (lock < 0) {
		service_notify(MORE_TIME);
		ccmgr_server_await_start(machine);
		lock = machine_lock(machine, LOCK_WAIT_MS);
		if (lock < 0 && errno != EWOULDBLOCK)
			return 0;
		/* Without that socket the unit's time limit cannot be extended. */
		if (lock < 0 && !getenv("NOTIFY_SOCKET")) {
			inspection_request(machine->root);
			return 0;
		}
	}
	ccmgr_update(machine, false);
	/* systemd does not watch the file while this unit runs. */
	if (ccmgr_has_changed(machine))
		ccmgr_update(machine, false);
	return 0;
}
