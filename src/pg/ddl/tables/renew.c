/*
 * pg/ddl/tables/renew.c: see renew.h; bifang.create_missing_tables().
 */
#include "pg/ddl/tables/renew.h"

#include "access/relation.h"
#include "access/xact.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"

#include "pg/catalog/dropped.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/replaced.h"
#include "pg/catalog/show.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/candidates.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/work/warnings.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/bind.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/drop.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/writers.h"
#include "pg/outside/outside.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_create_missing_tables);

#define FEED_HINT                                                                               \
	"If bifang.feeds shows no offsets for it, set them with bifang.seek_feed(). Then drop its " \
	"option \"feed_paused\"."

/* Counts the columns that a lake table stores. */
static int
width_of(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	int n = 0;

	for (AttrNumber attnum = 1; attnum <= RelationGetNumberOfAttributes(rel); attnum++)
	{
		BifangColumnOptions column;

		bifang_column_options_get(relid, attnum, &column);
		n += OidIsValid(get_atttype(relid, attnum)) && column.meta == BF_FACT_NONE;
	}
	relation_close(rel, AccessShareLock);
	return n;
}

/* Of two that are equally wide, the one that is not read-only, or else the one with more options,
 * more likely has the key and the layout. */
static int
wider_first(const ListCell *a, const ListCell *b)
{
	int order = width_of(lfirst_oid(b)) - width_of(lfirst_oid(a));

	if (order == 0)
		order = (bifang_table_option(lfirst_oid(a), "read_only") != NULL) -
				(bifang_table_option(lfirst_oid(b), "read_only") != NULL);
	if (order == 0)
		order = list_length(GetForeignTable(lfirst_oid(b))->options) -
				list_length(GetForeignTable(lfirst_oid(a))->options);
	return order != 0 ? order : list_oid_cmp(a, b);
}

/* ---- during a restore ---- */

static bool
has_got_data(const BifangRestoring *r)
{
	return r->loader != 0 || bifang_restoring_loads(r) || r->state == BIFANG_RESTORING_SECOND;
}

BifangRestoring *
bifang_renew_state(Oid relid)
{
	BifangRestoring *r = bifang_restoring_find(relid);
	BifangLakeTable row;
	BifangOptions o;

	if (r == NULL || has_got_data(r) ||
		(bifang_binding_options(relid, &o) && bifang_find_named(&o, &row) ? row.id : 0) ==
			r->table_id)
		return r;
	/* Another job may have brought the lake table since the state was read. */
	r = bifang_restoring_find(relid);
	return r != NULL && has_got_data(r) ? r : NULL;
}

bool
bifang_renew_is_lost(const BifangOptions *o)
{
	static Oid last_found = InvalidOid; /* pg_dump --inserts writes a statement for each row */
	BfIceOutside ignored;
	BfArena *a;

	if (o->relid == last_found)
		return false;
	a = bifang_arena(CurrentMemoryContext, "outside table", BIFANG_ARENA_MAX_METADATA);
	if (bifang_outside_find(o, a, &ignored))
		last_found = o->relid;
	bifang_arena_free(a);
	return o->relid != last_found;
}

/* May the dump's rows take the place of the lake table? Only the user knows whether an outside
 * catalog has lost a table, or whether a living original has dropped or renamed it. */
static bool
is_replaceable(const BifangRestoring *r, const BifangOptions *o)
{
	return !bifang_options_outside(o) ||
		   (bifang_restore_lost_tables && r->state != BIFANG_RESTORING_KEPT &&
			bifang_renew_is_lost(o));
}

static bool
is_undecided(const BifangRestoring *r)
{
	return r != NULL &&
		   (r->state == BIFANG_RESTORING_AWAITING || r->state == BIFANG_RESTORING_KEPT);
}

bool
bifang_renew_is_due(const BifangRestoring *r)
{
	BifangOptions o;

	if (!is_undecided(r))
		return false;
	bifang_options_get(r->relid, &o);
	return bifang_options_show_present(&o) && is_replaceable(r, &o);
}

