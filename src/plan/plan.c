#include "plan/plan.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/paths.h"
#include "plan/backends.h"
#include "plan/template.h"
#include "plan/variables.h"

static const char *const haproxy_validator[] = {"haproxy", "-c", "-f", "{}", NULL};
static const char *const keepalived_validator[] = {
    "keepalived", "--config-test", "--use-file={}", NULL};

/* What the files are made from. */
struct inputs {
	const struct cluster *cluster;
	const struct text *source;
	const struct host_facts *facts;
	json_t *variables;
};

static bool
uses_xinetd(const struct inputs *inputs)
{
	if (inputs->cluster->server == SERVER_AUTO)
		return inputs->facts->has_xinetd;
	return inputs->cluster->server == SERVER_XINETD;
}

static bool
uses_systemd(const struct inputs *inputs)
{
	return !uses_xinetd(inputs);
}

static bool
follows(const struct inputs *inputs)
{
	return cluster_follows(inputs->cluster);
}

static bool
has_stats(const struct inputs *inputs)
{
	return inputs->cluster->stats != 0;
}

/* A template as it was read. */
struct template_source {
	char *path;
	struct text text;
	int error; /* errno, if it cannot be read */
};

static void
free_source(struct template_source *source)
{
	text_free(&source->text);
	free(source->path);
	*source = (struct template_source){.path = NULL};
}

/* The administrator's template if there is one; the packaged one if nobody gave one. */
static void
read_source(
    const struct inputs *inputs, const char *name, struct template_source *source)
{
	const char *const directories[] = {inputs->facts->templates_own,
	    inputs->facts->templates_given, inputs->facts->templates_packaged};

	for (size_t i = 0; i < sizeof(directories) / sizeof(directories[0]); i++) {
		if (!directories[i])
			continue;
		free(source->path);
		source->path = format_string("%s/%s", directories[i], name);
		source->error = 0;
		if (file_read(source->path, FILE_LIMIT, &source->text) == 0)
			break;
		source->error = errno;
		if (errno != ENOENT)
			break;
	}
}

/* The check's units once more, as packaged: an own one may name its socket. */
static void
read_former_source(
    const struct inputs *inputs, const char *name, struct template_source *source)
{
	source->path = format_string("%s/cmonha-ui-check%s",
	    inputs->facts->templates_packaged, strrchr(name, '.'));
	if (file_read(source->path, FILE_LIMIT, &source->text) < 0)
		source->error = errno;
}

/* Where the service listens for the check, or asks it. */
static int
check_port_of(const struct inputs *inputs, enum service service)
{
	if (service == SERVICE_FORMER_SOCKET)
		return inputs->facts->former.port;
	if (service == SERVICE_XINETD || service == SERVICE_CHECK_SOCKET)
		return inputs->cluster->check_port;
	return former_asked_port(&inputs->facts->former, inputs->cluster);
}

static int
render(const struct inputs *inputs, const struct template_source *source,
    struct text *content, struct problems *problems)
{
	struct problems own = {.file = source->path};
	int result = -1;

	if (source->error)
		problem_error(&own, (struct place){0}, "cannot read the template: %s",
		    strerror(source->error));
	else
		result =
		    template_render(&source->text, inputs->variables, content, &own);
	problems_append(problems, &own);
	return result;
}

/* Whether a line begins with that word. */
static bool
has_directive(const struct text *content, const char *word)
{
	size_t length = strlen(word);

	for (const char *at = text_string(content); *at; at += *at == '\n') {
		at += strspn(at, " \t");
		if (strncmp(at, word, length) == 0 && strchr(" \t", at[length]))
			return true;
		at += strcspn(at, "\n");
	}
	return false;
}

/* What the check reads: the cluster file as it was when it was last applied. */
static void
write_applied(const struct inputs *inputs, struct text *content)
{
	text_add_bytes(content, text_string(inputs->source), inputs->source->length);
}

static void
write_passwords(const struct inputs *inputs, struct text *content)
{
	const struct host_facts *facts = inputs->facts;

	/* An existing file may have been edited, and is kept to the byte. */
	if (facts->passwords_file.length)
		text_add_bytes(
		    content, facts->passwords_file.data, facts->passwords_file.length);
	else
		text_addf(content, "admin %s\nstats %s\n", facts->passwords.admin,
		    facts->passwords.stats);
}

