/*
 * pg/query/vector/node/aggregate_cache.h: the aggregate cache, which keeps an aggregate's groups of
 * each data file (engine/group/aggregate_cache.h).
 *
 *   aggregate <- projections, unnests, joins that hash their other side <- a lake table's scan,
 *                                             or an Append <- projections <- such scans and others
 *
 * A file's key has the expressions on that path with their parameters, the settings and the role, a
 * digest of each hashed side, the columns, the conditions that the file's bounds do not decide, and
 * the file with its deletes. A large file at the edge of a time window counts as several, which are
 * sections of its row groups.
 *
 * A threshold is a comparison of a column with a time inside an aggregate, as in
 * `sum(x) FILTER (WHERE ts > now() - interval '1 day')`. If a file's bounds decide it, the key has
 * the outcome in place of the time.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_NODE_AGGREGATE_CACHE_H
#define BIFANG_PG_QUERY_VECTOR_NODE_AGGREGATE_CACHE_H

#include "engine/group/aggregate_cache.h"
#include "pg/query/vector/node/node.h"

typedef struct BifangCachedScan
{
	BifangTaskChoice choice; /* the base struct; must be first */
	struct BifangGroupCache *cache;
	PlanState *ps;
	/* Expressions of the nodes between the scan and the Append, without the scan's conditions. */
	List *exprs;
	int branch;		/* the scan's position among the Append's inputs */
	List *path;		/* the nodes from the aggregate's input to the scan, without the Append */
	BfOperator *op; /* the scan's operator; NULL: the scan is not vectorized */
	/* The members below are set anew for each execution. */
	bool is_wanted; /* the Append has not pruned the scan */
	/* BfScanUnit *: all tasks; a file at the edge of a time window is split into sections. */
	List *units;
	/* Index of the scan's first file in the cache's list; negative: its files are not listed. */
	int32 first_file;
} BifangCachedScan;

typedef struct BifangThreshold
{
	OpExpr *test;
	const Var *column;	/* the compared column of the aggregate's input */
	OpExpr *fixed;		/* `test` with its time evaluated to a constant; NULL if unavailable */
	const char *digest; /* hash of `fixed` and the settings */
} BifangThreshold;

typedef struct BifangGroupCache
{
	BfGroupCache core; /* the base struct; must be first */
	BifangNode *aggregate;
	List *exprs; /* expressions of the aggregate and of the nodes that all scans share */
	/* Key text for the types and representations of the vectors below the aggregate. */
	StringInfoData forms;
	List *digests;	   /* BfDigest * of the hashed side of each join */
	PlanState *append; /* the Append above the scans; may be NULL */
	List *sources;
	List *thresholds;
	/* The members below are set anew for each execution. */
	MemoryContext cxt;
	List *files;				 /* BfScanUnit *: the task of each element of core.files */
	List *of_file;				 /* for each file, its BifangCachedScan */
	List *places;				 /* for each file, its index in its scan's `units` */
	struct BifangKeying *keying; /* what the keys of the files are made of */
} BifangGroupCache;

/*
 * Creates the aggregate cache, and sets `cache` in the aggregate and in each node down to the
 * scans. Does nothing if the plan's shape is unsuitable. It is called before the input is built.
 * `exprs` are the aggregate's keys and calls.
 */
extern void bifang_group_cache_begin(BifangNode *aggregate, List *exprs);

/* ---- splitting a scan into files (aggregate_cache_files.c) ---- */

/* Returns the cache's state for a scan, or NULL if there is none. `m` may be NULL. */
extern BifangCachedScan *bifang_group_cache_source(const BifangGroupCache *m, const PlanState *ps);
/* Starts the wanted scans and lists their files. Implements BfGroupCache.list. */
extern BfStatus bifang_group_cache_list(BfGroupCache *core, BfError *err);
/*
 * Marks in `pruned` the Append's inputs that the running cache does not need in this run. If the
 * cache is not running, it notes which scans the Append has not pruned. Called when the Append
 * starts.
 */
