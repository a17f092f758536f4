#include "report/redaction.h"

#include <ctype.h>
#include <strings.h>
#include <sys/param.h>

#include "base/file.h"
#include "base/member.h"

#define SECRET_MIN 4  /* bytes */
#define RANDOM_MIN 12 /* letters and digits in a random-looking word */

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define NAME_BYTES   ALPHANUMERIC "_-"
#define BLANKS       " \t"

/* The secrets of a text are marked first, so that rules which overlap do no harm. */
struct scan {
	const struct redaction *redaction;
	enum syntax syntax;
	char *text; /* without NULs */
	size_t length;
	char *marks; /* an enum mark for each byte */
};

enum mark { MARK_NONE, MARK_COMMENT, MARK_SECRET, MARK_JSON_VALUE };

static void
scan_free(struct scan *scan)
{
	free(scan->text);
	free(scan->marks);
}

static void
mark(struct scan *scan, const char *begin, size_t length, enum mark kind)
{
	char *marks = scan->marks + (begin - scan->text);

	for (size_t i = 0; i < length; i++)
		marks[i] = (char)MAX(marks[i], (char)kind);
}

static bool
is_config(const struct scan *scan)
{
	return scan->syntax >= SYNTAX_CONFIG;
}

/* Returns the length up to the quote that ends a string, or to the end of the line. */
static size_t
span_string(const char *at)
{
	size_t length = 0;

	while (at[length] && at[length] != '"' && at[length] != '\n')
		length += at[length] == '\\' && at[length + 1] ? 2 : 1;
	return length;
}

/*
 * Returns the length of a JSON object or array, or of the remaining text if it is not
 * closed.
 */
static size_t
span_brackets(const char *at)
{
	size_t length = 0;
	int depth = 0;

	do {
		depth += (at[length] == '{' || at[length] == '[') -
			 (at[length] == '}' || at[length] == ']');
		if (at[length] == '"')
			length += 1 + span_string(at + length + 1);
		length += at[length] != '\0';
	} while (depth > 0 && at[length]);
	return length;
}

static void
mark_rest(struct scan *scan, const char *at)
{
	mark(scan, at,
	    scan->syntax == SYNTAX_JSON ? span_string(at) : strcspn(at, "\r\n"),
	    MARK_SECRET);
}

static void
mark_json_value(struct scan *scan, const char *at)
{
	at += strspn(at, BLANKS "\r\n");
	if (*at == '"')
		mark(scan, at + 1, span_string(at + 1), MARK_SECRET);
	else if (*at == '{' || *at == '[')
		mark(scan, at, span_brackets(at), MARK_JSON_VALUE);
	else if (!starts_with(at, "true") && !starts_with(at, "false") &&
		 !starts_with(at, "null"))
		mark(scan, at, strcspn(at, ",}]\r\n"), MARK_JSON_VALUE);
}

static bool
names_secret(const char *name)
{
	static const char *const parts[] = {"pass", "pwd", "secret", "token", "key",
	    "auth", "cookie", "credential", "session_id", "sessionid", "signature",
	    "license"};

	FOR_EACH_OF (part, parts)
		if (strcasestr(name, *part))
			return !streq(name, "author");
	return false;
}

/* A file name, as in "key = /etc/ssl/cc.key", helps support and reveals no secret. */
static bool
is_file_name(const char *at)
{
	return *at == '/' && file_exists(PATH("%.*s", (int)strcspn(at, "\r\n"), at));
}

/* `at` is the end of the name. */
static void
mark_value(struct scan *scan, const char *name, const char *at)
{
	const char *after = at + strspn(at, "\\\"'" BLANKS);
	bool has_sign = *after == '=' || *after == ':';
	bool has_blank = *at == ' ' || *at == '\t';
	/*
	 * The value follows a space in credentials (RFC 9110, 11.4) and in "--password
	 * VALUE".
	 */
	bool needs_no_sign = streq(name, "Basic") || !strcasecmp(name, "Bearer") ||
			     (is_config(scan) && ends_with(name, "-header")) ||
			     (names_secret(name) && (is_config(scan) || *name == '-'));

	if (has_sign && names_secret(name)) {
		if (scan->syntax == SYNTAX_JSON && *at == '"') {
			mark_json_value(scan, after + 1);
			return;
		}
		at = after + 1;
	} else if (!has_blank || !needs_no_sign) {
		return;
	}
	at += strspn(at, BLANKS);
	if (!is_file_name(at))
		mark_rest(scan, at);
}

