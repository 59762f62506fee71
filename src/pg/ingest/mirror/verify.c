/*
 * pg/ingest/mirror/verify.c: see verify.h; bifang.verify_mirror().
 *
 * The source is read under a snapshot. The mirror is read as it is, with the changes of the
 * transactions that this snapshot sees laid over it. So nothing is written, and the set is held up
 * only while those changes are read.
 *
 * A first pass over both sides computes checksums. Only if they disagree, a second pass puts the
 * rows of the doubtful ranges into one sort, as the items of mirror/row_compare.h.
 */
#include "pg/ingest/mirror/verify.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "common/hashfn.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/tuplesort.h"

#include "mirror/row_compare.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/alerts.h"
#include "pg/ingest/mirror/checksums.h"
#include "pg/ingest/mirror/equal_rows.h"
#include "pg/ingest/mirror/partitions.h"
#include "pg/scan/read/scan.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"
#include "pg/table/table.h"

PG_FUNCTION_INFO_V1(bifang_verify_mirror);

typedef struct Verifying
{
	BifangRun run;
	BifangMirrorComparison *result;
	BifangMirror *mirror;
	Relation target;
	Snapshot snap; /* of the mirror */
	BifangKeyColumns keys;
	Datum *key;
	BifangReplay replay;
	BifangDelta *delta; /* the changes of a mirror with a key; NULL: there are none */
	BifangChecksums *sums;
	BifangRowText *text;
	Tuplesortstate *sort; /* NULL in the first pass */
	BfRowSide side;
	MemoryContext row_cxt;
} Verifying;

/* ---- rows ---- */

static void
sort_row(const Verifying *v, TupleTableSlot *row)
{
	const char *text = bifang_row_text(v->text, row);
	const uint64 hash = hash_bytes_extended((const unsigned char *) text, (int) strlen(text), 0);
	const char *key = text;
	Size bytes;
	bytea *item;

	if (v->keys.n > 0)
	{
		bifang_row_key_of(&v->keys, row, v->key);
		key = bifang_row_key_describe(&v->keys, v->key);
	}
	bytes = VARHDRSZ + strlen(key) + 1 + BF_TALLY_TAIL_BYTES;
	item = palloc(bytes);
	SET_VARSIZE(item, bytes);
	bf_tally_item(key, hash, v->side, VARDATA(item));
	tuplesort_putdatum(v->sort, PointerGetDatum(item), false);
}

/* A kept row may or may not be in the source, so it has no part in a sum. */
static void
put_row(void *arg, TupleTableSlot *row)
{
	const Verifying *v = arg;
	MemoryContext caller = MemoryContextSwitchTo(v->row_cxt);

	if (v->sort == NULL && v->side != BF_SIDE_KEPT)
		bifang_checksums_add(v->sums, row, v->side == BF_SIDE_MIRROR ? -1 : 1);
	else if (v->sort != NULL && bifang_checksums_doubt(v->sums, row))
		sort_row(v, row);
	MemoryContextSwitchTo(caller);
	MemoryContextReset(v->row_cxt);
}

static void
put_source(Verifying *v)
{
	const BifangRun *r = &v->run;
	BifangSourceCursor at = {v->mirror->leaves};

	v->side = BF_SIDE_SOURCE;
	bifang_progress_phase(BIFANG_PHASE_SOURCE);
	if (v->sort == NULL && !bifang_set_is_local(r->set))
		bifang_checksums_add_remote(v->sums, r, at.leaves);
	else
		(void) bifang_read_source(r, v->replay.now, &at, v->target, put_row, v);
	v->result->n_replaced = at.n_replaced;
}

/* ---- the mirror ---- */

static void
ignore_missing_row(void *arg, int32 origin, const char *key)
{
}

static void
collect_changes(Verifying *v)
{
	v->delta = bifang_delta_new(&(BifangDeltaSpec){.table = v->target,
												   .desc = RelationGetDescr(v->target),
												   .snap = v->snap,
												   .userid = GetUserId(),
												   .row_is_missing = ignore_missing_row});
	bifang_replay_into(&v->replay, v->delta);
	if (v->replay.n_changes == 0)
		v->delta = NULL;
}

