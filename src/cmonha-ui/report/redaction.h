/*
 * Removes secrets from text that leaves the machine. A secret is recognized by its
 * position, such as after "password =" or in a PEM block, or by its value, if that was
 * seen earlier in such a position of a file. When in doubt, the module removes too
 * much. The functions are pure.
 */
#ifndef CMONHA_REPORT_REDACTION_H
#define CMONHA_REPORT_REDACTION_H

#include <jansson.h>

#include "base/text.h"

#define REDACTED "********"

enum syntax {
	SYNTAX_PROSE, /* a value follows "=" or ":", and ends with its line */
	/* As in prose, but a value ends with its string, and the JSON stays valid. */
	SYNTAX_JSON,
	/* A space is enough before a value, and comments are removed too. */
	SYNTAX_CONFIG,
	SYNTAX_KEEPALIVED, /* like SYNTAX_CONFIG, but "!" also begins a comment */
};

/* This structure starts zeroed. */
struct redaction {
	/*
	 * The text that the package ships is not secret. The caller fills this in
	 * first.
	 */
	struct text public;
	json_t *secrets; /* an object whose keys are the secrets */
};

void redaction_free(struct redaction *redaction);

/*
 * Registers a value to be removed wherever it occurs. A value that is only a few bytes
 * long or is public, such as "admin", is removed only by its position, because the gaps
 * would give it away.
 */
void redaction_add_secret(struct redaction *redaction, const char *value);

/*
 * Learns each value that is a secret by its place in this text. In a configuration file
 * it also learns each word that looks random.
 */
void redaction_learn(
    struct redaction *redaction, enum syntax syntax, const struct text *text);

/* Appends the text without its secrets. */
void redaction_apply(const struct redaction *redaction, enum syntax syntax,
    const struct text *text, struct text *clean);

#endif
