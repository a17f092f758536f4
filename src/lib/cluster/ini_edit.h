/*
 * Adds a key to the text of a cluster file, and leaves every other line as it is.
 */
#ifndef CMONHA_CLUSTER_INI_EDIT_H
#define CMONHA_CLUSTER_INI_EDIT_H

#include "base/text.h"

/*
 * The section must not have the key yet. The new line replaces the placeholder that
 * init writes, or else follows the last key of the section. A missing section is
 * appended.
 */
void ini_edit_add(
    struct text *file, const char *section, const char *key, const char *value);

#endif