static void
write_node(const struct inputs *inputs, struct text *content)
{
	text_addf(content, "%s\n", inputs->facts->self->name);
}

static bool
has_defaults(const struct inputs *inputs)
{
	return inputs->facts->defaults && inputs->facts->defaults->length;
}

static void
write_defaults(const struct inputs *inputs, struct text *content)
{
	text_add_bytes(
	    content, inputs->facts->defaults->data, inputs->facts->defaults->length);
}

static bool
has_former_port(const struct inputs *inputs)
{
	return inputs->facts->former.port != 0;
}

static bool
has_former(const struct inputs *inputs)
{
	return has_former_port(inputs) || inputs->facts->former.node_count;
}

static void
write_former(const struct inputs *inputs, struct text *content)
{
	former_write(&inputs->facts->former, content);
}

static void
write_nothing(const struct inputs *inputs, struct text *content)
{
	(void)inputs;
	(void)content;
}

static bool
never(const struct inputs *inputs)
{
	(void)inputs;
	return false;
}

typedef bool row_condition(const struct inputs *inputs);
typedef void row_writer(const struct inputs *inputs, struct text *content);

/* Every file that a node can have. A rendered one also has a template in conf/. */
static const struct row {
	const char *name;
	const char *target;
	mode_t mode;
	unsigned roles;           /* the node must have one of them */
	row_condition *condition; /* besides the roles; or NULL */
	row_writer *write;        /* NULL: rendered from the template `name` */
	enum service service;
	const char *const *validator;
} rows[] = {
    {"haproxy.cfg", "/etc/cmonha-ui/haproxy.cfg", 0600, NODE_PROXY, NULL, NULL,
	SERVICE_HAPROXY, haproxy_validator},
    {"haproxy.state", "/var/lib/cmonha-ui/haproxy.state", 0644, NODE_PROXY, NULL, NULL,
	SERVICES, NULL},
    {"keepalived.conf", "/etc/cmonha-ui/keepalived.conf", 0640, NODE_PROXY, NULL, NULL,
	SERVICE_KEEPALIVED, keepalived_validator},
    {"watch.conf", "/etc/cmonha-ui/watch.conf", 0644, NODE_CONTROLLER | NODE_PROXY,
	NULL, NULL, SERVICE_WATCH, NULL},
    {"xinetd", XINETD_FILE, 0644, NODE_CONTROLLER | NODE_PROXY, uses_xinetd, NULL,
	SERVICE_XINETD, NULL},
    {"cmonha-ui-check.socket", "/etc/systemd/system/cmonha-ui-check.socket", 0644,
	NODE_CONTROLLER | NODE_PROXY, uses_systemd, NULL, SERVICE_CHECK_SOCKET, NULL},
    {"cmonha-ui-check.service", "/etc/systemd/system/cmonha-ui-check.service", 0644,
	NODE_CONTROLLER | NODE_PROXY, uses_systemd, NULL, SERVICE_CHECK_SOCKET, NULL},
    /* Loaded at each start and reload of HAProxy. */
    {"address.nft", "/etc/cmonha-ui/address.nft", 0644, NODE_PROXY, NULL, NULL,
	SERVICES, NULL},
    {"leader.cfg", "/etc/cmonha-ui/leader.cfg", 0644, NODE_CONTROLLER, follows, NULL,
	SERVICE_LEADER, haproxy_validator},
    {"cmonha-ui-check-former.socket",
	"/etc/systemd/system/cmonha-ui-check-former.socket", 0644,
	NODE_CONTROLLER | NODE_PROXY, has_former_port, NULL, SERVICE_FORMER_SOCKET,
	NULL},
    {"cmonha-ui-check-former.service",
	"/etc/systemd/system/cmonha-ui-check-former.service", 0644,
	NODE_CONTROLLER | NODE_PROXY, has_former_port, NULL, SERVICE_FORMER_SOCKET,
	NULL},
    /* Before the cluster file, so that the check refuses nobody in between. */
    {"former.conf", FORMER_FILE, 0644, NODE_CONTROLLER | NODE_PROXY, has_former,
	write_former, SERVICES, NULL},
    {"cluster.conf", CLUSTER_FILE_APPLIED, 0644, NODE_CONTROLLER | NODE_PROXY, NULL,
	write_applied, SERVICES, NULL},
    {"stats.passwords", PASSWORDS_FILE, 0600, NODE_PROXY, has_stats, write_passwords,
	SERVICES, NULL},
    {"node", NODE_FILE, 0644, NODE_CONTROLLER | NODE_PROXY, NULL, write_node, SERVICES,
	NULL},
    {"defaults.conf", CLUSTER_DEFAULTS, 0644, NODE_CONTROLLER | NODE_PROXY,
	has_defaults, write_defaults, SERVICES, NULL},
    /* Taken from haproxy.cfg. */
    {"users.cfg", USERS_FILE, 0600, NODE_PROXY, never, write_nothing, SERVICE_HAPROXY,
	NULL},
    /* Removed by the first apply. */
    {"setup-pending", SETUP_PENDING_FILE, 0644, NODE_CONTROLLER | NODE_PROXY, never,
	write_nothing, SERVICES, NULL},
};

