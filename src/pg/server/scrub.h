/*
 * pg/server/scrub.h: overwrites the bytes of deleted rows in a heap table.
 *
 * VACUUM leaves those bytes in the free space of its pages, and VACUUM FULL locks all others out
 * while it copies the whole table. This vacuums the table, and then fills the free space of each
 * page with zeros. Readers and writers go on meanwhile, and WAL takes the pages to standbys.
 */
#ifndef BIFANG_PG_SERVER_SCRUB_H
#define BIFANG_PG_SERVER_SCRUB_H

#include "postgres.h"

/*
 * Overwrites the rows that transactions before `before` have deleted or rolled back, also in the
 * table's TOAST table, and writes the pages out. Those transactions have ended. Returns false if
 * VACUUM could not remove such a row yet. It checks no privilege.
 */
extern bool bifang_scrub_heap(Oid relid, TransactionId before);
/*
 * Builds an index again, because inner pages keep keys of rows that are long gone. Returns false if
 * that would have to wait for a lock. The locks last until the transaction ends.
 */
extern bool bifang_scrub_index(Oid index);

#endif
