#include "plan/loaded_files.h"

#include <inttypes.h>
#include <unistd.h>

#include "base/file.h"
#include "plan/plan.h"

#define RECORD(root, service)                                                          \
	PATH("%s" RUNTIME_DIRECTORY "/%s.sum", root, service_unit(service))

static const struct {
	enum service service;
	const char *path;
} files[] = {
    {SERVICE_HAPROXY, HAPROXY_CFG},
    {SERVICE_HAPROXY, USERS_FILE},
    {SERVICE_HAPROXY, SERVED_CERTIFICATE},
    {SERVICE_HAPROXY, TEMPLATES_APPLIED "/" NO_LEADER_PAGE},
    {SERVICE_LEADER, LEADER_CFG},
    {SERVICE_WATCH, CONFIG_DIRECTORY "/watch.conf"},
    {SERVICE_KEEPALIVED, KEEPALIVED_CONF},
};

static void
add_checksums(const char *root, enum service service, struct text *lines)
{
	FOR_EACH_OF (file, files) {
		AUTO(text) content = {0};

		if (file->service != service ||
		    file_read_below(root, file->path, &content) < 0)
			continue;
		text_addf(lines, "%016" PRIx64 " %s\n",
		    text_sum(&content, TEXT_SUM_START), file->path);
		if (content.length)
			explicit_bzero(content.data, content.length);
	}
}

/* The files have secrets, so only root may read their checksums. */
void
loaded_files_record(const char *root, enum service service)
{
	const char *path = RECORD(root, service);
	AUTO(text) lines = {0};

	add_checksums(root, service, &lines);
	if (file_exists(BELOW(root, RUNTIME_DIRECTORY)) &&
	    file_replace(path, &lines, 0600) < 0)
		unlink(path);
}

bool
loaded_files_differ(const char *root, enum service service)
{
	AUTO(text) loaded = {0}, present = {0};

	if (file_read(RECORD(root, service), FILE_LIMIT, &loaded) < 0)
		return false;
	add_checksums(root, service, &present);
	return !text_equal(&loaded, &present);
}
