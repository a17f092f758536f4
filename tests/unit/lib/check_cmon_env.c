/*
 * /etc/default/cmon in all forms that a shell accepts.
 */
#include <stdlib.h>

#include "clustercontrol/cmon_env.h"
#include "unit.h"

static const struct {
	const char *content;
	const char *addresses; /* joined with blanks */
} files[] = {
    {"", ""},
    {"RPC_PORT=9500\nRPC_BIND_ADDRESSES=\"10.0.0.101,127.0.0.1\"\n",
	"10.0.0.101 127.0.0.1"},
    {"RPC_BIND_ADDRESSES='127.0.0.1,10.0.0.101'\nRPC_PORT=\"9999\"",
	"127.0.0.1 10.0.0.101"},
    {"RPC_BIND_ADDRESSES=10.0.0.101,::1,fd00::1\n", "10.0.0.101 ::1 fd00::1"},
    {"RPC_BIND_ADDRESSES=\n", ""},
    {"RPC_BIND_ADDRESSES=\"\"\n", ""},
    {"RPC_BIND_ADDRESSES=\" 10.0.0.1 , cc1.example.net,,\"\n",
	"10.0.0.1 cc1.example.net"},
    {"RPC_BIND_ADDRESSES=\"10.0.0.1,\\\n10.0.0.2\"\n", "10.0.0.1 10.0.0.2"},
    {"RPC_BIND_ADDRESSES=\"10.0.0.1\n10.0.0.2\"\n", "10.0.0.1 10.0.0.2"},
    {"RPC_BIND_ADDRESSES=10.0.0.'1',\"10.0.0.2\"\n", "10.0.0.1 10.0.0.2"},
    {"  export\tRPC_BIND_ADDRESSES=a # the address\r\n", "a"},
    {"A=1; RPC_BIND_ADDRESSES=a; B=2\n", "a"},
    /* As in the shell the last one counts, and an empty one is one. */
    {"RPC_BIND_ADDRESSES=a\nRPC_BIND_ADDRESSES=\n", ""},
    {"RPC_BIND_ADDRESSES=\"10.0.0.101,127.0.0.1\"\nRPC_BIND_ADDRESSES=\"0.0.0.0\"\n",
	"0.0.0.0"},
    /* Not assignments. */
    {"# RPC_BIND_ADDRESSES=a\n", ""},
    {"#; RPC_BIND_ADDRESSES=a\n", ""},
    {"echo a # b; RPC_BIND_ADDRESSES=a\n", ""},
    {"RPC_BIND_ADDRESSES = a\n", ""},
    {"MY_RPC_BIND_ADDRESSES=a\nRPC_BIND_ADDRESSES2=b\nrpc_bind_addresses=c\n", ""},
    {"echo RPC_BIND_ADDRESSES=a\n", ""},
    /* A quote that is not closed spoils only its own line. */
    {"RPC_BIND_ADDRESSES=\"a\n", ""},
    {"RPC_PORT='\nRPC_BIND_ADDRESSES=10.0.0.1\n", "10.0.0.1"},
};

static char *
join(const struct cmon_env *result)
{
	struct text joined = {0};

	text_addf(&joined, "%s", "");
	for (size_t i = 0; i < result->count; i++)
		text_addf(&joined, "%s%s", i ? " " : "", result->addresses[i]);
	return joined.data;
}

static struct cmon_env
parse_file(const char *content)
{
	struct text text = {0};
	struct cmon_env result;

	text_addf(&text, "%s", content);
	cmon_env_parse(&text, &result);
	text_free(&text);
	return result;
}

TEST_EACH(files_are_parsed_as_by_a_shell, COUNT_OF(files))
{
	struct cmon_env result = parse_file(files[_i].content);
	char *addresses = join(&result);

	ck_assert_str_eq(addresses, files[_i].addresses);
	free(addresses);
}

TEST(there_are_limits)
{
	struct text content = {0};
	struct cmon_env result;

	text_addf(&content, "RPC_BIND_ADDRESSES=%0300d,b", 0);
	for (int i = 0; i < 2 * BIND_ADDRESSES_MAX; i++)
		text_addf(&content, ",%d", i);
	result = parse_file(content.data);
	ck_assert_uint_eq(result.count, BIND_ADDRESSES_MAX);
	ck_assert_str_eq(result.addresses[0], "b");
	ck_assert_str_eq(result.addresses[BIND_ADDRESSES_MAX - 1], "14");

	text_clear(&content);
	text_addf(&content, "X=\"%010000d\"\nRPC_BIND_ADDRESSES=a\n", 0);
	ck_assert_uint_eq(parse_file(content.data).count, 1);
	text_free(&content);
}

static const struct {
	const char *content;
	enum pool_mode pool;
} options[] = {
    {"EXTRA_OPTS=--pool on\n", POOL_ON},
    {"EXTRA_OPTS=--pool off # --pool on\n", POOL_OFF},
    {"export EXTRA_OPTS='--verbose --pool=on'", POOL_ON},
    {"EXTRA_OPTS=\"--pool --verbose\"\nEXTRA_OPTS=\"$EXTRA_OPTS -d\"", POOL_ON},
    {"EXTRA_OPTS=--pool on\nEXTRA_OPTS=\n", POOL_UNSAID},
    {"EXTRA_OPTS=--pool-size 3\n#EXTRA_OPTS=--pool on\n", POOL_UNSAID},
};

TEST_EACH(pool_is_in_the_options, COUNT_OF(options))
{
	ck_assert_int_eq(parse_file(options[_i].content).pool, options[_i].pool);
}
