/*
 * pg/catalog/work/feed_statements.h: rows of bifang.feed_statement: the INSERT by which a topic
 * feeds a lake table that it does not inherit from.
 */
#ifndef BIFANG_PG_CATALOG_WORK_FEED_STATEMENTS_H
#define BIFANG_PG_CATALOG_WORK_FEED_STATEMENTS_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "storage/itemptr.h"

typedef struct BifangFeedStatement
{
	ItemPointerData row;
	Oid topic; /* the topic's foreign table */
	Oid target;
	const char *author; /* see tables/creators.h */
	const char *sql;
	List *settings; /* Strings: the names and values of the author's settings, in turns */
	List *columns;	/* Strings: which column of its SELECT fills which of the table */
} BifangFeedStatement;

/* NULL: that table of a topic has none. */
extern BifangFeedStatement *bifang_feed_statement(Oid topic);
/* Returns the BifangFeedStatement * that insert into a table. */
extern List *bifang_feed_statements_into(Oid target);
/* Replaces the statement that the topic's table has. */
extern void bifang_feed_statement_store(const BifangFeedStatement *s);
/* Removes the statements that read or fill a table, and returns their number. */
extern int bifang_feed_statements_forget(Oid relid);

#endif
