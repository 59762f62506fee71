/*
 * pg/catalog/partition_changes.h: when a partitioned table last gained or lost a filled partition.
 *
 * PostgreSQL keeps no history of a parent's partitions, so time travel through the parent cannot go
 * behind that moment. It is a row of bifang.work, for the parents that have a partition of ours.
 */
#ifndef BIFANG_PG_CATALOG_PARTITION_CHANGES_H
#define BIFANG_PG_CATALOG_PARTITION_CHANGES_H

#include "postgres.h"

#include "catalog/objectaccess.h"
#include "datatype/timestamp.h"

/* The object_access_hook's step: records ATTACH, DETACH and the drop of a partition. */
extern void bifang_partitions_note_access(ObjectAccessType access, Oid class, Oid object,
										  int column, const void *arg);
/* Returns the time of the parent's last such change, or 0. */
extern TimestampTz bifang_partitions_changed_at(Oid parent);

#endif