/* Does the table show a state that the new lake table will not have? */
static bool
loses_history(const BifangRestoring *r, BifangOptions *o)
{
	if (r == NULL || bifang_restoring_loads(r))
		return false;
	bifang_options_get(r->relid, o);
	if (o->changes_since != NULL || (o->as_of_snapshot == NULL && o->as_of_timestamp == NULL &&
									 (o->ref == NULL || strcmp(o->ref, "main") == 0)))
		return false;
	return r->state == BIFANG_RESTORING_SECOND || (is_undecided(r) && is_replaceable(r, o));
}

const BifangRestoring *
bifang_renew_detach_past(const BifangRestoring *before)
{
	static const char *const dropped[] = {"as_of_snapshot", "as_of_timestamp", "ref",
										  "primary_key"};
	BifangRestoring *r;
	BifangOptions o;
	Oid relid;

	if (!loses_history(before, &o))
		return before;
	relid = before->relid;
	bifang_table_check_owner(relid);
	bifang_restoring_lock();
	r = bifang_renew_state(relid);
	if (!loses_history(r, &o))
		return r;
	for (size_t i = 0; i < lengthof(dropped); i++)
		bifang_set_table_option(relid, dropped[i], NULL);
	bifang_set_table_option(relid, "read_only", "true");
	/* The oid keeps the name apart from those that the rest of the dump brings. */
	bifang_set_table_option(relid, "table", psprintf("%s_%u", o.table, relid));
	r->state = BIFANG_RESTORING_AWAITING;
	r->table_id = 0;
	bifang_restoring_write(r);
	ereport(
		WARNING,
		(errmsg("foreign table \"%s\" gets a read-only lake table of its own", get_rel_name(relid)),
		 errdetail("It showed another state of lake table %s.%s, and a dump has no history.", o.ns,
				   o.table)));
	return bifang_renew_state(relid);
}

/* Lets the server use its catalog, whose owner and shares the dump may not have loaded yet. */
static void
enter_catalog(const BifangOptions *o)
{
	const BifangCatalog c = bifang_catalog_of(o);

	if (c.standing == BIFANG_CATALOG_LEFT)
		bifang_catalog_give(c.name, o);
	else if (c.standing == BIFANG_CATALOG_OTHERS)
		bifang_catalog_share(c.name, o->serverid);
}

/* Makes way for the dump's rows, by nothing that cannot be taken back. */
static void
set_aside(const BifangLakeTable *kept, const List *tables)
{
	bool is_dropped = false;

	bifang_foreach_oid (relid, tables)
		if (bifang_owns_lake_table(relid) && bifang_is_writer(relid, kept))
		{
			BifangOptions o;

			bifang_table_check_owner(relid);
			bifang_options_get(relid, &o);
			bifang_drop_managed(&o, false);
			is_dropped = true;
		}
		else
			bifang_writers_release(relid, false);
	ereport(WARNING,
			(errmsg("foreign table \"%s\" gets a new lake table for the rows of the dump",
					get_rel_name(linitial_oid(tables))),
			 errdetail("Its former rows are in lake table %s.%s, which %s.", kept->ns, kept->name,
					   is_dropped ? "is in bifang.dropped_tables" : "stays in the catalog")));
}

void
bifang_renew_pause_feed(Oid feed, int64 table_id)
{
	const char *message =
		psprintf("feed \"%s\" is paused, because it is restored from a dump", get_rel_name(feed));

	bifang_set_table_option(feed, "feed_paused", "true");
	if (table_id != 0)
		bifang_warning_store(table_id, message, FEED_HINT);
	ereport(WARNING, (errmsg("%s", message), errhint(FEED_HINT)));
}

