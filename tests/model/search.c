#include "search.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <time.h>

/* Memory is only touched as far as it is used, but for the table of buckets. */
#define STATES_MAX (1U << 26)
#define BUCKETS    (1U << 22)
/* A situation that is still or again present after half this many ticks never ends. */
#define HORIZON 120

/*
 * A state is kept until its steps are taken, then only its hash: among ten million, two
 * are mistaken for each other in one of 370,000 searches. Visits count from 1.
 */
struct visit {
	uint64_t hash;
	void *state;
	uint32_t in_bucket, parent, after_tick;
	uint8_t step, situation;
};

struct record {
	int longest; /* in ticks */
	struct text way;
};

static const struct model *model;
static int scenario;
static struct visit *visits;
static uint32_t *buckets, count;

static uint64_t
hash_of(const unsigned char *state)
{
	uint64_t hash = 0, word;

	for (size_t at = 0; at < model->size; at += sizeof(word)) {
		memcpy(&word, state + at, sizeof(word));
		hash = (hash ^ word) * UINT64_C(0x9e3779b97f4a7c15);
		hash ^= hash >> 29;
	}
	return hash;
}

static uint32_t
visit(const void *state, uint32_t parent, int step)
{
	uint64_t hash = hash_of(state);
	uint32_t *bucket = &buckets[hash % BUCKETS];

	for (uint32_t i = *bucket; i; i = visits[i].in_bucket)
		if (visits[i].hash == hash)
			return i;
	if (++count == STATES_MAX)
		log_fatal(EX_SOFTWARE, "more than %u states", STATES_MAX);
	visits[count] = (struct visit){.hash = hash,
	    .state = memcpy(allocate(model->size), state, model->size),
	    .in_bucket = *bucket,
	    .parent = parent,
	    .step = (uint8_t)step,
	    .situation = (uint8_t)model->judge(state)};
	return *bucket = count;
}

/* Overwrites the first state. */
static void
visit_all(void *state)
{
	count = 0;
	memset(buckets, 0, BUCKETS * sizeof(*buckets));
	for (uint32_t i = visit(state, 0, 0); i <= count; i++) {
		for (int step = 0; step < model->steps; step++) {
			uint32_t next;

			if (step && !model->is_possible(visits[i].state, step))
				continue;
			memcpy(state, visits[i].state, model->size);
			model->step(state, step);
			next = visit(state, i, step);
			if (step == 0)
				visits[i].after_tick = next;
		}
		free(visits[i].state);
	}
}

void
search_name_command(struct text *name, const char *command, int node)
{
	text_addf(name, "lab ");
	for (const char *at = command; *at; at++)
		if (*at == '@' || *at == '+')
			text_addf(name, "cc%d", (node + (*at == '+')) % NODES + 1);
		else
			text_addf(name, "%c", *at == '#' ? '1' + node : *at);
}

/* Replays the steps to a visit, and writes a line for each step or run of ticks. */
static void
replay(uint32_t to, void *state, struct text *way)
{
	struct text name = {0};
	uint32_t from = visits[to].parent;
	int step = visits[to].step, times = 1;

	if (!from) {
		text_addf(&name, "# %s", model->begin(state, scenario));
	} else {
		for (; !step && !visits[from].step && visits[from].parent; times++)
			from = visits[from].parent;
		replay(from, state, way);
		if (step)
			model->name_step(state, step, &name);
		else
			text_addf(&name, "sleep %g", times * model->tick / 1000.0);
		while (times--)
			model->step(state, step);
	}
	text_addf(way, "      %-56s #", text_string(&name));
	model->name_state(state, way);
	text_addf(way, "\n");
	text_free(&name);
}

/*
 * Returns for how many ticks the situation of this visit lasts, or HORIZON if it keeps
 * recurring.
 */
static int
duration(uint32_t from)
{
	uint32_t at = from;
	int ticks = 0;

	for (int tick = 0; tick < HORIZON; tick++, at = visits[at].after_tick) {
		bool lasts = visits[at].situation == visits[from].situation;

		if (lasts && tick >= HORIZON / 2)
			return HORIZON;
		if (!lasts && visits[at].after_tick == at)
			break;
		ticks += lasts && ticks == tick;
	}
	return ticks;
}

static bool
is_broken(int situation, int ticks)
{
	int bound = model->situations[situation].bound;

	return bound != WITH_ITS_CAUSE && ticks * model->tick > bound;
}

/*
 * Visits are in the order of their distance. Returns false at the first that breaks a
 * bound.
 */
static bool
measure(struct record *records, void *state)
{
	for (uint32_t i = 1; i <= count; i++) {
		int situation = visits[i].situation;
		int ticks = situation ? duration(i) : 0;
		struct record *record = &records[situation];

		if (ticks <= record->longest)
			continue;
		record->longest = ticks;
		text_clear(&record->way);
		replay(i, state, &record->way);
		if (is_broken(situation, ticks))
			return false;
	}
	return true;
}

static void
print_record(int situation, const struct record *record, bool is_well, bool with_way)
{
	printf(
	    "%-4s  %s: ", is_well ? "ok" : "FAIL", model->situations[situation].name);
	if (!record->longest)
		printf("never\n");
	else if (record->longest <= HORIZON / 2)
		printf("%g s\n", record->longest * model->tick / 1000.0);
	else
		printf(is_well ? "as long as its cause\n" : "for good\n");
	if (with_way || !is_well)
		fputs(text_string(&record->way), stdout);
}

/* If the search was abandoned, only the reason for that is known. */
static int
print_records(struct record *records, bool is_whole, bool with_ways)
{
	int failed = 0;

	for (int i = 1; i < model->situation_count; i++) {
		bool is_needless =
		    !records[i].longest && model->situations[i].bound != FORBIDDEN;
		bool is_well =
		    !is_broken(i, records[i].longest) && !(is_whole && is_needless);

		if (is_whole || !is_well)
			print_record(i, &records[i], is_well, with_ways);
		failed += !is_well;
		text_free(&records[i].way);
	}
	return failed;
}

int
search_main(const struct model *searched, int argc, char **argv)
{
	bool with_ways = argc == 2 && strcmp(argv[1], "-w") == 0, is_whole = true;
	struct record *records;
	unsigned long all = 0;
	const char *name;
	int failed;
	void *state;

	if (argc > 1 && !with_ways)
		log_fatal(EX_USAGE, "usage: %s [-w]", argv[0]);
	model = searched;
	state =
	    allocate(model->size + sizeof(uint64_t)); /* hash_of() reads whole words */
	records = allocate(model->situation_count * sizeof(*records));
	visits = allocate(STATES_MAX * sizeof(*visits));
	buckets = allocate(BUCKETS * sizeof(*buckets));
	for (; is_whole && (name = model->begin(state, scenario)); scenario++) {
		visit_all(state);
		printf("%10u states: %s\n", count, name);
		all += count;
		is_whole = measure(records, state);
	}
	printf("%10lu states in %.1f s of CPU time\n", all,
	    (double)clock() / CLOCKS_PER_SEC);
	failed = print_records(records, is_whole, with_ways);
	free(state);
	free(records);
	free(visits);
	free(buckets);
	return failed > 0;
}
