/*
 * pg/ddl/tables/restore.c: see restore.h; bifang.create_missing_tables().
 */
#include "pg/ddl/tables/restore.h"

#include "access/relation.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/catalog/show.h"
#include "pg/catalog/store/access.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/tables/bind.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/ownership.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/probe.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/table/owner/owner.h"
#include "utils/acl.h"

PG_FUNCTION_INFO_V1(bifang_create_missing_tables);

#define KEPT_DETAIL "Its lake table has kept the rows that it had before the restore."
#define KEPT_HINT "To replace them, TRUNCATE the table and restore its data alone."

/* What this session's restore has done, as oids. */
static List *created_servers;
static List *created_tables;
static List *told_tables; /* pg_dump --inserts writes a statement for each row */

static void
remember(List **list, Oid oid)
{
	MemoryContext old = MemoryContextSwitchTo(TopMemoryContext);

	*list = lappend_oid(*list, oid);
	MemoryContextSwitchTo(old);
}

void
bifang_restore_note_server(Oid serverid)
{
	if (bifang_session_restores_dump())
		remember(&created_servers, serverid);
}

void
bifang_restore_note_tables(void)
{
	if (!bifang_session_restores_dump())
		return;
	bifang_foreach_oid (relid, bifang_tables_of_event(CMDTAG_CREATE_FOREIGN_TABLE))
		remember(&created_tables, relid);
}

/* Rows that are left out ---------------------------------------------------------------------- */

typedef enum SkipReason
{
	CATALOG_TO_COME, /* so the lake table cannot be read yet */
	CATALOG_CAME,
	TABLE_KEPT
} SkipReason;

typedef struct Skipper
{
	BifangSink sink;
	Oid relid;
	SkipReason reason;
	bool whole_table; /* the statement has all rows of the dump's table */
	int64 n_rows;
} Skipper;

static void
skip_row(BifangSink *sink, TupleTableSlot *row)
{
	((Skipper *) sink)->n_rows++;
}

static void
check_count(const Skipper *s)
{
	if (bifang_has_row(s->relid,
					   psprintf("HAVING pg_catalog.count(*) OPERATOR(pg_catalog.<>) " INT64_FORMAT,
								s->n_rows)))
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("foreign table \"%s\" does not have the " INT64_FORMAT " rows of the dump",
					get_rel_name(s->relid), s->n_rows),
			 s->reason == TABLE_KEPT
				 ? errdetail(KEPT_DETAIL)
				 : errdetail("Its lake table came with a dump and uses another database's files."),
			 s->reason == TABLE_KEPT
				 ? errhint(KEPT_HINT)
				 : errhint("Drop the lake table with bifang.drop_table(), create the foreign table "
						   "again, and restore its data.")));
}

static void
end_skipping(BifangSink *sink)
{
	const Skipper *s = (const Skipper *) sink;

	if (s->reason != CATALOG_TO_COME && s->whole_table)
		check_count(s);
	if (s->n_rows == 0 || (!s->whole_table && list_member_oid(told_tables, s->relid)))
		return;
	remember(&told_tables, s->relid);
	if (s->reason == TABLE_KEPT)
		ereport(WARNING, (errmsg("rows of foreign table \"%s\" are not loaded from the dump",
								 get_rel_name(s->relid)),
						  errdetail(KEPT_DETAIL), errhint(KEPT_HINT)));
	else
		ereport(s->reason == CATALOG_CAME ? NOTICE : WARNING,
				(errmsg("rows of foreign table \"%s\" are not loaded from the dump",
						get_rel_name(s->relid)),
				 errdetail("The dump also has the catalog, which names these rows in the lake."),
				 s->reason == CATALOG_CAME
					 ? 0
					 : errhint("If the files of the lake are not on this machine, restore "
							   "the data of this table again afterwards.")));
}

static BifangSink *
new_skipper(Oid relid, SkipReason reason, bool whole_table)
{
	Skipper *s = palloc(sizeof *s);

	*s = (Skipper){{skip_row, end_skipping}, relid, reason, whole_table, 0};
	return &s->sink;
}

/* The decision -------------------------------------------------------------------------------- */

