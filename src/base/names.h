/*
 * base/names.h: lists of names, and the parts of a path or URI.
 */
#ifndef BF_BASE_NAMES_H
#define BF_BASE_NAMES_H

#include "base/arena.h"

/* A growable list of strings. A zeroed struct is empty. */
typedef struct BfNames
{
	const char **all;
	int32_t n;
	int32_t n_max;
} BfNames;

/* Appends the name without copying it. A NULL name is reported as a failed allocation in `a`. */
extern BfStatus
bf_names_add(BfArena *a, BfNames *names, const char *name, BfError *err) BF_MUST_CHECK;
/* Sorts the names bytewise. */
extern void bf_names_sort(BfNames *names);

/* Returns the part after the last slash, or the whole path if it has none. */
extern const char *bf_path_name(const char *path);
/*
 * Returns the length of the path without its last n_parts components. A path without a slash stays
 * whole.
 */
extern size_t bf_path_length_above(const char *path, int n_parts);
/* Are two paths equal up to their last slashes? */
extern bool bf_path_same_directory(const char *x, const char *y);
/* Does the path begin with the directory and a slash? Only the texts are compared. */
extern bool bf_path_is_below(const char *dir, const char *path);
/* True if the path is the directory or lies below it. False if `dir` is NULL. */
extern bool bf_path_is_within(const char *dir, const char *path);

/* Returns the index of `value` in the NULL-terminated array `words`, or -1 if it is absent. */
extern int bf_word_number(const char *value, const char *const *words);

#endif
