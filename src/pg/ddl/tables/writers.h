/*
 * pg/ddl/tables/writers.h: makes a foreign table the writer or a second name of its lake table, and
 * keeps the record of the writer in step with DDL (pg/catalog/tables/ownership.h).
 *
 * A second name gets the option read_only. That option does not make it one, but it tells a restore
 * which table writes if the dump lacks the extension's catalog. Dropping the option makes a second
 * name the writer, if there is none or if the writer has got the option first.
 */
#ifndef BIFANG_PG_DDL_TABLES_WRITERS_H
#define BIFANG_PG_DDL_TABLES_WRITERS_H

#include "postgres.h"

#include "pg/catalog/tables/ownership.h"

typedef enum BifangArrival
{
	BIFANG_ARRIVES_NEW,		/* by CREATE or IMPORT */
	BIFANG_ARRIVES_DUMPED,	/* by a dump's CREATE */
	BIFANG_ARRIVES_REBOUND, /* by an ALTER of the options that name the lake table */
	BIFANG_ARRIVES_ALTERED	/* by an ALTER of the option read_only */
} BifangArrival;

/*
 * Admits a foreign table to the lake table that it names, if that exists. It becomes the writer if
 * there is none, and else a second name. Raises 42501 unless the user owns the lake table, or its
 * catalog is an outside one. `is_accepted` says that such a catalog has shown the user the table;
 * without that, only the owner's table becomes the writer.
 */
extern void bifang_writers_admit(Oid relid, BifangArrival how, bool is_accepted);

/* Notes who writes a table's lake table, while the catalogs show the table as before an ALTER. */
extern void bifang_writers_note(Oid relid);
/* Records the noted writers under their new names, and releases the lake tables that they left. */
extern void bifang_writers_follow(void);
/* Forgets the notes, whose memory goes with the transaction. */
extern void bifang_writers_forget(void);
/* Releases the lake table of a writer that is about to be dropped. */
extern void bifang_writers_release(Oid relid, bool is_restored);

/*
 * Up to release 0.6, all foreign tables of a lake table wrote it. This gives those beside the
 * writer the option read_only, and warns of each that loses the right to write or to read.
 */
extern void bifang_writers_mark_second_names(const BifangLakeTable *row);
/* Does so for every lake table, and records each writer as it is in this database. */
extern void bifang_writers_record_all(bool is_restored);

#endif
