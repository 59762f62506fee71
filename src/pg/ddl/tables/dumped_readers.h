/*
 * pg/ddl/tables/dumped_readers.h: the consumers and feed offsets of tables that a dump has with
 * rows.
 *
 * A restore gives such a lake table another id. So its rows in bifang.consumer and
 * bifang.feed_state are dumped with a negative id, which is a hash of the writer's SQL name, and
 * the transaction that loads them gives them the new id.
 *
 * A consumer that had read all changes is dumped with the number of the table's rows in place of a
 * position (pg/catalog/consumers.h). Those rows can come before or after it, and in many
 * transactions. It gets the table's position in the transaction that completes them.
 */
#ifndef BIFANG_PG_DDL_TABLES_DUMPED_READERS_H
#define BIFANG_PG_DDL_TABLES_DUMPED_READERS_H

#include "postgres.h"

/* Returns the negative id by which a dump refers to the table. */
extern int64 bifang_dumped_id(Oid relid);
/* Notes that this transaction loads a dump's rows into the relation, which may be any. */
extern void bifang_dumped_readers_note(Oid relid);
/* For the transaction's callbacks. */
extern void bifang_dumped_readers_before_commit(void);
extern void bifang_dumped_readers_end(void);

#endif
