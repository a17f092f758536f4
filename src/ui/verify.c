#include "ui/verify.h"

#include <stdio.h>
#include <time.h>

#include "apply/preflight.h"
#include "base/member.h"
#include "overview/judgement.h"
#include "plan/natural_address.h"
#include "trial/trial.h"
#include "ui/command.h"

static void
begin(struct trial *trial, const struct context *context)
{
	*trial = (struct trial){.cluster = &context->cluster,
	    .self = context->self,
	    .interface = context->facts.interface,
	    .has_natural_address = context->facts.natural_address &&
				   machine_has(&context->machine, NFT_PROGRAM),
	    .findings = json_array(),
	    .seen = json_array()};
	trial_guards(trial, "");
}

static void
end(struct trial *trial)
{
	query_free(trial->answers);
	json_decref(trial->findings);
	json_decref(trial->seen);
}

static void
print_findings(FILE *stream, const json_t *findings)
{
	FOR_EACH_ITEM (finding, findings) {
		enum severity severity = finding_severity(finding);
		AUTO_FREE char *line = finding_format(finding);

		fprintf(stream, "%s: %s\n",
		    severity == SEVERITY_OK ? "note" : severity_name(severity), line);
	}
}

void
verify_print_guards(const struct context *context)
{
	struct trial trial;

	begin(&trial, context);
	print_findings(stderr, trial.findings);
	end(&trial);
}

static void
run(struct trial *trial)
{
	time_t asked = time(NULL);

	query_nodes(trial->cluster, TRIAL_MS, -1, trial->answers);
	trial_clocks(trial, asked, time(NULL));
	json_decref(judgement_find(trial->cluster, trial->answers, trial->findings));
	trial_web_uis(trial);
	trial_visit(trial);
	trial_vrrp(trial);
	/* Last: the nodes keep its result for a second. */
	trial_tcp(trial);
	findings_settle(trial->findings);
}

/* Returns the exit status. */
static int
print(const struct trial *trial, bool as_json)
{
	const json_t *worst = json_array_get(trial->findings, 0);
	enum severity severity = worst ? finding_severity(worst) : SEVERITY_OK;
	json_auto_t *all = json_pack("{s:s, s:O, s:O}", "severity",
	    severity_name(severity), "problems", trial->findings, "seen", trial->seen);

	members_make_printable(all);
	if (as_json) {
		members_show(all);
	} else {
		print_findings(stdout, trial->findings);
		FOR_EACH_ITEM (line, trial->seen)
			printf("ok: %s\n", json_string_value(line));
		if (severity == SEVERITY_OK)
			puts("verify: OK");
	}
	return severity == SEVERITY_OK ? 0 : 1;
}

int
command_verify(const struct arguments *arguments)
{
	AUTO_CONTEXT *context = context_follow(arguments);
	AUTO(problems) problems = {.file = context->file};
	int status = context_find_self(context);
	struct trial trial;

	if (status == 0)
		status = context_plan_report(context, context->self, &problems);
	if (status == 0) {
		preflight_check(
		    &context->machine, &context->plan, &context->facts, &problems);
		begin(&trial, context);
		json_array_extend(trial.findings, problems.findings);
		run(&trial);
		status = print(&trial, arguments->json);
		end(&trial);
	}
	return status;
}