/* `due` are those of `all` that could load the lake table. */
static BifangWriterChoice
dumped_writer(const BifangLakeTable *row, const List *due, const List *all)
{
	const BifangOwnership is =
		row->id != 0 ? bifang_ownership(row, InvalidOid) : (BifangOwnership){0};
	List *readers = NIL;

	if (is.is_recorded && list_member_oid(all, is.writer))
		return (BifangWriterChoice){is.writer};
	bifang_foreach_oid (relid, list_concat_unique_oid(list_copy(due), all))
		if (row->id == 0 || bifang_may_have_read(row, relid))
			readers = lappend_oid(readers, relid);
	return bifang_choose_writer(row, readers, true);
}

/* The tables of the same dump that name the lake table. The first is the one to load it. Returns
 * NIL if none of them can be its writer. */
static List *
namesakes(const BifangRestoring *r, const BifangLakeTable *row, BifangWriterChoice *choice)
{
	List *due = NIL;
	List *loaders = NIL;
	List *all = NIL;

	bifang_foreach_oid (relid, bifang_tables_naming(row))
	{
		const BifangRestoring *other = bifang_restoring_find(relid);

		if (other == NULL || other->creator != r->creator)
			continue;
		all = lappend_oid(all, relid);
		if (bifang_renew_is_due(other) &&
			GetForeignTable(relid)->serverid == GetForeignTable(r->relid)->serverid)
			due = lappend_oid(due, relid);
	}
	list_sort(due, wider_first);
	bifang_foreach_oid (relid, list_copy(due))
		if (bifang_restoring_find(relid)->has_rows)
			due = lcons_oid(relid, list_delete_oid(due, relid));
	*choice = dumped_writer(row, due, all);
	if (!OidIsValid(choice->writer))
		return NIL;
	bifang_foreach_oid (relid, due)
		if (has_privs_of_role(bifang_relation_owner(relid), bifang_relation_owner(choice->writer)))
			loaders = lappend_oid(loaders, relid);
	return list_concat_unique_oid(list_append_unique_oid(loaders, choice->writer), all);
}

/* The names, types and field ids of the table's columns, as a text to compare. */
static char *
columns_of(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	StringInfoData text;

	initStringInfo(&text);
	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		const FormData_pg_attribute *att = TupleDescAttr(RelationGetDescr(rel), i);
		BifangColumnOptions column;

		bifang_column_options_get(relid, att->attnum, &column);
		if (!att->attisdropped && column.meta == BF_FACT_NONE)
			appendStringInfo(&text, "%s %u %d %d,", quote_identifier(NameStr(att->attname)),
							 att->atttypid, att->atttypmod, (int) column.field_id);
	}
	relation_close(rel, AccessShareLock);
	return text.data;
}

/* The first of the namesakes and those that could load in its place, or NIL if none could. */
static List *
twins_among(const List *tables)
{
	const Oid first = linitial_oid(tables);
	List *twins = NIL;

	bifang_foreach_oid (relid, tables)
		if (relid != first && bifang_renew_is_due(bifang_restoring_find(relid)) &&
			GetForeignTable(relid)->serverid == GetForeignTable(first)->serverid &&
			bifang_relation_owner(relid) == bifang_relation_owner(first) &&
			strcmp(columns_of(relid), columns_of(first)) == 0)
			twins = lappend_oid(twins, relid);
	return twins != NIL ? lcons_oid(first, twins) : NIL;
}

const BifangRestoring *
bifang_renew_choose_twin(Oid relid)
{
	const BifangRestoring *r;

	bifang_restoring_lock();
	r = bifang_restoring_find(relid);
	if (r == NULL || r->state != BIFANG_RESTORING_TWIN)
	{
		bifang_restoring_unlock();
		return r;
	}
	bifang_foreach (BifangRestoring, twin, bifang_restoring_all())
		if (twin->state == BIFANG_RESTORING_TWIN && twin->table_id == r->table_id)
		{
			twin->state = twin->relid == relid ? BIFANG_RESTORING_LOADING : BIFANG_RESTORING_SECOND;
			bifang_restoring_write(twin);
		}
	return bifang_restoring_find(relid);
}

static void
offer_option(Oid relid, const char *name, const char *value)
{
	if (value != NULL && bifang_table_option(relid, name) == NULL)
		bifang_set_table_option(relid, name, value);
}

