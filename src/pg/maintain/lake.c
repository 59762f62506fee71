/*
 * pg/maintain/lake.c: bifang.commit(): rows of the log get names in the lake; bifang.settle().
 *
 *   uncovered = [0, end) of every ledger, minus what the lake covers by any form
 *   one logical file per ledger and partition, more where the list of ranges would be too long
 *   bounds of its columns, read from its rows (metrics.c)
 *   files that say which rows were deleted (publish.h)
 *   bf_ice_commit_changes writes manifest, lists and metadata; the catalog's pointer moves
 *
 * All of it belongs to the caller's transaction. Commits of one table wait for each other; another
 * engine that moves the pointer in between makes us start again from its metadata. A transaction
 * with one snapshot for all its statements commits what that snapshot shows and fails when the
 * table changed since.
 *
 * A ledger whose rows can't be read, as is needed to learn their partitions, is passed over. Of one
 * whose rows were not read the older ends stay: by them bifang.repair() tells what was
 * acknowledged.
 */
#include "postgres.h"

#include "access/htup_details.h"
#include "access/xact.h"
#include "fmgr.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "tcop/utility.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/feeds.h"
#include "pg/dml/change/moves.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/key/declared.h"
#include "pg/catalog/store/access.h"
#include "pg/maintain/amend.h"
#include "pg/table/commit/commit.h"
#include "pg/maintain/damage.h"
#include "pg/maintain/gc/garbage.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/metrics.h"
#include "pg/maintain/portion.h"
#include "pg/maintain/publish.h"
#include "pg/maintain/release.h"
#include "pg/outside/outside.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"
#include "pg/table/ledger/locks.h"
#include "write/partitions.h"
#include "vec/key.h"

PG_FUNCTION_INFO_V1(bifang_settle);

#define SETTLED_MAX 100

/* Entries of one ledger that belong to one partition. */
typedef struct Piece
{
	BfView key;
	const BfValue *values;
	BfRange range;
} Piece;

typedef struct Commit
{
	MemoryContext cxt;
	BfArena *arena;
	Snapshot snap;
	BifangTable t;
	const BfIceSpec *spec;
	BfBuffer *key;
	BfValue *values; /* of one row */
	Piece *pieces;	 /* of one ledger */
	int n_pieces;
	int n_pieces_max;
	List *read; /* BifangLedger * all of whose new entries were read and are good */
	BfIceNewFile *files;
	BfRangeSet *ranges; /* of each file */
	int n_files;
	int n_files_max;
	BifangMetrics metrics;
	BfCoverage covered;
	int64 rows;
	int64 bytes;
} Commit;

/* Pieces -------------------------------------------------------------------------------------- */

static BfStatus
grow_pieces(Commit *c, BfError *err)
{
	int n = Max(64, c->n_pieces_max * 2);
	Piece *more;

	BF_NEW_RAW(c->arena, more, n, err);
	if (c->n_pieces > 0)
		memcpy(more, c->pieces, sizeof *more * (size_t) c->n_pieces);
	c->pieces = more;
	c->n_pieces_max = n;
	return BF_OK;
}

/* The values of the current row, in the arena with what they point to. */
static BfStatus
keep_values(Commit *c, const BfValue **out, BfError *err)
{
	BfValue *values;

	BF_NEW(c->arena, values, c->spec->n_fields, err);
	for (int32_t i = 0; i < c->spec->n_fields; i++)
	{
		BfView *view = &values[i].v.view;

		values[i] = c->values[i];
		if (!values[i].is_null && bf_type_storage(values[i].type) == BF_STORE_VIEW)
			BF_TRY_PTR(c->arena, view->ptr, bf_arena_memdup(c->arena, view->ptr, view->len), err);
	}
	*out = values;
	return BF_OK;
}