/* The workers of a parallel restore have not seen the server being created. */
static bool
came_with_dump(const BifangOptions *o, const BifangLakeTable *row)
{
	const char *dir = bifang_parent_of(bifang_parent_of(row->metadata_location));
	BifangOwner owner = bifang_owner_of(bifang_store_of(o), dir, row->uuid);

	return owner == BIFANG_OWNER_NONE ? list_member_oid(created_servers, o->serverid)
									  : owner != BIFANG_OWNER_OURS;
}

static bool
is_missing(const BifangOptions *o, const BifangLakeTable *row)
{
	return bifang_store_stat(bifang_store_of(o), row->metadata_location).file.kind ==
		   BF_PATH_MISSING;
}

/* Only a drop that bifang.undrop_table() can take back makes way for the dump's rows. */
static BifangSink *
replace_kept(const BifangOptions *o, bool whole_table)
{
	const bool owns = bifang_owns_lake_table(o->relid);

	if (!owns || bifang_options_outside(o))
		return owns || whole_table ? new_skipper(o->relid, TABLE_KEPT, whole_table) : NULL;
	bifang_table_check_owner(o->relid);
	bifang_drop_managed(o);
	bifang_bind_to_new_table(o->relid);
	return NULL;
}

BifangSink *
bifang_restore_sink(Relation rel, bool whole_table)
{
	const Oid relid = RelationGetRelid(rel);
	BifangLakeTable row;
	BifangOptions o;

	if (!bifang_session_restores_dump())
		return NULL;
	bifang_options_get(relid, &o);
	if (!bifang_lookup_now(&o, &row))
	{
		if (list_member_oid(created_servers, o.serverid))
			return new_skipper(relid, CATALOG_TO_COME, whole_table);
		if (list_member_oid(created_tables, relid) && bifang_table_is_managed(&o))
			bifang_bind_to_new_table(relid);
	}
	else if (!is_missing(&o, &row))
	{
		const bool was_kept = whole_table && bifang_restored_table_take(&row);

		if (came_with_dump(&o, &row))
			return new_skipper(relid, CATALOG_CAME, whole_table);
		if (list_member_oid(created_tables, relid) && bifang_restored_table_has(&row, false))
			return replace_kept(&o, whole_table);
		if (was_kept && bifang_has_any_row(relid))
			return new_skipper(relid, TABLE_KEPT, whole_table);
	}
	else if (bifang_table_is_managed(&o))
	{
		ereport(WARNING,
				(errmsg("files of lake table %s.%s are missing", row.ns, row.name),
				 errdetail("Foreign table \"%s\" gets a new lake table for the rows of the dump.",
						   get_rel_name(relid)),
				 errhint("Remove the old lake table with bifang.drop_table().")));
		bifang_bind_to_new_table(relid);
	}
	return NULL;
}

/* A dump without data ---------------------------------------------------------------------------
 */

static int
width_of(Oid relid)
{
	Relation rel = relation_open(relid, NoLock);
	int n = 0;

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
		n += !TupleDescAttr(RelationGetDescr(rel), i)->attisdropped;
	relation_close(rel, NoLock);
	return n;
}

static int
wider_first(const ListCell *a, const ListCell *b)
{
	const int order = width_of(lfirst_oid(b)) - width_of(lfirst_oid(a));

	return order != 0 ? order : list_oid_cmp(a, b);
}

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
		if (bifang_options_own(&o) && o.ns != NULL && o.table != NULL &&
			!bifang_lookup_now(&o, &row))
			missing = lappend_oid(missing, relid);
	}
	return missing;
}

/* Of several foreign tables that name one lake table, the widest gives it its columns. */
Datum
bifang_create_missing_tables(PG_FUNCTION_ARGS)
{
	BifangShow result = bifang_show_begin(fcinfo);
	List *missing;

	PreventCommandIfReadOnly("bifang.create_missing_tables()");
	missing = tables_without_lake_table();
	bifang_foreach_oid (relid, missing)
		LockRelationOid(relid, AccessExclusiveLock);
	list_sort(missing, wider_first);
	bifang_foreach_oid (relid, missing)
	{
		BifangLakeTable row;
		BifangOptions o;
		bool found;

		bifang_options_get(relid, &o);
		found = bifang_lookup_or_attach(&o, &row);
		if (found)
			bifang_bind_by_names(o.relid, &row);
		else
			bifang_bind_to_new_table(o.relid);
		bifang_show(&result, ObjectIdGetDatum(o.relid));
		bifang_show(&result, BoolGetDatum(!found));
		bifang_show_end_row(&result);
	}
	return (Datum) 0;
}
