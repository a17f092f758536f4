#include "report/archive.h"

#include <stdio.h>

#define BLOCK 512

static const char zeros[2 * BLOCK];

struct header {
	char name[100], mode[8], owner[8], group[8], size[12], time[12], checksum[8];
	char type, link[100], magic[6], version[2], owner_name[32], group_name[32];
	char major[8], minor[8], prefix[155], padding[12];
};
_Static_assert(sizeof(struct header) == BLOCK, "a header is one block");

/* A field that is full has no NUL. */
static void
set_field(char *field, size_t size, const char *text)
{
	memcpy(field, text, strnlen(text, size));
}

void
archive_add(struct text *archive, const char *directory, const char *name,
    const struct text *content, int64_t second)
{
	struct header header = {.mode = "0000600",
	    .owner = "0000000",
	    .group = "0000000",
	    .type = '0',
	    .magic = "ustar",
	    .version = {'0', '0'}};
	const unsigned char *bytes = (const unsigned char *)&header;
	unsigned sum = 0;

	set_field(header.prefix, sizeof(header.prefix), directory);
	set_field(header.name, sizeof(header.name), name);
	snprintf(header.size, sizeof(header.size), "%011zo", content->length);
	snprintf(
	    header.time, sizeof(header.time), "%011llo", (unsigned long long)second);
	/* The checksum counts its own field as spaces. */
	memset(header.checksum, ' ', sizeof(header.checksum));
	for (size_t i = 0; i < BLOCK; i++)
		sum += bytes[i];
	snprintf(header.checksum, sizeof(header.checksum), "%06o", sum & 0777777);
	text_add_bytes(archive, &header, BLOCK);
	text_add(archive, content);
	text_add_bytes(archive, zeros, (BLOCK - content->length % BLOCK) % BLOCK);
}

void
archive_end(struct text *archive)
{
	text_add_bytes(archive, zeros, sizeof(zeros));
}
