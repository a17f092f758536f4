#include "preflight/vrrp_version.h"

#include <stdio.h>
#include <string.h>

#include "base/process.h"
#include "cluster/keys.h"
#include "vrrp/vrrp_instance.h"

#define VERSION_MS 5000
#define FAULT      "this host's keepalived sends wrong checksums in VRRP version 3"
#define LINE       "\"vrrp_version = 2\" in [cluster]"

/* The output repeats the options of configure, with the compiler's flags among them. */
bool
vrrp_version_is_faulty_build(const char *output)
{
	const char *banner = strstr(output, "Keepalived v");
	char version[16];

	return banner && sscanf(banner, "Keepalived v%15[0-9.]", version) == 1 &&
	       strverscmp(version, "2.2.8") < 0 &&
	       (strstr(banner, "-flto") || strstr(banner, "--enable-lto"));
}

static bool
has_faulty_keepalived(void)
{
	AUTO(process_result) result =
	    process_capture(ARGV("keepalived", "--version"), VERSION_MS);

	return vrrp_version_is_faulty_build(text_string(&result.output));
}

bool
vrrp_version_must_be_2(const struct cluster *cluster)
{
	return !key_place(cluster, SECTION_CLUSTER, "vrrp_version").line &&
	       cluster->vips.count && cluster_count(cluster, NODE_PROXY) > 1 &&
	       !cluster_has_ipv6_proxy(cluster) && has_faulty_keepalived();
}

void
vrrp_version_check(
    const struct machine *machine, const struct plan *plan, struct problems *problems)
{
	const struct cluster *cluster = plan->cluster;
	const struct plan_file *file = plan_find(plan, "keepalived.conf");
	struct place place = key_place(cluster, SECTION_CLUSTER, "vrrp_version");
	struct vrrp_instance generated;

	vrrp_instance_parse(text_string(&file->content), &generated);
	if (!file->wanted || !generated.router_id)
		return;
	if (place.line && generated.version != cluster->vrrp_version)
		problem_warning(problems, place,
		    "it has no effect, because your template keepalived.conf gives "
		    "version %d: write \"version {{vrrp_version}}\" in its vrrp_instance",
		    generated.version);
	/* An image does not run this host's keepalived. */
	if (generated.version != 3 || *machine->root ||
	    !vrrp_version_must_be_2(cluster))
		return;
	if (!machine_has(machine, CLUSTER_FILE_APPLIED)) {
		problem_error(problems, place,
		    FAULT ", as that of Ubuntu 22.04 does: write " LINE
			  " for all nodes");
		return;
	}
	problem_warning(
	    problems, place, FAULT ", so the other nodes drop its advertisements");
	problem_advise(problems, APPLIES_CLUSTER,
	    "upgrade cmonha-ui on all nodes, write " LINE
	    ", and run \"cmonha-ui apply --cluster\"");
}
