#include "preflight/host_keepalived.h"

#include <regex.h>
#include <stdlib.h>

#include "deploy/host_conf.h"
#include "host/units.h"

#define ENABLED "/etc/systemd/system/multi-user.target.wants/keepalived.service"

/*
 * "process" is a keyword of vrrp_track_process. The name must stand alone, because the
 * path of a PID file or of a configuration refers to one instance.
 */
#define BY_NAME                                                                        \
	"(^process|^[^#]*\\<(killall|pidof|pgrep|pkill|ps))\\>[^#;&]*([ \t\"']|bin/)"  \
	"(haproxy|keepalived)($|[^-./_[:alnum:]])"
#define NAME_GROUP 4

struct search {
	regex_t by_name;
	int router_id;
};

static void
check_command(struct host_conf *conf, const struct host_line *line)
{
	const struct search *search = conf->context;
	regmatch_t match[NAME_GROUP + 1];
	const char *name;

	if (regexec(&search->by_name, line->text, NAME_GROUP + 1, match, 0) != 0)
		return;
	name = line->text[match[NAME_GROUP].rm_so] == 'h' ? "haproxy" : "keepalived";
	problem_warning(line->problems, line->place,
	    "this command also finds the %s of cmonha-ui, even if the host's own "
	    "has failed: name the unit instead, as in \"/usr/bin/systemctl "
	    "is-active --quiet %s\"",
	    name, name);
}

/* Any word of a command may be the script: "/bin/sh /etc/keepalived/check". */
static void
check_scripts(const struct host_conf *conf, char *command, struct problems *problems)
{
	struct host_conf scripts = {
	    .machine = conf->machine, .take = check_command, .context = conf->context};

	for (const char *word; *(word = host_conf_word(&command));)
		if (*word == '/')
			host_conf_include(&scripts, word, problems);
}

static void
check_line(struct host_conf *conf, const struct host_line *line)
{
	const struct search *search = conf->context;
	char *rest = line->text;
	const char *keyword;

	if (*rest == '!') /* "!" also begins a comment. */
		return;
	check_command(conf, line);
	keyword = host_conf_word(&rest);
	/* This also matches includer, includem and the like. */
	if (starts_with(keyword, "include"))
		host_conf_include(conf, host_conf_word(&rest), line->problems);
	else if (streq(keyword, "script"))
		check_scripts(conf, rest, line->problems);
	else if (streq(keyword, "virtual_router_id") &&
		 strtol(rest, NULL, 10) == search->router_id)
		problem_warning(line->problems, line->place,
		    "the host's own keepalived has the router ID %d too, and on one "
		    "interface the two disturb each other: set another "
		    "virtual_router_id in [cluster]",
		    search->router_id);
}

void
host_keepalived_check(
    const struct machine *machine, int router_id, struct problems *problems)
{
	struct search search = {.router_id = router_id};
	struct host_conf conf = {
	    .machine = machine, .take = check_line, .context = &search};

	/* Enterprise Linux installs an example, and a manual setup leaves its file. */
	if (!file_has_entry(BELOW(machine->root, ENABLED)) &&
	    !file_has_entry(BELOW(machine->root, HOST_KEEPALIVED_PID_FILE)))
		return;
	if (regcomp(&search.by_name, BY_NAME, REG_EXTENDED) != 0)
		return;
	host_conf_include(&conf, HOST_KEEPALIVED_CONF, problems);
	regfree(&search.by_name);
}
