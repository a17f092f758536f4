/*
 * Finds the known word that a mistyped one was probably meant to be. Begin with
 * `struct suggestion suggestion = {.typed = word}`, and offer every known word.
 */
#ifndef CMONHA_BASE_SUGGESTION_H
#define CMONHA_BASE_SUGGESTION_H

#include <stddef.h>

struct suggestion {
	const char *typed;
	const char *best; /* NULL while no known word is similar enough */
	size_t distance;  /* the number of typing errors from `typed` to `best` */
};

/* Keeps `known` if it is more similar than all words that were offered before. */
void suggestion_offer(struct suggestion *suggestion, const char *known);

#endif
