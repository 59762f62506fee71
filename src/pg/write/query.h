/*
 * pg/write/query.h: a query that a user has passed as text, for functions that store its rows.
 */
#ifndef BIFANG_PG_WRITE_QUERY_H
#define BIFANG_PG_WRITE_QUERY_H

#include "postgres.h"

#include "executor/spi.h"

typedef struct BifangQuery
{
	SPIPlanPtr plan;
	TupleDesc desc;
	List *relids;	  /* of the relations that it reads */
	const char *text; /* without a trailing semicolon */
} BifangQuery;

/* Raises unless the text is one SELECT, VALUES or TABLE statement. SPI must be connected. */
extern BifangQuery bifang_query_prepare(const char *text);

#endif
