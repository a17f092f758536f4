#include "failover/settings.h"

#include <stdio.h>

#include "base/file.h"
#include "base/value.h"
#include "cluster/ini.h"
#include "vrrp/vrrp_instance.h"

#define SETTINGS_MAX (16 * 1024)

static const char *
add_peer(struct vrrp_addresses *peers, const char *value)
{
	const char *reason = peers->count == COUNT_OF(peers->at)
				 ? "is one peer too many"
				 : address_parse(value, &peers->at[peers->count]);

	peers->count += !reason;
	return reason;
}

/* NULL, or a reason. Other keys are those of a template from another version. */
static const char *
set(struct settings *settings, const char *key, const char *value)
{
	const char *reason = NULL;
	int64_t port;
	char end;

	if (streq(key, "address"))
		return address_parse(value, &settings->address);
	if (streq(key, "peer"))
		return add_peer(&settings->peers, value);
	if (streq(key, "check_port") &&
	    !(reason = value_number(value, 1, 65535, &port)))
		settings->check_port = (int)port;
	if (streq(key, "interface") &&
	    sscanf(value, "%15[^ /]%c", settings->interface, &end) != 1)
		return "is not an interface name";
	return reason;
}

static void
parse(const struct text *content, struct settings *settings, struct problems *problems)
{
	const char *reason;
	struct ini ini;

	for (ini_begin(&ini, content, problems); ini_next_key(&ini);)
		if ((reason = set(settings, ini.key, ini.value)))
			problem_error(
			    problems, ini_place(&ini), "\"%s\" %s", ini.value, reason);
	if (!problems->errors && (settings->address.family == AF_UNSPEC ||
				     !*settings->interface || !settings->check_port))
		problem_error(problems, WHOLE_FILE,
		    "address, interface or check_port is missing");
}

int
settings_read(const char *path, struct settings *settings)
{
	struct problems problems = {.file = path};
	struct settings parsed = {.address.family = AF_UNSPEC};
	AUTO(text) content = {0};

	if (file_read(path, SETTINGS_MAX, &content) < 0)
		return log_warn("%s: cannot read", path);
	parse(&content, &parsed, &problems);
	problems_print(&problems);
	if (!problems.errors)
		*settings = parsed;
	return problems.errors ? -1 : 0;
}
