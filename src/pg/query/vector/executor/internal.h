/*
 * pg/query/vector/executor/internal.h: what the files of this folder share.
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

/* A substitute while it runs. Only the topmost, which returns rows, uses more than `node`. */
struct BifangTopNode
{
	BifangNode node; /* first: it stands for the whole */
	BifangFragment *fragment;
	const BifangField **fields; /* by column */
	ExprState **defaults;		/* by column: NULL, or what takes the field's place */
	bool has_defaults;
	struct WholeRow **rows; /* by column: NULL, or how the fields make it */
	BfStream *stream;
	BfChunk rest; /* the rows of the current chunk that nobody has had */
	int32 row;	  /* the last one that was returned */
	bool is_offered;
	bool ended;
	void *taker;
};

/* statement.c: finds the parameters that never change, and the CTEs that vectors can share. */
extern BifangStatement *bifang_statement_new(PlannedStmt *stmt, int eflags);
/* jit.c: the flags that the executor's own part of the plan is worth. */
extern int bifang_jit_flags(const PlannedStmt *stmt);
/* writes.c: returns a Result over a copy of the statement's input, or NULL if the input stays as it
 * is. *defaults gets, by column, NULL or an expression that the copy has lost. */
extern Plan *
bifang_write_input(const BifangStatement *s, const ModifyTable *modify, List **defaults);
/* custom_scan.c */
/* Reads chunks until `rest` has a row. False: the rows have ended. */
extern bool bifang_top_has_rows(BifangTopNode *s);
extern Node *bifang_substitute_state(CustomScan *plan);

/* explain.c */
/* Gives the operators' counts to the nodes that the executor has not run. */
extern void bifang_count_nodes(const BifangEngine *e);
extern void
bifang_explain_substitute(CustomScanState *node, List *ancestors, struct ExplainState *es);

#endif
