#include <stdio.h>
#include <sysexits.h>

#include "cli/command.h"
#include "s9s/s9s_poller.h"

int
command_retry_s9s(const struct arguments *arguments)
{
	AUTO_FREE struct config *config = NULL;
	struct s9s_result result;

	(void)arguments;
	if (geteuid() != 0) {
		log_warnx("retry-s9s must be run as root");
		return EX_NOPERM;
	}
	config = config_create(&(struct config_options){.root = ""});
	if (!config->root_lists || config->unusable != REASONS) {
		log_warnx(
		    "retry-s9s works on a controller's node, after \"cmonha-ui apply\"");
		return EX_CONFIG;
	}
	if (s9s_poller_ask_once(
		config, s9s_poller_find_demand(config), true, &result)) {
		puts(
		    result.is_withheld
			? "This node is a follower, and will try its password when it leads."
			: "CMON has accepted the login of s9s.");
		return 0;
	}
	log_warnx("the login of s9s was not accepted: %s",
	    result.has_list ? "no leader has answered" : result.reply.detail);
	return 1;
}
