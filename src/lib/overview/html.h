/*
 * What the pages for people have in common: their head, their style, the form of their
 * tables, and text of other machines as HTML. Owns the style and the policy that goes
 * with it.
 */
#ifndef CMONHA_OVERVIEW_HTML_H
#define CMONHA_OVERVIEW_HTML_H

#include <jansson.h>

#include "base/text.h"

/*
 * Content-Security-Policy, W3C CSP 3: nothing is loaded, run, framed or sent; the style
 * in the page counts by its SHA-256, which tests/cli/page.sh compares.
 */
#define HTML_POLICY                                                                    \
	"default-src 'none'; "                                                         \
	"style-src 'sha256-ppzK5j6gbTvFun+/rygg5nC2eFLxxuwAqT9I68GWc04='; "            \
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

/*
 * Parts of a body's template. A table is below its heading; the roles are given since
 * one that narrow screens show as blocks has none by itself, and each cell has the name
 * of its column, which they show.
 */
#define HTML_TABLE(id, heading, columns)                                               \
	"<h2 id=\"" id "\">" heading "</h2>\n" HTML_TABLE_OF(id, columns)
#define HTML_TABLE_OF(id, columns)                                                     \
	"<table role=\"table\" aria-labelledby=\"" id "\">\n"                          \
	"<thead role=\"rowgroup\">\n<tr role=\"row\">" columns "</tr>\n</thead>\n"     \
	"<tbody role=\"rowgroup\">\n"
#define HTML_COLUMN(name) "<th role=\"columnheader\" scope=\"col\">" name "</th>"
#define HTML_ROW(heading, cells)                                                       \
	"<tr role=\"row\">\n<th role=\"rowheader\" scope=\"row\">" heading             \
	"</th>\n" cells "</tr>\n"
#define HTML_CELL(column, value)                                                       \
	"<td role=\"cell\" data-label=\"" column "\">" value "</td>\n"
#define HTML_TABLE_END "</tbody>\n</table>\n"
/* Of the variables of event_words_set_time(). */
#define HTML_TIME "<time datetime=\"{{machine}}\">{{people}}</time>"

/*
 * These append the head and the end. The page goes to the local `url` after `refresh`
 * s, or never with 0. Without a URL, Chromium would not reload an address with a
 * fragment.
 */
void html_begin(struct text *page, const char *title, int refresh, const char *url);
void html_end(struct text *page);

/*
 * Appends a part of the body, which is a template (see plan/template.h), and frees the
 * variables. Every string in them is text, and is escaped here.
 */
void html_add(struct text *page, const char *part, json_t *variables);

/* The text with <, >, &, " and ' as character references; the caller frees it. */
char *html_escape(const char *text);

#endif
