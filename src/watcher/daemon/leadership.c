#include "daemon/leadership.h"

#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>

#include "base/http_head.h"
#include "base/member.h"
#include "base/network.h"
#include "host/promotion.h"
#include "http/headers.h"

/*
 * The request is written by hand, because libcurl and its libraries do not belong in a
 * daemon of root.
 */
#define QUESTION "HEAD /leader?cluster=%s HTTP/1.0\r\n\r\n"

static void
set_name(char name[static NAME_LENGTH + 1], const char *value)
{
	snprintf(name, NAME_LENGTH + 1, "%s", value ? value : "");
}

void
leadership_open(struct leadership *leadership, const json_t *report)
{
	*leadership = (struct leadership){.events = epoll_create1(EPOLL_CLOEXEC),
	    .drains = json_object(),
	    .since = (time_t)member_integer(report, "since")};
	set_name(leadership->name, member_text(report, "name"));
	set_name(leadership->before, member_text(report, "before"));
	for (size_t i = 0; i < NODES_MAX; i++)
		leadership->sockets[i] = -1;
}

static void
change(struct leadership *leadership, const char *name)
{
	if (*leadership->name)
		memcpy(
		    leadership->before, leadership->name, sizeof(leadership->before));
	set_name(leadership->name, name);
	leadership->since = time(NULL);
	leadership->unconfirmed = 0;
	log_info("leader: %s", name ? name : "none");
}

static void
await(const struct leadership *leadership, int operation, size_t node, uint32_t events)
{
	struct epoll_event event = {.events = events, .data.u64 = node};

	epoll_ctl(leadership->events, operation, leadership->sockets[node], &event);
}

/*
 * A child that is being started has the socket too, so closing it would not remove it
 * from the epoll set.
 */
static void
end_question(struct leadership *leadership, size_t node)
{
	if (leadership->sockets[node] < 0)
		return;
	await(leadership, EPOLL_CTL_DEL, node, 0);
	close_descriptor(&leadership->sockets[node]);
}

void
leadership_ask(struct leadership *leadership, const struct cluster *cluster,
    const struct node *self, int port)
{
	leadership->is_open = !*leadership->name || leadership->unconfirmed > 0;
	leadership->own = self ? (size_t)(self - cluster->nodes) : NODES_MAX;
	leadership->own_silence += self != NULL;
	if (self)
		leadership->cluster_address = *promotion_address(cluster, self);
	if (*leadership->name && leadership->unconfirmed++ == LEADERSHIP_PATIENCE)
		change(leadership, NULL);
	for (size_t i = 0; i < NODES_MAX; i++)
		end_question(leadership, i);
	for (size_t i = 0; self && i < cluster->node_count; i++) {
		const struct node *node = &cluster->nodes[i];

		if (leadership->silences[i] < INT_MAX)
			leadership->silences[i]++;
		leadership->sockets[i] = network_begin_connect(
		    address_source(&self->address, &node->address), &node->address,
		    port);
		await(leadership, EPOLL_CTL_ADD, i, EPOLLOUT);
	}
}

static void
note_drain(struct leadership *leadership, const char *name, const char *head)
{
	AUTO_FREE char *until = http_head_find(head, HEADER_DRAINED);
	AUTO_FREE char *details = http_head_find(head, HEADER_DRAIN);
	json_auto_t *drain = json_loads(details ? details : "{}", 0, NULL);
	const char *author = member_text(drain, "author"),
		   *reason = member_text(drain, "reason");

	if (until)
		json_object_set_new(leadership->drains, name,
		    json_pack("{s:s, s:s, s:I, s:I}", "reason", reason ? reason : "",
			"author", author ? author : "unknown", "since",
			member_integer(drain, "since"), "until",
			(json_int_t)strtoll(until, NULL, 10)));
	else
		json_object_del(leadership->drains, name);
}

/*
 * In a switch node by node, the former primary serves until the new one can. From then
 * on its data are stale, so it stays out even if the new one fails.
 */
static void
note_promotion(struct leadership *leadership, const char *name, const char *head)
{
	AUTO_FREE char *promoted = http_head_find(head, HEADER_PROMOTED);
	bool is_later = promoted && leadership->promoted != NOT_PRIMARY &&
			strtoll(promoted, NULL, 10) > leadership->promoted;
	bool serves = http_head_has(head, HEADER_REASON, "serving") ||
		      http_head_has(head, HEADER_REASON, "leader");

	if (is_later && serves && !json_object_get(leadership->drains, name))
		set_name(leadership->successor, name);
	else if (!is_later && streq(leadership->successor, name))
		set_name(leadership->successor, NULL);
}

