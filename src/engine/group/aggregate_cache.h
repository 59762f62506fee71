/*
 * engine/group/aggregate_cache.h: the groups of single files, kept in a stash from one query to the
 * next.
 *
 *   unknown --a query sees it--> seen --another one--> its groups are kept, or are too many
 *
 * So a query that comes once pays only for a note. The grouping takes kept groups as states, runs
 * its input once for each file that it takes by itself, and then once for all other rows. Where
 * their order matters, those between two such files have a run of their own.
 */
#ifndef BF_ENGINE_GROUP_AGGREGATE_CACHE_H
#define BF_ENGINE_GROUP_AGGREGATE_CACHE_H

#include "base/status.h"
#include "base/stash.h"

/* A smaller file is read faster than it is taken by itself. */
#define BF_GROUP_CACHE_ROWS_MIN 8192
/* The least rows of such a file if floats are summed. Unless threads leave the order of the rows
 * open, such a file is always aggregated by itself, so float sums are the same with the cache on or
 * off. */
#define BF_GROUP_CACHE_FLOAT_ROWS_MIN 50000

#define BF_GROUP_CACHE_REST (-1)

typedef struct BfCachedFile
{
	int64_t rows;
	BfView key;			 /* of all that its groups depend on; empty: they are not kept */
	int32_t input;		 /* of the Append that it belongs to; 0 if there is none */
	int32_t place;		 /* its number among all tasks of that input */
	bool follows_others; /* rows of no file may come between the file before and it */
	bool is_apart;		 /* the grouping has taken it by itself, so it is not among the rest */
} BfCachedFile;

typedef struct BfGroupCache
{
	bool may_keep;
	bool adds_floats;
	const bool *is_unrepeatable; /* once the host sets this, no groups are kept; may be NULL */
	/* Sets the next five, once the input has started. */
	BfStatus (*list)(struct BfGroupCache *m, BfError *err);
	BfStash *stash; /* may be NULL */
	int64_t stash_bytes;
	BfCachedFile *files;
	int32_t n_files;
	bool has_threads; /* the input would be read on threads */

	/* The grouping's. While it runs, the input keeps its files, and gives the rows of `reading`. */
	bool is_running;
	int32_t reading;	/* a file, or BF_GROUP_CACHE_REST */
	int32_t rest_after; /* the rest lies between these two files, which may be -1 and n_files */
	int32_t rest_before;
	uint64_t filters;	 /* a digest of the runtime filters that the input has from above */
	int32_t n_idle_runs; /* in a row, that have neither used nor stored groups */
	int64_t n_answered;
	int64_t n_stored;
	int64_t n_noted;
} BfGroupCache;

/* The tasks of one input that the current run reads. */
typedef struct BfCacheTasks
{
	int32_t input;
	int32_t place; /* the next one to look at */
	int32_t end;
	int32_t file; /* the first file that may have that place or a later one */
} BfCacheTasks;

/* Sets follows_others of all files, which are in the order of their inputs and places. */
extern void bf_group_cache_link_files(BfGroupCache *c, bool has_several_inputs);
/* Can the current run have rows of the input? */
extern bool bf_group_cache_reads_input(const BfGroupCache *c, int32_t input);
/* For such an input, which has n tasks, and whose files begin at `first_file`. */
extern BfCacheTasks
bf_group_cache_tasks(const BfGroupCache *c, int32_t input, int32_t first_file, int32_t n);
/* Returns the place of the next task, or -1 at the end. */
extern int32_t bf_group_cache_next_task(const BfGroupCache *c, BfCacheTasks *t);
/* Removes each " :location N" from the text of an expression for a key, in place, and returns the
 * text. */
extern char *bf_group_cache_drop_locations(char *text);

#endif
