/*
 * pg/ingest/mirror/single_calls.c: bifang.create_mirror(), bifang.reload_mirror() and
 * bifang.drop_mirror().
 *
 * A slot can only be created before the transaction's first write. So everything that can be
 * checked is checked first, then the slot is created, and then the tables are changed.
 */
#include "pg/ingest/mirror/alerts.h"
#include "pg/ingest/mirror/internal.h"

#include "access/htup_details.h"
#include "access/relation.h"
#include "catalog/catalog.h"
#include "catalog/namespace.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
#include "utils/varlena.h"

#include "pg/dml/keys/keys.h"
#include "pg/catalog/feeds.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/capture/singles.h"
#include "pg/ingest/capture/slot.h"
#include "pg/server/preload.h"
#include "pg/server/sql.h"
#include "pg/catalog/rows/rows.h"
#include "pg/ddl/options/table_options.h"
#include "pg/maintain/lake.h"
#include "pg/ingest/mirror/single_runs.h"
#include "pg/ingest/mirror/target.h"
#include "pg/server/columns.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

PG_FUNCTION_INFO_V1(bifang_create_mirror);
PG_FUNCTION_INFO_V1(bifang_reload_mirror);
PG_FUNCTION_INFO_V1(bifang_drop_mirror);

static void
begin_command(const char *function)
{
	PreventCommandIfReadOnly(function);
	PreventCommandIfParallelMode(function);
	bifang_ingest_check_isolation(function);
	(void) bifang_rows_relid("mirror");
}

BifangMirrorSet *
bifang_set_required(BifangMirrorSet *set, Oid relid)
{
	if (set == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE),
				 errmsg("\"%s\" is not a mirror", get_rel_name(relid)),
				 errhint("Name the lake table. The view bifang.mirrors lists the mirrors.")));
	return set;
}

BifangMirrorSet *
bifang_single_existing(Oid relid)
{
	return bifang_set_required(bifang_single_of(relid), relid);
}

/* Returns the lake table's number. */
static int64
lock_target(Oid relid, const char *function)
{
	int64 table_id;

	bifang_table_check_owner(relid);
	LockRelationOid(relid, RowExclusiveLock);
	table_id = bifang_table_begin_writes(relid, function);
	(void) bifang_set_lock(relid, BIFANG_SET_STREAM, true);
	return table_id;
}

/* ---- creating ---- */

static Jsonb *
describe_source(const BifangMirrorSet *set)
{
	const Oid relid = ((const BifangMirror *) linitial(set->mirrors))->source;
	const int level = NewGUCNestLevel();
	Jsonb *json;

	bifang_source_check_rights(relid, GetUserId());
	bifang_capture_fix_settings();
	json = bifang_source_json(bifang_describe(bifang_upstream_new(set, CurrentMemoryContext), set),
							  relid);
	AtEOXact_GUC(true, level);
	if (json == NULL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE),
						errmsg("the table to mirror was dropped concurrently")));
	if (IsCatalogRelationOid(relid) || relid < FirstNormalObjectId ||
		bifang_is_member(RelationRelationId, relid))
		bifang_shape_check(&(BfSourceShape){
			.name = get_rel_name(relid),
			.problem = "System tables and the tables of this extension cannot be mirrored."});
	bifang_shape_check(bifang_shape_parse(json));
	return json;
}

static void
check_target(Oid relid, bool replace)
{
	if (bifang_is_mirror(relid))
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_OBJECT),
						errmsg("\"%s\" is a mirror already", get_rel_name(relid)),
						errhint("bifang.reload_mirror() copies its source again.")));
	bifang_target_check_idle(relid);
	bifang_relation_check_writer(relid, "mirror into");
	if (!replace && bifang_capture_execute(
						psprintf("SELECT FROM ONLY %s LIMIT 1", bifang_qualified_name(relid))) > 0)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("lake table \"%s\" is not empty", get_rel_name(relid)),
				 errhint("Pass replace => true to replace its rows with those of the source.")));
}

