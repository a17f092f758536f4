#include "base/suggestion.h"

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "base/text.h"

/* No command, option or key is longer. */
#define WORD_MAX 32

static bool
is_same(char a, char b)
{
	return tolower((unsigned char)a) == tolower((unsigned char)b);
}

/*
 * Counts the letters that are missing, extra, wrong or swapped with their neighbour
 * (the optimal string alignment distance). Case does not count.
 */
static size_t
count_errors(const char *a, size_t a_length, const char *b, size_t b_length)
{
	size_t cost[WORD_MAX + 1][WORD_MAX + 1];

	for (size_t i = 0; i <= a_length; i++) {
		for (size_t j = 0; j <= b_length; j++) {
			size_t least;

			if (i == 0 || j == 0) {
				cost[i][j] = i + j;
				continue;
			}
			least = MIN(cost[i - 1][j], cost[i][j - 1]) + 1;
			least = MIN(
			    least, cost[i - 1][j - 1] + !is_same(a[i - 1], b[j - 1]));
			if (i > 1 && j > 1 && is_same(a[i - 1], b[j - 2]) &&
			    is_same(a[i - 2], b[j - 1]))
				least = MIN(least, cost[i - 2][j - 2] + 1);
			cost[i][j] = least;
		}
	}
	return cost[a_length][b_length];
}

void
suggestion_offer(struct suggestion *suggestion, const char *known)
{
	size_t typed_length = strlen(suggestion->typed), known_length = strlen(known);
	size_t distance;
	bool is_abbreviation;

	if (typed_length > WORD_MAX || known_length > WORD_MAX)
		return;
	distance = count_errors(suggestion->typed, typed_length, known, known_length);
	is_abbreviation = typed_length >= 3 && starts_with(known, suggestion->typed);
	/* With more than one error in three letters, unrelated words would match. */
	if (!is_abbreviation && distance > MAX(typed_length, known_length) / 3)
		return;
	if (!suggestion->best || distance < suggestion->distance) {
		suggestion->best = known;
		suggestion->distance = distance;
	}
}
