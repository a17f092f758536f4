#include "daemon/blind_spots.h"

#include "base/file.h"
#include "base/process.h"
#include "cluster/finding.h"
#include "history/live.h"
#include "host/inspection_report.h"
#include "host/units.h"
#include "plan/applied.h"

#define RELAY_SOCKET HAPROXY_CHROOT "/pinned.sock"

/*
 * The history service is silent for some seconds between two reports. Testing the lock
 * takes it for an instant, so only a timer that has run for longer looks at the lock.
 */
#define USUAL_SECONDS 5

static const struct row {
	const char *kind;
	int grace_seconds;
	const char *text, *remedy;
} rows[BLIND_SPOTS] = {
    [BLIND_SPOT_VRRP_STATE] = {"unknown", BLIND_SPOT_SECONDS,
	"keepalived runs but reports no VRRP state, so it is unknown whether this node can hold the virtual IP",
	"if you have your own template keepalived.conf, give it the packaged one's vrrp_instance and vrrp_notify_fifo, and apply it; then run \"systemctl restart cmonha-ui-keepalived\", which moves the virtual IP away from this node"},
    [BLIND_SPOT_ADVERTS] = {"unknown", BLIND_SPOT_SECONDS,
	"the watcher cannot receive VRRP packets, so it is unknown whether another node should have the virtual IP",
	"see \"journalctl -u cmonha-ui-watch\", then run \"systemctl restart cmonha-ui-watch\""},
    [BLIND_SPOT_HAPROXY] = {"unknown", BLIND_SPOT_SECONDS,
	"HAProxy runs but the watcher cannot query it, so it is unknown whether this node can serve users",
	"if you have your own template haproxy.cfg, give it the packaged one's \"stats socket\" lines, and apply it; otherwise run \"systemctl reload cmonha-ui-haproxy\""},
    [BLIND_SPOT_INSPECTION] = {"unknown", BLIND_SPOT_SECONDS,
	UNIT_INSPECT
	" does not finish, so faults of this host may go unnoticed, and a hung HAProxy is not restarted",
	"see \"systemctl status " UNIT_INSPECT
	"\", and end any cmonha-ui command that hangs"},
    [BLIND_SPOT_HISTORY] = {"helper", BLIND_SPOT_HELPER_SECONDS,
	"cmonha-ui-history.service is not running or is hung, so this node does not measure whether users are served",
	"run \"systemctl restart cmonha-ui-history\"; if that does not help, see \"journalctl -u cmonha-ui-history\""},
    [BLIND_SPOT_RELAY] = {"helper", BLIND_SPOT_HELPER_SECONDS,
	"cmonha-ui-pinned.socket is not running, so the leader port leads nowhere while this node's health check is down",
	"run \"systemctl restart cmonha-ui-pinned.socket\""},
};

/* What the timers of one tick share. */
struct tick {
	const char *root;
	bool may_pause; /* the pause for the lock has not reached its limit */
	bool is_locked; /* a timer has found the lock held */
};

static void
advance_timer(struct tick *tick, int *seconds, bool condition)
{
	if (!condition) {
		*seconds = 0;
		return;
	}
	if (*seconds >= USUAL_SECONDS && applied_is_changing(tick->root)) {
		tick->is_locked = true;
		if (tick->may_pause)
			return;
	}
	if (*seconds < BLIND_SPOT_SECONDS)
		++*seconds;
}

/* Returns whether the file has changed since `*stamp` was taken, and renews that. */
static bool
has_changed(const char *root, const char *file, uint64_t *stamp)
{
	uint64_t before = *stamp;

	*stamp = file_stamp(BELOW(root, file));
	return *stamp != before;
}

/*
 * A process may outlive its PID file, and the file is empty for a moment at each reload
 * of HAProxy. So the last PID is kept for as long as that process runs.
 */
