/*
 * What a report loses of a text, and what it keeps.
 */
#include "report/redaction.h"
#include "unit.h"

#define X REDACTED

static const struct {
	enum syntax syntax;
	const char *text, *clean;
} cases[] = {
    {SYNTAX_PROSE, "db_PASSWORD = a b\nnext\n", "db_PASSWORD = " X "\nnext\n"},
    {SYNTAX_PROSE, "Set-Cookie: sid=1; Path=/\r\nA: b\r\n",
	"Set-Cookie: " X "\r\nA: b\r\n"},
    {SYNTAX_PROSE, "sent Bearer abc", "sent Bearer " X},
    {SYNTAX_PROSE, "run --rpc-token abc", "run --rpc-token " X},
    {SYNTAX_PROSE, "at https://u:p@w@h:1/a?b=c d", "at https://" X "@h:1/a?" X " d"},
    {SYNTAX_PROSE, "is $6$salt$0123456789abcdef./ for $1", "is " X " for $1"},
    {SYNTAX_PROSE,
	"-----BEGIN EC PRIVATE KEY-----\nAA\n-----END EC PRIVATE KEY-----\nb",
	"-----BEGIN EC PRIVATE KEY-----" X "-----END EC PRIVATE KEY-----\nb"},
    {SYNTAX_PROSE, "BEGIN PRIVATE KEY-----\nAA\nBB", "BEGIN PRIVATE KEY-----" X},
    {SYNTAX_PROSE, "the key of cc1 # is wrong", "the key of cc1 # is wrong"},
    {SYNTAX_PROSE, "xlearned\"valuex, admin", "x" X "x, admin"},
    {SYNTAX_JSON, "{\"a\":\"learned\\\"value\"}", "{\"a\":\"" X "\"}"},
    {SYNTAX_JSON, "{\"token\" :\n \"a\\\"b\", \"author\": \"me\"}",
	"{\"token\" :\n \"" X "\", \"author\": \"me\"}"},
    {SYNTAX_JSON, "{\"keys\":[{\"a\":\"]\"}],\"pwd\":12,\"auth\":false}",
	"{\"keys\":\"" X "\",\"pwd\":\"" X "\",\"auth\":false}"},
    {SYNTAX_JSON, "{\"a\":\"pass=\\\"b\\\" c\",\"d\":1}",
	"{\"a\":\"pass=" X "\",\"d\":1}"},
    {SYNTAX_JSON, "{\"secret\":{\"a\":\"b\\", "{\"secret\":\"" X "\""},
    {SYNTAX_JSON, "[\"PRIVATE KEY-----\", \"AA\"]",
	"{\"redacted\": \"[\\\"PRIVATE KEY-----" X "\"}\n"},
    {SYNTAX_CONFIG, "stats auth a:b\nset-header X y\nport 1 # a\n; b\n#\n",
	"stats auth " X "\nset-header " X "\nport 1 # " X "\n; " X "\n#\n"},
    {SYNTAX_CONFIG, "# shipped by admin\n# mine\n", "# shipped by admin\n# " X "\n"},
    {SYNTAX_CONFIG, "{{#a}}b{{! c\nd }} !e", "{{#a}}b{{!" X "}} !e"},
    {SYNTAX_CONFIG, "key = /dev/null\nkey = /No/File\n",
	"key = /dev/null\nkey = " X "\n"},
    {SYNTAX_KEEPALIVED, "auth_pass a\nstate ! b", "auth_pass " X "\nstate ! " X},
};

static void
expect(const struct redaction *redaction, enum syntax syntax, const char *string,
    const char *wanted)
{
	AUTO(text) text = {0}, clean = {0};

	text_addf(&text, "%s", string);
	redaction_apply(redaction, syntax, &text, &clean);
	ck_assert_str_eq(text_string(&clean), wanted);
}

TEST_EACH(by_place_and_value, COUNT_OF(cases))
{
	AUTO(redaction) redaction = {0};

	text_addf(&redaction.public, "\n# shipped by admin\n");
	redaction_add_secret(&redaction, "learned\"value");
	redaction_add_secret(&redaction, "admin");
	expect(&redaction, cases[_i].syntax, cases[_i].text, cases[_i].clean);
}

TEST(values_are_learned)
{
	AUTO(redaction) redaction = {0};
	AUTO(text) file = {0};

	text_addf(&file,
	    "stats auth boss:hunter\nnotify /hook/Zx81Qw73Lk09Pq\nport 9600\n"
	    "key 10.0.0.101\nkey 12345678\n");
	redaction_learn(&redaction, SYNTAX_CONFIG, &file);
	expect(&redaction, SYNTAX_PROSE,
	    "hunter Zx81Qw73Lk09Pq 12345678 10.0.0.101:9600 hook",
	    X " " X " " X " 10.0.0.101:9600 hook");
}

/* Controllers and journals may end anywhere; the sanitizers watch the reads. */
TEST_EACH(every_beginning_of_a_text, COUNT_OF(cases))
{
	AUTO(redaction) redaction = {0};

	for (size_t length = 0; length < strlen(cases[_i].text); length++) {
		AUTO(text) text = {0}, clean = {0};

		text_add_bytes(&text, cases[_i].text, length);
		redaction_apply(&redaction, cases[_i].syntax, &text, &clean);
		ck_assert_uint_eq(strlen(text_string(&clean)), clean.length);
	}
}
