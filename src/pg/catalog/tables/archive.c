/*
 * pg/catalog/tables/archive.c: see archive.h.
 */
#include "pg/catalog/tables/archive.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/table/history.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/host.h"

#define BY_ID "archived_snapshot_pkey"
#define BY_SEQUENCE "archived_snapshot_sequence_idx"
#define BY_KEPT "archived_snapshot_kept_idx"
#define BY_TIME "archived_snapshot_time_idx"

typedef struct Row
{
	BfIceArchived is; /* first, so that a list of rows is one of snapshots */
	int64 table_id;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(table_id),	  AT(is.id),
							   AT(is.parent_id),  AT(is.sequence_number),
							   AT(is.made_ms),	  AT(is.replaced_ms),
							   AT(is.is_step),	  AT(is.is_barrier),
							   AT(is.kept_until), AT(is.json) | BIFANG_AS_TEXT};
static const BifangFields fields =
	BIFANG_FIELDS("archived_snapshot", Row, BIFANG_NO_MEMBER, columns);

/* A snapshot comes a second time if the table's pointer was set back. */
void
bifang_archive_insert(int64 table_id, const BfIceArchived *snapshot)
{
	if (bifang_archive_by_id(table_id, snapshot->id, NULL) == NULL)
		bifang_fields_insert(&fields, &(Row){*snapshot, table_id});
}

static const BfIceArchived *
find(const BifangLookup *lookup)
{
	Row *row = palloc(sizeof *row);

	return bifang_fields_find(&fields, lookup, row) ? &row->is : NULL;
}

const BfIceArchived *
bifang_archive_by_id(int64 table_id, int64 id, Snapshot snap)
{
	return find(&(BifangLookup){BY_ID, {BIFANG_IS(table_id), BIFANG_IS(id)}, snap});
}

const BfIceArchived *
bifang_archive_from(int64 table_id, int64 sequence_number, Snapshot snap)
{
	return find(&(BifangLookup){
		BY_SEQUENCE, {BIFANG_IS(table_id), BIFANG_BETWEEN(sequence_number, PG_INT64_MAX)}, snap});
}

const BfIceArchived *
bifang_archive_at(int64 table_id, int64 ms, Snapshot snap)
{
	for (;;)
	{
		const BfIceArchived *found = find(&(BifangLookup){
			BY_TIME, {BIFANG_IS(table_id), BIFANG_BETWEEN(0, ms)}, snap, .backward = true});

		if (found == NULL || !found->is_step)
			return found;
		ms = found->made_ms - 1;
	}
}

List *
bifang_archive_list(int64 table_id, Snapshot snap)
{
	return bifang_fields_list(&fields, &(BifangLookup){BY_SEQUENCE, {BIFANG_IS(table_id)}, snap});
}

void
bifang_archive_visit(int64 table_id, bool (*visit)(void *arg, const BfIceArchived *s), void *arg)
{
	BifangCursor c;
	Row row;

	bifang_cursor_open(&c, &fields,
					   &(BifangLookup){BY_SEQUENCE, {BIFANG_IS(table_id)}, .backward = true});
	while (bifang_cursor_next(&c, &row) && visit(arg, &row.is))
		CHECK_FOR_INTERRUPTS();
	bifang_cursor_close(&c);
}

void
bifang_archive_delete(int64 table_id, int64 id)
{
	(void) bifang_fields_delete_all(&fields,
									&(BifangLookup){BY_ID, {BIFANG_IS(table_id), BIFANG_IS(id)}});
}

void
bifang_archive_trim(int64 table_id, const BfIceMetadata *m)
{
	const BfIceHorizon horizon = bf_ice_horizon(m);
	BifangLookup served = {BY_KEPT, {BIFANG_IS(table_id), BIFANG_IS_CHAR(BF_ICE_UNTIL_HORIZON)}};
	int64 barrier = 0;
	BifangCursor c;
	Row row;

	for (int32 i = 0; i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];

		if (bf_ice_is_beyond(&horizon, s->sequence_number, s->timestamp_ms) && bf_ice_is_barrier(s))
			barrier = Max(barrier, s->sequence_number);
	}
	bifang_cursor_open(&c, &fields, &served);
	while (bifang_cursor_next(&c, &row) &&
		   bf_ice_is_beyond(&horizon, row.is.sequence_number, row.is.made_ms))
		if (row.is.is_barrier)
			barrier = Max(barrier, row.is.sequence_number);
	bifang_cursor_close(&c);
	served.key[2] = (BifangKeyMatch) BIFANG_BETWEEN(0, barrier - 1);
	(void) bifang_fields_delete_all(&fields, &served);
	CommandCounterIncrement();
}

/* Deletes a table's oldest rows, up to a sequence number and a time of replacement. */
static int32
delete_up_to(int64 table_id, int64 sequence_number, int64 replaced_ms)
{
	BifangCursor c;
	int32 n = 0;
	Row row;

	bifang_cursor_open(&c, &fields,
					   &(BifangLookup){BY_SEQUENCE,
									   {BIFANG_IS(table_id), BIFANG_BETWEEN(0, sequence_number)},
									   .lock = RowExclusiveLock});
	while (bifang_cursor_next(&c, &row) && row.is.replaced_ms <= replaced_ms &&
		   bifang_rows_try_lock(c.rel, c.tuple))
	{
		bifang_cursor_delete(&c);
		n++;
	}
	bifang_cursor_close(&c);
	CommandCounterIncrement();
	return n;
}

int32
bifang_archive_expire(int64 table_id, const BfIceMetadata *m, int64 age_ms)
{
	const int64 now_ms = Max(GetCurrentTimestamp() / 1000 + BIFANG_UNIX_MSECS, m->last_updated_ms);
	const BfIceSnapshot *oldest;

	if (bifang_archive_from(table_id, 0, NULL) == NULL)
		return 0;
	oldest = bf_ice_since(m, BF_ICE_BRANCH_MAIN, -1).oldest;
	return delete_up_to(table_id, oldest != NULL ? oldest->sequence_number : PG_INT64_MAX,
						now_ms - age_ms);
}

/* One snapshot sees a table that is being dropped or brought back in one of its two places. */
void
bifang_archive_forget_tables(void)
{
	static const BifangFields dropped = {"dropped_table"};
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangLakeTable table;
	Row row = {0};

	while (bifang_fields_find(
		&fields, &(BifangLookup){BY_ID, {BIFANG_BETWEEN(row.table_id + 1, PG_INT64_MAX)}, snap},
		&row))
		if (!bifang_catalog_table_by_id(row.table_id, snap, &table) &&
			!bifang_fields_find(
				&dropped, &(BifangLookup){"dropped_table_pkey", {BIFANG_IS(row.table_id)}, snap},
				NULL))
			(void) delete_up_to(row.table_id, PG_INT64_MAX, PG_INT64_MAX);
	UnregisterSnapshot(snap);
}