/* The key of the current row stands in c->key. */
static BfStatus
add_piece(Commit *c, BfRange range, BfError *err)
{
	Piece *last = c->n_pieces > 0 ? &c->pieces[c->n_pieces - 1] : NULL;
	Piece *p;

	Assert(range.first >= 0 && range.first <= range.last);
	Assert(last == NULL || last->range.last < range.first); /* in the order of entries */
	if (last != NULL && last->key.len == c->key->len && last->range.last + 1 == range.first &&
		(c->key->len == 0 || memcmp(last->key.ptr, c->key->data, c->key->len) == 0))
	{
		last->range.last = range.last;
		return BF_OK;
	}
	if (c->n_pieces == c->n_pieces_max)
		BF_TRY(grow_pieces(c, err));
	p = &c->pieces[c->n_pieces];
	memset(p, 0, sizeof *p);
	p->range = range;
	if (c->spec != NULL)
	{
		p->key.len = (uint32_t) c->key->len;
		BF_TRY_PTR(c->arena, p->key.ptr, bf_arena_memdup(c->arena, c->key->data, c->key->len), err);
		BF_TRY(keep_values(c, &p->values, err));
	}
	c->n_pieces++;
	return BF_OK;
}

/* Row by row: a batch has rows of one partition only by the spec that it was written under, and
 * another engine may have given the table a new one since. */
