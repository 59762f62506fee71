/*
 * read/format/patterns.h: the parts of a location that may be a glob pattern, and names that it
 * skips.
 */
#ifndef BF_READ_FORMAT_PATTERNS_H
#define BF_READ_FORMAT_PATTERNS_H

#include "base/host.h"

#define BF_PATTERN_WILDCARDS "*?[\\"

/* Returns the length of a URI's scheme and bucket, which have no wildcards; 0 for a local path. */
extern size_t bf_pattern_root(const char *pattern);
/* Returns the length of the directories at the start of a pattern that have no wildcard. */
extern size_t bf_pattern_base(const char *pattern);
/* Returns whether a location is a file or a directory, judging by the path of one of its files. A
 * pattern gives BF_PATH_MISSING. */
extern BfPathKind bf_pattern_kind(const char *location, const char *path);
/* Replaces each `**` directory of a glob pattern by `*`, in place. Returns the pattern. */
extern char *bf_pattern_of_one_depth(char *pattern);
/* Is this "lost+found", or a name that Hadoop's tools treat as bookkeeping? Those begin with an
 * underscore, except for key=value directories whose key has no dot. */
extern bool bf_name_is_bookkeeping(const char *name, bool is_directory);

#endif