#define ROWS (sizeof(rows) / sizeof(rows[0]))
_Static_assert(ROWS <= PLAN_FILES_MAX, "PLAN_FILES_MAX is too small");

/* HAProxy reports it, so that it is known from which inputs its file was made. */
static void
set_digest(const struct inputs *inputs, const struct template_source sources[ROWS],
    struct plan *plan)
{
	uint64_t sum = text_sum(inputs->source, TEXT_SUM_START);

	if (has_defaults(inputs))
		sum = text_sum(inputs->facts->defaults, sum);
	for (size_t i = 0; i < ROWS; i++)
		sum = text_sum(&sources[i].text, sum);
	snprintf(plan->digest, sizeof(plan->digest), "%016" PRIx64, sum);
	json_object_set_new(inputs->variables, "digest", json_string(plan->digest));
}

/*
 * keepalived waits for three advertisements if its file does not say for how many: with
 * a template copied from version 0.1.0, and always before 2.2.3. Longer intervals then
 * make it wait as long.
 */
static int
render_keepalived(const struct inputs *inputs, const struct template_source *source,
    struct text *content, struct problems *problems)
{
	if (render(inputs, source, content, problems) < 0)
		return -1;
	if (has_directive(content, "down_timer_adverts"))
		return 0;
	variables_count_three_adverts(inputs->variables, inputs->cluster);
	text_clear(content);
	return render(inputs, source, content, problems);
}

/*
 * The templates before version 0.4.0 let the HAProxy workers that a reload replaced
 * live for five minutes: a program ended them when the leader changed.
 */
static void
end_old_workers(struct text *haproxy_cfg)
{
	static const char minutes[] = "hard-stop-after 5m\n";
	char *found = haproxy_cfg->length ? strstr(haproxy_cfg->data, minutes) : NULL;

	if (found)
		found[sizeof(minutes) - 3] = 's';
}

static size_t
row_of(const char *name)
{
	size_t row = 0;

	while (row < ROWS - 1 && strcmp(rows[row].name, name) != 0)
		row++;
	return row;
}

const struct plan_file *
plan_find(const struct plan *plan, const char *name)
{
	return &plan->files[row_of(name)];
}

/*
 * Each template may be the administrator's, of whatever version: what must agree is
 * taken from the files that were rendered. 0, or -1 with the errors in `problems`.
 */
static int
make_files(const struct inputs *inputs, const struct template_source sources[ROWS],
    struct plan *plan, struct problems *problems)
{
	struct text *haproxy_cfg = &plan->files[row_of("haproxy.cfg")].content;
	struct plan_file *users = &plan->files[row_of("users.cfg")];
	int result = 0;

