/*
 * "show sess" prints a line for each stream, and "show sess ID" its details:
 *
 *   0x55d0: proto=unix_stream src=unix:1 fe=cmonha_ui_81_write be=... age=1m5s ...
 *     frontend=cmonha_ui_81_write (id=7 mode=http), listener=? (id=1) addr=unix:1
 *     task=0x55e0 (state=0x00 nice=1 calls=1 ...
 */
#include "hooks/waiting_writes.h"

#include "haproxy/workers.h"

#define MARK " nice=1 "

struct search {
	const char *root;
	const struct write_choice *choice;
	clock_ms_t deadline;
	bool answers;
};

/* Appends the reply to `output`. */
static void
ask(const struct search *search, const struct worker *worker, const char *command,
    struct text *output)
{
	workers_ask(search->root, worker, command, search->deadline, output);
}

/* Returns the word that follows `key`, or "". The caller frees it. */
static char *
copy_value(const char *text, const char *key)
{
	const char *found = strstr(text, key);
	const char *value = found ? found + strlen(key) : "";

	return format_string("%.*s", (int)strcspn(value, " \n"), value);
}

/* An age that does not begin with seconds is a minute or more. */
static bool
has_waited(const char *stream, int seconds)
{
	AUTO_FREE char *age = copy_value(stream, " age=");
	char *unit;
	long number = strtol(age, &unit, 10);

	return number >= seconds || strpbrk(unit, "mhd");
}

/* While the leader port goes on, so must the requests of this node's web UI. */
static bool
needs_mark(enum write_scope scope, const struct worker *worker)
{
	if (worker->is_leader_port)
		return scope != WRITES_AT_LEADER_PORT;
	return scope == WRITES_MARKED ||
	       (scope == WRITES_MARKED_OR_IN_OLD_WORKER && !worker->old_pid);
}

static bool
is_chosen(const struct search *search, const struct worker *worker, const char *stream,
    const char *id)
{
	AUTO_FREE char *frontend = copy_value(stream, " fe=");
	bool is_for_web_ui =
	    starts_with(frontend, "cmonha_ui_") && ends_with(frontend, "_write");
	bool is_for_leader = strstr(stream, " be=cmonha_ui_leader_write ") ||
			     strstr(stream, " be=cmonha_ui_leader_write_at_once ");
	AUTO(text) details = {0};

	if (!(is_for_web_ui || is_for_leader) ||
	    !has_waited(stream, search->choice->waited_seconds))
		return false;
	ask(search, worker, FORMAT("show sess %s", id), &details);
	/* It may have ended since the listing, and another stream may have its ID. */
	if (!strstr(text_string(&details), FORMAT(" frontend=%s ", frontend)))
		return false;
	return strstr(text_string(&details), MARK) ||
	       !needs_mark(search->choice->scope, worker);
}

static bool
search_worker(const struct search *search, const struct worker *worker)
{
	AUTO(text) streams = {0}, ignored = {0};
	bool has_found = false;

	ask(search, worker, "show sess", &streams);
	FOR_EACH_WORD (stream, text_string(&streams), "\n") {
		AUTO_FREE char *id =
		    format_string("%.*s", (int)strcspn(stream, ":"), stream);

		if (!is_chosen(search, worker, stream, id))
			continue;
		if (!search->answers)
			return true;
		ask(search, worker, FORMAT("shutdown session %s", id), &ignored);
		has_found = true;
	}
	return has_found;
}

static bool
search_haproxy(const struct search *search, const struct worker *present)
{
	bool has_found = search_worker(search, present);
	struct workers old = workers_find_old(search->root, present, search->deadline);

	FOR_EACH_IN (worker, &old)
		has_found |= search_worker(search, worker);
	return has_found;
}

static bool
search_workers(const struct search *search)
{
	bool has_found = search->choice->scope != WRITES_AT_LEADER_PORT &&
			 search_haproxy(search, &(struct worker){0});

	has_found |= search_haproxy(search, &(struct worker){.is_leader_port = true});
	return has_found;
}

bool
waiting_writes_exist(
    const char *root, const struct write_choice *choice, clock_ms_t deadline)
{
	return search_workers(
	    &(struct search){.root = root, .choice = choice, .deadline = deadline});
}

bool
waiting_writes_answer(
    const char *root, const struct write_choice *choice, clock_ms_t deadline)
{
	return search_workers(&(struct search){
	    .root = root, .choice = choice, .deadline = deadline, .answers = true});
}
