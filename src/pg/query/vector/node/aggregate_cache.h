/*
 * pg/query/vector/node/aggregate_cache.h: the aggregate cache, which keeps an aggregate's groups of
 * each data file (engine/group/aggregate_cache.h).
 *
 *   aggregate <- projections, unnests, joins that hash their other side <- a lake table's scan,
 *                                             or an Append <- projections <- such scans and others
 *
 * A file's key has the expressions on that path with their parameters, the settings and the role, a
 * digest of each hashed side, the columns, the conditions that the file's bounds leave open, and
 * the file with its deletes. A large file at the edge of a window counts as several, which are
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
	BifangTaskChoice choice; /* first: it stands for the whole */
	struct BifangGroupCache *cache;
	PlanState *ps;
	List *exprs;	/* of the nodes between it and the Append, without its conditions */
	int branch;		/* of the Append */
	List *path;		/* the nodes from the aggregate's input to it, without the Append */
	BfOperator *op; /* NULL: it is not read on vectors */
	/* The members of one run. */
	bool is_wanted;	  /* the Append has not pruned it */
	List *units;	  /* BfScanUnit *: all, with sections in place of a file at an edge */
	int32 first_file; /* of the cache's; negative: they are not listed */
} BifangCachedScan;

typedef struct BifangThreshold
{
	OpExpr *test;
	const Var *column;	/* of the aggregate's input */
	OpExpr *fixed;		/* with the time as a constant; NULL: it has none */
	const char *digest; /* of that, with the settings */
} BifangThreshold;

typedef struct BifangGroupCache
{
	BfGroupCache core; /* first: it stands for the whole */
	BifangNode *aggregate;
	List *exprs;		  /* of the aggregate and the path that all sources share */
	StringInfoData forms; /* what the lanes on that path mean */
	List *digests;		  /* BfDigest * */
	PlanState *append;	  /* may be NULL */
	List *sources;
	List *thresholds;
	/* The members of one run. */
	MemoryContext cxt;
	List *files;   /* BfScanUnit *, of core.files */
	List *of_file; /* their sources */
	List *places;  /* their numbers among those sources' units */
} BifangGroupCache;

/* Gives the aggregate and each node on the path their `cache`, unless the input is of another
 * shape. It is called before the input is built. `exprs` are the aggregate's keys and calls. */
extern void bifang_group_cache_begin(BifangNode *aggregate, List *exprs);

/* aggregate_cache_files.c */

/* Returns the cache's source for a scan, or NULL if there is none. `m` may be NULL. */
extern BifangCachedScan *bifang_group_cache_source(const BifangGroupCache *m, const PlanState *ps);
/* The `list` method of the core's cache. */
extern BfStatus bifang_group_cache_list(BfGroupCache *core, BfError *err);
/* When the Append starts: adds the inputs that this run leaves out. */
extern void bifang_group_cache_prune(BifangGroupCache *m, bool *pruned, int n_inputs);
/* The two methods of a source's BifangTaskChoice. */
extern bool bifang_group_cache_is_reading(const BifangTaskChoice *choice);
extern BfScanList bifang_group_cache_units(const BifangTaskChoice *choice);

/* aggregate_cache_key.c */

/* Notes what the lanes of the fragment's fields and outputs mean. */
extern void bifang_group_cache_add_fragment(BifangGroupCache *m, const BifangFragment *f);
/* Adds a digest of the side that a join on the path hashes. */
extern void bifang_group_cache_add_digest(BifangGroupCache *m, BifangFragment *f);
/* Sets the stash, and the keys of those files whose groups can be kept. */
extern void bifang_group_cache_make_keys(BifangGroupCache *m);

/* aggregate_cache_thresholds.c */

/* Returns the expressions with a placeholder for each threshold. */
extern List *bifang_group_cache_find_thresholds(BifangGroupCache *m, List *exprs);
/* Makes the scan note for each file whether its bounds decide the thresholds. */
extern void bifang_group_cache_ask(const BifangCachedScan *source);
/* The bits of u->matches, and both bits of each threshold that is decided. */
extern uint32 bifang_group_cache_settled(const BfScanUnit *u);
/* The digest of a threshold in this run; NULL as bifang_group_cache_write's false. */
extern char *bifang_group_cache_threshold_digest(const BifangGroupCache *m, OpExpr *test);
/* Appends what the unit's key has for the thresholds, whose digests in this run are given. */
extern void bifang_group_cache_write_thresholds(StringInfo key, const BifangGroupCache *m,
												const List *digests, const BfScanUnit *u);

/* aggregate_cache_text.c */

/* Is the expression computed by safe functions, and from nothing that changes while the plan
 * runs? */
extern bool bifang_group_cache_is_fixed(Node *e);
/* Evaluates a fixed expression in the current memory context, which may raise an error. */
extern Const *bifang_group_cache_value(Node *e, PlanState *ps);
/* Appends an expression or a list, with the values of all that does not depend on a row. False: the
 * text would not decide its results. Evaluating may raise an error. */
extern bool bifang_group_cache_write(StringInfo key, void *e, PlanState *ps);
/* Appends the settings that functions depend on. Some read them when they are compiled. */
extern void bifang_group_cache_write_settings(StringInfo key);
/* Appends the role, and the scan's options and columns. False: as above. */
extern bool bifang_group_cache_write_scan(StringInfo key, const BifangScan *s);

#endif
