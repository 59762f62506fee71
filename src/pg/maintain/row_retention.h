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

/* When the job is due; DT_NOEND: never. It is due at once if something is wrong, and then reports
 * that. */
extern TimestampTz bifang_retention_due(const BifangOptions *o, const BifangLakeTable *row);

#endif
