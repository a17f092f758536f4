#include "watch/leadership.h"

#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>

#include "base/member.h"
#include "base/network.h"

/* Not by libcurl, which with its libraries does not belong in a resident of root. */
#define QUESTION "HEAD /leader HTTP/1.0\r\n\r\n"
#define ROLE     "\r\nX-Cmonha-Role: "

static void
set_name(char name[static NAME_LENGTH + 1], const char *value)
{
	snprintf(name, NAME_LENGTH + 1, "%s", value ? value : "");
}

void
leadership_open(struct leadership *leadership, const json_t *report)
{
	*leadership = (struct leadership){.events = epoll_create1(EPOLL_CLOEXEC),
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

/* A child that is being started has the socket too, which would keep it awaited. */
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
	bool asks_all = !*leadership->name || leadership->unconfirmed > 0;

	if (*leadership->name && leadership->unconfirmed++ == LEADERSHIP_PATIENCE)
		change(leadership, NULL);
	for (size_t i = 0; i < NODES_MAX; i++)
		end_question(leadership, i);
	for (size_t i = 0; self && i < cluster->node_count; i++) {
		const struct node *node = &cluster->nodes[i];

		if (!(node->roles & NODE_CONTROLLER) ||
		    (!asks_all && !streq(node->name, leadership->name)))
			continue;
		leadership->sockets[i] = network_begin_connect(
		    address_source(&self->address, &node->address), &node->address,
		    port);
		await(leadership, EPOLL_CTL_ADD, i, EPOLLOUT);
	}
}

/* The head of a response is one segment. Returns whether it is news. */
static bool
read_answer(struct leadership *leadership, int fd, const char *name)
{
	bool is_known = streq(name, leadership->name);
	char head[1024] = "";

	if (recv(fd, head, sizeof(head) - 1, 0) <= 0)
		return false;
	if (strstr(head, is_known ? ROLE "follower" : ROLE "leader")) {
		change(leadership, is_known ? NULL : name);
		return true;
	}
	if (strstr(head, ROLE "leader"))
		leadership->unconfirmed = 0;
	return false;
}

bool
leadership_read(struct leadership *leadership, const struct cluster *cluster)
{
	struct epoll_event events[NODES_MAX];
	int count = epoll_wait(leadership->events, events, NODES_MAX, 0);
	bool has_changed = false;

	for (int i = 0; i < count; i++) {
		size_t node = (size_t)events[i].data.u64;
		int fd = leadership->sockets[node];

		if (events[i].events == EPOLLOUT &&
		    send(fd, QUESTION, strlen(QUESTION), MSG_NOSIGNAL) > 0) {
			await(leadership, EPOLL_CTL_MOD, node, EPOLLIN);
			continue;
		}
		has_changed |= read_answer(leadership, fd, cluster->nodes[node].name);
		end_question(leadership, node);
	}
	return has_changed;
}

json_t *
leadership_report(const struct leadership *leadership)
{
	return json_pack("{s:s?, s:o?, s:s?}", "name",
	    *leadership->name ? leadership->name : NULL, "since",
	    leadership->since ? json_integer(leadership->since) : NULL, "before",
	    *leadership->before ? leadership->before : NULL);
}
