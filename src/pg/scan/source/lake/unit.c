/*
 * pg/scan/source/lake/unit.c: from a unit of a lake table to the reader of its rows.
 */
#include "pg/scan/source/lake/internal.h"

#include "read/format/formats.h"

#include "read/readers/lineage.h"
#include "iceberg/commit/commit.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/log/segment_cache.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/unit.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "manifest/pred.h"
#include "lake/write/file_names.h"

/* So few rows of a primary key are fetched from bifang.tail faster than a cache is opened. */
#define LOOKUP_ROWS_MAX 8

/* The table's fields, then those that row lineage needs. */
static BfProjection *
unit_projection(BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	BfProjection *p = palloc0(sizeof *p);

	Assert(s->cols.bound);
	p->want_entry = s->cols.want_entry;
	p->schema = s->cols.schema;
	p->fields = s->cols.numbers;
	p->n_fields = s->cols.n_vectors;
	s->open.lineage_vector = s->cols.want_lineage && u->file != NULL ? s->cols.n_vectors : -1;
	if (s->open.lineage_vector < 0)
		return p;
	BIFANG_CALL(bf_lineage_projection, a, p);
	return p;
}

/* What is deleted in one state of the unit. Keys are kept by partition whichever snapshot has them,
 * so two states share no set. */
static BfDeletes *
deletes_of_state(BifangScan *s, BfArena *a, const BfScanUnit *u, const BfIceDataFile *f,
				 BfRows *rows)
{
	const BfIceTable *t = bifang_lake_work(s->work)->point.table;
	BfDeletes *d = NULL;
	BfError err = {0};

	if (f != NULL)
	{
		bifang_check_file_access(s->relid, t, f);
		d = bifang_delete_set_of(bifang_delete_set_new(s->open.cxt, t, s->options.verify_checksums,
													   &s->count.io, &s->count.deletes),
								 a, f, false);
	}
	if (d == NULL)
		BIFANG_CHECK(u->file != NULL ? bf_deletes_new(a, 0, &d, &err)
									 : bf_deletes_of_entries(a, &d, &err),
					 &err);
	if (rows != NULL)
		BIFANG_CALL(bf_deletes_add_rows, a, d, rows);
	return d;
}

static BfDeletes *
deletes_of_part(BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	const BfScanPart *p = u->part;
	BfDeletes *d = deletes_of_state(s, a, u, p->before, p->except);

	if (p->after != NULL || p->only != NULL)
		BIFANG_CALL(bf_deletes_until, a, d, deletes_of_state(s, a, u, p->after, p->only));
	return bf_deletes_any(d) ? d : NULL;
}

/* Has the index of the primary key said which of its rows are read? */
static bool
is_looked_up(const BifangScan *s, const BfScanUnit *u)
{
	return bifang_lake_work(s->work)->by_key && u->ranges.n > 0;
}

/* Are only some positions of a data file read, for the key's index or for the aggregate cache? */
static bool
has_chosen_rows(const BfScanUnit *u)
{
	return u->file != NULL && u->ranges.n > 0;
}

/* The unit's rows that don't count; NULL = all do. */
static BfDeletes *
deletes_of(BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfIceDataFile *f = u->file;
	BfDeletes *deletes = NULL;

	if (u->part != NULL)
		return deletes_of_part(s, a, u);
	if (is_looked_up(s, u))
		return NULL;
	if (f == NULL)
		return bifang_taken_of_ledger(lake->taken, u->ledger_id);
	if (bf_ice_n_deletes(f) > 0)
	{
		if (lake->deletes == NULL)
			lake->deletes =
				bifang_delete_set_new(s->work->cxt, lake->point.table, s->options.verify_checksums,
									  &s->count.io, &s->count.deletes);
		deletes = bifang_delete_set_of(lake->deletes, a, f, u->piece == 0 && u->n_groups == 0);
	}
	return bifang_taken_of_file(lake->taken, a, f, deletes);
}

static void
open_file(BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfIceDataFile *f = u->file;
	BfConstants *constants = palloc(sizeof *constants);
	int32 n_fields = s->work->schema->n_fields;
	BfDeletes *deletes;
	BfProjection *projection;
	BfRowFilter filter;
	BfOpenFile *file;

	bifang_check_file_access(s->relid, lake->point.table, f);
	deletes = deletes_of(s, a, u);
	*constants = (BfConstants){f->n_constants, f->constant_ids, f->constants};
	projection = unit_projection(s, a, u);
	filter = bifang_scan_row_filter(s, a, s->pred.tree, n_fields, deletes);
	if (has_chosen_rows(u))
	{
		filter.rows = &u->ranges;
		filter.cache = NULL;
	}
	if (bifang_scan_read_row_groups_again(s, a, projection, &filter))
		return;
	BIFANG_CALL(bifang_unit_open, s->work, a, u, &s->open.count->io, &file);
	if (s->options.verify_checksums)
		BIFANG_CALL(bf_file_expect_rows, file, f->record_count);
	bifang_learned_file(s->relid, file);
	bifang_scan_read_file(
		s, a, u, file,
		(BfFileRead){.projection = projection, .constants = constants, .filter = &filter});
}

