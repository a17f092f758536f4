/*
 * Removes secrets from text that leaves the machine. What a secret is, is decided in
 * two ways: by its place, such as after "password =" or in a PEM block, and by its
 * value, if it was seen in such a place of a file before. In doubt it removes too much.
 * Pure.
 */
#ifndef CMONHA_REPORT_REDACTION_H
#define CMONHA_REPORT_REDACTION_H

#include <jansson.h>

#include "base/text.h"

#define REDACTED "********"

enum syntax {
	SYNTAX_PROSE, /* a value follows "=" or ":", and ends with its line */
	SYNTAX_JSON,  /* the same, but it ends with its string, and JSON stays valid */
	/* A blank is enough before a value, and comments are removed too. */
	SYNTAX_CONFIG,
	SYNTAX_KEEPALIVED, /* the same, where "!" begins a comment as well */
};

/* Zeroed at first. */
struct redaction {
	/* What the package ships, which is no secret. The caller fills it first. */
	struct text public;
	json_t *secrets; /* as keys */
};

void redaction_free(struct redaction *redaction);

/*
 * From now on this value is removed wherever it occurs. One of a few bytes or one that
 * is public, as "admin" is, is removed only by its place: the gaps would give it away.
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