static void
mark_values(struct scan *scan)
{
	for (const char *at = scan->text; *(at += strcspn(at, NAME_BYTES));) {
		size_t length = strspn(at, NAME_BYTES);
		char name[128];

		/* A name inside a value that is already marked needs no second look. */
		if (length < sizeof(name) &&
		    scan->marks[at - scan->text] < MARK_SECRET) {
			memcpy(name, at, length);
			name[length] = '\0';
			mark_value(scan, name, at + length);
		}
		at += length;
	}
}

/*
 * Marks PEM private keys (RFC 7468). A key without an END line extends to the end of
 * the text.
 */
static void
mark_private_keys(struct scan *scan)
{
	for (const char *at = scan->text; (at = strstr(at, "PRIVATE KEY-----"));) {
		const char *end = strstr(at += strlen("PRIVATE KEY-----"), "-----END ");

		mark(scan, at, end ? (size_t)(end - at) : strlen(at), MARK_SECRET);
		if (!end)
			return;
		at = end + strlen("-----END ");
		at += strcspn(at, "-");
	}
}

/* Marks the hashes of crypt(5), such as "$6$salt$hash". */
static void
mark_hashes(struct scan *scan)
{
	for (const char *at = scan->text; (at = strchr(at, '$'));) {
		size_t method = strspn(at + 1, ALPHANUMERIC);
		size_t length = strspn(at, ALPHANUMERIC "$./=");

		if (method >= 1 && method <= 4 && at[method + 1] == '$' && length > 20)
			mark(scan, at, length, MARK_SECRET);
		at += length;
	}
}

/* Marks the user, the password and the query of each URL (RFC 3986, 3). */
static void
mark_urls(struct scan *scan)
{
	for (const char *at = scan->text; (at = strstr(at, "://"));) {
		size_t length = strcspn(at += strlen("://"), BLANKS "\r\n\"");
		const char *user_end = memrchr(at, '@', length);
		const char *query = memchr(at, '?', length);

		/* The backslash of an escaped quote belongs to the surrounding JSON. */
		while (length && at[length - 1] == '\\')
			length--;
		if (user_end)
			mark(scan, at, user_end - at, MARK_SECRET);
		if (query && query < at + length)
			mark(scan, query + 1, at + length - query - 1, MARK_SECRET);
		at += length;
	}
}

/* The comment character stays, so that the reader sees that a comment was removed. */
static void
mark_comments(struct scan *scan)
{
	const char *signs = scan->syntax == SYNTAX_KEEPALIVED ? "#;!" : "#;";

	for (const char *at = scan->text; *at; at++) {
		const char *end;

		if (starts_with(at, "{{!")) {
			at += strlen("{{");
			end = strstr(at, "}}");
			end = end ? end : at + strlen(at);
		} else if (starts_with(at, "{{#")) {
			at += strlen("{{");
			continue;
		} else if (strchr(signs, *at)) {
			at += at[1] == ' ';
			end = at + strcspn(at, "\n");
		} else {
			continue;
		}
		mark(scan, at + 1, end - at - 1, MARK_COMMENT);
		at = end - 1;
	}
}

static void
unmark_public_lines(struct scan *scan)
{
	const struct text *public = &scan->redaction->public;

	for (size_t at = 0; at < scan->length;) {
		size_t length = strcspn(scan->text + at, "\n");
		AUTO_FREE char *line =
		    format_string("\n%.*s\n", (int)length, scan->text + at);

		if (strstr(text_string(public), line))
			memset(scan->marks + at, MARK_NONE, length);
		at += length + 1;
	}
}

