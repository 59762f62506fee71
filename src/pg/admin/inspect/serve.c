/*
 * pg/admin/inspect/serve.c: what a database tells those who read its tables from elsewhere.
 *
 *   bifang.serve_tables     where the metadata of a namespace's tables is
 *   bifang.serve_manifest   of one table all that this database alone knows: pointer, ledgers,
 *                           deletes that are not in the lake yet
 *   bifang.serve_ranges     record batches of a live ledger, as they are stored
 *
 * Each answers as its statement's snapshot has it, so a reader keeps one transaction open. They
 * show all columns of all rows, deleted ones too; hence they serve only the tables that the caller
 * owns, or whose files its SELECT opens (pg/ddl/columns/file_readers.h). The other end is
 * pg/scan/source/lake/served.c.
 */
#include "pg/catalog/show.h"

#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "read/readers/ledger_schema.h"
#include "log/ledger/remote_batches.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/point.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/travel.h"
#include "pg/maintain/lake.h"
#include "pg/ddl/columns/file_readers.h"
#include "pg/ddl/options/servers.h"
#include "pg/scan/read/taken.h"
#include "pg/scan/read/worklist.h"
#include "pg/scan/follow/follow.h"
#include "pg/server/embedded.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* Of an answer, but for its last batch. */
#define ANSWER_BYTES_MAX (64 << 20)
#define RIGHTS_DETAIL "A remote reader needs SELECT on the foreign table that writes a lake table."

PG_FUNCTION_INFO_V1(bifang_serve_tables);
PG_FUNCTION_INFO_V1(bifang_serve_manifest);
PG_FUNCTION_INFO_V1(bifang_serve_ranges);

/* Server and namespace are the first arguments. The reader's settings have no say here. */
static void
take_namespace(FunctionCallInfo fcinfo, BifangOptions *o)
{
	bifang_server_to_read(NameStr(*PG_GETARG_NAME(0)), o);
	bifang_options_check_read(o);
	o->ns = text_to_cstring(PG_GETARG_TEXT_PP(1));
	/* The server's own is a default for its foreign tables, not what its catalog has. */
	for (const BifangFormat *const *f = bifang_formats(); !o->format->lake; f++)
		o->format = *f;
	bifang_travel_ignore(o);
	o->local_only = true; /* the merged metadata is a file of this backend */
	Assert(bifang_options_own(o));
}

static bool
may_be_served(const BifangLakeTable *row)
{
	const Oid writer = bifang_lake_writer(row);

	return bifang_lake_is_owned_by(row, GetUserId()) ||
		   (OidIsValid(writer) && bifang_may_select(writer));
}

static void
refuse_table(const BifangLakeTable *row, const char *why)
{
	ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					errmsg("permission denied to serve lake table %s.%s", row->ns, row->name),
					errdetail_internal("%s", why)));
}

static void
take_table(FunctionCallInfo fcinfo, BifangOptions *o, BifangPoint *point)
{
	BifangOptions of_writer;
	BifangLakeTable row;
	const char *hidden;
	bool found;

	take_namespace(fcinfo, o);
	o->table = text_to_cstring(PG_GETARG_TEXT_PP(2));
	found = bifang_catalog_lookup(o, GetActiveSnapshot(), &row);
	if (found && !may_be_served(&row))
		refuse_table(&row, RIGHTS_DETAIL);
	bifang_point_open(CurrentMemoryContext, o, GetActiveSnapshot(), point);
	Assert(found && point->table_id != 0);
	if (bifang_lake_is_owned_by(&row, GetUserId()))
		return;
	bifang_options_get(bifang_lake_writer(&row), &of_writer);
	hidden = bifang_files_show_more(&of_writer, true, point->table);
	if (hidden != NULL)
		refuse_table(&row, hidden);
}

static Datum
bytes_datum(const void *bytes, size_t n)
{
	return PointerGetDatum(cstring_to_text_with_len(bytes, (int) n));
}

/* ---- tables ---- */

typedef struct Listing
{
	BifangShow rows;
	const char *catalog;
	const char *ns;
	int n_served;
	int n_others; /* tables that the caller may not be served */
} Listing;

static bool
list_table(void *arg, const BifangLakeTable *row)
{
	Listing *l = arg;

	if (strcmp(row->catalog, l->catalog) != 0 || strcmp(row->ns, l->ns) != 0)
		return true;
	l->n_others += !may_be_served(row);
	if (!may_be_served(row))
		return true;
	l->n_served++;
	bifang_show(&l->rows, CStringGetTextDatum(row->name));
	bifang_show_text(&l->rows, row->metadata_location);
	bifang_show_end_row(&l->rows);
	return true;
}

Datum
bifang_serve_tables(PG_FUNCTION_ARGS)
{
	BifangOptions o;
	Listing l;

	take_namespace(fcinfo, &o);
	l = (Listing){bifang_show_begin(fcinfo), bifang_catalog_enter(&o).name, o.ns};
	bifang_catalog_visit_tables(list_table, &l);
	if (l.n_served == 0 && l.n_others > 0)
		ereport(ERROR,
				(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
				 errmsg("permission denied to serve the lake tables of namespace \"%s\"", o.ns),
				 errdetail(RIGHTS_DETAIL)));
	return (Datum) 0;
}

/* ---- the manifest ---- */

typedef struct Part
{
	const char *kind;
	const char *path;
	const BfScanLedger *ledger;
	const BfRows *deleted;
} Part;

