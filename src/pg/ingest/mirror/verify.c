/*
 * pg/ingest/mirror/verify.c: bifang.verify_mirror().
 *
 * The source is read under a snapshot. The mirror is read as it is, with the changes of the
 * transactions that this snapshot sees laid over it. So nothing is written, and the set is held up
 * only while those changes are read. Both sides go into one sort, as the items of
 * mirror/row_compare.h.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/table.h"
#include "catalog/pg_type.h"
#include "common/hashfn.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/tuplesort.h"

#include "mirror/row_compare.h"
#include "pg/dml/apply/key_values.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/catalog/show.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/cast.h"
#include "pg/ingest/mirror/equal_rows.h"
#include "pg/ingest/mirror/replay.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"
#include "pg/table/table.h"

PG_FUNCTION_INFO_V1(bifang_verify_mirror);

typedef struct Verifying
{
	BifangRun run;
	BifangShow rows;
	Relation target;
	BifangKeyColumns keys;
	Datum *key;
	BifangRowText *text;
	BifangDelta *delta; /* NULL: the rows at hand are hidden by no change */
	BfRowSide side;
	MemoryContext row_cxt;
	Tuplesortstate *sort;
} Verifying;

static void
put_row(void *arg, TupleTableSlot *row)
{
	const Verifying *v = arg;
	MemoryContext caller = MemoryContextSwitchTo(v->row_cxt);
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
	if (v->delta == NULL || !bifang_delta_hides(v->delta, v->key))
		tuplesort_putdatum(v->sort, PointerGetDatum(item), false);
	MemoryContextSwitchTo(caller);
	MemoryContextReset(v->row_cxt);
}

/* ---- the mirror ---- */

static void
ignore_missing_row(void *arg, int32 origin, const char *key)
{
}

/* Returns the changes that hide rows of the mirror. */
static BifangDelta *
put_changes(Verifying *v, BifangReplay *replay, Snapshot snap)
{
	BifangDeltaEntry *cursor = NULL;
	BifangDelta *delta;

	v->side = BF_SIDE_REMOVED;
	if (v->keys.n == 0)
		bifang_replay_rows(replay, true, put_row, v);
	v->side = BF_SIDE_MIRROR;
	if (v->keys.n == 0)
	{
		bifang_replay_rows(replay, false, put_row, v);
		return NULL;
	}
	delta = bifang_delta_new(&(BifangDeltaSpec){.table = v->target,
												.desc = RelationGetDescr(v->target),
												.snap = snap,
												.userid = GetUserId(),
												.row_is_missing = ignore_missing_row});
	bifang_replay_into(replay, delta);
	for (const Bitmapset *all = bms_add_range(NULL, 1, RelationGetNumberOfAttributes(v->target));;)
	{
		TupleTableSlot *row = bifang_delta_next_row(delta, 0, all, &cursor);

		if (row == NULL)
			return delta;
		put_row(v, row);
	}
}

static void
put_mirror(Verifying *v, BifangMirror *m, List *until, Snapshot snap)
{
	const BfSourceShape *shape = bifang_mirror_shape(m);
	const char *kept =
		m->has.kept != NULL ? bifang_bounds_sql(m->has.kept, shape, m->target) : NULL;
	BifangReplay replay = {.run = &v->run,
						   .mirror = m,
						   .old = shape,
						   .now = shape,
						   .until = until,
						   .cast = bifang_row_cast_new(v->run.set, shape, v->target)};

	v->delta = put_changes(v, &replay, snap);
	bifang_each_row(RelationGetRelid(v->target), RelationGetDescr(v->target), snap,
					kept != NULL ? psprintf("(%s) IS NOT TRUE", kept) : "true", put_row, v);
	v->side = BF_SIDE_KEPT;
	if (kept != NULL)
		bifang_each_row(RelationGetRelid(v->target), RelationGetDescr(v->target), snap, kept,
						put_row, v);
	v->delta = NULL;
}

/* ---- comparing ---- */

static void
report(Verifying *v, const char *key, const BfTally *rows)
{
	const char *difference = bf_tally_difference(rows);

	if (difference == NULL)
		return;
	bifang_show(&v->rows, CStringGetTextDatum(key));
	bifang_show(&v->rows, CStringGetTextDatum(difference));
	bifang_show_end_row(&v->rows);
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
	snapshot = u->calls->begin_snapshot(u, -1);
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
verify(BifangRun *r)
{
	Verifying *v = (Verifying *) r;
	BifangMirror *m = bifang_set_mirror(r->set, r->asked);
	List *until = read_to_snapshot(r, m);
	BifangIdentitySwitch before;
	Snapshot snap;

	v->target = table_open(m->target, AccessShareLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_set_unlock(bifang_set_id(r->set), BIFANG_SET_STREAM);
	before = bifang_become_owner(m->target);
	v->keys = bifang_row_key_columns(v->target);
	v->key = palloc((Size) v->keys.n * sizeof *v->key);
	v->text = bifang_row_text_new(bifang_mirror_shape(m), v->target);
	v->row_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang verified row", ALLOCSET_DEFAULT_SIZES);
	v->sort = tuplesort_begin_datum(BYTEAOID, lookup_type_cache(BYTEAOID, TYPECACHE_LT_OPR)->lt_opr,
									InvalidOid, false, maintenance_work_mem, NULL, TUPLESORT_NONE);
	bifang_progress_phase(BIFANG_PHASE_SOURCE);
	(void) bifang_read_source(r, bifang_mirror_shape(m), &(BifangSourceCursor){m->leaves},
							  v->target, put_row, v);
	r->upstream->calls->end_snapshot(r->upstream);
	put_mirror(v, m, until, snap);
	compare(v);
	tuplesort_end(v->sort);
	bifang_become_again(before);
	UnregisterSnapshot(snap);
	table_close(v->target, NoLock);
}

Datum
bifang_verify_mirror(PG_FUNCTION_ARGS)
{
	const Oid relid = PG_GETARG_OID(0);
	const Oid schema = bifang_schema_of_mirror(relid);
	Verifying v = {.run = {.asked = relid, .patience_ms = -1}, .rows = bifang_show_begin(fcinfo)};

	PreventCommandDuringRecovery("bifang.verify_mirror()");
	bifang_ingest_check_isolation("bifang.verify_mirror()");
	bifang_table_check_owner(relid);
	(void) bifang_set_lock(OidIsValid(schema) ? schema : relid, BIFANG_SET_STREAM, true);
	v.run.set = OidIsValid(schema) ? bifang_set_of_schema(schema) : NULL;
	if (v.run.set == NULL || bifang_set_mirror(v.run.set, relid) == NULL)
		v.run.set = bifang_single_existing(relid);
	bifang_progress_begin(BIFANG_COMMAND_CHECK, relid);
	bifang_run(&v.run, verify);
	bifang_progress_end();
	return (Datum) 0;
}
