/*
 * pg/dml/constraints/commits.h: refuses an engine's commit whose rows violate a key, a constraint
 * or a partition's bounds. The check reads only the files that the commit brings onto main.
 */
#ifndef BIFANG_PG_DML_CONSTRAINTS_COMMITS_H
#define BIFANG_PG_DML_CONSTRAINTS_COMMITS_H

#include "postgres.h"

#include "pg/table/table.h"

typedef struct BifangEngineCommit
{
	const BifangLakeTable *row;
	Oid writer;				  /* the locked foreign table that writes it; may be InvalidOid */
	const BfIceTable *before; /* NULL: all rows are new to the foreign table */
	const BfIceTable *after;  /* the table's pointer names this state */
	int64 seen;				  /* the engine has not seen the files of higher sequence numbers */
} BifangEngineCommit;

typedef struct BifangViolation
{
	const char *message; /* NULL: no violation was found */
	const char *hint;
	bool is_race; /* a writer in PostgreSQL has come first, and the engine may try again */
} BifangViolation;

/* Returns the reason to refuse the commit, if any. */
extern BifangViolation bifang_check_commit(const BifangEngineCommit *commit);
/* Calls `change`, whose SQL statements on bifang.iceberg_tables the caller checks by itself. */
extern void bifang_without_row_guard(void (*change)(void *arg), void *arg);

#endif