/* A foreign table that was bound to an existing lake table may lack the options for its layout.
 * `dumped_id` is that lake table in the dump's catalog, or 0. */
static void
complete_layout(Oid relid, const List *twins, int64 dumped_id)
{
	BifangKey key;

	if (dumped_id != 0 && bifang_key_find(dumped_id, SnapshotSelf, &key))
		offer_option(relid, "primary_key", bifang_key_text(&key.is, bifang_schema_with_ids(relid)));
	bifang_foreach_oid (twin, twins)
	{
		offer_option(relid, "primary_key", bifang_table_option(twin, "primary_key"));
		offer_option(relid, "partition_by", bifang_table_option(twin, "partition_by"));
	}
}

/* A companion waits if its writer is in doubt, because the dump's records may still arrive. */
static void
renew_table(const BifangRestoring *r, bool for_rows, bool is_companion)
{
	BifangLakeTable row;
	BifangOptions o;
	const List *tables;
	const List *twins;
	int64 dumped_id = 0;
	BifangWriterChoice choice;
	bool exists;

	bifang_options_get(r->relid, &o);
	if (for_rows && r->takes_catalog && superuser())
		enter_catalog(&o);
	/* An old dump can have rows for a second name that may no longer read them. */
	if (superuser())
		o.relid = InvalidOid;
	exists = bifang_lookup_now(&o, &row);
	o.relid = r->relid;
	if (!for_rows && bifang_dropped_hint(&o, row.catalog) != NULL)
		return;
	/* The dump has no rows for a table that could not read, and that must replace nothing. */
	if (exists && !bifang_options_outside(&o) && !bifang_may_have_read(&row, r->relid))
		return;
	tables = namesakes(r, &row, &choice);
	if (!is_companion)
		bifang_report_rivals(ERROR, &row, choice.rivals,
							 "Leave the tables that must not write it out of the restore.");
	if (tables == NIL)
		return;
	twins = twins_among(tables);
	complete_layout(linitial_oid(tables), twins,
					exists && r->state != BIFANG_RESTORING_KEPT ? row.id : 0);
	if (exists && r->state == BIFANG_RESTORING_KEPT)
		set_aside(&row, tables);
	else if (exists)
	{
		dumped_id = row.id;
		bifang_remove_from_catalog(&row);
	}
	bifang_bind_as_dumped(tables, choice.writer, &row);
	bifang_writers_mark_second_names(&row);
	if (dumped_id != 0)
		bifang_replaced_add(dumped_id, row.id);
	/* A dump may lack a feed's offsets, which would then ingest the dump's rows again. */
	bifang_foreach (const BifangOptions, feed,
					for_rows ? bifang_feeds_of(linitial_oid(tables), true) : NIL)
		bifang_renew_pause_feed(feed->relid, row.id);
	bifang_foreach_oid (relid, tables)
	{
		BifangRestoring *state = bifang_restoring_find(relid);

		if (state == NULL || !for_rows)
		{
			(void) bifang_restoring_end(relid);
			continue;
		}
		state->state =
			relid == linitial_oid(tables) ? BIFANG_RESTORING_LOADING : BIFANG_RESTORING_SECOND;
		if (list_member_oid(twins, relid))
			state->state = BIFANG_RESTORING_TWIN;
		state->table_id = row.id;
		bifang_restoring_write(state);
	}
}

static void
renew_companion(const BifangRestoring *first, Oid relid, bool for_rows)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang restore");
	const BifangRestoring *r = bifang_renew_state(relid);

	if (bifang_renew_is_due(r) && r->state == BIFANG_RESTORING_AWAITING &&
		r->creator == first->creator && (r->has_rows || !first->has_rows) &&
		bifang_owns_relation(relid, GetUserId()))
		renew_table(r, for_rows, true);
	bifang_scratch_end(scratch);
}

