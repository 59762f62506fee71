/*
 * pg/join/internal.h: what the files of pipeline.h share.
 *
 *   node.c --> source.c <--> pipeline.c (passes) --> build.c, replay.c, unmatched.c
 *                        --> side.c (partitions), rows.c (single rows), keys.c
 */
#ifndef BIFANG_PG_JOIN_INTERNAL_H
#define BIFANG_PG_JOIN_INTERNAL_H

#include "postgres.h"

#include "exec/group/range.h"
#include "pg/join/groups.h"
#include "pg/join/keys.h"
#include "pg/join/pipeline.h"

/* The rows of one side of a join, in partitions. */
typedef struct BifangSide
{
	MemoryContext cxt; /* has all of it; inside that of the scan whose threads write it */
	BfArena *arena;
	BfSpooling how;
	BfSpoolers spoolers;
	BfSpooler *own;
	List *partials; /* BfPartial * */
	/* Once it is closed. */
	BfParts **parts;
	int32 n_parts;
	int64 rows;
	size_t text_bytes;
	BfRangeReader *reader;
} BifangSide;

/* Where the rows of a side come from: a pipeline or a plan. Its first columns are keys. */
typedef struct BifangJoinSource
{
	int32 n_columns;
	int32 n_keys;
	BifangForm *forms; /* by column */
	BfLaneKind *kinds; /* by lane of the side */
	List *odd_values;  /* the Datums of cells that fit no lane */
	MemoryContext odd_cxt;
	BifangSide *side; /* NULL: it has not been read, or its reader has taken all of it */
	BifangPipeline *pipeline;
	int32 *results;
	ExprState **result_states;
	PlanState *plan;
	BfFeeding *groups; /* of the plan; may be NULL */
} BifangJoinSource;

struct BifangBuild
{
	BfJoinTable *table;
	BifangJoinSource source;
	double rows_expected;
	int hints;			 /* BIFANG_JOIN_HINTS */
	int64 rows_max;		 /* for EXPLAIN, as are the next two */
	int64 rows_advanced; /* to this join */
	bool filtered;
	/* For rows that are joined one by one. */
	List *keys; /* ExprState * */
	BifangForm key_forms[BF_JOIN_KEYS_MAX];
	ExprState *on;
	ExprState *after;
	int first_column; /* of the wide row, from 0 */
};

static inline bool
bifang_pipeline_allows_threads(const BifangPipeline *p)
{
	return p->lanes != NULL && bifang_calls_allow_threads(p->compiler) && !p->in_order;
}

/* side.c */
/* The caller fills in how.values and how.keys. */
extern BifangSide *bifang_side_new(MemoryContext parent, BfProgram *program,
								   const BfLaneKind *kinds, int32 n_lanes, int32 n_parts);
/* The partitions for a table that may need passes, and is expected to need so many. */
extern int32 bifang_side_parts(uint32 passes);
/* For a thread that takes rows through the pipeline's first joins into the side. */
extern BfTaker *bifang_side_taker(BifangSide *s, const BifangPipeline *p, int32 n_joins);
/* Takes one run of the scan through its first joins. Rows that cannot be computed go to `take`;
 * without one, the scan is stopped there and the result is false. */
extern bool
bifang_side_scan(BifangSide *s, BifangPipeline *p, int32 n_joins, BifangJoinedRow take, void *arg);
extern void bifang_side_close(BifangSide *s);
/* To the partitions that have the rows of a pass, perhaps with some others. */
extern void bifang_side_seek(BifangSide *s, uint32 pass, uint32 passes);
/* Returns the number of rows in the lanes, and 0 at the end. */
extern int32 bifang_side_read(BifangSide *s, const BfLane **lanes);
/* Sets *s to NULL, which it may be. */
extern void bifang_side_free(BifangSide **s);

/* source.c */
/* The columns are the first results of the spec. */
extern void bifang_join_source_begin(BifangJoinSource *from, const List *spec, const List *children,
									 int32 n_columns, int32 n_keys);
/* Once the caller has compiled all that it needs besides. */
extern void bifang_join_source_ready(BifangJoinSource *from);
/* Makes the side. */
extern void bifang_join_source_open(BifangJoinSource *from, int32 n_parts);
/* Fills the side and closes it. */
extern void bifang_join_source_read(BifangJoinSource *from, bool in_order);
/* In the current context. */
extern NullableDatum
bifang_join_source_datum(const BifangJoinSource *from, int32 column, BfCell cell, bool odd);
extern void bifang_join_source_rescan(BifangJoinSource *from);

/* build.c */
extern void
bifang_build_begin(BifangBuild *b, const List *join, const List *children, MemoryContext table_cxt);
/* Makes the side, for which the caller may then set a filter, and estimates the passes. */
extern void bifang_build_open(BifangBuild *b);
/* Reads the source, and finds the number of passes. */
extern void bifang_build_read(BifangBuild *b, bool in_order);
extern void bifang_build_fill(BifangBuild *b, uint32 pass);
/* After the last pass: frees the side, and leaves the table empty. */
extern void bifang_build_drop(BifangBuild *b);

/* replay.c */
/* Runs the scan into p->replay, if it can. The tables of the joins before `join` are filled. */
extern void bifang_replay_record(BifangPipeline *p, int32 join);
/* Makes a replay that has the columns of the joins before `join`, and is divided by its keys. */
extern BifangReplay *bifang_replay_next(BifangPipeline *p, int32 join);
/* Takes the present pass through those joins into it. Returns false if that cannot be done. */
extern bool bifang_replay_pass_on(BifangPipeline *p, BifangReplay *next);
/* If it is `whole` it replaces p->replay, and else it is freed. */
extern void bifang_replay_hand_over(BifangPipeline *p, BifangReplay *next, bool whole);
/* Is it divided by the keys of this join? */
extern bool bifang_replay_is_for(const BifangPipeline *p, int32 join);
extern bool bifang_replay_is_empty(const BifangPipeline *p);
/* Gives the side of this join a filter of the replay's keys, if that pays. */
extern void bifang_replay_filter(BifangPipeline *p, int32 join);
/* To the first row of the tables' present pass. */
extern void bifang_replay_rewind(BifangPipeline *p);
/* Joins its next batch. Returns false at the pass's end. */
extern bool bifang_replay_join(BifangPipeline *p, const BifangJoinedSink *sink);
extern void bifang_replay_free(BifangPipeline *p);

/* unmatched.c: likewise for the rows of tables that have had no match. */
extern bool bifang_unmatched_join(BifangPipeline *p, const BifangJoinedSink *sink);

/* rows.c */
/* Joins the wide row, of which the columns before those of p->first_join are set, in the context's
 * per-tuple memory. */
extern void bifang_join_wide_row(const BifangPipeline *p, BifangJoinedRow take, void *arg);
/* The same for a row of a join's table that has had no match. */
extern void bifang_join_unmatched_row(const BifangPipeline *p, int32 join, uint32 row,
									  BifangJoinedRow take, void *arg);

#endif
