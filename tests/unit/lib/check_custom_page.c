#include "plan/custom_page.h"
#include "unit.h"

#define STATUS "HTTP/1.0 503 No leader"

/* An empty result: HAProxy reads the page as it is. */
static const struct {
	const char *saved, *repaired;
} pages[] = {
    {STATUS "\r\nA: b\r\n\r\nbody\n", ""},
    {STATUS "\nA: b \n\nbody \r\n\r\r", ""},
    {STATUS "\r\nContent-Length: 6\r\n\r\nbody\r\n", ""},
    {STATUS "\r\nContent-Length: 0\r\n\r\n", ""},
    {BYTE_ORDER_MARK STATUS "\r\n\r\nbody\r\n", STATUS "\r\n\r\nbody\n"},
    {STATUS "\r\r\nA: b\r\r\n\r\r\na\r\n\r\nb\r\n", STATUS "\r\nA: b\r\n\r\na\n\nb\n"},
    {STATUS " \n\t\nbody \n", STATUS "\r\n\r\nbody\n"},
    {STATUS "\r \n\r \nbody \n", STATUS "\r\n\r\nbody\n"},
    {STATUS "\r\ncontent-length: 5\r\n\r\nbody\r\n",
	STATUS "\r\nContent-Length: 5\r\n\r\nbody\n"},
    {BYTE_ORDER_MARK STATUS "\r\nContent-Length: 6\r\n\r\nbody\r\n",
	STATUS "\r\nContent-Length: 5\r\n\r\nbody\n"},
    /* These are no responses, and are left for HAProxy to refuse. */
    {"", ""},
    {BYTE_ORDER_MARK "<html>\n", ""},
    {BYTE_ORDER_MARK, ""},
};

TEST_EACH(is_repaired_only_if_necessary, COUNT_OF(pages))
{
	AUTO(text) saved = {0}, repaired = {0};

	text_addf(&saved, "%s", pages[_i].saved);
	custom_page_repair(&saved, &repaired);
	ck_assert_str_eq(text_string(&repaired), pages[_i].repaired);
}

TEST(a_binary_body_stays)
{
	static const char page[] = STATUS "\r\nContent-Length: 5\r\n\r\n\x1f\0 \r\n";
	AUTO(text) saved = {0}, repaired = {0};

	text_add_bytes(&saved, page, sizeof(page) - 1);
	custom_page_repair(&saved, &repaired);
	ck_assert_uint_eq(repaired.length, 0);
}
