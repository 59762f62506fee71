/*
 * pg/catalog/work/intents.h: rows of bifang.catalog_intent, the outbox of changes that are still to
 * be sent to outside catalogs.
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

#include "pg/catalog/tables/ownership.h"

typedef enum BifangIntentKind
{
	BIFANG_INTENT_COMMIT, /* sends the local metadata to the catalog, and may create the table */
	BIFANG_INTENT_RENAME,
	BIFANG_INTENT_DROP,
	BIFANG_INTENT_PURGE
} BifangIntentKind;

/* A change that is still to be delivered to an outside catalog. */
typedef struct BifangIntent
{
	int64 id;
	BifangIntentKind kind;
	BifangLakeTable table; /* the table, by its name at the time; without its metadata location */
	/* a dropped table's uuid in the outside catalog; NULL if it was not known yet */
	const char *outside_uuid;
	BifangName to;	   /* the new name, for a rename */
	Oid role;		   /* the role whose user mapping is used for the delivery */
	const char *error; /* the error of the last delivery attempt, or NULL */
	ItemPointerData row;
} BifangIntent;

/*
 * Queues a change for an outside catalog. It will be delivered as the foreign table's owner, or as
 * the current user if there is no foreign table.
 */
extern void bifang_intent_insert(const BifangIntent *intent, const BifangOptions *o);
/*
 * Returns a table's undelivered catalog changes (BifangIntent *), oldest first. A `table_id` of 0
 * selects all tables.
 */
extern List *bifang_intents(int64 table_id);
extern bool bifang_intents_exist(int64 table_id);

/* Removes a change from the queue. The caller holds the table's maintenance lock. */
extern void bifang_intent_delete(const BifangIntent *intent);
extern void bifang_intent_set_error(const BifangIntent *intent, const char *error);

/*
 * Returns the ids (int64 *) of the tables for which this transaction has queued catalog changes. A
 * subtransaction may have rolled those changes back.
 */
extern List *bifang_intents_made(void);

#endif
