#include "probed.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "unit.h"

#define SETTLE_MS 40

struct fake_cmon own, others[PEERS_MAX];
struct config *config;
struct probe *probe;
struct verdict verdict;

struct endpoint
endpoint_of(const struct fake_cmon *fake)
{
	struct endpoint endpoint = {.port = fake->port};

	ck_assert_ptr_null(address_parse("127.0.0.1", &endpoint.address));
	return endpoint;
}

void
begin_controllers(size_t peers)
{
	fake_cmon_open(&own, "CmonControllerLeader");
	fake_cmon_start(&own);
	config = allocate(sizeof(*config));
	config->unusable = REASONS;
	config->users.at[config->users.count++] = geteuid();
	config->cluster.source = SOURCE_RPC;
	config->cluster.quorum = true;
	config->own[config->own_count++] = endpoint_of(&own);
	config->address = config->own[0].address;
	for (size_t i = 0; i < peers; i++) {
		struct peer *peer = &config->peers[config->peer_count++];

		fake_cmon_open(&others[i], "CmonControllerFollower");
		fake_cmon_start(&others[i]);
		snprintf(peer->name, sizeof(peer->name), "peer%zu", i);
		peer->endpoint = endpoint_of(&others[i]);
	}
}

void
begin_alone(void)
{
	begin_controllers(0);
	probe = probe_create(config);
}

void
begin_with_peers(void)
{
	begin_controllers(PEERS_MAX);
	probe = probe_create(config);
}

void
end_probe(void)
{
	probe_free(probe);
	end_controllers();
}

void
end_controllers(void)
{
	fake_cmon_stop(&own);
	for (size_t i = 0; i < config->peer_count; i++)
		if (!others[i].stop)
			fake_cmon_stop(&others[i]);
	free(config);
}

int
run_round_for(int milliseconds)
{
	clock_ms_t start = clock_now();
	int took;

	ck_assert(probe_round(probe, start + milliseconds, &verdict));
	took = (int)(clock_now() - start);
	probe_idle(probe, clock_now() + SETTLE_MS);
	return took;
}

int
run_round(void)
{
	return run_round_for(ROUND_MS);
}

void
expect(enum role role, enum reason reason)
{
	ck_assert_msg(verdict.role == role && verdict.reason == reason, "%s, %s (%s)",
	    role_name(verdict.role), reason_name(verdict.reason), verdict.detail);
}

void
run_next_round(void)
{
	probe_idle(probe, verdict.expires);
	run_round();
}
