#include "s9s/s9s.h"

#include <string.h>
#include <strings.h>

#include "base/file.h"
#include "base/member.h"
#include "base/process.h"
#include "clustercontrol/timing.h"

#define ONLINE "CmonHostOnline"

/* The client's exit status if it has no credentials. */
#define EXIT_BAD_OPTIONS 6

/* How well a row fits this node; the best fit must be one row alone. */
enum fit { FIT_NONE, FIT_SHORT_NAME, FIT_NAME, FIT_ADDRESS };

static const char *
field(json_t *row, const char *name)
{
	const char *value = json_string_value(json_object_get(row, name));

	return value ? value : "";
}

static bool
is_own_address(const struct config *config, const char *text)
{
	struct address address;

	return !address_parse(text, &address) && !address_is_loopback(&address) &&
	       (address_equal(&address, &config->address) ||
		   network_find(&config->local, &address));
}

/* "cc1" and "cc1.example.net" may be one host; a.example.net and a.test are not. */
static bool
is_short_form(const char *a, const char *b)
{
	size_t length = strlen(a);

	return length && strncasecmp(a, b, length) == 0 && b[length] == '.' &&
	       !strchr(a, '.');
}

static enum fit
name_fit(const char *listed, const char *name)
{
	if (*listed && strcasecmp(listed, name) == 0)
		return FIT_NAME;
	return is_short_form(listed, name) || is_short_form(name, listed)
		   ? FIT_SHORT_NAME
		   : FIT_NONE;
}

bool
s9s_name_fits(const char *listed, const char *name)
{
	return name_fit(listed, name) != FIT_NONE;
}

static enum fit
row_fit(const struct config *config, const char *name, const char *address)
{
	enum fit of_host = name_fit(name, config->host_name);
	enum fit of_node = name_fit(name, config->name);

	if (is_own_address(config, address) || is_own_address(config, name))
		return FIT_ADDRESS;
	return of_host > of_node ? of_host : of_node;
}

/* Without the other rows, a name counts only if the row can mean no peer. */
bool
s9s_means_this_node(const struct config *config, const char *name, const char *address)
{
	enum fit fit = row_fit(config, name, address);
	struct address parsed;

	if (!address_parse(address, &parsed) &&
	    cluster_node_at(&config->cluster, &parsed))
		return address_equal(&parsed, &config->address);
	FOR_EACH (peer, config->peers, config->peer_count)
		if (name_fit(name, peer->name) >= fit)
			return false;
	return fit != FIT_NONE;
}

static enum role
online_role(json_t *row)
{
	return streq(field(row, "hoststatus"), ONLINE)
		   ? rpc_reply_role(field(row, "role"))
		   : ROLE_UNKNOWN;
}

struct search {
	const struct config *config;
	json_t *own, *leader;
	enum fit fit;
	bool ambiguous;
	size_t leaders; /* online */
};

static void
match_row(struct search *search, json_t *row)
{
	enum fit fit =
	    row_fit(search->config, field(row, "hostname"), field(row, "ip"));

	if (online_role(row) == ROLE_LEADER) {
		search->leaders++;
		search->leader = row;
	}
	if (fit == FIT_NONE || fit < search->fit)
		return;
	search->ambiguous = fit == search->fit;
	search->fit = fit;
	search->own = row;
}

/* A list; in a Redirect an object with host:port as keys. Returns the number of rows.
 */
static size_t
match_rows(struct search *search, json_t *controllers)
{
	const char *key;
	json_t *row;
	size_t i;

	json_array_foreach (controllers, i, row)
		match_row(search, row);
	json_object_foreach (controllers, key, row)
		match_row(search, row);
	return json_array_size(controllers) + json_object_size(controllers);
}

static void
parse_own_row(const struct search *search, bool redirected, struct reply *reply)
{
	reply->reason = REASON_NOT_LISTED;
	if (!search->own)
		return;
	if (search->ambiguous) {
		rpc_reply_set_detail(reply, "", "more than one row matches this node");
		return;
	}
	rpc_reply_copy_word(reply->word, field(search->own, "role"));
	reply->reason = REASON_OFFLINE;
	rpc_reply_set_detail(reply, "hoststatus ", field(search->own, "hoststatus"));
	if (!streq(field(search->own, "hoststatus"), ONLINE))
		return;
	reply->reason = REASON_UNKNOWN_STATUS;
	rpc_reply_set_detail(reply, "role ", field(search->own, "role"));
	reply->role = online_role(search->own);
	if (reply->role == ROLE_UNKNOWN)
		return;
	reply->detail[0] = '\0';
	reply->reason = reply->role == ROLE_LEADER ? REASON_LEADER : REASON_FOLLOWER;
	if (reply->role == ROLE_LEADER && (redirected || search->leaders > 1)) {
		reply->role = ROLE_UNKNOWN;
		reply->reason = redirected ? REASON_REDIRECTED : REASON_TWO_LEADERS;
	}
}

