/*
 * pg/ingest/ingest.h: records of the topics that feed a table, or the changes of the table that
 * it mirrors, become its rows.
 */
#ifndef BIFANG_PG_INGEST_INGEST_H
#define BIFANG_PG_INGEST_INGEST_H

#include "postgres.h"

/* bifang.ingest(), with its checks and locks; returns how many rows it made. */
extern int64 bifang_ingest_table(Oid relid, int64 at_most, bool accept_loss);
/* Raises unless the transaction is READ COMMITTED. */
extern void bifang_ingest_check_isolation(const char *function);

/* Set by pg/ingest/mirror/. Returns the rows that it copied plus the changes that it applied. */
extern int64 (*bifang_ingest_mirror)(Oid relid, int64 at_most);

#endif
