/*
 * pg/admin/calls/flush.h: flushes one table, for VACUUM or a REST client's loadTable.
 */
#ifndef BIFANG_PG_ADMIN_CALLS_FLUSH_H
#define BIFANG_PG_ADMIN_CALLS_FLUSH_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/maintain/optimize/optimize.h"

/*
 * Flushes one table as bifang.flush() does, but beside open transactions. The transaction is READ
 * COMMITTED and commits right afterwards.
 */
extern void bifang_flush_for_vacuum(Oid relid);
/*
 * Flushes a table before another engine loads it. Publishes all rows and deletes that were
 * committed when the call began, and the data that its topics or its mirror's source had then. Does
 * nothing if another session has published them. Open transactions are not waited for; a lock is
 * waited for until lock_timeout (55P03). `left_out` is as for bifang_ingest_without.
 *
 * The caller is the table's owner, in a READ COMMITTED transaction that commits right afterwards:
 * UPDATE and DELETE wait from the call's end until then. */
extern void bifang_flush_for_load(Oid relid, const List *left_out);

#endif