/*
 * Refuses a new mirror whose key is not unique in the source. An existing mirror takes the
 * source's key instead.
 */
static void
check_key(const BfSourceShape *shape, Oid relid)
{
	Relation target = relation_open(relid, NoLock);
	List *attnums = NIL;
	const BfSourceLeaf *leaf;

	bifang_foreach_int (attnum, bifang_key_attnums(target))
	{
		const char *name = get_attname(relid, (AttrNumber) attnum, false);

		if (bf_shape_column_named(shape, name) == NULL)
			ereport(ERROR,
					(errcode(ERRCODE_UNDEFINED_COLUMN),
					 errmsg("table \"%s\" has no column for key column \"%s\" of mirror \"%s\"",
							shape->name, name, RelationGetRelationName(target))));
		attnums = lappend_int(attnums, bf_shape_column_named(shape, name)->attnum);
	}
	if (attnums != NIL && !bf_shape_is_unique(shape, bifang_source_ids(attnums)))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("the primary key of mirror \"%s\" is not unique in table \"%s\"",
						RelationGetRelationName(target), shape->name),
				 errhint("The table needs a primary key or unique index on those columns that "
						 "is not deferrable. Otherwise give the mirror the table's key with "
						 "bifang.set_primary_key().")));
	leaf = attnums != NIL ? bf_shape_leaf_without(shape, bifang_source_ids(attnums)) : NULL;
	if (leaf != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("the replica identity of %s lacks a column of the key of mirror \"%s\"",
						leaf->name, RelationGetRelationName(target)),
				 errhint("Set the table's REPLICA IDENTITY to DEFAULT, to FULL, or to an "
						 "index on that key.")));
	relation_close(target, NoLock);
}

/* A table whose rows are replaced may have been made for a former source, and not by choice. */
static void
warn_of_other_columns(const BfSourceShape *shape, Oid relid)
{
	for (const BfSourceColumn *c = shape->columns; c < shape->columns + shape->n_columns; c++)
	{
		HeapTuple tuple = SearchSysCacheCopyAttName(relid, c->name);
		const FormData_pg_attribute *att =
			tuple != NULL ? (Form_pg_attribute) GETSTRUCT(tuple) : NULL;

		if (att == NULL)
			ereport(WARNING, (errmsg("mirror \"%s\" lacks column \"%s\", and gets no new columns",
									 get_rel_name(relid), c->name),
							  errhint("To get it, add it to the mirror.")));
		else if (att->atttypid != c->typid || att->atttypmod != c->typmod ||
				 att->attcollation != c->collation)
			ereport(
				WARNING,
				(errmsg(
					 "column \"%s\" of mirror \"%s\" has another type or collation than its source",
					 c->name, get_rel_name(relid)),
				 errhint("Its values are cast. For the source's types, let bifang.create_mirror() "
						 "make a new table.")));
	}
}

static void
check_server_argument(const RangeVar *name, Oid existing, const char *server)
{
	if (server == NULL && !OidIsValid(existing))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE),
						errmsg("relation \"%s\" does not exist", name->relname),
						errhint("Name a server as the third argument to create the lake table.")));
	if (server != NULL && OidIsValid(existing))
		ereport(ERROR,
				(errcode(ERRCODE_DUPLICATE_TABLE),
				 errmsg("relation \"%s\" already exists", name->relname),
				 errhint("Leave out the server to make an existing lake table the mirror.")));
	if (server != NULL)
		(void) GetForeignServerByName(server, false);
	else
		bifang_table_check_owner(existing);
}

