/*
 * pg/dml/apply/event_columns.c: see event_columns.h.
 */
#include "pg/dml/apply/event_columns.h"

#include "nodes/makefuncs.h"
#include "utils/builtins.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/scan/source/log_tables.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/sql.h"

void
bifang_event_columns_watch(BifangEventColumns *c, BifangScan *scan)
{
	BfArena *a = bifang_arena(bifang_scan_context(scan), "columns", BIFANG_ARENA_MAX_METADATA);

	c->scan = scan;
	BIFANG_CALL(bf_column_watch_begin, a, bifang_records_spec(scan), c->past, &c->watch);
	BIFANG_CALL(bf_member_order_begin, a, &c->watch, &c->order);
}

void
bifang_event_columns_begin(BifangEventColumns *c)
{
	for (int32 column = 0; column < c->watch.names.n_columns; column++)
	{
		if (bf_column_watch_is_unseen(&c->watch, column))
			c->unseen = bms_add_member(c->unseen, column);
		c->n_watched += c->watch.columns[column] != NULL;
	}
}

/* ---- the stored rows ---- */

bool
bifang_event_columns_has_rows(const BifangEventColumns *c)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang stored rows");
	BifangScan *scan = bifang_scan_new(CurrentMemoryContext, c->table, NIL, NULL, NULL);
	bool found;

	bifang_scan_read_as(scan, c->feed->userid);
	found = bifang_scan_fill(scan, c->snap);
	bifang_scan_stop(scan);
	bifang_scratch_end(scratch);
	return found;
}

static bool
are_equal(Form_pg_attribute att, TypeCacheEntry *type, Datum a, Datum b)
{
	return datum_image_eq(a, b, att->attbyval, att->attlen) ||
		   (OidIsValid(type->eq_opr_finfo.fn_oid) &&
			DatumGetBool(FunctionCall2Coll(&type->eq_opr_finfo, att->attcollation, a, b)));
}

static BifangScan *
scan_values(const BifangEventColumns *c, Form_pg_attribute att)
{
	NullTest *has_value = makeNode(NullTest);
	BifangScan *scan;

	has_value->arg =
		(Expr *) makeVar(1, att->attnum, att->atttypid, att->atttypmod, att->attcollation, 0);
	has_value->nulltesttype = IS_NOT_NULL;
	scan = bifang_scan_new(CurrentMemoryContext, c->table, list_make1_int(att->attnum),
						   bifang_pushdown_new(list_make1(has_value), 1, NULL), NULL);
	bifang_scan_read_as(scan, c->feed->userid);
	bifang_scan_want_base_types(scan);
	return scan;
}

/* Does a stored row have a value in that column, and another one than the event gets? */
static bool
has_other_value(const BifangEventColumns *c, Form_pg_attribute att, NullableDatum own)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang stored values");
	TypeCacheEntry *type = lookup_type_cache(att->atttypid, TYPECACHE_EQ_OPR_FINFO);
	BifangScan *scan = scan_values(c, att);
	BifangSlice *slice = bifang_scan_slice(scan);
	bool found = false;

	while (!found && bifang_scan_fill(scan, c->snap))
	{
		const BifangColumn *stored = bifang_scan_column(scan, att->attnum);

		for (; !found && slice->row < slice->n; slice->row++)
			found = !stored->isnull[slice->row] &&
					(own.isnull || !are_equal(att, type, stored->values[slice->row], own.value));
	}
	bifang_scan_stop(scan);
	bifang_scratch_end(scratch);
	return found;
}

/* ADD COLUMN sets "if_absent", because older events are known to lack its member. */
static void
check_stored_rows(const BifangEventColumns *c, const BifangColumn *column, int32 partition,
				  const BfEvent *change)
{
	const int32 row = bifang_scan_slice(c->scan)->row;
	Form_pg_attribute att =
		TupleDescAttr(RelationGetDescr(c->table), c->attnums[column->attnum] - 1);
	BifangColumnOptions options;

	bifang_column_options_get(c->feed->relid, column->attnum, &options);
	if (options.if_absent == NULL &&
		has_other_value(c, att, (NullableDatum){column->values[row], column->isnull[row]}))
		ereport(
			ERROR,
			(errcode(ERRCODE_DATA_EXCEPTION),
			 errmsg("\"%s-%d\": bad record at offset " INT64_FORMAT ": the change event lacks "
					"the member %s, for which stored rows have values",
					c->feed->topic, partition, (int64) change->entry, NameStr(att->attname)),
			 errhint("If the source has dropped or renamed the column, do so in the lake table. "
					 "If it has added the column later, give its default in the feed's column "
					 "option \"if_absent\". If only the lake table has it, set the column "
					 "option \"may_be_absent\".")));
}

/* ---- a pass ---- */

void
bifang_event_columns_note(BifangEventColumns *c, int32 partition, const BfEvent *change,
						  const uint8 *states)
{
	const int defaulted = BF_MEMBER_ABSENT | BF_MEMBER_DEFAULTED;
	int32 n;
	const BifangColumn *columns = bifang_scan_columns(c->scan, &n);
	BfError err;

	if (change->kind != BF_EVENT_ROW)
		return;
	if (bf_column_watch_note(&c->watch, partition, change, states, &err) != BF_OK)
	{
		(void) bf_error_object(
			&err, psprintf("%s-%d", bifang_to_utf8(c->feed->topic), c->watch.bad_partition));
		bifang_report(&err);
	}
	if (bms_is_empty(c->unseen) || c->watch.names.spec->only_surveys || c->emptied.next_offset > 0)
		return;
	for (const BifangColumn *column = columns; column < columns + n - 1; column++)
	{
		const int32 f = column->number;

		if (column->kind != BIFANG_FROM_FIELD || (states[f] & defaulted) != defaulted ||
			!bms_is_member(f, c->unseen) || bms_is_member(f, c->compared) ||
			!bf_member_names_is_always_sent(&c->watch.names, f))
			continue;
		c->compared = bms_add_member(c->compared, f);
		check_stored_rows(c, column, partition, change);
	}
}

