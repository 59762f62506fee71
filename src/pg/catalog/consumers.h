/*
 * pg/catalog/consumers.h: rows of bifang.consumer, the named readers of a lake table's changes.
 *
 * A consumer is a position (position.h) that the reader's own transaction advances. It belongs to
 * the lake table, so it follows renames and dumps. The history since its position does not expire
 * (pg/maintain/consumer_holds.h).
 */
#ifndef BIFANG_PG_CATALOG_CONSUMERS_H
#define BIFANG_PG_CATALOG_CONSUMERS_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "storage/itemptr.h"

#include "pg/catalog/position.h"
#include "scan/change_feed.h"

/* The first_ordinal of the changes that a table's retention has made. */
#define BIFANG_BY_RETENTION (-1)

#define BIFANG_LOST_CONSUMER_HINT \
	"Drop the consumer, create it again, and rebuild its target from the first read."

/* Two reasons why the changes since a position are not known. */
#define BIFANG_REPLACED_TABLE "Another Iceberg table has taken the table's place."
#define BIFANG_UNDONE_POSITION \
	"It counts rows or deletes that were rolled back, lost in a failover, or are not visible yet."

/*
 * Begins the position of a consumer in a dump with rows. The number of the table's rows follows if
 * it had read all changes. Until a restore replaces such a position, the consumer is lost.
 */
#define BIFANG_DUMPED_POSITION "dump:"

typedef struct BifangConsumer
{
	int64 table_id;
	const char *name;
	const char *owner;		/* a role's name, which a dump can take to a cluster without the role */
	bool retention_deletes; /* it gets the deletes of the table's retention too */
	const char *position;	/* NULL: its next read gives all rows */
	TimestampTz advanced_at;
	ItemPointerData row;
} BifangConsumer;

/* Returns a copy of the options that reads the current state, whatever they or the session name. */
extern BifangOptions *bifang_options_at_present(const BifangOptions *o);
/*
 * Returns such options for a table whose changes the current role may consume, and raises for any
 * other relation. It takes no lock.
 */
extern const BifangOptions *bifang_consumed_table(Oid relid);

/* Returns a table's consumers by name. A NULL `snap` reads the latest rows. */
extern List *bifang_consumers(int64 table_id, Snapshot snap);
/* Returns NULL if the table has no such consumer. */
extern BifangConsumer *bifang_consumer_find(int64 table_id, const char *name, Snapshot snap);
/* Raises unless the consumer exists, and belongs to the current role or is on a table of that role.
 */
extern BifangConsumer *
bifang_consumer_get(Oid relid, int64 table_id, const char *name, Snapshot snap);

/*
 * Deletes the consumer's row, after waiting for a transaction that is using it. Returns false if
 * the consumer has advanced or was dropped since the row was read.
 */
extern bool bifang_consumer_take(const BifangConsumer *c);
/* Gives the consumer another position, unless a transaction is using it or has done so. */
extern void bifang_consumer_try_move(BifangConsumer *c, const char *position);
/* Inserts the row of a consumer that is new or was taken. */
extern void bifang_consumer_store(const BifangConsumer *c);
extern void bifang_consumers_forget(int64 table_id);
/* Gives a table the consumers of the one that it replaces, so that their loss has an alert. */
extern void bifang_consumers_copy(int64 from_table_id, int64 to_table_id);

/* Gives a WARNING for each consumer that has a position, for a command that ends all positions. */
extern void bifang_consumers_warn_of_loss(Oid relid, int64 table_id);
/* Returns the position of a consumer that has read all of the point. */
extern const char *bifang_consumer_end(const BifangOptions *o, const BifangPoint *p, Snapshot snap);
extern bool bifang_consumer_is_dumped(const BifangConsumer *c);
/* Parses the position of a consumer that has one, into the current memory context. */
extern const BfPosition *bifang_consumer_position(const BifangConsumer *c);
/*
 * Begins a feed of the changes since the consumer's position. Returns NULL if the table still has
 * all of them, and else the reason why not.
 */
extern const char *bifang_consumer_why_lost(const BifangConsumer *c, const BifangPoint *p,
											Snapshot snap, BfArena *a, BfChangeFeed *feed);
/* Returns the history that these consumers need. */
extern BfIceHold bifang_consumers_hold(const List *consumers);

#endif
