/*
 * Records which files each service has loaded. The disk does not show that: a restored
 * backup changes the files and the link to the current generation, but reloads nothing.
 */
#ifndef CMONHA_PLAN_LOADED_FILES_H
#define CMONHA_PLAN_LOADED_FILES_H

#include "cluster/services.h"

/* The service calls this whenever it is about to read its files. It needs root. */
void loaded_files_record(const char *root, enum service service);

/*
 * Returns true if the service's files have changed since they were recorded, and false
 * if there is no record.
 */
bool loaded_files_differ(const char *root, enum service service);

#endif
