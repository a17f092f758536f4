#include "watch/archivist.h"

#include <malloc.h>
#include <poll.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"
#include "base/network.h"
#include "base/stream.h"
#include "history/records.h"
#include "history/summary.h"
#include "watch/worker.h"

#define LOOK_MS  1000  /* at this node's own logs */
#define FETCH_MS 3000  /* for one page */
#define AGAIN_MS 20000 /* a node is named again, in case its events did not arrive */
/* Commands date their events back, and clocks differ. */
#define OVERLAP_MS (DAY_MS / 24)

/* A node whose logs have this stamp; 0 of version 0.7.0, which tells none. */
struct request {
	size_t node;
	struct address source, address;
	int port;
	uint64_t stamp;
};

static int queue[2] = {-1, -1};

/* Not by libcurl: see leadership.c. NULL after any failure. */
static json_t *
fetch_page(const struct request *request, int64_t since)
{
	clock_ms_t deadline = clock_now() + FETCH_MS;
	AUTO_CLOSE int fd =
	    network_begin_connect(address_source(&request->source, &request->address),
		&request->address, request->port);
	AUTO(text) question = {0}, response = {0};
	const char *body;

	text_addf(
	    &question, "GET /history?since=%lld HTTP/1.0\r\n\r\n", (long long)since);
	if (fd < 0 || stream_wait(fd, POLLOUT, deadline) < 0 ||
	    stream_write(fd, &question, deadline) < 0 ||
	    stream_read(fd, FILE_LIMIT, deadline, &response) < 0)
		return NULL;
	body = strstr(text_string(&response), "\r\n\r\n");
	return body ? json_loads(body, 0, NULL) : NULL;
}

/* Returns whether anything was new. A node that does not answer is the watcher's news.
 */
static bool
copy_from(const struct request *request)
{
	static struct copied {
		struct address address;
		uint64_t stamp;
		int64_t until;
	} all[NODES_MAX];
	struct copied *copied = &all[request->node];
	int64_t now = clock_wall(), since = 0;
	bool has_news = false;

	if (address_equal(&copied->address, &request->address)) {
		if (request->stamp && request->stamp == copied->stamp)
			return false;
		since = MAX(MIN(copied->until, now) - OVERLAP_MS, 0);
	}
	for (int i = 0; i < RECORDS_PAGES_MAX; i++) {
		json_auto_t *page = fetch_page(request, since);

		if (!json_is_array(member(page, "events")))
			return has_news;
		has_news |= records_add("", member(page, "events"));
		if (member_integer(page, "next_ms") <= since)
			break;
		since = member_integer(page, "next_ms");
	}
	*copied = (struct copied){request->address, request->stamp, now};
	return has_news;
}

/* Returns whether this node has recorded anything. */
static bool
copy_own(void)
{
	static uint64_t known;
	static int64_t since;
	uint64_t stamp = event_log_stamp("");
	int64_t now = clock_wall();

	if (since && stamp == known)
		return false;
	records_add_own("", MIN(since, now - OVERLAP_MS));
	known = stamp;
	since = now - OVERLAP_MS;
	return true;
}

static int64_t
summarize(void)
{
	AUTO_FREE struct applied *applied = applied_read("");

	return summary_write("", &applied->cluster);
}

static void *
run(void *unused)
{
	clock_ms_t rested = 0;
	int64_t due = 0;
	bool has_news = false;

	for (;;) {
		struct request request;
		clock_ms_t begun;

		if (stream_wait(queue[0], POLLIN, clock_now() + LOOK_MS) == 0 &&
		    read(queue[0], &request, sizeof(request)) == sizeof(request))
			has_news |= copy_from(&request);
		has_news |= copy_own() || (due && clock_wall() >= due);
		begun = clock_now();
		if (!has_news || begun < rested)
			continue;
		due = summarize();
		has_news = false;
		malloc_trim(0);
		/* While the network flaps, this takes a fifth of the time at most. */
		rested = clock_now() + 4 * (clock_now() - begun);
	}
	return unused;
}

void
archivist_start(void)
{
	if (worker_start(queue, run) < 0)
		log_warn("cannot copy the history of the other nodes");
}

void
archivist_follow(const struct leadership *leadership, const struct applied *applied)
{
	static struct {
		uint64_t stamp;
		clock_ms_t again;
	} named[NODES_MAX];
	clock_ms_t now = clock_now();

	for (size_t i = 0; queue[1] >= 0 && i < applied->cluster.node_count; i++) {
		const struct node *node = &applied->cluster.nodes[i];
		struct request request = {0};

		if (node == applied->self || leadership->silences[i] ||
		    (leadership->stamps[i] == named[i].stamp && now < named[i].again))
			continue;
		request.node = i;
		request.source = applied->self->address;
		request.address = node->address;
		request.port = rollout_asked_port(&applied->rollout, &applied->cluster);
		request.stamp = leadership->stamps[i];
		if (write(queue[1], &request, sizeof(request)) < 0)
			return;
		named[i].stamp = request.stamp;
		named[i].again = now + AGAIN_MS;
	}
}