static BfStatus
read_rows(Commit *c, BfArena *arena, const BifangLedger *l, const BfRangeSet *ranges, BfError *err)
{
	const BfSchema *schema = c->t.ice->schema;
	BfSchema sources = {.schema_id = schema->schema_id};
	int32_t *fields = palloc(sizeof *fields * (Size) c->spec->n_fields);
	BfProjection projection = {.schema = schema, .fields = fields, .want_entry = true};
	BfReader *reader;
	const BfBatch *batch;

	sources.fields = palloc(sizeof *sources.fields * (Size) c->spec->n_fields);
	for (int32_t i = 0; i < c->spec->n_fields; i++)
	{
		int32_t f =
			bf_fields_find_around(schema->fields, schema->n_fields, c->spec->fields[i].source_id);

		if (f < 0 || bf_schema_find_id(&sources, schema->fields[f].id) >= 0)
			continue;
		fields[projection.n_fields++] = f;
		sources.fields[sources.n_fields++] = schema->fields[f];
	}
	BF_TRY(bifang_ledger_rows(arena, c->t.options.relid, c->t.ice, l, c->snap, ranges, &projection,
							  &reader, err));
	for (;;)
	{
		CHECK_FOR_INTERRUPTS();
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			return BF_OK;
		for (int32 row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
		{
			c->key->len = 0;
			BF_TRY(bf_partition_of_row(c->spec, &sources, batch, row, c->values, c->key, err));
			BF_TRY(add_piece(c, (BfRange){batch->entry[row], batch->entry[row]}, err));
		}
	}
}

/* Each file of a load is of one partition, unless the table has a new spec since. */
static BfStatus
read_load(Commit *c, BfArena *arena, const BifangLedger *l, const BfRangeSet *ranges, BfError *err)
{
	BfIceLoaded *load;

	BF_TRY(bifang_load_file_read(arena, c->t.options.relid, c->t.ice, l->offload_path, &load, err));
	if (load->rows != l->end_entry || load->files[0].is.spec_id != c->spec->spec_id)
		return read_rows(c, arena, l, ranges, err);
	for (BfIceLoadedFile *f = load->files; f < load->files + load->n_files; f++)
	{
		BfRangeSet wanted;

		c->key->len = 0;
		for (int32 i = 0; i < c->spec->n_fields; i++)
		{
			c->values[i] = f->is.partition[i];
			BF_TRY(bf_key_value(c->key, &c->values[i], BF_KEY_ZERO_SIGNED, err));
		}
		BF_TRY(bf_rangeset_intersect(arena, ranges, &(BfRangeSet){1, &f->entries}, &wanted, err));
		for (int32 i = 0; i < wanted.n; i++)
			BF_TRY(add_piece(c, wanted.ranges[i], err));
	}
	return BF_OK;
}

static BfStatus
pieces_of_rows(Commit *c, const BifangLedger *l, const BfRangeSet *ranges, BfError *err)
{
	BfArena *arena = bifang_arena(c->cxt, "rows", BIFANG_ARENA_MAX_SCAN);
	BfStatus status = (bifang_ledger_is_load(l) ? read_load : read_rows)(c, arena, l, ranges, err);

	bifang_arena_free(arena);
	return status;
}

static BfStatus
collect_pieces(Commit *c, const BifangLedger *l, const BfRangeSet *ranges, BfError *err)
{
	c->n_pieces = 0;
	c->key->len = 0;
	if (c->spec != NULL)
		return pieces_of_rows(c, l, ranges, err);
	for (int32_t i = 0; i < ranges->n; i++)
		BF_TRY(add_piece(c, ranges->ranges[i], err));
	return BF_OK;
}

static int
compare_pieces(const void *a, const void *b)
{
	const Piece *x = a;
	const Piece *y = b;
	uint32_t common = Min(x->key.len, y->key.len);
	int order = common == 0 ? 0 : memcmp(x->key.ptr, y->key.ptr, common);

	CHECK_FOR_INTERRUPTS();
	if (order == 0)
		order = (x->key.len > y->key.len) - (x->key.len < y->key.len);
	if (order == 0)
		order = (x->range.first > y->range.first) - (x->range.first < y->range.first);
	return order;
}

/* Files --------------------------------------------------------------------------------------- */

/* There is no file; what rows take in the ledger's last segment and tail, on average. */
static int64
bytes_of_rows(const BifangLedger *l, int64 rows)
{
	return Max(1, (int64) ((double) (l->end_position + l->tail_bytes) /
						   (double) (l->end_entry - l->end_segment) * (double) rows));
}

static void
add_file(Commit *c, const BifangLedger *l, const Piece *pieces, int n)
{
	BfLogicalFile name = {.db = bifang_to_utf8(c->t.row.ns),
						  .table = bifang_to_utf8(c->t.row.name),
						  .ledger_id = l->id};
	BfRange *ranges = palloc(sizeof *ranges * (Size) n);
	BfIceNewFile *f;
	BfError err = {0};

	Assert(n > 0 && l->end_entry > l->end_segment);
	for (int i = 0; i < n; i++)
	{
		Assert(pieces[i].range.last < l->end_entry);
		ranges[i] = pieces[i].range;
	}
	BIFANG_CHECK(bf_rangeset_make(c->arena, ranges, n, &name.ranges, &err), &err);
	pfree(ranges);
	if (c->n_files == c->n_files_max)
	{
		c->n_files_max = Max(64, c->n_files_max * 2);
		c->files = c->files == NULL ? palloc(sizeof *f * (Size) c->n_files_max)
									: repalloc_huge(c->files, sizeof *f * (Size) c->n_files_max);
		c->ranges = c->ranges == NULL
						? palloc(sizeof *c->ranges * (Size) c->n_files_max)
						: repalloc_huge(c->ranges, sizeof *c->ranges * (Size) c->n_files_max);
	}
	c->ranges[c->n_files] = name.ranges;
	f = &c->files[c->n_files++];
	memset(f, 0, sizeof *f);
	BIFANG_CHECK(bf_logical_format(c->arena, &name, &f->path, &err), &err);
	f->format = "LOG";
	f->spec_id = c->t.ice->metadata->specs.default_id;
	f->n_partition = c->spec == NULL ? 0 : c->spec->n_fields;
	f->partition = pieces[0].values;
	f->record_count = bf_rangeset_count(&name.ranges);
	f->file_size = bytes_of_rows(l, f->record_count);
	c->rows += f->record_count;
	c->bytes += f->file_size;
}

static int
range_text_bytes(BfRange r)
{
	return snprintf(NULL, 0, INT64_FORMAT "-" INT64_FORMAT "_", r.first, r.last);
}

static bool
same_key(const Piece *a, const Piece *b)
{
	return a->key.len == b->key.len &&
		   (a->key.len == 0 || memcmp(a->key.ptr, b->key.ptr, a->key.len) == 0);
}

static void
add_ledger(Commit *c, const BifangLedger *l, const BfRangeSet *uncovered)
{
	int first_file = c->n_files;
	int start = 0;
	BfError err = {0};

	if (collect_pieces(c, l, uncovered, &err) != BF_OK)
	{
		if (err.code == BF_ERR_VALUE)
			ereport(
				ERROR,
				(errcode(ERRCODE_DATA_EXCEPTION),
				 errmsg("a row of ledger " INT64_FORMAT " fits no partition: %s", l->id,
						bifang_shown(err.text)),
				 errdetail("The row was inserted before this partitioning was set. Deleted rows "
						   "count too."),
				 errhint("Choose another partitioning with bifang.set_partitioning(), commit, and "
						 "go back to this one.")));
		if (!bifang_ledger_is_damaged(l, &err))
			bifang_report(&err);
		bifang_ledger_passed_over(l, &err, "is not committed");
		return;
	}
	if (c->n_pieces > 1)
		qsort(c->pieces, (size_t) c->n_pieces, sizeof *c->pieces, compare_pieces);
	while (start < c->n_pieces)
	{
		const Piece *p = &c->pieces[start];
		int text = 0;
		int n = 0;

		CHECK_FOR_INTERRUPTS();
		while (start + n < c->n_pieces && same_key(&p[0], &p[n]))
		{
			text += range_text_bytes(p[n].range);
			if (n > 0 && text > BF_ICE_RANGES_TEXT_MAX)
				break;
			n++;
		}
		Assert(n > 0);
		add_file(c, l, p, n);
		start += n;
	}
	if (bifang_metrics_of_ledger(&c->metrics, l, c->files + first_file, c->ranges + first_file,
								 c->n_files - first_file))
		c->read = lappend(c->read, unconstify(BifangLedger *, l));
	BIFANG_CHECK(bf_coverage_add(c->arena, &c->covered, l->id, uncovered, &c->covered, &err), &err);
}

/* The commit ---------------------------------------------------------------------------------- */

static void
collect_files(Commit *c, const List *ledgers, bool whole)
{
	const BifangLake *lake =
		bifang_lake_open(c->cxt, c->t.ice->location.store, c->t.row.metadata_location);
	const BfIceMetadata *md = c->t.ice->metadata;
	ListCell *lc;
	BfError err = {0};

	c->covered = lake->plan->covered;
	c->spec = bf_ice_spec(md, md->specs.default_id);
	if (c->spec != NULL && c->spec->n_fields == 0)
		c->spec = NULL;
	if (c->spec != NULL)
	{
		/* Not from palloc: the values are aligned to 16 bytes. */
		c->values = bf_arena_alloc_array(c->arena, (size_t) c->spec->n_fields, sizeof *c->values);
		if (c->values == NULL)
		{
			(void) bf_arena_fail(c->arena, (size_t) c->spec->n_fields, &err);
			bifang_report(&err);
		}
	}
	BIFANG_CHECK(bf_buffer_new(c->arena, (size_t) 1 << 28, &c->key, &err), &err);
	bifang_metrics_begin(&c->metrics, c->arena, c->snap, c->t.ice);
	bifang_progress_phase(BIFANG_PHASE_LEDGERS);
	bifang_progress_total(list_length(ledgers), 0);
	foreach (lc, ledgers)
	{
		const BifangLedger *l = lfirst(lc);
		BfRange all = {0, l->end_entry - 1};
		BfRangeSet have = {1, &all};
		BfRangeSet lost;
		BfRangeSet uncovered;

		CHECK_FOR_INTERRUPTS();
		bifang_progress_add(1, 0);
		if (l->end_entry == 0)
			continue;
		lost = bifang_ledger_lost(c->arena, l);
		BIFANG_CHECK(bf_rangeset_subtract(c->arena, &have, &lost, &have, &err), &err);
		BIFANG_CHECK(bf_rangeset_subtract(c->arena, &have, bf_coverage_of(&c->covered, l->id),
										  &uncovered, &err),
					 &err);
		if (uncovered.n == 0)
			continue;
		if (!whole &&
			!bifang_portion_fits(c->bytes, bytes_of_rows(l, bf_rangeset_count(&uncovered))))
			break;
		add_ledger(c, l, &uncovered);
	}
}

/* What the attempts of a commit share. */
typedef struct Committing
{
	Oid relid;
	bool will_move;
	BifangCommitResult *result;
	Snapshot snap; /* of the last attempt; registered */
	Commit c;
	const BifangPublish *deletes;
	TimestampTz started_at;
	int64_t snapshot_id;
} Committing;

static bool
needs_move(const Committing *all)
{
	const Commit *c = &all->c;
	BifangKey key;
	ListCell *lc;

	if (!all->will_move && !bifang_concurrent_move_is_on(c->t.row.id) &&
		!bifang_key_find(c->t.row.id, c->snap, &key) && !bifang_is_mirror(all->relid))
		return false;
	foreach (lc, bifang_changes_pending(c->t.row.id, c->snap, false))
		if (((const BifangChange *) lfirst(lc))->source.file != NULL)
			return true;
	return false;
}

static void
prepare_commit(void *arg, BifangUpdate *update)
{
	Committing *all = arg;
	Commit *c = &all->c;
	const char *metadata_path;
	BfError err = {0};
	List *ledgers;

	UnregisterSnapshot(all->snap);
	all->snap = bifang_outside_snapshot_to_publish(all->relid);
	all->started_at = GetCurrentTimestamp();
	*c = (Commit){.cxt = CurrentMemoryContext, .snap = all->snap};
	bifang_table_open(all->relid, c->snap, c->cxt, &c->t);
	Assert(bifang_table_is_locked(c->t.row.id, BIFANG_TABLE_MAINTAIN));
	all->result->needs_move = needs_move(all);
	if (all->result->needs_move && !all->will_move)
		return;
	c->arena = bifang_arena(c->cxt, "commit", BIFANG_ARENA_MAX_METADATA);
	ledgers = bifang_ledgers_at_work(c->t.row.id, c->t.ice, c->snap);
	bifang_ledgers_check_released(bifang_catalog_some_ledgers(c->t.row.id, 0, 1, c->snap),
								  bf_ice_released(c->t.ice->metadata));
	all->deletes = bifang_publish_begin(c->arena, &c->t, c->snap);
	/* No snapshot has an updated row gone without its new version. */
	collect_files(c, ledgers, all->will_move || all->deletes != NULL);
	if (c->n_files == 0 && all->deletes == NULL)
		return;
	/* The first commit also gives main a snapshot. */
	if (c->t.ice->metadata->snapshots.current_id == -1)
		bifang_catalog_check_commits(&c->t.options, c->t.ice->metadata);
	bifang_progress_phase(BIFANG_PHASE_METADATA);
	BIFANG_CHECK(bf_ice_commit_changes(c->arena, c->t.ice, c->files, c->n_files, &c->covered,
									   all->deletes != NULL ? &all->deletes->deleting : NULL,
									   &metadata_path, &all->snapshot_id, &err),
				 &err);
	bifang_commit_propose(update, &c->t, metadata_path);
}

static void
committed(void *arg, const BifangUpdate *update)
{
	Committing *all = arg;
	const Commit *c = &all->c;
	BifangJob job = {.kind = "commit",
					 .started_at = all->started_at,
					 .rows = c->rows,
					 .files = c->n_files,
					 .bytes = c->bytes,
					 .snapshot_id = all->snapshot_id};
	ListCell *lc;

	if (all->deletes != NULL)
		bifang_publish_end(all->deletes, update->metadata_path);
	bifang_publish_forget(&c->t);
	*all->result =
		(BifangCommitResult){all->snapshot_id, c->n_files, c->rows, all->result->needs_move};
	bifang_table_set_job(&c->t, &job);
	bifang_catalog_insert_job(&job);
	foreach (lc, c->n_files > 0 ? c->read : NIL)
	{
		const BifangLedger *l = lfirst(lc);

		Assert(l->end_entry >= l->files_entry);
		if (l->files_entry > 0)
			(void) bifang_catalog_prune_appends(l->id, l->files_entry, c->snap);
	}
}

int64
bifang_table_begin_work(Oid relid, const char *function)
{
	BifangTable t;

	PreventCommandIfReadOnly(function);
	bifang_table_check_owner(relid);
	/* Again, of what is there once it stays. */
	LockRelationOid(relid, BIFANG_WORK_LOCK);
	bifang_table_check_owner(relid);
	bifang_options_get(relid, &t.options);
	bifang_table_check_managed(&t.options, "change");
	bifang_catalog_check_adopted();
	bifang_options_check_write(&t.options);
	bifang_table_open_locked(&t, BIFANG_TABLE_MAINTAIN, CurrentMemoryContext);
	bifang_table_check_write(&t.options, t.ice, bifang_relation_owner(relid), "write to");
	bifang_table_claim(t.ice, &t.row);
	bifang_logical_files_follow(&t);
	return t.row.id;
}

/* Open ledgers that nobody writes put what they have in bifang.tail into their files. This is not
 * what the commit needs, so a few at a time: their locks are held to the transaction's end. How
 * many did. */
static int32
settle_tails(Oid relid)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
	BifangTable t;
	BifangTarget target;
	List *ledgers;
	ListCell *lc;
	int32 settled = 0;

	bifang_table_open(relid, snap, CurrentMemoryContext, &t);
	ledgers = bifang_catalog_some_ledgers(t.row.id, PG_INT64_MAX, PG_INT32_MAX, snap);
	UnregisterSnapshot(snap);
	target = bifang_table_target(&t);
	foreach (lc, ledgers)
	{
		const BifangLedger *l = lfirst(lc);

		CHECK_FOR_INTERRUPTS();
		if (settled < SETTLED_MAX && l->state == BIFANG_LEDGER_OPEN &&
			l->files_entry < l->end_entry && bifang_writer_settle(&target, l))
			settled++;
	}
	if (settled > 0)
		CommandCounterIncrement();
	return settled;
}

