/*
 * pg/dml/unload/unload.h: exports that take a query's rows from the engine's chunks.
 *
 * The server runs the query as usual, and gives its rows to a receiver. If the query's top is on
 * vectors, that receiver takes all chunks from it, and leaves no more rows for the executor.
 */
#ifndef BIFANG_PG_DML_UNLOAD_UNLOAD_H
#define BIFANG_PG_DML_UNLOAD_UNLOAD_H

#include "postgres.h"

#include "executor/execdesc.h"

#include "pg/dml/load/csv.h"
#include "pg/table/write/modify.h"

/* ---- for the hooks of the planner and of ExecutorStart ---- */

/* Returns the planner's options, without parallel workers if threads will print the whole result.
 */
extern int bifang_unload_plan_options(const Query *query, const char *text, int options);
/* Is it the query of an export? That export then remembers it. */
extern bool bifang_unload_claims(QueryDesc *query);

/* ---- rows as vectors (vectors.c) ---- */

/* A receiver whose rows go into a buffer. */
typedef struct BifangUnload BifangUnload;
struct BifangUnload
{
	DestReceiver receiver; /* first: it stands for the whole */
	/* The caller has added n rows to the buffer. `borrows`: their bytes are about to go. */
	void (*added)(BifangUnload *u, int32 n, bool borrows);
	QueryDesc *query; /* NULL before it starts */
};

/* Prepares the receiver, whose `receiveSlot` the caller sets. */
extern BifangUnload bifang_unload_new(void);
/* Puts all further rows into the buffer, if they come as chunks. `columns` has those of the query.
 */
extern void bifang_unload_chunks(BifangUnload *u, const BifangColumnIn *columns, BifangBuffer *b);

/* ---- COPY TO in CSV (csv.c) ---- */

/*
 * Has `run` give PostgreSQL the COPY TO of a query, with this text. Returns the number of its rows
 * if threads have written them, or -1 if PostgreSQL has written and counted them.
 */
extern int64
bifang_unload_csv(CopyStmt *stmt, const char *text, BifangRunCopy run, const void *arg);
/* Can it be worth calling that? */
extern bool bifang_unload_may_take_csv(const CopyStmt *stmt);

#endif
