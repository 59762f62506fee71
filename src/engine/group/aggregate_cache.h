/*
 * engine/group/aggregate_cache.h: caches each data file's partial aggregates in shared memory, from
 * one query to the next.
 *
 *   unknown --a query sees it--> seen --another one--> its groups are kept, or are too many
 *
 * So a query that comes once pays only for a note. A new file needs no note if the same question
 * has just been answered for another file, so arriving rows are read once. The grouping takes kept
 * groups as states, runs its input once for each file that it takes by itself, and then once for
 * all other rows. Where their order matters, those between two such files have a run of their own.
 *
 * A new file inherits the kept groups of its parts, which are rows that the cache has known under
 * another key. Only its other rows are read. That is not done where the order of rows shows, as in
 * the last digits of a sum of floats, which must not depend on what the cache has.
 */
#ifndef BF_ENGINE_GROUP_AGGREGATE_CACHE_H
#define BF_ENGINE_GROUP_AGGREGATE_CACHE_H

#include "base/rangeset.h"
#include "base/stash.h"

/* Fewest rows of a cached file. A smaller file is scanned faster than aggregated separately. */
#define BF_GROUP_CACHE_ROWS_MIN 8192
/*
 * Fewest rows of a separately aggregated file if floats are summed. Unless threads make the order
 * of the rows vary, such a file is always aggregated by itself, so float sums are the same with the
 * cache on or off.
 */
#define BF_GROUP_CACHE_FLOAT_ROWS_MIN 50000

#define BF_GROUP_CACHE_REST (-1)

typedef struct BfCachedPart
{
	BfView key;
	BfRange rows; /* their positions in the file */
} BfCachedPart;

typedef struct BfCachedFile
{
	int64_t rows;
	BfView key; /* cache key, covering all that the file's groups depend on; empty: do not cache */
	/* A hash of the key without the file's own identity; 0 if that identity may soon change. */
	uint64_t question;
	int32_t input; /* the Append input that the file belongs to; 0 without an Append */
	int32_t place; /* the file's position among all scan tasks of its input */
	/* True if rows outside the listed files may lie between the previous file and this file. */
	bool follows_others;
	/* True if aggregated separately, so the scan of the remaining rows skips the file. */
	bool is_apart;
	/* If the file inherits groups: its other positions, which its scan reads without pruning. */
	BfRangeSet unknown_rows;
} BfCachedFile;

typedef struct BfGroupCache
{
	bool may_keep;
	bool adds_floats;
	/*
	 * The host's flag that results may vary between executions, which stops caching; may be NULL.
	 */
	const bool *is_unrepeatable;
	/*
	 * Lists the input's files once it has started: sets the members from `stash` to `has_threads`.
	 */
	BfStatus (*list)(struct BfGroupCache *m, BfError *err);
	/* Lists the *n parts of a file that has a key, in the order of their rows. */
	BfStatus (*list_parts)(struct BfGroupCache *m, int32_t file, const BfCachedPart **out,
						   int32_t *n, BfError *err);
	BfStash *stash; /* the shared-memory cache; may be NULL */
	int64_t stash_bytes;
	BfCachedFile *files;
	int32_t n_files;
	bool has_threads; /* true if the input would be scanned by several threads */

	/*
	 * True while the grouping goes through the files. The input then keeps its list of files, and
	 * returns only the rows that `reading` selects. The grouping sets the members from here on.
	 */
	bool is_running;
	int32_t reading; /* index of the file to scan, or BF_GROUP_CACHE_REST for the remaining rows */
	/*
	 * BF_GROUP_CACHE_REST covers the rows between the files `rest_after` and `rest_before`, which
	 * may be -1 and n_files.
	 */
	int32_t rest_after;
	int32_t rest_before;
	uint64_t filters; /* hash of the runtime filters that were pushed down to the input */
	/* Number of consecutive executions that have neither used nor stored groups. */
	int32_t n_idle_runs;
	int64_t n_answered;
	int64_t n_inherited;
	int64_t n_stored;
	int64_t n_noted;
} BfGroupCache;

/* An iterator over the scan tasks of one input that the cached grouping's current pass reads. */
typedef struct BfCacheTasks
{
	int32_t input;
	int32_t place; /* position of the next task to consider */
	int32_t end;
	int32_t file; /* index of the first file that may be at `place` or later */
} BfCacheTasks;

/*
 * Flags each file that unlisted rows may precede (follows_others). The files must be sorted by
 * input and position.
 */
extern void bf_group_cache_link_files(BfGroupCache *c, bool has_several_inputs);
/* True if the cached grouping's current pass may read rows of this Append input. */
extern bool bf_group_cache_reads_input(const BfGroupCache *c, int32_t input);
/*
 * Returns an iterator over the tasks that the current pass reads of an input. The input must pass
 * bf_group_cache_reads_input; it has n tasks, and its files begin at `first_file`.
 */
extern BfCacheTasks
bf_group_cache_tasks(const BfGroupCache *c, int32_t input, int32_t first_file, int32_t n);
/* Returns the position of the next scan task to read, or -1 at the end. */
extern int32_t bf_group_cache_next_task(const BfGroupCache *c, BfCacheTasks *t);
/*
 * Removes each " :location N" from a serialized expression that becomes part of a cache key, in
 * place, and returns the text.
 */
extern char *bf_group_cache_drop_locations(char *text);

#endif