void
bifang_commit_table(Oid relid, bool will_move, BifangCommitResult *result)
{
	Committing all = {.relid = relid, .will_move = will_move, .result = result};

	bifang_progress_phase(BIFANG_PHASE_SETTLE);
	(void) settle_tails(relid);
	*result = (BifangCommitResult){.snapshot_id = -1};
	(void) bifang_commit_run(&(BifangCommitter){
		.prepare = prepare_commit, .done = committed, .arg = &all, .purpose = " to commit"});
	UnregisterSnapshot(all.snap);
}

Datum
bifang_lake_row(FunctionCallInfo fcinfo, Datum *values, bool *nulls)
{
	TupleDesc desc;

	if (get_call_result_type(fcinfo, NULL, &desc) != TYPEFUNC_COMPOSITE)
		elog(ERROR, "return type must be a row type");
	return HeapTupleGetDatum(heap_form_tuple(BlessTupleDesc(desc), values, nulls));
}

Datum
bifang_settle(PG_FUNCTION_ARGS)
{
	List *tables = bifang_tables_of(PG_GETARG_OID(0));
	int32 settled = 0;
	ListCell *lc;

	foreach (lc, tables)
	{
		int64 table_id = bifang_table_begin_work(lfirst_oid(lc), "bifang.settle()");
		int32 n = settle_tails(lfirst_oid(lc));

		if (n == 0)
			bifang_unlock_table(table_id, BIFANG_TABLE_MAINTAIN);
		settled += n;
	}
	PG_RETURN_INT32(settled);
}