void
bifang_event_columns_note_order(BifangEventColumns *c, int32 partition, const BfEvent *change,
								const uint8 *states)
{
	if (change->kind == BF_EVENT_ROW)
		bf_member_order_note(&c->order, &c->watch, partition, change, states);
}

bool
bifang_event_columns_are_new(const BifangEventColumns *c, const uint8 *states)
{
	for (int32 column = 0; column < c->watch.names.n_columns; column++)
		if (c->watch.columns[column] != NULL && (states[column] & BF_MEMBER_PRESENT) != 0)
			return bms_num_members(c->unseen) == c->n_watched;
	return false;
}

void
bifang_event_columns_truncate(BifangEventColumns *c, int32 partition, const BfEvent *change)
{
	const BfEventPlace at = bf_event_place(partition, change);

	if (!bf_event_place_follows(&c->emptied, &at))
		c->emptied = at;
}

void
bifang_event_columns_keep(BifangEventColumns *c)
{
	c->past->n_columns = c->watch.n_notes;
	c->past->columns = c->watch.notes;
	*c->past = bifang_feed_past_copy(c->past);
	c->has_guessed |= c->watch.has_guessed;
}

/* ---- doubts ---- */

/* Stored rows stand for events that have a name for its earlier column. */
static BfNameDoubt
judge_name(BifangEventColumns *c, const BfMemberName *name)
{
	BfNameDoubt doubt;

	if (c->feed->accept_reuse != NULL && name->until_ms <= pg_strtoint64(c->feed->accept_reuse))
		return BF_NAME_CLEAR;
	doubt = bf_column_watch_judge(&c->watch, name);
	if (doubt != BF_NAME_UNSEEN)
		return doubt;
	return bms_is_member(name->column, c->unseen) && c->emptied.next_offset == 0 &&
				   bifang_event_columns_has_rows(c)
			   ? BF_NAME_AMBIGUOUS
			   : BF_NAME_CLEAR;
}

static ErrorData *
misplaced_error(const BifangEventColumns *c, const BfMemberName *name)
{
	return BIFANG_NEW(
		ErrorData, .sqlerrcode = ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
		.message = psprintf("the member %s of topic \"%s\" was stored in a column that no longer "
							"had this name",
							bifang_shown(name->text), c->feed->topic),
		.detail = pstrdup("Its event has overtaken one of another partition."),
		.hint = pstrdup("Rewind all partitions to offset 0 with bifang.seek_feed(), or take a new "
						"snapshot of the source, with snapshots 'replace'."));
}

static ErrorData *
ambiguous_error(const BifangEventColumns *c, const BfMemberName *name)
{
	return BIFANG_NEW(
		ErrorData, .sqlerrcode = ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
		.message = psprintf("the events of topic \"%s\" do not tell when the name %s passed to "
							"another column",
							c->feed->topic, bifang_shown(name->text)),
		.detail = pstrdup("Their members would fit either column."),
		.hint = psprintf("Take a new snapshot of the source, with snapshots 'replace'. If no row "
						 "has changed between the source's ALTER and the lake table's, or after "
						 "loading the rows again, run ALTER "
						 "FOREIGN TABLE %s OPTIONS (%s accept_reuse '" INT64_FORMAT "') instead.",
						 bifang_qualified_name(c->feed->relid),
						 c->feed->accept_reuse != NULL ? "SET" : "ADD", (int64) name->until_ms));
}

static ErrorData *
moved_error(const BifangEventColumns *c, int32 column)
{
	return BIFANG_NEW(
		ErrorData, .sqlerrcode = ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
		.message = psprintf(
			"the member of column \"%s\" has changed its place in the events of topic \"%s\"",
			bifang_shown(c->watch.names.spec->schema.fields[column].name), c->feed->topic),
		.detail =
			pstrdup("The source may have dropped and added the column, or swapped two names."),
		.hint = pstrdup(
			"Take a new snapshot of the source, with snapshots 'replace'. If a column "
			"has only moved, set its option \"may_be_absent\" until the feed has caught up."));
}

/* The error is about the latest name in doubt, whose time covers the others. */
ErrorData *
bifang_event_columns_end(BifangEventColumns *c)
{
	const BfMemberNames *m = &c->watch.names;
	const int32 moved = bf_member_order_end(&c->order, &c->watch, &c->emptied);
	const BfMemberName *latest = NULL;

	bf_column_watch_truncate(&c->watch, &c->emptied);
	bifang_event_columns_keep(c);
	if (moved >= 0)
		return moved_error(c, moved);
	for (const BfMemberName *name = m->names; name < m->names + m->n; name++)
	{
		const BfNameDoubt doubt = judge_name(c, name);

		if (doubt == BF_NAME_MISPLACED)
			return misplaced_error(c, name);
		if (doubt == BF_NAME_AMBIGUOUS && (latest == NULL || name->until_ms > latest->until_ms))
			latest = name;
	}
	return latest != NULL ? ambiguous_error(c, latest) : NULL;
}
