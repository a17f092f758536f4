#include "overview/survey.h"

#include <sys/eventfd.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#include "clustercontrol/timing.h"
#include "overview/judgement.h"
#include "overview/reach.h"

#define FRESH_MS 1000
/* When nodes are slower than a client waits, it gets what was known last. */
#define USABLE_MS 10000

json_t *
survey_nodes(const struct survey *survey)
{
	AUTO_ANSWERS(answers);

	query_nodes(survey->cluster, survey->cluster->deadline + SURVEY_EXTRA_MS,
	    survey->stop, answers);
	return judgement_make(survey->cluster, answers);
}

json_t *
survey_ports(const struct survey *survey)
{
	return reach_find(survey->cluster, survey->self);
}

static void *
run(void *context)
{
	const struct survey *survey = context;
	json_t *found = survey->find(survey);

	eventfd_write(survey->ready, 1);
	return found;
}

void
survey_init(struct survey *survey, survey_finder *find, const struct cluster *cluster,
    const struct node *self)
{
	*survey = (struct survey){.find = find,
	    .cluster = cluster,
	    .self = self,
	    .ready = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK),
	    .stop = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
	if (survey->ready < 0 || survey->stop < 0)
		log_fatal(EX_OSERR, "cannot create an eventfd");
}

void
survey_clear(struct survey *survey)
{
	eventfd_write(survey->stop, 1);
	if (survey->running)
		survey_update(survey);
	json_decref(survey->judged);
	close(survey->stop);
	close(survey->ready);
}

bool
survey_is_fresh(const struct survey *survey)
{
	/* Without a cluster file there is nothing to survey. */
	return survey->cluster->node_count == 0 ||
	       (survey->judged && clock_now() < survey->made + FRESH_MS);
}

/* If there can be no thread now, the next request tries again. */
void
survey_request(struct survey *survey)
{
	if (!survey->running)
		survey->running =
		    pthread_create(&survey->thread, NULL, run, survey) == 0;
}

void
survey_update(struct survey *survey)
{
	eventfd_t ignored;
	void *judged;

	pthread_join(survey->thread, &judged);
	eventfd_read(survey->ready, &ignored);
	json_decref(survey->judged);
	survey->running = false;
	survey->judged = judged;
	survey->made = clock_now();
	survey->second = time(NULL);
}

const json_t *
survey_judgement(const struct survey *survey)
{
	return clock_now() < survey->made + USABLE_MS ? survey->judged : NULL;
}