static void
put_changes(Verifying *v)
{
	const Bitmapset *all = bms_add_range(NULL, 1, RelationGetNumberOfAttributes(v->target));
	BifangDeltaEntry *cursor = NULL;
	TupleTableSlot *row;

	v->side = BF_SIDE_REMOVED;
	if (v->keys.n == 0)
		bifang_replay_rows(&v->replay, true, put_row, v);
	v->side = BF_SIDE_MIRROR;
	if (v->keys.n == 0)
		bifang_replay_rows(&v->replay, false, put_row, v);
	while (v->delta != NULL && (row = bifang_delta_next_row(v->delta, 0, all, &cursor)) != NULL)
		put_row(v, row);
}

static void
put_stored_row(Verifying *v, ExprState *is_kept, ExprContext *memory)
{
	TupleTableSlot *row = memory->ecxt_scantuple;

	if (v->delta != NULL)
	{
		bifang_row_key_of(&v->keys, row, v->key);
		if (bifang_delta_hides(v->delta, v->key))
			return;
	}
	v->side = is_kept != NULL && ExecQualAndReset(is_kept, memory) ? BF_SIDE_KEPT : BF_SIDE_MIRROR;
	put_row(v, row);
}

static void
put_stored_rows(Verifying *v)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang verified mirror");
	const char *kept = v->mirror->has.kept;
	ExprState *is_kept =
		kept != NULL ? bifang_bounds_compile(kept, v->replay.now, v->target) : NULL;
	TupleTableSlot *row = MakeSingleTupleTableSlot(RelationGetDescr(v->target), &TTSOpsVirtual);
	ExprContext *memory = CreateStandaloneExprContext();
	List *attnums = NIL;
	BifangScan *scan;

	for (AttrNumber i = 1; i <= RelationGetNumberOfAttributes(v->target); i++)
		if (bf_shape_source_of(v->replay.now, i) != NULL)
			attnums = lappend_int(attnums, i);
	scan = bifang_scan_new(CurrentMemoryContext, v->target, attnums, NULL, NULL);
	bifang_scan_read_as(scan, GetUserId());
	bifang_scan_want_base_types(scan);
	bifang_scan_restart(scan);
	memory->ecxt_scantuple = ExecStoreAllNullTuple(row);
	bifang_progress_phase(BIFANG_PHASE_OLD_ROWS);
	for (BifangSlice *slice = bifang_scan_slice(scan); bifang_scan_fill(scan, v->snap);)
	{
		CHECK_FOR_INTERRUPTS();
		for (; slice->row < slice->n; slice->row++)
		{
			bifang_scan_copy_row(scan, row->tts_values, row->tts_isnull);
			put_stored_row(v, is_kept, memory);
		}
		bifang_progress_add(slice->n, 0);
	}
	bifang_scan_stop(scan);
	ExecDropSingleTupleTableSlot(row);
	bifang_scratch_end(scratch);
}

/* ---- columns ---- */

/* The names of a table's columns, apart from those that a publication's column list leaves out. Its
 * arguments: the table's OID, and the publication's name. */
#define SOURCE_COLUMNS_SQL                                                                     \
	"SELECT attname::text FROM pg_attribute WHERE attrelid = %u AND attnum > 0"                \
	" AND NOT attisdropped AND NOT EXISTS (SELECT FROM pg_publication p"                       \
	"  JOIN pg_publication_rel r ON prpubid = p.oid WHERE pubname = %s AND prrelid = attrelid" \
	"  AND NOT nullif(to_jsonb(r) -> 'prattrs', 'null') @> to_jsonb(attnum)) ORDER BY attnum"

/* The owner of a single mirror chooses among the columns that it can get, and may compute others.
 */
static bool
is_left_out(const BifangMirrorSet *set, BifangMirror *m, String *name)
{
	const BfSourceColumn *c = bf_shape_column_named(bifang_mirror_shape(m), strVal(name));
	const AttrNumber own = get_attnum(m->target, strVal(name));

	if (bifang_set_rules(set)->keeps_definition)
		return c != NULL || (own > 0 && get_attgenerated(m->target, own) != '\0');
	return bifang_is_excluded(set, m->name, strVal(name)) || list_member(m->has.left_out, name) ||
		   (c != NULL && bifang_column_is_marked_excluded(m, c->attnum));
}

