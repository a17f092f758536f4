#include "certificate/certificate_paths.h"

#include <stdio.h>

#include "base/file.h"

/* Adds the path that consists of the first `length` bytes of `base` and of `end`. */
static void
add(struct key_paths *paths, const char *base, size_t length, const char *end)
{
	snprintf(paths->at[paths->count++], sizeof(paths->at[0]), "%.*s%s", (int)length,
	    base, end);
}

const char *
certificate_path(const struct cluster *cluster)
{
	return *cluster->certificate ? cluster->certificate : WEB_UI_CERTIFICATE;
}

void
certificate_key_paths(const struct cluster *cluster, struct key_paths *paths)
{
	const char *path = cluster->certificate, *slash = strrchr(path, '/');
	const char *name = slash ? slash + 1 : path, *dot = strrchr(name, '.');

	paths->count = 0;
	if (*cluster->key) {
		add(paths, cluster->key, strlen(cluster->key), "");
		return;
	}
	add(paths, path, strlen(path), ".key");
	if (dot)
		add(paths, path, (size_t)(dot - path), ".key");
	add(paths, path, (size_t)(name - path), "privkey.pem");
}

uint64_t
certificate_stamp(const char *root, const struct cluster *cluster)
{
	uint64_t stamp = file_stamp(BELOW(root, cluster->certificate));
	struct key_paths paths;

	certificate_key_paths(cluster, &paths);
	for (size_t i = 0; stamp && i < paths.count; i++)
		stamp += file_stamp(BELOW(root, paths.at[i]));
	return stamp;
}