extern void bifang_group_cache_prune(BifangGroupCache *m, bool *pruned, int n_inputs);
/*
 * Tell a scan whether the cache chooses its tasks in this run, and which. They implement
 * BifangTaskChoice.
 */
extern bool bifang_group_cache_is_reading(const BifangTaskChoice *choice);
extern BfScanList bifang_group_cache_units(const BifangTaskChoice *choice);

/* ---- the files' cache keys (aggregate_cache_key.c) ---- */

/*
 * Adds the types and representations of the fragment's fields, and its outputs, to the cache key.
 */
extern void bifang_group_cache_add_fragment(BifangGroupCache *m, const BifangFragment *f);
/* Adds a digest of the rows of a join's hashed side to the cache key. */
extern void bifang_group_cache_add_digest(BifangGroupCache *m, BifangFragment *f);
/*
 * Attaches the shared-memory cache, and computes the key of each file whose groups can be cached.
 */
extern void bifang_group_cache_make_keys(BifangGroupCache *m);
/* Lists the sections or files that a file was made of. Implements BfGroupCache.list_parts. */
extern BfStatus bifang_group_cache_list_parts(BfGroupCache *core, int32_t file,
											  const BfCachedPart **out, int32_t *n, BfError *err);

/* ---- comparisons of a column with a time (aggregate_cache_thresholds.c) ---- */

/*
 * Records the thresholds (comparisons of a column with a time) in m->thresholds, up to
 * THRESHOLDS_MAX distinct ones. Returns the expressions with a placeholder for each recorded
 * threshold.
 */
extern List *bifang_group_cache_find_thresholds(BifangGroupCache *m, List *exprs);
/*
 * Makes the scan note for each file whether its bounds decide the comparisons of a column with a
 * time inside the aggregates.
 */
extern void bifang_group_cache_ask(const BifangCachedScan *source);
/*
 * Returns the bits of the conditions that the file's bounds decide: u->matches, with both the true
 * and the false bit of each decided comparison with a time.
 */
extern uint32 bifang_group_cache_settled(const BfScanUnit *u);
/*
 * Returns a hash of a comparison of a column with a time, including the time's current value and
 * settings, or NULL if it cannot be part of a cache key.
 */
extern char *bifang_group_cache_threshold_digest(const BifangGroupCache *m, OpExpr *test);
/*
 * Appends each comparison of a column with a time to a task's cache key: its outcome if the file's
 * bounds decide it and its digest is still BifangThreshold.digest, and else its digest in this run,
 * from `digests`.
 */
extern void bifang_group_cache_write_thresholds(StringInfo key, const BifangGroupCache *m,
												const List *digests, const BfScanUnit *u);

/* ---- expressions, settings and scans as text for cache keys (aggregate_cache_text.c) ---- */

/* Is the expression computed by safe functions, and from nothing that changes while the plan
 * runs? */
extern bool bifang_group_cache_is_fixed(Node *e);
/*
 * Evaluates an expression that is constant while the plan runs (bifang_group_cache_is_fixed) to a
 * Const in the current memory context. May raise an error.
 */
extern Const *bifang_group_cache_value(Node *e, PlanState *ps);
/*
 * Appends an expression or a list to a cache key, with the parts that depend on no row evaluated.
 * Returns false if that text would not determine the results. Evaluating may raise an error.
 */
extern bool bifang_group_cache_write(StringInfo key, void *e, PlanState *ps);
/*
 * Appends to a cache key the settings that functions depend on. Some read them when they are
 * compiled.
 */
extern void bifang_group_cache_write_settings(StringInfo key);
/*
 * Appends the role, and the scan's options and columns, to a cache key. Returns false if a column's
 * type makes caching unsafe.
 */
extern bool bifang_group_cache_write_scan(StringInfo key, const BifangScan *s);

#endif
