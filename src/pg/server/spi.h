/*
 * pg/server/spi.h: the one way in which the extension runs SQL.
 *
 * Statements run with the caller's role, settings and snapshot, and raise their own errors.
 */
#ifndef BIFANG_PG_SERVER_SPI_H
#define BIFANG_PG_SERVER_SPI_H

#include "postgres.h"

#include "executor/spi.h"

typedef struct BifangSpiQuery
{
	const char *sql;
	bool read_only; /* the statement runs under the active snapshot, and cannot write */
	long rows_max;	/* maximum number of rows to return; 0: no limit */
	int n_args;		/* number of parameters $1, $2 ...; none may be NULL */
	const Oid *types;
	const Datum *args;
} BifangSpiQuery;

/* The result of a statement, in the caller's memory context. */
typedef struct BifangSpiRows
{
	uint64 processed; /* number of rows returned or changed */
	uint64 n;		  /* number of rows returned */
	TupleDesc desc;
	HeapTuple *tuples;
} BifangSpiRows;

extern BifangSpiRows bifang_spi_run(const BifangSpiQuery *q);
/* Runs a statement without parameters, which may write, and returns its result. */
extern BifangSpiRows bifang_spi(const char *sql);
/* Runs SQL on the extension's tables or the system catalogs, with only pg_catalog in the search
 * path. It has at most four arguments, all of type text. */
extern BifangSpiRows bifang_spi_internal(const char *sql, int n_args, const char *const *args);
/*
 * Return one value of a result, as text or as a Datum. Columns count from 1. An SQL null gives a
 * NULL text, or the Datum 0.
 */
extern char *bifang_spi_text(const BifangSpiRows *rows, uint64 row, int column);
extern Datum bifang_spi_value(const BifangSpiRows *rows, uint64 row, int column);

/* Passes each row of a read-only query to `take`, in a memory context that is reset afterwards. The
 * query runs as a cursor, so without parallel workers. */
extern void
bifang_spi_each(const char *sql, void (*take)(void *arg, HeapTuple row, TupleDesc desc), void *arg);

/* Commits the transaction in which a procedure was called, and begins another. Raises 2D000 inside
 * a transaction block or a function. */
extern void bifang_spi_commit(FunctionCallInfo fcinfo);

/*
 * Connect to SPI and disconnect, for callers that keep a plan or a cursor. All memory that is
 * allocated between the two is freed.
 */
extern void bifang_spi_begin(void);
extern void bifang_spi_end(void);

#endif
