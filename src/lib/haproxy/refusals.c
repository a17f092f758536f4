#include "haproxy/refusals.h"

#include <stdio.h>
#include <sys/param.h>

#include "base/text.h"
#include "haproxy/haproxy_stat.h"

#define HEADING "# table: "
#define RATE    "conn_rate(3600000)="

/*
 * A table is a line "# table: NAME, type: ipv6, …", and one for each entry, such as
 * "0x55d0: key=::ffff:10.0.0.53 use=0 exp=3599000 conn_rate(3600000)=20".
 */
struct refusals
refusals_read(const char *output, const char *table)
{
	AUTO_FREE char *heading = format_string(HEADING "%s,", table);
	struct refusals found = {0};
	bool is_inside = false;
	long long most = 0;

	FOR_EACH_WORD (line, output, "\n") {
		const char *rate = strstr(line, RATE);
		struct prefix client = {.length = -1};
		long long count;
		char key[48];

		if (starts_with(line, HEADING))
			is_inside = starts_with(line, heading);
		if (!is_inside || !rate || sscanf(line, "%*s key=%47s", key) != 1 ||
		    address_parse(key, &client.address) || prefix_unmap(&client))
			continue;
		/*
		 * The rate fades, but an entry lasts only for an hour after a refusal.
		 */
		count = MAX(1, haproxy_count(rate + strlen(RATE)));
		found.count += count;
		found.clients++;
		if (count > most)
			found.most = client.address;
		most = MAX(most, count);
	}
	return found;
}
