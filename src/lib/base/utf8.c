#include "base/utf8.h"

size_t
utf8_decode(const char *bytes, size_t length, uint32_t *code)
{
	static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
	const unsigned char *at = (const unsigned char *)bytes;
	uint32_t found;
	size_t count;

	if (length == 0)
		return 0;
	count = at[0] < 0x80   ? 1
		: at[0] < 0xc0 ? 0
		: at[0] < 0xe0 ? 2
		: at[0] < 0xf0 ? 3
		: at[0] < 0xf8 ? 4
			       : 0;
	if (count == 0 || count > length)
		return 0;
	found = count == 1 ? at[0] : at[0] & (0x7fu >> count);
	for (size_t i = 1; i < count; i++) {
		if ((at[i] & 0xc0) != 0x80)
			return 0;
		found = found << 6 | (at[i] & 0x3f);
	}
	if (found < least[count] || found > 0x10ffff ||
	    (found >= 0xd800 && found <= 0xdfff))
		return 0;
	*code = found;
	return count;
}

/*
 * What word processors and web pages put in place of a plain character. 0: it is
 * invisible, to be deleted; 1: of the full-width forms of ASCII, from 0x21 on.
 */
static const struct {
	uint32_t first, last;
	char plain;
} ranges[] = {
    {0x0085, 0x0085, 0},
    {0x00a0, 0x00a0, ' '},
    {0x00ab, 0x00ab, '"'},
    {0x00ad, 0x00ad, 0},
    {0x00b4, 0x00b4, '\''},
    {0x00bb, 0x00bb, '"'},
    {0x034f, 0x034f, 0},
    {0x061c, 0x061c, 0},
    {0x180e, 0x180e, 0},
    {0x2000, 0x200a, ' '},
    {0x200b, 0x200f, 0},
    {0x2010, 0x2015, '-'},
    {0x2018, 0x201b, '\''},
    {0x201c, 0x201f, '"'},
    {0x2028, 0x202e, 0},
    {0x202f, 0x202f, ' '},
    {0x2032, 0x2032, '\''},
    {0x2033, 0x2033, '"'},
    {0x2039, 0x203a, '\''},
    {0x205f, 0x205f, ' '},
    {0x2060, 0x2064, 0},
    {0x2066, 0x206f, 0},
    {0x2212, 0x2212, '-'},
    {0x3000, 0x3000, ' '},
    {0xfe00, 0xfe0f, 0},
    {0xfeff, 0xfeff, 0},
    {0xff01, 0xff5e, 1},
};

int
utf8_plain(uint32_t code)
{
	FOR_EACH_OF (range, ranges)
		if (code >= range->first && code <= range->last)
			return range->plain == 1 ? (int)(code - 0xff01 + '!')
						 : range->plain;
	return -1;
}

void
utf8_describe(uint32_t code, struct text *text)
{
	int plain = utf8_plain(code);

	text_addf(text, "U+%04X", (unsigned)code);
	if (plain < 0)
		text_addf(text, ", which is not ASCII");
	else if (plain == 0)
		text_addf(text, ", which is invisible: delete it");
	else if (plain == ' ')
		text_addf(text, ", a special space: type an ordinary one");
	else
		text_addf(text, ": type %c", plain);
}
