/*
 * pg/catalog/partition_changes.h: since when a parent has had its present partitions or children.
 *
 * PostgreSQL keeps no history of a parent's partitions, so time travel through the parent cannot go
 * behind that moment. It is a row of bifang.work, for the parents that have a table of ours below
 * them. A dump lacks these rows, so a restore counts as a change.
 */
#ifndef BIFANG_PG_CATALOG_PARTITION_CHANGES_H
#define BIFANG_PG_CATALOG_PARTITION_CHANGES_H

#include "postgres.h"

#include "catalog/objectaccess.h"
#include "datatype/timestamp.h"

/* The object_access_hook's step: records ATTACH, DETACH, INHERIT, NO INHERIT and the drop of a
 * child. */
extern void bifang_partitions_note_access(ObjectAccessType access, Oid class, Oid object,
										  int column, const void *arg);
/* Records that a foreign table has got another history: that of an existing, restored or moved lake
 * table. */
extern void bifang_partitions_note_other_history(Oid relid);
/* Records the present time for each parent of our tables, since older releases recorded nothing. */
extern void bifang_partitions_record_all(void);
/* Returns the time of the parent's last such change, or 0. */
extern TimestampTz bifang_partitions_changed_at(Oid parent);

#endif