/*
 * The head of a response arrives in one segment. Returns whether the leader or the set
 * of drained nodes has changed.
 */
static bool
read_answer(struct leadership *leadership, size_t node, const char *name)
{
	bool is_known = streq(name, leadership->name), leads;
	size_t drains = json_object_size(leadership->drains);
	char head[2048] = "";
	AUTO_FREE char *proxy = NULL;

	if (recv(leadership->sockets[node], head, sizeof(head) - 1, 0) <= 0)
		return false;
	proxy = http_head_find(head, HEADER_PROXY);
	leadership->proxies[node] = proxy_state_find(proxy);
	leadership->silences[node] = 0;
	leadership->has_answered[node] = true;
	if (node == leadership->own) {
		leadership->own_silence = 0;
		leadership->needs_s9s = http_head_has(head, HEADER_NEEDS_LIST, "yes");
	} else {
		note_drain(leadership, name, head);
		note_promotion(leadership, name, head);
	}
	/* With its web UI down the role of a leader is unknown. */
	leads = http_head_has(head, HEADER_LEADS, "yes") ||
		http_head_has(head, HEADER_ROLE, "leader");
	if (is_known)
		leadership->lacks_ui =
		    !leads && http_head_has(head, HEADER_REASON, "ui-down");
	if (is_known ? http_head_has(head, HEADER_ROLE, "follower")
		     : leads && leadership->is_open) {
		change(leadership, is_known ? NULL : name);
		return true;
	}
	if (is_known && leads)
		leadership->unconfirmed = 0;
	return drains != json_object_size(leadership->drains);
}

bool
leadership_read(struct leadership *leadership, const struct cluster *cluster)
{
	struct epoll_event events[NODES_MAX];
	int count = epoll_wait(leadership->events, events, NODES_MAX, 0);
	const char *question =
	    FORMAT(QUESTION, ADDRESS_TEXT(&leadership->cluster_address));
	bool has_changed = false;

	memset(leadership->has_answered, 0, sizeof(leadership->has_answered));
	for (int i = 0; i < count; i++) {
		size_t node = (size_t)events[i].data.u64;
		int fd = leadership->sockets[node];

		if (events[i].events == EPOLLOUT &&
		    send(fd, question, strlen(question), MSG_NOSIGNAL) > 0) {
			await(leadership, EPOLL_CTL_MOD, node, EPOLLIN);
			continue;
		}
		has_changed |= read_answer(leadership, node, cluster->nodes[node].name);
		end_question(leadership, node);
	}
	return has_changed;
}

void
leadership_follow_file(struct leadership *leadership, const struct cluster *before,
    const struct cluster *after)
{
	const struct node *was = cluster_node(before, leadership->name);
	const struct node *is = was ? cluster_node_at(after, &was->address) : NULL;
	const struct leadership former = *leadership;

	for (size_t i = 0; i < after->node_count; i++) {
		const struct node *old =
		    cluster_node_at(before, &after->nodes[i].address);

		/* A new node has not answered yet. */
		leadership->silences[i] =
		    old ? former.silences[old - before->nodes] : 1;
		leadership->proxies[i] =
		    old ? former.proxies[old - before->nodes] : PROXY_UNKNOWN;
		leadership->has_answered[i] =
		    old && former.has_answered[old - before->nodes];
	}
	if (is)
		set_name(leadership->name, is->name);
	if (!streq(before->settings, after->settings))
		set_name(leadership->successor, NULL);
}

json_t *
leadership_report(const struct leadership *leadership)
{
	return json_pack("{s:s?, s:o?, s:s?}", "name",
	    *leadership->name ? leadership->name : NULL, "since",
	    leadership->since ? json_integer(leadership->since) : NULL, "before",
	    *leadership->before ? leadership->before : NULL);
}

json_t *
leadership_find_drains(const struct leadership *leadership)
{
	json_t *lasting = json_object(), *drain;
	const char *name;

	json_object_foreach (leadership->drains, name, drain)
		if (member_integer(drain, "until") > time(NULL))
			json_object_set(lasting, name, drain);
	return lasting;
}
