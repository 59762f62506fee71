/*
 * pg/query/subquery/sources.h: which tables a query reads, and how it can find their rows.
 */
#ifndef BIFANG_PG_QUERY_SUBQUERY_SOURCES_H
#define BIFANG_PG_QUERY_SUBQUERY_SOURCES_H

#include "postgres.h"

#include "nodes/parsenodes.h"

/* A query and the chain of enclosing queries, in which its CTEs are looked up. */
typedef struct BifangScope
{
	Query *query;
	const struct BifangScope *outer; /* the enclosing query; NULL at the top */
} BifangScope;

/* The tables and CTEs that a query reads, also through views and CTEs. */
typedef struct BifangSources
{
	List *tables; /* OidList, with partitions and children */
	List *ctes;	  /* CommonTableExpr * of the CTEs that are read */
	bool ours;	  /* at least one of the tables is a bifang_fdw table */
} BifangSources;

/* Returns the OIDs of the entry's table and of all its partitions or children. */
extern List *bifang_entry_tables(const RangeTblEntry *rte);
/* Finds the query of a subquery in FROM, or of a CTE that the server will treat as one. */
extern bool
bifang_entry_scope(const RangeTblEntry *rte, const BifangScope *scope, BifangScope *inner);
/*
 * Finds the tables and CTEs that the query reads. Without `everywhere`, it looks only at the FROM
 * clauses.
 */
extern BifangSources bifang_sources_of(const BifangScope *scope, bool everywhere);
/* Finds the tables and CTEs that an expression of the scope's query reads in its subqueries. */
extern BifangSources bifang_sources_of_expression(Node *e, const BifangScope *scope);
/* True if the sources are only small heap tables, functions and VALUES. */
extern bool bifang_sources_are_small(const BifangSources *sources);
/* True if the entry includes lake tables, and all its scans in one statement see the same rows. */
extern bool bifang_entry_is_stable_lake(const RangeTblEntry *rte);
/* Might the query find the rows that have some value of `key` without a scan? */
extern bool bifang_may_look_up(const BifangScope *scope, Node *key);
/* True if WHERE CURRENT OF might work with a cursor for the query. */
extern bool bifang_query_may_be_updated(Query *q);

#endif
