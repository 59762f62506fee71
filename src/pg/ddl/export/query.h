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
	TupleDesc desc;	  /* the result's columns, with attndims set for arrays */
	List *relids;	  /* OIDs of the relations that the query reads */
	const char *text; /* the query's text, without a trailing semicolon */
} BifangQuery;

/*
 * Prepares a query through SPI. Raises unless the text is one SELECT, VALUES or TABLE statement
 * with at least one column. The plan lives until bifang_spi_end().
 */
extern BifangQuery bifang_query_prepare(const char *text);
/* Runs it to its end, as the next command. */
extern void bifang_query_run(const BifangQuery *query, DestReceiver *dest);
/* Runs a plan as the next command, and returns the number of its rows. */
extern uint64 bifang_plan_run(PlannedStmt *plan, const char *text, DestReceiver *dest,
							  ParamListInfo params, QueryEnvironment *env);

/* Returns an array column's declared number of dimensions. `source` is its relation, or NULL. */
extern int bifang_declared_dimensions(Relation source, Form_pg_attribute att);
/*
 * These return a query's result columns with attndims, which PostgreSQL leaves unset. The
 * dimensions are taken from the columns and array constructors that the query names.
 */
extern TupleDesc bifang_query_result(Query *query);
extern TupleDesc bifang_prepared_result(CachedPlanSource *source);

#endif
