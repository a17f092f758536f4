#include "overview/html.h"

#include <string.h>

#include "base/member.h"
#include "plan/template.h"

/* A change of the style changes its hash in html.h. Contrasts are at least 4.5 to 1
 * (WCAG 2.2, 1.4.3). Narrow screens have a card for each row of a table. */
static const char head[] =
    "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
    "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
    "{{#refresh}}\n"
    "<meta http-equiv=\"refresh\" content=\"{{refresh}}; url={{url}}\">\n"
    "{{/refresh}}\n"
    "<title>{{title}}</title>\n<style>"
    ":root{color-scheme:light dark;--text:#1c2430;--calm:#566072;--back:#f3f5f8;"
    "--card:#fff;--line:#dae0e8;--good:#0b6b3a;--good-back:#e1f4e9;--bad:#a11422;"
    "--bad-back:#fdeaec;--warn:#724600;--warn-back:#fff3d9;--led:#1f5fbf}"
    "@media(prefers-color-scheme:dark){:root{--text:#e6eaf0;--calm:#a3aebe;"
    "--back:#10141a;--card:#191f27;--line:#323b47;--good:#7fe3aa;--good-back:#12331f;"
    "--bad:#ffa9af;--bad-back:#43191f;--warn:#ffd484;--warn-back:#392b0e;--led:#82b4ff}}"
    "*{box-sizing:border-box}"
    "body{overflow-wrap:anywhere;margin:0 auto;max-width:70rem;padding:1.75rem 1.25rem 2.5rem;"
    "background:var(--back);color:var(--text);"
    "font:1rem/1.5 system-ui,'Segoe UI',Roboto,'Liberation Sans',sans-serif}"
    "h1{font-size:1.85rem;line-height:1.25;letter-spacing:-.01em;margin:0}"
    "h1::before{content:'';display:inline-block;width:.62em;height:.62em;"
    "margin-right:.45em;border-radius:50%;background:currentColor}"
    "h2{font-size:1.05rem;margin:2rem 0 .6rem}"
    "p{margin:.4rem 0}"
    "a{color:inherit;text-underline-offset:.2em}"
    ":focus-visible{outline:3px solid currentColor;outline-offset:3px}"
    "time,.number{font-variant-numeric:tabular-nums;white-space:nowrap}"
    "code{font-size:.95em}"
    ".calm{color:var(--calm)}.good{color:var(--good)}.warning{color:var(--warn)}"
    ".critical{color:var(--bad)}"
    "dl{display:grid;grid-template-columns:repeat(auto-fit,minmax(13rem,1fr));"
    "gap:.75rem;margin:1.4rem 0 0}"
    "dl div{background:var(--card);border:1px solid var(--line);border-radius:.6rem;"
    "padding:.75rem 1rem}"
    "dt,dd small,thead,th small,footer{color:var(--calm);font-size:.875rem}"
    "dd{margin:0;font-size:1.3rem;font-weight:600;line-height:1.35;"
    "overflow-wrap:anywhere}"
    "dd small,th small{display:block;font-weight:400}"
    "dd time{display:inline-block;white-space:normal}"
    "ul{list-style:none;margin:0;padding:0}"
    "main li{padding:.55rem 1rem;margin:0 0 .4rem;border-left:.3rem solid;"
    "border-radius:.4rem;overflow-wrap:anywhere}"
    "li.note{background:var(--card);border-color:var(--line)}"
    "li.critical{background:var(--bad-back)}li.warning{background:var(--warn-back)}"
    "table{width:100%;border-spacing:0;background:var(--card);"
    "border:1px solid var(--line);border-radius:.6rem}"
    "th,td{text-align:left;vertical-align:top;padding:.65rem 1rem;"
    "overflow-wrap:break-word}"
    "td,th small{overflow-wrap:anywhere}tbody :is(th,td){min-width:7.5rem}"
    "thead th,th time{font-weight:400}"
    "tbody :is(th,td){border-top:1px solid var(--line)}"
    ".role{display:inline-block;padding:.05rem .65rem;border-radius:1rem;"
    "border:1px solid var(--line);white-space:nowrap}"
    ".role.good{background:var(--good-back);border-color:currentColor;font-weight:600}"
    ".role.critical{background:var(--bad-back);border-color:currentColor;"
    "font-weight:600}"
    "header p{color:var(--calm);margin:.3rem 0 0}"
    "header .pause{float:right;margin:.5rem 0 .3rem 1rem}header a{color:var(--text)}"
    ".bar{display:flex;flex-wrap:wrap;align-items:baseline;gap:0 1rem;"
    "justify-content:space-between}"
    ".bar a{display:inline-block;padding:.2rem .6rem;border-radius:.4rem}"
    "[aria-current]{background:var(--text);color:var(--card);text-decoration:none}"
    ".total{margin:0 0 .6rem;color:var(--calm)}"
    ".total strong{color:var(--text);font-size:1.3rem;margin-right:.5rem}"
    "figure{margin:0;padding:1rem 1.4rem .75rem 1rem;background:var(--card);"
    "border:1px solid var(--line);border-radius:.6rem}"
    ".lanes{display:grid;grid-template-columns:fit-content(25%) minmax(0,1fr);"
    "gap:.4rem .75rem;align-items:center;overflow-wrap:anywhere}"
    ".lanes svg{width:100%;height:28px;overflow:visible}"
    ".lane{background:var(--back)}"
    ".axis{fill:var(--calm);font-size:.8rem;text-anchor:middle;margin-top:-.4rem}"
    ".lanes small,figcaption{color:var(--calm);font-size:.8rem}"
    "figcaption{display:flex;flex-wrap:wrap;gap:.2rem 1rem;margin-top:.4rem}"
    "figcaption svg{width:20px;height:20px;margin-right:.3rem;vertical-align:middle}"
    "figcaption .stock{position:absolute;width:0;height:0;fill:var(--calm)}"
    ".served{fill:var(--good)}.unknown{fill:var(--calm)}"
    ".outage{fill:var(--bad);stroke:var(--bad);stroke-width:3}"
    ".planned{fill:var(--card);stroke:var(--warn);stroke-width:3}"
    ".led{fill:var(--led)}.held{fill:var(--text)}"
    ".drained{fill:none;stroke:var(--warn);stroke-width:2;stroke-dasharray:3 2}"
    ".away{fill:url(#hatch);stroke:var(--calm)}"
    "details{margin-top:1.5rem}summary{cursor:pointer;font-weight:600;margin:0 0 .6rem}"
    "footer{margin-top:2.25rem}"
    /*
     * A browser keeps showing a page while its reload waits for a dead node. After the
     * time of four reloads, the page therefore loses its green and shows a notice.
     */
    "body,.stale{animation:fade 0s 20s forwards}"
    "@keyframes fade{to{--good:var(--text);--good-back:var(--card)}}"
    ".stale{animation-name:reveal;display:block;visibility:hidden;height:0;margin:0;"
    "position:sticky;top:0;border-radius:.4rem;background:var(--warn);"
    "color:var(--card)}"
    "@keyframes reveal{to{visibility:visible;height:auto;margin-bottom:1rem;"
    "padding:.55rem 1rem}}"
    "nav ul{display:flex;flex-wrap:wrap;gap:.25rem 1.5rem;font-size:1rem;"
    "color:var(--text)}"
    "@media(max-width:54rem){body{padding:1.25rem .9rem 2rem}"
    "h1{font-size:1.5rem}"
    "dl{grid-template-columns:repeat(auto-fit,minmax(9.5rem,1fr))}"
    "dd{font-size:1.15rem}"
    "thead{position:absolute;width:1px;height:1px;overflow:hidden;"
    "clip-path:inset(50%)}"
    "table,tbody,tr,th,td{display:block;overflow-wrap:anywhere}"
    "table{border:0;background:none}"
    "tr{background:var(--card);border:1px solid var(--line);border-radius:.6rem;"
    "margin:0 0 .7rem;padding:.45rem 0}"
    "tbody :is(th,td){border:0;padding:.2rem 1rem}"
    "th small{display:inline;margin-left:.6rem}"
    "td::before{content:attr(data-label)': ';color:var(--calm)}}"
    "@media(max-width:30rem){.axis text:nth-of-type(even){display:none}"
    "header .pause{float:none;margin:0 0 .5rem}}"
    "</style>\n</head>\n<body>\n";

char *
html_escape(const char *text)
{
	static const char special[] = "<>&\"'";
	static const char *const names[] = {"lt", "gt", "amp", "quot", "#39"};
	struct text escaped = {0};

	text_reserve(&escaped, strlen(text));
	for (; *text; text++) {
		const char *found = strchr(special, *text);

		if (found)
			text_addf(&escaped, "&%s;", names[found - special]);
		else
			text_add_bytes(&escaped, text, 1);
	}
	return escaped.data;
}

void
html_add(struct text *page, const char *part, json_t *variables)
{
	const struct text source = {.data = (char *)part, .length = strlen(part)};

	members_map(variables, html_escape);
	/* The one error that is possible, a page that is too large, cuts it. */
	template_render(&source, variables, page, NULL);
	json_decref(variables);
}

void
html_begin(struct text *page, const char *title, int refresh, const char *url)
{
	html_add(page, head,
	    json_pack(
		"{s:s, s:i, s:s}", "title", title, "refresh", refresh, "url", url));
}

void
html_end(struct text *page)
{
	text_addf(page, "</body>\n</html>\n");
}
