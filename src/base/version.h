/*
 * base/version.h: reads the version of the extension from its text.
 */
#ifndef BF_BASE_VERSION_H
#define BF_BASE_VERSION_H

/* Returns 100 * major + minor of an extension's version, or 0 if it has no such form. */
extern int bf_release_of_version(const char *version);

#endif
