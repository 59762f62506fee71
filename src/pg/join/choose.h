/*
 * pg/join/choose.h: finds the cheapest pipeline for each join relation.
 *
 * A pipeline is the scan of one of our tables, whose batches go through a series of hash joins. The
 * build side of each is another pipeline, or any plan. The planner enumerates the legal join orders
 * and their clauses; a hook notes the best pipeline beside its paths (paths.h). A vector
 * aggregate can run it, and so can a node that returns its rows.
 */
#ifndef BIFANG_PG_JOIN_CHOOSE_H
#define BIFANG_PG_JOIN_CHOOSE_H

#include "postgres.h"

#include "nodes/pathnodes.h"

#include "exec/compute/probe.h"

/* The build side may need passes. */
#define BIFANG_HINT_LARGE 1
/* It is much larger than the probe side, whose keys should filter it (pipeline.h). */
#define BIFANG_HINT_FILTER 2
/* Most of the scan's rows do not reach the join. */
#define BIFANG_HINT_FEW_ROWS 4

typedef struct BifangPipelinePath
{
	Path *scan;
	List *joins; /* BifangJoinStep * */
	double rows;
	Cost build;	   /* of the tables */
	Cost stream;   /* of the batches, which threads can share */
	Cost spared;   /* of those, because threads read the sides, or to stay below the ceiling */
	Cost ceiling;  /* see bifang_join_undercut; 0: there is none */
	double passes; /* the product of those of its tables */
	bool replays;
	bool adds_rows; /* that are not the scan's, so its keys can filter no further side */
} BifangPipelinePath;

typedef struct BifangJoinStep
{
	BfJoinKind kind;
	RelOptInfo *inner;
	const BifangPipelinePath *pipeline; /* of the inner side; NULL: `path` is */
	Path *path;
	List *outer_keys; /* Expr *, as all that follow */
	List *inner_keys;
	List *on;
	List *after;
	int hints;
	int calling_keys;
	bool has_groups; /* `path` may feed them to the join (groups.h) */
	bool needs_rows; /* see BifangJoinKey */
} BifangJoinStep;

/* Keeps this way to join as the relation's pipeline, if it is one and the best so far. */
extern void bifang_join_consider(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer,
								 RelOptInfo *inner, JoinType type, const List *restrictions);
/* With threads. */
extern Cost bifang_pipeline_cost(const BifangPipelinePath *p);
/* Hash joins take about the estimated time whatever the rows. So the relation's pipeline gets a
 * lower cost than a path that stakes everything on an estimate of hardly any rows. */
extern void bifang_join_undercut(RelOptInfo *join, const Path *theirs);
/* NULL: it is no join relation, or has none. */
extern const BifangPipelinePath *bifang_join_pipeline(PlannerInfo *root, const RelOptInfo *rel);

#endif