static void
parse_list(const struct config *config, json_t *root, struct s9s_result *result)
{
	json_t *controllers = member(root, "controllers");
	struct reply *reply = &result->reply;
	struct search search = {.config = config};

	result->has_list = json_is_array(controllers) || json_is_object(controllers);
	if (!result->has_list)
		rpc_reply_set_detail(
		    reply, "", "no list of controllers in the output of s9s");
	else if (match_rows(&search, controllers) == 0)
		reply->reason =
		    reply->shows_ha ? REASON_REDIRECTED : REASON_HA_NOT_ENABLED;
	else
		parse_own_row(&search, reply->shows_ha, reply);
	reply->shows_ha |= search.leaders > 0;
	if (search.leaders == 1) {
		rpc_reply_copy_word(
		    result->leader_name, field(search.leader, "hostname"));
		rpc_reply_copy_word(result->leader_address, field(search.leader, "ip"));
	}
}

void
s9s_parse(const struct config *config, const char *bytes, size_t length,
    struct s9s_result *result)
{
	json_auto_t *root = rpc_reply_load(bytes, length);

	*result = (struct s9s_result){.reply = rpc_reply_none(REASON_MALFORMED)};
	if (!root)
		rpc_reply_set_detail(
		    &result->reply, "", "the output of s9s is not a JSON object");
	else if (!rpc_reply_is_error(root, &result->reply))
		parse_list(config, root, result);
}

bool
s9s_is_installed(void)
{
	const char *path = getenv("PATH");

	FOR_EACH_WORD (directory, path ? path : "", ":")
		if (access(PATH("%s/s9s", directory), F_OK) == 0)
			return true;
	return false;
}

static bool
has_status(const json_t *reply, const char *status)
{
	return strcasecmp(member_string(reply, "request_status"), status) == 0;
}

/*
 * The client prints the reply to its last request, and numbers its requests from 1. So
 * a reply with a higher number than the login's is about the list.
 */
static enum s9s_end
judge_reply(const json_t *reply, const struct s9s_call *call, clock_ms_t took)
{
	bool is_past_login =
	    json_number_value(member(reply, "request_id")) > (call->has_key ? 2 : 1);

	if (has_status(reply, "Ok") ||
	    (has_status(reply, "AuthRequired") && is_past_login))
		return S9S_ACCEPTED;
	if (has_status(reply, "AccessDenied") && !is_past_login)
		return S9S_DENIED;
	if (has_status(reply, "Redirect") || has_status(reply, "TryAgain"))
		return S9S_INTERRUPTED;
	if (!has_status(reply, "ConnectError"))
		return S9S_FAILED;
	/* A kernel accepts connections however slow CMON is: no patience would help. */
	if (starts_with(member_string(reply, "error_string"), "Connect to "))
		return S9S_INTERRUPTED;
	return took >= call->seconds * 1000 ? S9S_TIMED_OUT : S9S_INTERRUPTED;
}

/* Whatever has gone wrong is the client's failure, not one of the controller's ping. */
static void
explain_failure(
    const struct process_result *result, const json_t *printed, struct reply *reply)
{
	const char *error = member_text(printed, "error_string");
	char words[64];

	reply->reason = REASON_S9S_FAILED;
	reply->is_from_cmon = false;
	if (result->end == PROCESS_EXITED && result->status == EXIT_BAD_OPTIONS)
		rpc_reply_set_detail(
		    reply, "", "s9s has no user and password, or cannot read its key");
	else if (!result->output.length || result->end != PROCESS_EXITED)
		rpc_reply_set_detail(
		    reply, "s9s ", process_describe_end(result, words));
	else if (error && *error)
		rpc_reply_set_detail(reply, "s9s says: ", error);
}

/* Allocated. The client speaks no IPv6, and loopback follows the node's address. */
static char *
make_controller_option(const struct config *config, size_t endpoint)
{
	const struct endpoint *own =
	    &config->own[endpoint < config->own_count ? endpoint : 0];

	own += own->address.family == AF_INET6;
	return format_string(
	    "--controller=https://%s:%d", ADDRESS_TEXT(&own->address), own->port);
}

/* Options and variables outrank the client's settings, which were made for a person. */
static struct process_result
run_client(const struct config *config, const struct s9s_call *call)
{
	AUTO_FREE char *controller = make_controller_option(config, call->endpoint);
	AUTO_FREE char *home = format_string("HOME=%s", call->home);
	AUTO_FREE char *limit =
	    format_string("S9S_CONNECTION_TIMEOUT=%d", call->seconds);
	char path[] =
	    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
	char language[] = "LANG=C.UTF-8";
	char *const environment[] = {home, limit, path, language, NULL};

	return process_run(ARGV("s9s", "controller", "--list", "--long", "--print-json",
			       "--color=never", controller),
	    (struct process_options){
		.environment = environment, .milliseconds = call->milliseconds});
}

/* The exit status says little: that of a denied login is also that of an election. */
void
s9s_query(const struct config *config, const struct s9s_call *call, struct s9s_run *run)
{
	clock_ms_t asked = clock_now();
	AUTO(process_result) result = run_client(config, call);
	clock_ms_t took = clock_now() - asked;
	const char *output = text_string(&result.output);
	size_t length = result.end == PROCESS_EXITED ? result.output.length : 0;
	json_auto_t *printed = rpc_reply_load(output, length);

	s9s_parse(config, output, length, &run->result);
	run->end = result.end == PROCESS_TIMED_OUT ? S9S_TIMED_OUT
						   : judge_reply(printed, call, took);
	rpc_reply_copy_word(run->controller_id, member_text(printed, "controller_id"));
	if (!run->result.has_list)
		explain_failure(&result, printed, &run->result.reply);
	run->result.asked = asked;
	run->result.expires = asked + 2 * took + LIST_LIFE_MS;
}
