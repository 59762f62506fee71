/*
 * pg/catalog/rows/conflicts.c: see conflicts.h.
 */
#include "pg/catalog/rows/conflicts.h"

#include "access/table.h"
#include "access/xact.h"
#include "storage/predicate.h"

#include "pg/catalog/rows/rows.h"

/* Two tables that share one would only conflict more than they have to. */
static BlockNumber
page_of_table(int64 table_id)
{
	Assert(table_id > 0);
	return MaxBlockNumber - (BlockNumber) (table_id % (MaxBlockNumber / 2));
}

void
bifang_conflicts_read(Relation append, int64 table_id, Snapshot snap)
{
	PredicateLockPage(append, page_of_table(table_id), snap);
}

void
bifang_conflicts_write(Relation append, int64 table_id)
{
	CheckForSerializableConflictIn(append, NULL, page_of_table(table_id));
}

void
bifang_conflicts_write_table(int64 table_id)
{
	Relation append;

	if (!IsolationIsSerializable())
		return;
	append = bifang_rows_open("append", RowExclusiveLock);
	bifang_conflicts_write(append, table_id);
	table_close(append, NoLock);
}
