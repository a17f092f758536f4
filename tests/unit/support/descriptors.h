/*
 * The file descriptors of this process, for tests of functions that must close theirs.
 */
#ifndef CMONHA_UNIT_DESCRIPTORS_H
#define CMONHA_UNIT_DESCRIPTORS_H

/* How many descriptors below 256 are open. */
int descriptors_count(void);

/* Between these calls no file can be opened, not even by root, and none changes. */
void descriptors_exhaust(void);
void descriptors_restore(void);

#endif