void
bifang_renew(Oid relid, bool for_rows)
{
	const BifangRestoring *r;
	bool is_awaiting;

	bifang_restoring_lock();
	r = bifang_renew_state(relid);
	if (!bifang_renew_is_due(r))
	{
		bifang_restoring_unlock();
		return;
	}
	bifang_table_check_owner(relid);
	is_awaiting = r->state == BIFANG_RESTORING_AWAITING;
	if (for_rows && r->takes_catalog)
		bifang_replaced_avoid_ids();
	renew_table(r, for_rows, false);
	bifang_foreach_oid (other,
						is_awaiting ? bifang_foreign_tables(GetForeignTable(relid)->serverid) : NIL)
	{
		CHECK_FOR_INTERRUPTS();
		renew_companion(r, other, for_rows);
	}
	if (r->loader != 0)
		bifang_replaced_sweep();
}

/* ---- after a restore without data ---- */

/* The foreign tables of the current user whose lake table the catalog lacks. */
static List *
tables_without_lake_table(void)
{
	List *missing = NIL;

	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
	{
		BifangLakeTable row;
		BifangOptions o;

		CHECK_FOR_INTERRUPTS();
		if (!bifang_table_is_ours(relid) || !bifang_owns_relation(relid, GetUserId()))
			continue;
		bifang_options_get(relid, &o);
		o.relid = InvalidOid; /* a table that may not read its lake table does not lack it */
		if (bifang_options_own(&o) && o.ns != NULL && o.table != NULL &&
			!bifang_lookup_now(&o, &row))
			missing = lappend_oid(missing, relid);
	}
	return missing;
}

/* Chooses the writer of the lake table that a missing table names. Warns once of rivals. */
static BifangWriterChoice
choose_writer(const BifangOptions *o, const List *missing)
{
	const BifangLakeTable row = {
		.catalog = bifang_catalog_of(o).name, .ns = o->ns, .name = o->table};
	BifangWriterChoice choice;
	List *tables = NIL;

	bifang_foreach_oid (relid, missing)
		if (bifang_names_lake_table(relid, &row))
			tables = lappend_oid(tables, relid);
	choice = bifang_choose_writer(&row, tables, false);
	if (choice.rivals != NIL && linitial_oid(choice.rivals) == o->relid)
		bifang_report_rivals(WARNING, &row, choice.rivals,
							 "Call bifang.create_missing_tables() as the owner of the right one, "
							 "or drop the others first.");
	return choice;
}

Datum
bifang_create_missing_tables(PG_FUNCTION_ARGS)
{
	BifangShow result = bifang_show_begin(fcinfo);
	List *missing;

	bifang_require_preloading("lake tables");
	PreventCommandIfReadOnly("bifang.create_missing_tables()");
	missing = tables_without_lake_table();
	bifang_foreach_oid (relid, missing)
		LockRelationOid(relid, AccessExclusiveLock);
	list_sort(missing, wider_first);
	bifang_foreach_oid (relid, missing)
	{
		BifangLakeTable row;
		BifangOptions o;
		BifangWriterChoice choice;
		bool found;

		bifang_options_get(relid, &o);
		choice = choose_writer(&o, missing);
		if (choice.rivals != NIL ||
			(OidIsValid(choice.writer) && !has_privs_of_role(bifang_relation_owner(relid),
															 bifang_relation_owner(choice.writer))))
			continue;
		if (bifang_find_named(&o, &row) && !list_member_oid(bifang_bound_tables(&row), relid))
			continue;
		found = bifang_lookup_or_attach(&o, &row);
		if (found)
			bifang_bind_by_names(o.relid, &row);
		else
			bifang_bind_to_new_table(o.relid);
		/* The widest table has made the lake table, but another may be meant to write it. */
		if (OidIsValid(choice.writer) && bifang_lookup_now(&o, &row) &&
			bifang_is_writer(relid, &row))
			bifang_writer_set(&row, choice.writer);
		(void) bifang_restoring_end(relid);
		bifang_show(&result, ObjectIdGetDatum(o.relid));
		bifang_show(&result, BoolGetDatum(!found));
		bifang_show_end_row(&result);
	}
	return (Datum) 0;
}