static struct scan
scan_places(
    const struct redaction *redaction, enum syntax syntax, const struct text *text)
{
	struct scan scan = {redaction, syntax, allocate(text->length + 1), text->length,
	    allocate(text->length + 1)};

	for (size_t i = 0; i < text->length; i++)
		scan.text[i] = text->data[i] ? text->data[i] : (char)'?';
	mark_private_keys(&scan);
	mark_values(&scan);
	mark_hashes(&scan);
	mark_urls(&scan);
	if (is_config(&scan)) {
		mark_comments(&scan);
		unmark_public_lines(&scan);
	}
	return scan;
}

void
redaction_free(struct redaction *redaction)
{
	text_free(&redaction->public);
	json_decref(redaction->secrets);
}

void
redaction_add_secret(struct redaction *redaction, const char *value)
{
	AUTO(text) escaped = {0};

	if (strlen(value) < SECRET_MIN ||
	    strcasestr(text_string(&redaction->public), value))
		return;
	if (!redaction->secrets)
		redaction->secrets = json_object();
	for (const char *at = value; *at; at++)
		text_addf(&escaped, "%s%c", *at == '"' || *at == '\\' ? "\\" : "", *at);
	json_object_set_new_nocheck(redaction->secrets, value, json_true());
	json_object_set_new_nocheck(redaction->secrets, escaped.data, json_true());
}

static bool
looks_random(const char *word)
{
	size_t digits = 0, letters = 0;

	for (const char *at = word; *at; at++) {
		digits += isdigit((unsigned char)*at) != 0;
		letters += isalpha((unsigned char)*at) != 0;
	}
	return digits > 1 && letters > 1 && digits + letters >= RANDOM_MIN;
}

/* The value may be quoted, or be "user:password", or be followed by other words. */
static void
learn_value(struct redaction *redaction, const char *value)
{
	static const char *const separators[] = {"\"'\r\n", "\"'\r\n" BLANKS ":=,;"};

	FOR_EACH_OF (each, separators)
		FOR_EACH_WORD (word, value, *each)
			/* Numbers and addresses are what a report is about. */
			if ((word[strspn(word, "0123456789./")] ||
				strspn(word, "0123456789") > 5) &&
			    !streq(word, "true") && !streq(word, "false") &&
			    !streq(word, "null"))
				redaction_add_secret(redaction, word);
}

void
redaction_learn(
    struct redaction *redaction, enum syntax syntax, const struct text *text)
{
	AUTO(scan) scan = scan_places(redaction, syntax, text);

	for (size_t at = 0, end; at < scan.length; at = end + 1) {
		AUTO_FREE char *value = NULL;

		for (end = at; scan.marks[end] >= MARK_SECRET;)
			end++;
		if (end == at)
			continue;
		value = format_string("%.*s", (int)(end - at), scan.text + at);
		learn_value(redaction, value);
	}
	FOR_EACH_WORD (
	    word, is_config(&scan) ? scan.text : "", BLANKS "\r\n\"'/:=,;.(){}_-")
		if (looks_random(word))
			redaction_add_secret(redaction, word);
}

static bool
is_json(const struct text *text)
{
	json_auto_t *value = json_loadb(text_string(text), text->length, 0, NULL);

	return value != NULL;
}

void
redaction_apply(const struct redaction *redaction, enum syntax syntax,
    const struct text *text, struct text *clean)
{
	AUTO(scan) scan = scan_places(redaction, syntax, text);
	AUTO(text) kept = {0};
	const char *secret;
	json_t *unused;

	json_object_foreach (redaction->secrets, secret, unused)
		for (const char *at = scan.text; (at = strstr(at, secret)); at++)
			mark(&scan, at, strlen(secret), MARK_SECRET);
	for (size_t i = 0; i < scan.length; i++)
		if (!scan.marks[i])
			text_add_bytes(&kept, &scan.text[i], 1);
		else if (i == 0 || !scan.marks[i - 1])
			text_addf(&kept, "%s",
			    scan.marks[i] == MARK_JSON_VALUE ? "\"" REDACTED "\""
							     : REDACTED);
	/* A secret may take the syntax with it, as a key without an end does. */
	if (syntax == SYNTAX_JSON && is_json(text) && !is_json(&kept)) {
		json_auto_t *quoted =
		    json_pack("{s:o?}", "redacted", json_string(kept.data));

		members_print(clean, quoted, 0);
	} else {
		text_add(clean, &kept);
	}
}