static void
follow_processes(struct blind_spots *spots, struct tick *tick)
{
	FOR_EACH_SERVICE (service) {
		const char *pid_file = service_row(service)->pid_file;
		pid_t *pid = &spots->pids[service];

		if (!pid_file)
			continue;
		*pid = unit_find_process(tick->root, service, *pid);
		advance_timer(tick, &spots->pid_file_seconds[service],
		    *pid && process_read_pid(tick->root, pid_file) <= 0);
	}
}

/* A stopped service is no blind spot, because host/units.h reports it. */
static bool
runs(const struct blind_spots *spots, const struct blind_spot_facts *facts,
    enum service service)
{
	return spots->pids[service] && service_is_wanted(service, facts->traits);
}

static void
find_conditions(struct blind_spots *spots, const char *root,
    const struct blind_spot_facts *facts, bool conditions[static BLIND_SPOTS])
{
	bool runs_keepalived = runs(spots, facts, SERVICE_KEEPALIVED);
	bool history_reports = has_changed(root, LIVE_FILE, &spots->history_stamp);

	if (has_changed(root, INSPECTION_DONE_FILE, &spots->inspection_stamp))
		spots->awaits_inspection = false;
	spots->awaits_inspection |= facts->starts_inspection;

	conditions[BLIND_SPOT_VRRP_STATE] = runs_keepalived && facts->lacks_vrrp_state;
	conditions[BLIND_SPOT_ADVERTS] = runs_keepalived && facts->cannot_hear_vrrp;
	conditions[BLIND_SPOT_HAPROXY] =
	    runs(spots, facts, SERVICE_HAPROXY) && facts->cannot_ask_haproxy;
	conditions[BLIND_SPOT_INSPECTION] =
	    facts->has_address && spots->awaits_inspection;
	conditions[BLIND_SPOT_HISTORY] = facts->has_address && !history_reports;
	/* systemd removes the socket's file when it stops the unit. */
	conditions[BLIND_SPOT_RELAY] = runs(spots, facts, SERVICE_LEADER) &&
				       !(facts->traits & NODE_HAS_PINS) &&
				       !file_has_entry(BELOW(root, RELAY_SOCKET));
}

void
blind_spots_tick(
    struct blind_spots *spots, const char *root, const struct blind_spot_facts *facts)
{
	struct tick tick = {
	    .root = root, .may_pause = spots->locked_seconds < BLIND_SPOT_LOCK_SECONDS};
	bool conditions[BLIND_SPOTS];

	follow_processes(spots, &tick);
	find_conditions(spots, root, facts, conditions);
	for (enum blind_spot spot = 0; spot < BLIND_SPOTS; spot++)
		advance_timer(&tick, &spots->seconds[spot], conditions[spot]);
	if (!tick.is_locked)
		spots->locked_seconds = 0;
	else if (tick.may_pause)
		spots->locked_seconds++;
}

static void
add_pid_file(const struct service_row *unit, json_t *findings)
{
	bool is_reloaded = unit->replacement == REPLACED_BY_RELOAD;

	finding_add(findings, "unknown",
	    FORMAT("run \"systemctl %s %s\"%s", is_reloaded ? "reload" : "restart",
		unit->unit,
		is_reloaded ? "" : ", which moves the virtual IP away from this node"),
	    "%s runs but %s does not contain its process ID, so its faults may go unnoticed",
	    unit->unit, unit->pid_file);
}

void
blind_spots_add_findings(const struct blind_spots *spots, json_t *findings)
{
	FOR_EACH_SERVICE (service)
		if (spots->pid_file_seconds[service] >= BLIND_SPOT_SECONDS)
			add_pid_file(service_row(service), findings);
	for (enum blind_spot spot = 0; spot < BLIND_SPOTS; spot++)
		if (spots->seconds[spot] >= rows[spot].grace_seconds)
			finding_add(findings, rows[spot].kind, rows[spot].remedy, "%s",
			    rows[spot].text);
}

json_t *
blind_spots_list_pids(const struct blind_spots *spots)
{
	json_t *pids = json_object();

	FOR_EACH_SERVICE (service)
		if (spots->pids[service])
			json_object_set_new(pids, service_unit(service),
			    json_integer(spots->pids[service]));
	return pids;
}