static Oid
create_target(const BifangMirrorSet *set, Jsonb *json, const RangeVar *name, const char *server)
{
	BifangMirror *m = linitial(set->mirrors);
	BifangPlan *plan = bifang_plan(set, m, json);
	const Oid relid = bifang_target_create(plan, RangeVarGetCreationNamespace(name), name->relname,
										   get_foreign_server_oid(server, false), NIL);

	if (plan->key == NIL)
		ereport(
			NOTICE,
			(errmsg("table \"%s\" has no primary key that is not deferrable", plan->shape->name),
			 errdetail("Without REPLICA IDENTITY FULL, its mirror needs a new copy after "
					   "each UPDATE or DELETE.")));
	bifang_mirror_set_shape(m, plan->shape);
	return relid;
}

Datum
bifang_create_mirror(PG_FUNCTION_ARGS)
{
	const char *server = PG_ARGISNULL(2) ? NULL : NameStr(*PG_GETARG_NAME(2));
	const bool replaces = !PG_ARGISNULL(3) && PG_GETARG_BOOL(3);
	BifangMirrorSet *set;
	BifangMirror *m;
	RangeVar *name;
	Jsonb *json;
	Oid target;
	int64 table_id;

	bifang_require_preloading("mirrors");
	if (PG_ARGISNULL(0) || PG_ARGISNULL(1))
		PG_RETURN_NULL();
	begin_command("bifang.create_mirror()");
	name = makeRangeVarFromNameList(textToQualifiedNameList(PG_GETARG_TEXT_PP(1)));
	target = server != NULL ? get_relname_relid(name->relname, RangeVarGetCreationNamespace(name))
							: RangeVarGetRelid(name, NoLock, true);
	check_server_argument(name, target, server);
	set = bifang_single_new(PG_GETARG_OID(0), target);
	m = linitial(set->mirrors);
	(void) describe_source(set);
	set->slot_created_at = GetCurrentTimestamp();
	set->slot = bifang_slot_create(&set->applied_lsn);
	json = describe_source(set);
	if (server != NULL)
		m->target = create_target(set, json, name, server);
	table_id = lock_target(m->target, "bifang.create_mirror()");
	check_target(m->target, replaces);
	if (server == NULL)
		check_key(bifang_shape_parse(json), m->target);
	if (server == NULL && replaces)
		warn_of_other_columns(bifang_shape_parse(json), m->target);
	PG_RETURN_INT64(bifang_single_load(set, false, table_id));
}

/* ---- existing mirrors ---- */

/* The old slot stays until the commit, so two are in use meanwhile. */
Datum
bifang_reload_mirror(PG_FUNCTION_ARGS)
{
	const Oid relid = PG_GETARG_OID(0);
	BifangMirrorSet *set;
	int64 table_id;

	begin_command("bifang.reload_mirror()");
	bifang_table_check_owner(relid);
	if (OidIsValid(bifang_schema_of_mirror(relid)))
		PG_RETURN_INT64(
			bifang_set_ingest(bifang_schema_of_mirror(relid), relid, PG_INT64_MAX, true));
	(void) bifang_single_existing(relid);
	table_id = lock_target(relid, "bifang.reload_mirror()");
	set = bifang_single_existing(relid);
	bifang_alerts_forget_other_sets(linitial(set->mirrors));
	PG_RETURN_INT64(bifang_single_load(set, true, table_id));
}

/* It must work when the lake table cannot be opened, so the foreign table's lock keeps runs out. */
Datum
bifang_drop_mirror(PG_FUNCTION_ARGS)
{
	const Oid relid = PG_GETARG_OID(0);

	PreventCommandIfReadOnly("bifang.drop_mirror()");
	bifang_table_check_owner(relid);
	if (OidIsValid(bifang_schema_of_mirror(relid)))
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE),
				 errmsg("\"%s\" is one of the mirrors of a schema", get_rel_name(relid)),
				 errhint("Call bifang.mirror_schema() again with it in the argument exclude, or "
						 "call bifang.drop_mirror_schema().")));
	LockRelationOid(relid, ShareLock);
	(void) bifang_set_lock(relid, BIFANG_SET_STREAM, true);
	bifang_single_drop(bifang_single_existing(relid));
	PG_RETURN_VOID();
}
