#include "host/restart_request.h"

#include "base/file.h"
#include "base/process.h"

#define REQUEST_FILE(root, service)                                                    \
	PATH("%s%s.restart", root, service_row(service)->pid_file)

void
restart_request_make(const char *root, enum service service, pid_t master)
{
	AUTO(text) content = {0};

	text_addf(&content, "%d\n", master);
	file_replace(REQUEST_FILE(root, service), &content, 0644);
}

bool
restart_request_exists(const char *root, enum service service)
{
	return file_exists(REQUEST_FILE(root, service));
}

pid_t
restart_request_remove(const char *root, enum service service)
{
	const char *path = REQUEST_FILE(root, service);
	pid_t master = process_read_pid("", path);

	if (master)
		file_remove(path);
	return master > 0 ? master : 0;
}
