#include "haproxy/requests.h"

#include <stdlib.h>

#include "haproxy/haproxy_socket.h"

#define QUERY_MS 1000

/* Each entry is a line such as "0x55d0: key=1798273294 use=1 exp=0 conn_cur=1". */
#define KEY ": key="

static struct text
list_in_use(const char *table)
{
	AUTO_FREE char *command =
	    format_string("show table %s data.conn_cur gt 0", table);
	struct text entries = {0};

	haproxy_query("", HAPROXY_SOCKET, command, clock_now() + QUERY_MS, &entries);
	return entries;
}

bool
requests_are_under_way(time_t second)
{
	AUTO(text) requests = list_in_use("cmonha_ui_requests");
	AUTO(text) changes = list_in_use("cmonha_ui_changes");

	for (const char *at = text_string(&requests); (at = strstr(at, KEY)); at++)
		if (strtoll(at + strlen(KEY), NULL, 10) <= second)
			return true;
	return strstr(text_string(&changes), KEY);
}