/* Where the unit's entries are, beside the ledger's directory or file. In the unit's memory. */
static BifangLedgerAccess
access_to(BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	const BfScanLedger *l = bf_scan_pins_ledger(s->work->pins, u->ledger_id);
	BifangServed *served = bifang_lake_work(s->work)->served;
	const bool has_tail = l->tail > 0 && u->ranges.ranges[u->ranges.n - 1].last >= l->end - l->tail;
	BifangLedgerAccess access = {.exact = is_looked_up(s, u)};

	Assert(l->tail <= l->end && s->work->snap != NULL);
	if (served != NULL)
	{
		access.tail = u->tier == BF_SCAN_LIVE ? bifang_served_tail(served, a, u) : NULL;
		s->open.for_thread &= access.tail == NULL;
		return access;
	}
	if (access.exact && u->rows <= LOOKUP_ROWS_MAX)
	{
		access.tail = has_tail ? bifang_tail_of(l->id, l->end - l->tail, s->work->snap) : NULL;
		return access;
	}
	if (has_tail)
		access.tail = bifang_cached_tail(l, s->work->snap);
	access.columns = bifang_ledger_columns(l);
	return access;
}

/* Most entries of a table that serves as a queue are deleted, and are not read. */
static void
open_ledger(BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	BfDeletes *deletes = deletes_of(s, a, u);
	BfFilter *f =
		bifang_scan_filter(s, a, unit_projection(s, a, u), s->work->schema->n_fields, deletes);
	BfScanUnit *left = memcpy(palloc(sizeof *left), u, sizeof *left);
	BifangLedgerAccess access;

	if (bifang_scan_read_again(s, a, f))
		return;
	if (deletes != NULL && u->part == NULL && (s->pred.prune & BF_PRUNE_ROW_GROUP) != 0)
		BIFANG_CALL(bf_deletes_narrow, a, deletes, &u->ranges, &left->ranges);
	access = access_to(s, a, u);
	bifang_scan_read_ledger(s, a, left, f, &access);
}

/* Its files are opened one after the other, which only the backend may do. */
static void
open_load(BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	const BfIceTable *t = bifang_lake_work(s->work)->point.table;
	int32 n_fields = s->work->schema->n_fields;
	BfFilter *f = bifang_scan_filter(s, a, unit_projection(s, a, u), n_fields, deletes_of(s, a, u));
	BfRowFilter where = bifang_scan_row_filter(s, a, s->pred.tree, n_fields, NULL);
	BfIceLoaded *load;
	BfReader *rows;

	s->open.for_thread = false;
	BIFANG_CALL(bifang_load_file_read, a, s->relid, t, u->path, &load);
	BIFANG_CALL(bf_scan_loaded, a, t, load, &u->ranges, bf_filter_projection(f), &where, &rows);
	bifang_scan_read_through(s, a, f, rows);
}

/* Only rows of the table as it is can be changed. */
static BifangSource
source_of(const BifangScan *s, const BfScanUnit *u)
{
	const BifangPoint *p = &bifang_lake_work(s->work)->point;

	if (s->slice.ctids == NULL || !p->current || p->table_id == 0 || u->part != NULL)
		return (BifangSource){0, NULL};
	if (u->file == NULL)
		return (BifangSource){u->ledger_id, NULL};
	if (s->use.deletes)
		BIFANG_CALL(bf_ice_can_delete, p->table->metadata, u->file);
	return bifang_source_of_file(p->table, u->path);
}

BfRows
bifang_lake_deleted_rows(BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	bifang_check_file_access(s->relid, bifang_lake_work(s->work)->point.table, u->file);
	return bifang_rows_of_deletes(a, deletes_of(s, a, u));
}

int64
bifang_lake_rows_left(BifangScan *s, const BfScanUnit *u, BifangSource *file)
{
	const BfIceDataFile *f = u->file;
	BfArena *a;
	BfRows gone;
	int64 left;

	*file = source_of(s, u);
	if (f->equality.n > 0 || has_chosen_rows(u))
		return -1;
	a = bifang_arena(CurrentMemoryContext, "deleted rows", BIFANG_ARENA_MAX_SCAN);
	gone = bifang_lake_deleted_rows(s, a, u);
	left = f->record_count -
		   (int64) (bf_rows_cardinality(&gone) - bf_rows_from(&gone, (uint64) f->record_count));
	bifang_arena_free(a);
	return left;
}

void
bifang_lake_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u)
{
	bool loaded = u->tier == BF_SCAN_OFFLOAD && bf_is_load_file(u->path);

	s->open.source = source_of(s, u);
	if (!loaded && !is_looked_up(s, u) && !has_chosen_rows(u) &&
		(u->tier == BF_SCAN_PARQUET || !bifang_scan_stays_by_key(s)))
		bifang_scan_keep(s, u, &u->part, sizeof u->part);
	if (u->tier == BF_SCAN_PARQUET)
		open_file(s, a, u);
	else if (loaded)
		open_load(s, a, u);
	else
		open_ledger(s, a, u);
	s->open.schema = s->cols.schema;
}

BfStatus
bifang_lake_announce_unit(BifangScan *s, BfArena *a, const BfScanUnit *u, int64 *bytes,
						  BfError *err)
{
	const BfIceDataFile *f = u->file;
	const BfConstants constants = {f->n_constants, f->constant_ids, f->constants};
	const BfProjection projection = {
		.schema = s->cols.schema, .fields = s->cols.numbers, .n_fields = s->cols.n_vectors};
	BfOpenFile *file;
	BfRowFilter filter = {.prune = s->pred.prune};
	const BfFileRead read = {.projection = &projection,
							 .constants = &constants,
							 .filter = &filter,
							 .verify_checksums = s->options.verify_checksums,
							 .pages = s->pages};

	if (bf_file_format_of(f)->row_groups == NULL || has_chosen_rows(u) || u->n_groups > 0)
		return BF_OK;
	BF_TRY(bf_scan_pred_below(a, s->pred.tree, s->work->schema->n_fields, &filter.pred, err));
	BF_TRY(bifang_unit_open(s->work, a, u, NULL, &file, err));
	return file->format->row_groups->prefetch(a, file, &read, bytes, err);
}
