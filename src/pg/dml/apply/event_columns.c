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

void
bifang_event_columns_watch(BifangEventColumns *c, BifangScan *scan)
{
	c->scan = scan;
	BIFANG_CALL(bf_column_watch_begin,
				bifang_arena(bifang_scan_context(scan), "columns", BIFANG_ARENA_MAX_METADATA),
				bifang_records_spec(scan), c->past, &c->watch);
}

void
bifang_event_columns_begin(BifangEventColumns *c)
{
	for (int32 f = 0; f < c->watch.names.spec->schema.n_fields; f++)
	{
		const BfWatchedColumn *known = c->watch.columns[f];

		if (known != NULL && known->first.next_offset == 0 && known->gap.next_offset == 0 &&
			bf_member_names_is_always_sent(&c->watch.names, f))
			c->unseen = bms_add_member(c->unseen, f);
	}
}

/* ---- the stored rows ---- */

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

static void
check_stored_rows(const BifangEventColumns *c, const BifangColumn *column, int32 partition,
				  const BfEvent *change)
{
	const int32 row = bifang_scan_slice(c->scan)->row;
	Form_pg_attribute att =
		TupleDescAttr(RelationGetDescr(c->table), c->attnums[column->attnum] - 1);

	if (has_other_value(c, att, (NullableDatum){column->values[row], column->isnull[row]}))
		ereport(ERROR,
				(errcode(ERRCODE_DATA_EXCEPTION),
				 errmsg("\"%s-%d\": bad record at offset " INT64_FORMAT ": the change event lacks "
						"the member %s, for which stored rows have values",
						c->feed->topic, partition, (int64) change->entry, NameStr(att->attname)),
				 errhint("%s", BF_DROPPED_COLUMN_HINT)));
}

/* ---- a pass ---- */

void
bifang_event_columns_note(BifangEventColumns *c, int32 partition, const BfEvent *change,
						  const uint8 *states)
{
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
	if (bms_is_empty(c->unseen) || c->watch.names.spec->only_surveys)
		return;
	for (const BifangColumn *column = columns; column < columns + n - 1; column++)
		if (column->kind == BIFANG_FROM_FIELD && (states[column->number] & BF_MEMBER_ABSENT) != 0 &&
			bms_is_member(column->number, c->unseen))
		{
			c->unseen = bms_del_member(c->unseen, column->number);
			check_stored_rows(c, column, partition, change);
		}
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

static ErrorData *
misplaced_error(const BifangEventColumns *c, const BfMemberName *name)
{
	const BfEventPlace *last = &c->watch.columns[name->column][name->stage].last;

	return BIFANG_NEW(
		ErrorData, .sqlerrcode = ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
		.message = psprintf("\"%s-%d\": the member %s at offset " INT64_FORMAT " was stored in a "
							"column that no longer had this name",
							c->feed->topic, (int) last->partition, bifang_shown(name->text),
							(int64) last->next_offset - 1),
		.detail = pstrdup("The event was ingested before the time of that change was known."),
		.hint = pstrdup("Rewind the feed to before the source's change with bifang.seek_feed(), or "
						"take another snapshot."));
}

static ErrorData *
ambiguous_error(const BifangEventColumns *c, const BfMemberName *name)
{
	const BfSchema *schema = &c->watch.names.spec->schema;
	const char *member = bifang_shown(name->text);
	const char *option = name->column < schema->n_fields
							 ? psprintf("\"former_names\" of column \"%s\"",
										bifang_shown(schema->fields[name->column].name))
							 : "\"dropped_columns\"";

	return BIFANG_NEW(
		ErrorData, .sqlerrcode = ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
		.message = psprintf("the events of topic \"%s\" do not tell when the name %s passed to "
							"another column",
							c->feed->topic, member),
		.detail = pstrdup("Their rows have the same members before and after that change."),
		.hint =
			psprintf("Take another snapshot of the source, with snapshots 'replace'. Or add the "
					 "time of the source's change to option %s of \"%s\", as in "
					 "'%s, " INT64_FORMAT ", <milliseconds since 1970>'.",
					 option, get_rel_name(c->feed->relid), quote_identifier(member),
					 (int64) name->until_ms));
}

ErrorData *
bifang_event_columns_end(BifangEventColumns *c)
{
	const BfMemberName *name;

	bf_column_watch_truncate(&c->watch, &c->emptied);
	bifang_event_columns_keep(c);
	name = bf_column_watch_misplaced(&c->watch);
	if (name != NULL)
		return misplaced_error(c, name);
	name = bf_column_watch_ambiguous(&c->watch);
	return name != NULL ? ambiguous_error(c, name) : NULL;
}
