#include "cluster/short_pause.h"

#include "cluster/keys.h"

#define USUAL_INTERVAL_MS 350

void
short_pause_check(const struct cluster *cluster, struct problems *problems)
{
	int count = cluster->lost_adverts, interval = cluster->advert_interval;

	if (!cluster->vips.count || interval >= USUAL_INTERVAL_MS ||
	    key_place(cluster, SECTION_CLUSTER, "advert_interval").line)
		return;
	problem_warning(problems, key_place(cluster, SECTION_CLUSTER, "lost_adverts"),
	    "without advert_interval, a pause of more than %dms moves the virtual IP: "
	    "add \"advert_interval = %dms\" to tolerate %dms, or give that key %dms if "
	    "the short pause is intended",
	    count * interval, USUAL_INTERVAL_MS, count * USUAL_INTERVAL_MS, interval);
}

void
short_pause_warn(const struct cluster *cluster, const char *path)
{
	struct problems problems = {.file = path};

	short_pause_check(cluster, &problems);
	problems_print(&problems);
}
