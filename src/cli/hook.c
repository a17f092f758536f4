#include "hooks/unit_hooks.h"

#include "cli/command.h"
#include "cli/debconf.h"
#include "hooks/package_hooks.h"

int
command_hook(const struct arguments *arguments)
{
	const char *name = arguments->words.count ? arguments->words.at[0] : "";
	package_event *event = package_find_event(name);
	const struct hook *hook = hook_find(name);
	struct machine machine = machine_at(NULL);

	if (event != debconf_write && arguments->words.count > 1)
		return usage_error("hook", "too many arguments");
	if (event)
		return event(arguments);
	return hook ? hook->run(&machine) : usage_error("hook", "no such hook");
}
