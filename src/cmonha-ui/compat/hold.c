#include "compat/hold.h"

#include "certificate/certificate_source.h"
#include "cluster/finding.h"
#include "compat/migration.h"
#include "host/restriction.h"
#include "plan/applied.h"
#include "plan/default_ports.h"
#include "plan/plan.h"
#include "programs/served_certificate.h"
#include "programs/site_certificate.h"

/* Puppet, Ansible and deploy hooks apply too, so an apply alone confirms nothing. */
#define READY_FILE CONFIG_DIRECTORY "/ready-for-0.18"

#define HELD                                                                           \
	"the upgrade is not finished, and the files of 0.17.0 or older stay in force"
/* In a container HAProxy needs a capability that only a restart gives it. */
#define REMEDY                                                                         \
	"let the firewall admit the nodes and your users to ports 443 and 80 of the "  \
	"virtual IP, set \"certificate\" if users get an authority's, do the other "   \
	"steps that NEWS.md in /usr/share/doc/cmonha-ui has for 0.17.0, and run as "   \
	"root \"touch " READY_FILE                                                     \
	" && systemctl restart cmonha-ui-haproxy && cmonha-ui apply\""

/*
 * A node that is no proxy may keep its generation through many versions. The files of
 * 0.1.0 have no watcher, without which no node would take the virtual IP.
 */
bool
hold_is_on(const struct machine *machine)
{
	return machine_has(machine, HAPROXY_CFG) &&
	       machine_has(machine, CONFIG_DIRECTORY "/watch.conf") &&
	       migration_has_files_before_0_18(machine);
}

bool
hold_passes_tls_through(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = NULL;

	if (!hold_is_on(machine))
		return false;
	applied = applied_read(machine->root);
	return !*applied->cluster.certificate;
}

bool
hold_announce(const struct machine *machine)
{
	if (!hold_is_on(machine))
		return false;
	log_warnx(HELD ": " REMEDY);
	return true;
}

void
hold_add_finding(const struct machine *machine, json_t *findings)
{
	if (hold_is_on(machine))
		finding_add(findings, "not-upgraded", REMEDY, HELD);
}

void
hold_prepare(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = NULL;

	if (!machine->services || !hold_is_on(machine))
		return;
	applied = applied_read(machine->root);
	restriction_publish(machine->root, HAPROXY_CFG, &applied->cluster);
}

/* A file that cannot be loaded is left to the preflight. */
static bool
names_issued_certificate(const struct machine *machine, const struct cluster *cluster)
{
	const char *root = machine->staged ? machine->staged : machine->root;
	AUTO(certificate_source) named = {0};

	if (!*cluster->certificate)
		return false;
	certificate_source_load(root, cluster, &named);
	return !named.leaf || !pem_is_self_signed(named.leaf);
}

/* Only the web UIs can tell which certificate users get through a held node. */
static bool
keeps_certificate(const struct machine *machine, const struct cluster *cluster)
{
	const char *next = served_certificate_name(cluster);
	AUTO(text) why = {0};

	if (!default_ports_first_web_ui(cluster) ||
	    names_issued_certificate(machine, cluster))
		return true;
	if (site_certificate_choose(machine, cluster, next, &why))
		return true;
	log_warnx("the upgrade would give users a certificate that they may refuse, "
		  "because %s: " SITE_CERTIFICATE_REMEDY ", or add --force",
	    text_string(&why));
	return false;
}

bool
hold_permits(
    const struct machine *machine, const struct cluster *cluster, bool is_forced)
{
	if (!machine_has(machine, READY_FILE) && hold_announce(machine))
		return machine->is_preview;
	if (is_forced || !hold_passes_tls_through(machine))
		return true;
	return keeps_certificate(machine, cluster) || machine->is_preview;
}
