#include "overview/cause.h"

static const struct {
	const char *name, *sentence;
} causes[] = {
    [CAUSE_TWO_LEADERS] = {"two-leaders",
	"Two controllers claim to lead. Until only one does, neither gets users."},
    [CAUSE_NO_MAJORITY] = {"no-majority",
	"No majority of the controllers can be reached, and without one none can lead."},
    [CAUSE_NO_WEB_UI] = {"no-web-ui", "The leader's web interface does not respond."},
    [CAUSE_ELECTION] = {"election",
	"The controllers are electing a new leader. This usually "
	"takes less than ten seconds."},
    [CAUSE_LEADER_OUTSIDE] = {"leader-outside",
	"All controllers follow, so their leader may be missing from the cluster file."},
    [CAUSE_NO_LEADER] = {"no-leader", "No controller says that it is the leader."},
    [CAUSE_NO_NODE] = {"no-node",
	"No node has a controller and a web interface that respond."},
    [CAUSE_NO_HOLDER] = {"no-holder", "No node has the virtual IP."},
    [CAUSE_NO_SERVER] = {"no-server",
	"The node with the virtual IP reaches no web UI."},
    [CAUSE_BROKEN_PATH] = {"way", "A service that users need is broken."},
    [CAUSE_NO_ANSWER] = {"no-answer", "No node answers this machine."},
    [CAUSE_NO_REPORT] = {"no-report", "The node with the virtual IP does not report."},
    [CAUSE_CERTIFICATE_EXPIRED] = {"certificate-expired",
	"The certificate has expired, so browsers refuse the connection, unless the node's clock is wrong."},
    [CAUSE_CERTIFICATE_EARLY] = {"certificate-early",
	"The certificate is not valid yet, so browsers refuse the connection, unless the node's clock is wrong."},
    [CAUSE_REQUESTS_FAIL] = {"requests-fail", "Requests through the virtual IP fail."},
    [CAUSE_SILENT_CHECKS] = {"silent-checks",
	"No node that answers can serve users, and nothing is known of the others."},
    [CAUSE_RECOVERING] = {"recovering",
	"A leader has just been elected, and the nodes have not confirmed yet that users are served."},
    [CAUSE_UNDECIDED] = {"undecided",
	"The nodes' requests through the virtual IP give no clear result."},
    [CAUSE_NOT_MEASURED] = {"not-measured",
	"None of the responding nodes measures availability; see cmonha-ui-history.service."},
};

/* These replace the sentences that speak of a virtual IP. */
static const char *const behind_balancer[COUNT_OF(causes)] = {
    [CAUSE_NO_HOLDER] = "No proxy takes users.",
    [CAUSE_NO_SERVER] = "The proxies reach no web UI.",
    [CAUSE_NO_REPORT] = "No proxy that takes users reports.",
    [CAUSE_REQUESTS_FAIL] = "Requests through the proxies fail.",
    [CAUSE_UNDECIDED] = "The nodes' requests through the proxies give no clear result.",
};

const char *
cause_name(enum cause cause)
{
	return causes[cause].name;
}

const char *
cause_sentence(enum cause cause, const struct cluster *cluster)
{
	if (cluster_is_balanced(cluster) && behind_balancer[cause])
		return behind_balancer[cause];
	return causes[cause].sentence;
}
