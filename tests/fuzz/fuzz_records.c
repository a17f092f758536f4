/*
 * A page of the history's records, as a peer or the archive supplies it, through the
 * merge and the analysis to the output of "history" and to the cluster page.
 */
#include "history/analysis.h"
#include "history/merge.h"
#include "history/records.h"
#include "json_mutator.h"
#include "overview/history_section.h"
#include "overview/history_text.h"
#include "three_nodes.h"

/* The seeds end shortly before this time. */
#define NOW INT64_C(1800000000000)

static void
show(const struct timeline *timeline)
{
	json_auto_t *analysis =
	    analysis_make(timeline, three_nodes(), 0, NOW, SIZE_MAX);
	const struct page_view view = {.node = "cc1",
	    .second = NOW / 1000,
	    .range = {.analysis = analysis, .until = NOW}};
	json_auto_t *found = json_pack("{s:o, s:o, s:o}", "events",
	    timeline_list(timeline, 0), "availability", availability_make(&view.range),
	    "incidents", availability_list_incidents(&view.range, SIZE_MAX));
	double percent = json_number_value(member(found, "availability.percent"));
	AUTO(text) printed = {0}, page = {0};

	assert(found && percent >= 0 && percent <= 100);
	history_text_add(&printed, found, true);
	history_section_add(&page, three_nodes(), NULL, &view);
	assert_harmless(&printed, &page);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	json_auto_t *page = json_loadb((const char *)data, size, 0, NULL);
	AUTO(timeline) timeline = {.keeps_all = true, .now = NOW};

	FOR_EACH_ITEM (event, records_of_page(page, RECORD_EVENT))
		timeline_add(event, &timeline);
	FOR_EACH_ITEM (span, records_of_page(page, RECORD_SPAN))
		timeline_add_span(span, &timeline);
	timeline_add_current(&timeline, member(page, "current"));
	merge_timeline(&timeline);
	for (size_t i = 1; i < timeline.phases.count; i++)
		assert(timeline.phases.at[i - 1].end <= timeline.phases.at[i].begin);
	show(&timeline);
	return 0;
}
