#include "probes/way_fault.h"

#include <stdio.h>

#define SHARED_LOGIN "the shared login"

/*
 * Returns the probe that got furthest. An unused probe, which belongs to an idle part
 * of a path, ranks last.
 */
static const struct way_probe *
find_furthest(const struct way_probe *probes, size_t count)
{
	const struct way_probe *furthest = probes;

	FOR_EACH (probe, probes, count)
		if (probe->stage >= furthest->stage)
			furthest = probe;
	return furthest;
}

/*
 * HAProxy has completed the handshake, and answers by itself for everything but the
 * login service.
 */
static bool
is_login_silent(const struct way *way, const struct way_probe *probes, size_t count)
{
	FOR_EACH (probe, probes, count)
		if (probe->stage != STAGE_ASKED || !probe->is_open)
			return false;
	return way->helper == SERVICE_LOGIN;
}

static const char *
describe(const struct way_probe *probe)
{
	if (probe->stage == STAGE_CONNECTING)
		return probe->error ? strerror(probe->error)
				    : "a connection gets no answer";
	if (probe->stage == STAGE_HANDSHAKE)
		return "no TLS handshake is made";
	if (probe->stage == STAGE_ASKED)
		return probe->is_open ? "a request gets no answer"
				      : "the connection is closed without an answer";
	return "the answer is not HAProxy's";
}

/* A reload would not do: the new process takes over the sockets of the former one. */
static void
advise(struct way_fault *fault, enum service culprit)
{
	if (culprit == SERVICES)
		snprintf(fault->remedy, sizeof(fault->remedy),
		    "open that port for this node in the firewalls, without a connection limit");
	else
		snprintf(fault->remedy, sizeof(fault->remedy),
		    "run \"systemctl restart %s\", which ends its connections",
		    service_unit(culprit));
}

/*
 * Returns the reason if the probes have ended at the path's helper service, or else
 * NULL.
 */
static const char *
blame_helper(const struct way *way, int status, struct way_fault *fault)
{
	bool is_bypassed = status == WAY_STATUS_BYPASSED;

	if (way->helper == SERVICE_PINNED && is_bypassed)
		return "the relay to pinned controllers does not answer";
	if (way->helper != SERVICE_LOGIN || !(is_bypassed || fault->is_login_silent))
		return NULL;
	fault->subject = SHARED_LOGIN;
	fault->stops_browsers = !is_bypassed;
	return is_bypassed
		   ? "its service is stopped or full, so a login reaches only one node"
		   : "its service does not answer, so nobody can log in";
}

struct way_fault
way_fault_find(const struct way *way, const struct way_probe *probes, size_t count)
{
	const struct way_probe *probe = find_furthest(probes, count);
	struct way_fault fault = {.stops_browsers = way->is_for_browsers,
	    .is_stalled = probe->is_open &&
			  probe->stage ==
			      (way->kind == WAY_HTTPS ? STAGE_HANDSHAKE : STAGE_ASKED),
	    .is_login_silent = is_login_silent(way, probes, count)};
	const char *why = blame_helper(way, probe->status, &fault);

	advise(&fault, why ? way->helper : way->owner);
	/*
	 * On this node's own addresses, only a firewall leaves a connection unanswered.
	 */
	if (probe->stage == STAGE_CONNECTING && probe->is_open &&
	    way->owner != SERVICES)
		snprintf(fault.remedy, sizeof(fault.remedy),
		    "open that port to the nodes and its users in this node's firewall, also over loopback for the "
		    "probes from " WAY_SOURCE);
	if (way->kind == WAY_TO_PROXY)
		snprintf(fault.remedy, sizeof(fault.remedy),
		    "check the MTU between the two nodes");
	/*
	 * The frontend has passed the probe on, and would have done so with other
	 * requests.
	 */
	if (way->helper == SERVICE_LOGIN && probe->status)
		fault.subject = SHARED_LOGIN;
	if (way->owner == SERVICE_ADDRESS)
		why = "HAProxy is not reached";
	if (why || !probe->status)
		snprintf(
		    fault.why, sizeof(fault.why), "%s", why ? why : describe(probe));
	else
		snprintf(fault.why, sizeof(fault.why), "a request ends with status %d",
		    probe->status);
	return fault;
}
