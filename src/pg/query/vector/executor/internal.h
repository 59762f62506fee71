/*
 * pg/query/vector/executor/internal.h: declarations shared by the files that put vectorized nodes
 * into a plan and run them.
 *
 *   rewrite.c --> statement.c, jit.c      before the plan starts
 *   custom_scan.c   --> explain.c               while it runs
 */
#ifndef BIFANG_PG_QUERY_VECTOR_EXECUTOR_INTERNAL_H
#define BIFANG_PG_QUERY_VECTOR_EXECUTOR_INTERNAL_H

#include "engine/pipeline/driver.h"
#include "pg/query/vector/executor/sink.h"
#include "pg/query/vector/node/node.h"

#include "pg/query/vector/fragment/engine.h"

/*
 * Execution state of a vectorized plan node. Only the topmost, which returns rows, uses more than
 * `node`.
 */
struct BifangTopNode
{
	BifangNode node; /* the base struct; must be first */
	BifangFragment *fragment;
	const BifangField **fields; /* for each column, the field that has its values */
	/* For each column, an expression that replaces the field, or NULL. */
	ExprState **defaults;
	bool has_defaults;
	/* For each column, how to build it as a whole row from fields, or NULL. */
	struct WholeRow **rows;
	BfStream *stream;
	BfChunk rest; /* the rows of the current chunk that are not consumed yet */
	int32 row;	  /* the chunk's row that was returned last */
	bool is_offered;
	bool ended;
	void *taker;
	/* The values of bifang_printing_settings when it was built, if bifang_trusts_settings(). */
	List *trusted;
	bool trusts_late; /* it depends on them after the first chunk of a run too */
};

/*
 * Finds the parameters that never change, and the CTEs that vectorized nodes can share. See
 * statement.c.
 */
extern BifangStatement *bifang_statement_new(PlannedStmt *stmt);
/* Returns a Material over the top of a finished plan, which can then go back. See rewrite.c. */
extern Plan *bifang_material_over(Plan *plan);
/* Returns the JIT flags that the cost of the plan's non-vectorized part justifies. See jit.c. */
extern int bifang_jit_flags(const PlannedStmt *stmt);
/*
 * Returns a Result over a copy of the statement's input, or NULL if the input stays as it is.
 * *defaults gets, by column, NULL or a default such as nextval() that was removed from the copy.
 * See writes.c.
 */
extern Plan *
bifang_write_input(const BifangStatement *s, const ModifyTable *modify, List **defaults);
/* Returns a Result over the top of an export's query, or NULL if that stays as it is. */
extern Plan *bifang_export_input(const BifangStatement *s, Plan *top);

/* ---- WHERE CURRENT OF above joins (current_row.c) ---- */

/*
 * Adds ctid as a hidden column to a query that bifang_query_may_be_updated accepts. Returns the
 * table, or InvalidOid unless FROM is one plain heap table or a view of one.
 */
extern Oid bifang_current_row_add_column(Query *q);
/* Puts the node "Current Row" on top of the plan of such a query. */
extern void bifang_current_row_add_node(PlannedStmt *stmt, Oid table);
/* Returns where the statement has its topmost node other than that one. */
extern Plan **bifang_top_of_plan(PlannedStmt *stmt);

/* ---- the executor's node for a vectorized plan (custom_scan.c) ---- */

/* Reads chunks until `rest` has a row. False: the rows have ended. */
extern bool bifang_top_has_rows(BifangTopNode *s);
extern Node *bifang_substitute_state(CustomScan *plan);

/* ---- EXPLAIN output (explain.c) ---- */

/*
 * Copies the operators' row counts and times to the instrumentation of their plan nodes, for
 * EXPLAIN ANALYZE.
 */
extern void bifang_count_nodes(const BifangEngine *e);
extern void
bifang_explain_substitute(CustomScanState *node, List *ancestors, struct ExplainState *es);

#endif