	for (size_t i = 0; i < ROWS; i++) {
		struct plan_file *file = &plan->files[i];

		if (!file->wanted)
			continue;
		json_object_set_new(inputs->variables, "check_port",
		    json_integer(check_port_of(inputs, file->service)));
		if (!file->rendered)
			rows[i].write(inputs, &file->content);
		else if (file->service == SERVICE_KEEPALIVED
			     ? render_keepalived(
				   inputs, &sources[i], &file->content, problems) < 0
			     : render(inputs, &sources[i], &file->content, problems) <
				   0)
			result = -1;
		/* An own template may lack the mark. */
		if (plan_is_foreign(file))
			text_addf(&file->content, "\n# " PLAN_MARK "\n");
	}
	if (inputs->cluster->cut_sessions)
		end_old_workers(haproxy_cfg);
	if (inputs->facts->users_apart)
		passwords_move_users(haproxy_cfg, &users->content);
	users->wanted = users->content.length > 0;
	backends_match(haproxy_cfg, &plan->files[row_of("haproxy.state")].content);
	return result;
}

void
plan_begin(struct plan *plan)
{
	*plan = (struct plan){.file_count = ROWS};
	for (size_t i = 0; i < ROWS; i++)
		plan->files[i] = (struct plan_file){.name = rows[i].name,
		    .target = rows[i].target,
		    .kept = rows[i].write == write_passwords,
		    .rendered = !rows[i].write,
		    .mode = rows[i].mode,
		    .service = rows[i].service,
		    .validator = rows[i].validator};
}

int
plan_make(const struct cluster *cluster, const struct text *source,
    const struct host_facts *facts, struct plan *plan, struct problems *problems)
{
	struct inputs inputs = {cluster, source, facts, variables_make(cluster, facts)};
	struct template_source sources[ROWS] = {{.path = NULL}};
	int result;

	plan_begin(plan);
	plan->cluster = cluster;
	plan->self = facts->self;
	for (size_t i = 0; i < ROWS; i++) {
		const struct row *row = &rows[i];
		struct plan_file *file = &plan->files[i];

		file->wanted = facts->self->roles & row->roles &&
			       (!row->condition || row->condition(&inputs));
		if (file->kept && facts->passwords_file.length)
			file->mode = facts->passwords_mode;
		if (!file->wanted)
			continue;
		if (row->service != SERVICES)
			plan->services[row->service] = true;
		if (row->service == SERVICE_FORMER_SOCKET) {
			read_former_source(&inputs, row->name, &sources[i]);
		} else if (!row->write) {
			read_source(&inputs, row->name, &sources[i]);
			file->template = copy_string(sources[i].path);
		}
	}
	set_digest(&inputs, sources, plan);
	result = make_files(&inputs, sources, plan, problems);
	for (size_t i = 0; i < ROWS; i++)
		free_source(&sources[i]);
	plan->follows = follows(&inputs) && facts->self->roles & NODE_CONTROLLER;
	if (cluster->services_line)
		snprintf(plan->services_line, sizeof(plan->services_line),
		    "cmonhachk %d/tcp", cluster->check_port);
	json_decref(inputs.variables);
	if (result < 0)
		plan_free(plan);
	return result;
}

bool
plan_has_templates(const char *directory)
{
	bool has = false;

	for (size_t i = 0; i < ROWS && !has; i++) {
		char *path = format_string("%s/%s", directory, rows[i].name);

		has = !rows[i].write && file_exists(path);
		free(path);
	}
	return has;
}

size_t
plan_target_count(void)
{
	return ROWS;
}

const char *
plan_target(size_t number)
{
	return rows[number].target;
}

bool
plan_is_in(const struct plan_file *file, const char *directory)
{
	return strncmp(file->target, directory, strlen(directory)) == 0;
}

bool
plan_is_foreign(const struct plan_file *file)
{
	return file->wanted && !plan_is_in(file, CONFIG_DIRECTORY) &&
	       !plan_is_in(file, STATE_DIRECTORY) &&
	       !strstr(text_string(&file->content), PLAN_MARK);
}

void
plan_free(struct plan *plan)
{
	for (size_t i = 0; i < plan->file_count; i++) {
		text_free(&plan->files[i].content);
		free(plan->files[i].template);
	}
	plan->file_count = 0;
}