static void
show_part(BifangShow *r, BfArena *a, Part part)
{
	const BfScanLedger *l = part.ledger;
	BfBuffer *bitmap;

	bifang_show_text(r, part.kind);
	if (part.path == NULL)
		bifang_show_null(r);
	else
		bifang_show(r, bytes_datum(part.path, strlen(part.path)));
	bifang_show_count(r, l != NULL ? l->id : -1);
	bifang_show_count(r, l != NULL ? l->end : -1);
	bifang_show_count(r, l != NULL ? l->entry_bytes : -1);
	if (l == NULL || l->lost.n == 0)
		bifang_show_null(r);
	else
		bifang_show_ranges(r, &l->lost);
	if (part.deleted == NULL)
		bifang_show_null(r);
	else
	{
		BIFANG_CALL(bf_buffer_new, a, MaxAllocSize - VARHDRSZ, &bitmap);
		BIFANG_CALL(bf_rows_write, part.deleted, bitmap);
		bifang_show(r, bytes_datum(bitmap->data, bitmap->len));
	}
	bifang_show_end_row(r);
}

static Part
ledger_part(const BfIceTable *t, const BfScanLedger *l)
{
	if (l->place == BF_SCAN_IN_FILE)
		return (Part){"offloaded", bifang_source_of_file(t, l->path).file, l};
	return (Part){l->place == BF_SCAN_GONE ? "released" : "live", NULL, l};
}

Datum
bifang_serve_manifest(PG_FUNCTION_ARGS)
{
	Snapshot snap = GetActiveSnapshot();
	BfArena *a = bifang_arena(CurrentMemoryContext, "manifest", BIFANG_ARENA_MAX_METADATA);
	BifangShow r = bifang_show_begin(fcinfo);
	const BfScanPins *pins;
	BifangOptions o;
	BifangPoint point;
	List *touched;

	take_table(fcinfo, &o, &point);
	pins = bifang_worklist_open(CurrentMemoryContext, &o, snap)->pins;
	touched = bifang_touched_with(
		bifang_touched(bifang_changes_pending(point.table_id, snap, true)),
		bifang_follow_pending(point.table, o.relid, point.table_id, snap).places);
	bifang_embedded_fill_all(point.table->location.found);
	show_part(&r, a, (Part){"metadata", pins->metadata_path});
	for (const BfScanLedger *l = pins->ledgers; l < pins->ledgers + pins->n_ledgers; l++)
	{
		const BifangTouched *t = bifang_touched_find(touched, (BifangSource){l->id, NULL});
		Part part = ledger_part(point.table, l);

		CHECK_FOR_INTERRUPTS();
		bf_arena_reset(a);
		part.deleted = t == NULL ? NULL : bifang_touched_rows(a, t, snap);
		show_part(&r, a, part);
	}
	bifang_foreach (const BifangTouched, t, touched)
	{
		CHECK_FOR_INTERRUPTS();
		bf_arena_reset(a);
		if (t->source.file != NULL && t->truncated != NULL)
			show_part(&r, a, (Part){"truncated", t->source.file});
		else if (t->source.file != NULL)
			show_part(&r, a, (Part){"file", t->source.file, NULL, bifang_touched_rows(a, t, snap)});
	}
	bifang_arena_free(a);
	return (Datum) 0;
}

/* ---- ranges ---- */

/* Behind the end that the snapshot shows there are bytes of transactions that it does not. */
static BifangLedger *
live_ledger(const BifangPoint *point, int64 id, const BfRangeSet *ranges)
{
	BifangLedger *l = bifang_catalog_ledger(id, GetActiveSnapshot());

	if (l == NULL || l->table_id != point->table_id ||
		(l->state != BIFANG_LEDGER_OPEN && l->state != BIFANG_LEDGER_CLOSED))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("the table has no live ledger " INT64_FORMAT, id),
						errhint("Ask in the REPEATABLE READ transaction that has called "
								"bifang.serve_manifest().")));
	if (ranges->n == 0 || ranges->ranges[ranges->n - 1].last >= l->end_entry)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("ranges must be among the " INT64_FORMAT " entries of the ledger",
							   l->end_entry)));
	return l;
}

Datum
bifang_serve_ranges(PG_FUNCTION_ARGS)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "ranges", BIFANG_ARENA_MAX_SCAN);
	const char *asked = text_to_cstring(PG_GETARG_TEXT_PP(4));
	int32 enough = Min(Max(PG_GETARG_INT32(5), 0), ANSWER_BYTES_MAX);
	const BfLogTail *tail;
	BifangOptions o;
	BifangPoint point;
	BifangLedger *l;
	BfRangeSet ranges;
	BfLiveWalk *walk;
	BfBuffer *batches;
	BfView schema;
	Datum values[2];
	BfError err = {0};

	take_table(fcinfo, &o, &point);
	if (bf_rangeset_parse(a, asked, strlen(asked), true, &ranges, &err) != BF_OK)
		ereport(ERROR, (errcode(ERRCODE_INVALID_TEXT_REPRESENTATION),
						errmsg("invalid ranges: %s", err.text),
						errhint("They are written as 1-5_20-24.")));
	l = live_ledger(&point, PG_GETARG_INT64(3), &ranges);
	tail = bifang_ledger_tail(l, GetActiveSnapshot());
	BIFANG_CALL(bf_exec_ledger_live_json, a, l->live_dir, tail, &schema);
	BIFANG_CALL(bf_live_walk_new, a, l->live_dir, tail, &ranges, NULL, &walk);
	BIFANG_CALL(bf_buffer_new, a, MaxAllocSize - VARHDRSZ, &batches);
	BIFANG_CALL(bf_remote_batches_answer, walk, (size_t) enough, batches);
	Assert(batches->len > 0);
	values[0] = bytes_datum(schema.ptr, schema.len);
	values[1] = bytes_datum(batches->data, batches->len);
	bifang_arena_free(a);
	return bifang_lake_row(fcinfo, values, (bool[2]){false});
}
