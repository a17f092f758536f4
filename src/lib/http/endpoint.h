/* Where the HTTP client connects, and from where. */
#ifndef CMONHA_HTTP_ENDPOINT_H
#define CMONHA_HTTP_ENDPOINT_H

#include <stdbool.h>

#include "base/address.h"

struct endpoint {
	struct address address;
	int port;
	bool tls;
	struct address source; /* of the connection; AF_UNSPEC: the system chooses it */
	const char *server_name; /* that TLS asks for; NULL or "": none */
	const char *pins; /* of its key, see cluster/pin.h; NULL or "": any key */
};

#endif
