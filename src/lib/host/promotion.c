#include "host/promotion.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"

static bool
is_primary(const struct cluster *cluster, const struct node *self)
{
	return self && self->roles == (NODE_CONTROLLER | NODE_PROXY) &&
	       cluster_count(cluster, NODE_CONTROLLER) == 1;
}

void
promotion_note(const char *root, const struct cluster *cluster, const struct node *self,
    const struct applied *before)
{
	json_auto_t *record = json_pack("{s:I}", "time_ms", (json_int_t)clock_wall());

	if (!is_primary(cluster, self) || !before->self)
		return;
	if (!is_primary(&before->cluster, before->self) ||
	    before->self->priority != self->priority)
		members_write(BELOW(root, PROMOTION_FILE), record);
}

int64_t
promotion_read(const char *root, const struct cluster *cluster, const struct node *self)
{
	json_auto_t *record = NULL;

	if (!is_primary(cluster, self))
		return NOT_PRIMARY;
	record = members_read(BELOW(root, PROMOTION_FILE));
	return member_integer(record, "time_ms");
}

const struct address *
promotion_address(const struct cluster *cluster, const struct node *self)
{
	return cluster->vips.count ? &cluster->vips.at[0].address : &self->address;
}

bool
promotion_concerns(const struct cluster *cluster, const struct address *address)
{
	return cluster_has_vip(cluster, address) || cluster_node_at(cluster, address);
}
