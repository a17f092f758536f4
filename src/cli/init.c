#include <stdio.h>
#include <string.h>
#include <sysexits.h>

#include "base/file.h"
#include "cli/command.h"
#include "cluster/cluster.h"
#include "cluster/correction.h"
#include "cluster/skeleton.h"

static const char *
add_setting(
    struct skeleton *skeleton, const char *section, const char *key, const char *value)
{
	if (skeleton->count == SETTINGS_MAX)
		return "too many settings";
	skeleton->settings[skeleton->count++] = (struct setting){section, key, value};
	return NULL;
}

/* Adds "SECTION.KEY=VALUE", which it splits in place. NULL, or a reason. */
static const char *
split_setting(struct skeleton *skeleton, char *setting)
{
	char *point = strchr(setting, '.');
	char *equals = strchr(setting, '=');

	if (!point || !equals || point > equals)
		return "--set must be SECTION.KEY=VALUE";
	*point = *equals = '\0';
	return add_setting(skeleton, setting, point + 1, equals + 1);
}

static void
join(const struct values *values, struct text *list)
{
	for (size_t i = 0; i < values->count; i++)
		text_addf(list, "%s%s", i ? ", " : "", values->at[i]);
}

/* Writes the file only if `check` would accept it. */
static int
write_valid(const struct text *file, const char *path, struct cluster *cluster)
{
	struct problems problems = {.file = path};
	int result = cluster_parse(file, cluster, &problems);

	problems_print(&problems);
	if (result < 0) {
		log_warnx("%s was not written", path);
		return EX_CONFIG;
	}
	file_make_parents(path);
	return file_replace(path, file, 0644) < 0 ? EX_CANTCREAT : 0;
}

static int
refuse(const struct skeleton *skeleton, const char *reason)
{
	FOR_EACH (setting, skeleton->settings, skeleton->count) {
		enum section section = section_find(setting->section);
		const struct key *meant = correction_find_key(section, setting->key);

		if (meant && meant->section != SECTION_NODE &&
		    meant != key_find(section, setting->key))
			return usage_error("init",
			    "--set names a key that does not exist (did you mean %s.%s?)",
			    section_name(meant->section), meant->name);
	}
	return usage_error("init", "%s", reason);
}

int
command_init(const struct arguments *arguments)
{
	const char *path =
	    arguments->inputs.config ? arguments->inputs.config : CLUSTER_FILE;
	struct skeleton skeleton = {0};
	AUTO(text) vips = {0}, nodes = {0}, file = {0};
	AUTO_FREE struct cluster *cluster = allocate(sizeof(*cluster));
	const char *reason = NULL;
	int status;

	join(&arguments->vips, &vips);
	join(&arguments->nodes, &nodes);
	skeleton.nodes = text_string(&nodes);
	/* The default of old files is another one; --set comes later, and wins. */
	add_setting(&skeleton, "ui", "follow", "yes");
	for (size_t i = 0; !reason && i < arguments->forwards.count; i++)
		reason =
		    add_setting(&skeleton, "ui", "forward", arguments->forwards.at[i]);
	for (size_t i = 0; !reason && i < arguments->settings.count; i++)
		reason = split_setting(&skeleton, arguments->settings.at[i]);
	if (!reason)
		reason = add_setting(&skeleton, "cluster", "vip", text_string(&vips));
	if (reason) {
		status = usage_error("init", "%s", reason);
	} else if (file_exists(path) && !arguments->force) {
		log_warnx("%s already exists (use --force to overwrite)", path);
		status = EX_CANTCREAT;
	} else {
		reason = skeleton_write(&skeleton, &file);
		status = reason ? refuse(&skeleton, reason)
				: write_valid(&file, path, cluster);
	}
	if (status == 0 && !arguments->quiet && cluster->follow)
		puts(
		    "With ClusterControl 2.4 or later, follow = yes keeps users logged in when "
		    "the leader\nchanges, but the SSH console then works only in the leader's "
		    "own web UI;\n--set ui.follow=no keeps the console instead. Earlier "
		    "versions ask for a new login.");
	if (status == 0 && !arguments->quiet)
		printf("wrote %s; %s\n", path,
		    streq(path, CLUSTER_FILE)
			? "run \"cmonha-ui apply --cluster\" to apply it to all nodes"
			: "copy it to every node and run \"cmonha-ui apply\" there");
	return status;
}