/* The source's catalog is asked, because the shape has only the columns that the source sends. */
static List *
missing_columns(const BifangRun *r, BifangMirror *m)
{
	BifangUpstream *u = r->upstream;
	const char *publication = quote_literal_cstr(u->publication != NULL ? u->publication : "");
	List *missing = NIL;

	bifang_foreach (String, name,
					u->calls->query(u, psprintf(SOURCE_COLUMNS_SQL, m->source, publication), true))
	{
		const BfSourceColumn *c = bf_shape_column_named(bifang_mirror_shape(m), strVal(name));

		if ((c == NULL || c->target <= 0) && !is_left_out(r->set, m, name))
			missing = lappend(missing, name);
	}
	return missing;
}

/* ---- comparing ---- */

static void
report(Verifying *v, const char *key, const BfTally *rows)
{
	const char *difference = bf_tally_difference(rows);
	BifangShow *shown = v->result->rows;

	v->result->n_differences += difference != NULL;
	if (difference == NULL || shown == NULL)
		return;
	bifang_show(shown, CStringGetTextDatum(key));
	bifang_show(shown, CStringGetTextDatum(difference));
	bifang_show_end_row(shown);
}

static void
compare(Verifying *v)
{
	char *key = pstrdup("");
	MemoryContext caller = MemoryContextSwitchTo(v->row_cxt);
	BfTally rows = {0};
	Datum item;
	bool isnull;

	tuplesort_performsort(v->sort);
	while (bifang_tuplesort_copy_datum(v->sort, &item, &isnull))
	{
		const char *bytes = VARDATA_ANY(DatumGetPointer(item));

		CHECK_FOR_INTERRUPTS();
		if (strcmp(key, bytes) != 0)
		{
			report(v, key, &rows);
			pfree(key);
			key = MemoryContextStrdup(caller, bytes);
			rows = (BfTally){0};
		}
		bf_tally_add(&rows, bytes);
		MemoryContextReset(v->row_cxt);
	}
	report(v, key, &rows);
	MemoryContextSwitchTo(caller);
}

static void
refuse_behind(const BifangMirror *m, const char *why)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("mirror \"%s\" cannot be compared with its source now",
						   get_rel_name(m->target)),
					errdetail_internal("%s", why), errhint("Call bifang.ingest() first.")));
}

/* Returns the source's snapshot, with all its changes in the inbox. */
static List *
read_to_snapshot(BifangRun *r, BifangMirror *m)
{
	BifangUpstream *u = r->upstream;
	const char *problem = bifang_round_open(r);
	List *snapshot;

	if (problem != NULL || m->state != BIFANG_MIRROR_FOLLOWING || m->has.pending != NIL)
		refuse_behind(m,
					  problem != NULL ? problem : "It does not follow its source at the moment.");
	bifang_foreach_int (attnum, m->has.targets)
		if (attnum > 0 && !OidIsValid(get_atttype(m->target, (AttrNumber) attnum)))
			refuse_behind(m, "One of its columns was dropped.");
	snapshot = u->calls->begin_snapshot(u, r->patience_ms);
	if (snapshot == NIL)
		refuse_behind(m, "A commit of its source waits for a standby.");
	if (!bifang_json_equal(
			bifang_mirror_shape(m)->json,
			bifang_source_json(bifang_describe_in_snapshot(u, r->set, list_make1_oid(m->source)),
							   m->source)))
		refuse_behind(m, "Its source has been altered.");
	problem = u->calls->read(
		u, r->set, m->leaves,
		&(BifangReadLimit){u->calls->position(u, r->set, true), PG_INT64_MAX, DT_NOEND});
	if (problem != NULL)
		refuse_behind(m, problem);
	u->calls->end_reading(u);
	return snapshot;
}

static void
put_both_sides(Verifying *v)
{
	put_source(v);
	put_changes(v);
	put_stored_rows(v);
}

static void
compare_rows(Verifying *v)
{
	v->text = bifang_row_text_new(v->replay.now, v->target);
	v->sort = tuplesort_begin_datum(BYTEAOID, lookup_type_cache(BYTEAOID, TYPECACHE_LT_OPR)->lt_opr,
									InvalidOid, false, maintenance_work_mem, NULL, TUPLESORT_NONE);
	put_both_sides(v);
	compare(v);
	tuplesort_end(v->sort);
}

/* Only a lock of this mode can be watched. It lets queries and changes go on. */
static Relation
open_watched(const BifangMirror *m)
{
	LOCKTAG tag;

	if (!ConditionalLockRelationOid(m->target, ShareUpdateExclusiveLock))
		refuse_behind(m, "It is locked.");
	SET_LOCKTAG_RELATION(tag, MyDatabaseId, m->target);
	bifang_give_way_to_waiters(&tag);
	return table_open(m->target, AccessShareLock);
}

