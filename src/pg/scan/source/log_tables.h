/*
 * pg/scan/source/log_tables.h: foreign tables over the records of a log, for DDL and ingest.
 *
 * The columns of such a table can be members of the records' keys and values. values.h and
 * records.h have what the source types share.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_LOG_TABLES_H
#define BIFANG_PG_SCAN_SOURCE_LOG_TABLES_H

#include "postgres.h"

#include "catalog/pg_attribute.h"

#include "read/value/decode.h"
#include "pg/scan/read/scan.h"

/*
 * Returns a client of the foreign server's schema registry, for the record keys or values that `of`
 * describes.
 */
extern BfRegistry *bifang_values_registry(const BifangOptions *o, const BfValueSource *of);
/* Does the column of a log's table read a part of the key or value, and not all of it? */
extern bool bifang_values_reads_member(const BifangOptions *o, Form_pg_attribute att);
/* Returns the JSON that a record would have for a default's value; NULL: the default is computed.
 */
extern char *bifang_default_as_member(Node *expr);
/* Reports the columns of a new foreign table that probably do not read what was meant. */
extern void bifang_records_check_columns(Oid relid);

/*
 * Makes a scan of a topic, whose offsets are already fixed, decode change events: it gets a last
 * column of type bytea with a BfEvent. `key` has the attribute numbers of the primary key.
 */
extern void bifang_records_as_changes(BifangScan *s, const List *key);
/* Returns how such a scan decodes its records. That can be changed until its first row. */
extern BfValueSpec *bifang_records_spec(const BifangScan *s);

/* What an ingest learns from the scans of its feed. */
typedef struct BifangRecordsWatcher
{
	Oid relid;
	/* Gets each bad record that does not end the scan, and may raise an error. */
	void (*put)(void *arg, int32 partition, const BfBadRecord *record);
	void *arg;
	int64 *schema_ids; /* as in BfValueSeen; the scans begin with them, and add theirs */
	/* The scans fill in the rest. */
	List *unread;		/* Strings: some of the members that no column reads */
	Bitmapset *decoded; /* the attribute numbers of the members that were decoded */
	Bitmapset *filled;	/* those of them that had a value */
} BifangRecordsWatcher;

/* The most members that a watcher collects. */
#define BIFANG_UNREAD_MAX 100

/*
 * Makes the table's scans report to the watcher for as long as the current memory context lives,
 * and returns the copy that they fill in. The table's source type must use no threads.
 */
extern BifangRecordsWatcher *bifang_records_watch(BifangRecordsWatcher watcher);

#endif
