/*
 * pg/catalog/work/intents.h: rows of bifang.catalog_intent: what outside catalogs have yet to be
 * told.
 *
 * A transaction that changes a local copy inserts a row, and its commit is flushed whatever
 * synchronous_commit says. Only committed rows are delivered, and a row is deleted in the
 * transaction that learns that the catalog has the change. Rows are read as of now.
 */
#ifndef BIFANG_PG_CATALOG_WORK_INTENTS_H
#define BIFANG_PG_CATALOG_WORK_INTENTS_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "storage/itemptr.h"

#include "pg/catalog/tables/aliases.h"

typedef enum BifangIntentKind
{
	BIFANG_INTENT_COMMIT, /* delivers the local copy's state, and may create the table */
	BIFANG_INTENT_RENAME,
	BIFANG_INTENT_DROP,
	BIFANG_INTENT_PURGE
} BifangIntentKind;

typedef struct BifangIntent
{
	int64 id;
	BifangIntentKind kind;
	BifangLakeTable table;	  /* as it was called then; without its metadata location */
	const char *outside_uuid; /* of a drop; NULL = the local copy had not seen it yet */
	BifangName to;			  /* of a rename */
	Oid role;				  /* whose user mapping is used */
	const char *error;		  /* of the last attempt; NULL = none */
	ItemPointerData row;
} BifangIntent;

/* The intent's role is the foreign table's owner, or the current user if there is no table. */
extern void bifang_intent_insert(const BifangIntent *intent, const BifangOptions *o);
/* The table's intents, as BifangIntent *, oldest first. The table 0 stands for all tables. */
extern List *bifang_intents(int64 table_id);
extern bool bifang_intents_exist(int64 table_id);

/* The caller has the table locked for maintenance. */
extern void bifang_intent_delete(const BifangIntent *intent);
extern void bifang_intent_set_error(const BifangIntent *intent, const char *error);

/* The numbers of the tables for which this transaction has inserted rows, as int64 *. A
 * subtransaction may have taken the rows back. */
extern List *bifang_intents_made(void);

#endif