static void
close_target(const Verifying *v)
{
	table_close(v->target, AccessShareLock);
	if (!v->result->gives_way)
		return;
	bifang_give_way_to_waiters(NULL);
	UnlockRelationOid(v->mirror->target, ShareUpdateExclusiveLock);
}

static void
verify(BifangRun *r)
{
	Verifying *v = (Verifying *) r;
	BifangMirror *m = v->mirror;
	const BfSourceShape *shape = bifang_mirror_shape(m);
	List *until = read_to_snapshot(r, m);
	BifangIdentitySwitch before;

	v->target = v->result->gives_way ? open_watched(m) : table_open(m->target, AccessShareLock);
	v->snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_set_unlock(bifang_set_id(r->set), BIFANG_SET_STREAM);
	v->result->missing = missing_columns(r, m);
	before = bifang_become_owner(m->target);
	v->keys = bifang_row_key_columns(v->target);
	v->key = palloc((Size) v->keys.n * sizeof *v->key);
	v->sums = bifang_checksums_new(shape, &v->keys);
	v->row_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang verified row", ALLOCSET_DEFAULT_SIZES);
	v->replay = (BifangReplay){.run = r,
							   .mirror = m,
							   .old = shape,
							   .now = shape,
							   .until = until,
							   .cast = bifang_row_cast_new(r->set, shape, v->target)};
	if (v->keys.n > 0)
		collect_changes(v);
	put_both_sides(v);
	if (!bifang_checksums_agree(v->sums))
		compare_rows(v);
	r->upstream->calls->end_snapshot(r->upstream);
	bifang_become_again(before);
	UnregisterSnapshot(v->snap);
	close_target(v);
}

void
bifang_mirror_compare(BifangMirrorSet *set, BifangMirrorComparison *c)
{
	Verifying v = {.run = {.set = set, .asked = c->target, .patience_ms = c->patience_ms},
				   .result = c,
				   .mirror = bifang_set_mirror(set, c->target)};

	bifang_progress_begin(BIFANG_COMMAND_CHECK, c->target);
	bifang_run(&v.run, verify);
	bifang_progress_end();
}

/* From now on the mirror is known to differ, or not to. */
static void
record_differences(const BifangMirrorComparison *c, int64 before)
{
	BifangMirrorSet *set =
		c->n_differences != before && !XactReadOnly ? bifang_set_lock_of_mirror(c->target) : NULL;
	BifangMirror *m = set != NULL ? bifang_set_mirror(set, c->target) : NULL;

	if (m == NULL || m->state != BIFANG_MIRROR_FOLLOWING)
		return;
	m->check.differences = c->n_differences;
	m->is_changed = true;
	bifang_alerts_forget_ended(m);
	bifang_set_store(set);
}

Datum
bifang_verify_mirror(PG_FUNCTION_ARGS)
{
	const Oid relid = PG_GETARG_OID(0);
	BifangShow rows = bifang_show_begin(fcinfo);
	BifangMirrorComparison c = {relid, -1, &rows};
	BifangMirrorSet *set;

	PreventCommandDuringRecovery("bifang.verify_mirror()");
	bifang_ingest_check_isolation("bifang.verify_mirror()");
	bifang_table_check_owner(relid);
	set = bifang_set_required(bifang_set_lock_of_mirror(relid), relid);
	bifang_mirror_compare(set, &c);
	record_differences(&c, bifang_set_mirror(set, relid)->check.differences);
	if (bifang_mirror_shape(bifang_set_mirror(set, relid))->has_heirs)
	{
		bifang_show(&rows, CStringGetTextDatum("the rows of child tables"));
		bifang_show(&rows, CStringGetTextDatum("missing"));
		bifang_show_end_row(&rows);
	}
	bifang_foreach (String, name, c.missing)
		ereport(WARNING, (errmsg("mirror \"%s\" lacks column \"%s\" of its source",
								 get_rel_name(relid), strVal(name)),
						  errhint("Compute the column in a view, and exclude it.")));
	if (c.n_replaced > 0)
		ereport(NOTICE, (errmsg_plural("option bad_values has replaced %lld value of the source",
									   "option bad_values has replaced %lld values of the source",
									   (unsigned long) c.n_replaced, (long long) c.n_replaced)));
	return (Datum) 0;
}
