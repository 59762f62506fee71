/*
 * pg/maintain/row_retention.h: the worker's job for the options retention and retention_column.
 *
 * The job is an ordinary DELETE by the table's owner, so triggers, keys and the change feed see no
 * difference. The column's bounds in the manifests tell when it is due, and up to which time it
 * deletes (policy/retention.h). No data file is read for that.
 */
#ifndef BIFANG_PG_MAINTAIN_ROW_RETENTION_H
#define BIFANG_PG_MAINTAIN_ROW_RETENTION_H

#include "postgres.h"

#include "datatype/timestamp.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/tables.h"

/* Of a table that has the option retention. Raises if the job cannot run on it. */
extern AttrNumber bifang_retention_column(const BifangOptions *o);
/* DT_NOEND: never. The job is due at once if something is wrong, and then reports it. */
extern TimestampTz bifang_retention_due(const BifangOptions *o, const BifangLakeTable *row);
/* False: somebody else has the table. */
extern bool bifang_retention_job(Oid relid, int64 table_id);

#endif
