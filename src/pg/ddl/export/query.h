/*
 * pg/ddl/export/query.h: a query that a user has passed as text, for functions that store its rows.
 */
#ifndef BIFANG_PG_DDL_EXPORT_QUERY_H
#define BIFANG_PG_DDL_EXPORT_QUERY_H

#include "postgres.h"

#include "executor/spi.h"
#include "utils/plancache.h"
#include "utils/rel.h"

typedef struct BifangQuery
{
	SPIPlanPtr plan;
	TupleDesc desc;	  /* with the dimensions of arrays */
	List *relids;	  /* of the relations that it reads */
	const char *text; /* without a trailing semicolon */
} BifangQuery;

/* Raises unless the text is one SELECT, VALUES or TABLE statement. The plan lives until
 * bifang_spi_end(). */
extern BifangQuery bifang_query_prepare(const char *text);

/* The dimensions that an array column was declared with. `source` has the column, or is NULL. */
extern int bifang_declared_dimensions(Relation source, Form_pg_attribute att);
/* A result has no dimensions of arrays. These take them from the columns and constructors that the
 * query names. */
extern TupleDesc bifang_query_result(Query *query);
extern TupleDesc bifang_prepared_result(CachedPlanSource *source);

#endif
