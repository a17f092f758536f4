/*
 * Variables that are released when their block ends, however it ends, and loops over
 * arrays. The first is an extension of gcc and clang, as in jansson's json_auto_t: such
 * a variable needs an initializer, and no goto may jump past it. A value whose
 * ownership is passed on must not be kept in such a variable.
 */
#ifndef CMONHA_BASE_MACROS_H
#define CMONHA_BASE_MACROS_H

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* AUTO(text) is a struct text that text_free() is called for. */
#define AUTO(type) __attribute__((cleanup(type##_free))) struct type
#define AUTO_FREE  __attribute__((cleanup(free_pointer)))
#define AUTO_CLOSE __attribute__((cleanup(close_descriptor)))

/* Both cleanup functions preserve errno, which the returning function may have set. */
static inline void
free_pointer(void *variable)
{
	void *pointer;

	memcpy(&pointer, variable, sizeof(pointer));
	free(pointer);
}

static inline void
close_descriptor(int *fd)
{
	int kept_errno = errno;

	if (*fd >= 0)
		close(*fd);
	*fd = -1;
	errno = kept_errno;
}

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

/*
 * These loops declare the pointer `item`. They iterate over `count` elements, a whole
 * array, and a struct {at, count}, respectively.
 */
#define FOR_EACH(item, array, count)                                                   \
	for (__typeof__(*(array)) *(item) = (array);                                   \
	     (count) > 0 && (item) < (array) + (count); (item)++)
#define FOR_EACH_OF(item, array) FOR_EACH (item, array, COUNT_OF(array))
#define FOR_EACH_IN(item, list)  FOR_EACH (item, (list)->at, (list)->count)

#endif
