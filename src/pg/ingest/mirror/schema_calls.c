/*
 * pg/ingest/mirror/schema_calls.c: bifang.mirror_schema(), and the other functions for a schema's
 * mirrors.
 *
 * bifang.mirror_schema() only checks the source, and stores the set. Its first round makes the
 * slot, so the call neither waits for the source's transactions nor leaves anything after a
 * rollback.
 */
#include "pg/ingest/mirror/alerts.h"
#include "pg/ingest/mirror/internal.h"

#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/ownership.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/capture/slot.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/preload.h"
#include "pg/server/sql.h"
#include "pg/ddl/options/servers.h"
#include "pg/ddl/options/table_options.h"
#include "pg/maintain/lag.h"
#include "pg/ingest/mirror/staging.h"
#include "pg/ingest/mirror/target.h"
#include "pg/server/attempt.h"
#include "pg/server/changed.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/table/owner/lease.h"

PG_FUNCTION_INFO_V1(bifang_ingest_schema);
PG_FUNCTION_INFO_V1(bifang_drop_mirror_schema);

#define LOOK_MS 50

enum
{
	ARG_SOURCE_SCHEMA,
	ARG_TARGET_SCHEMA,
	ARG_SERVER,
	ARG_SOURCE,
	ARG_PUBLICATION,
	ARG_EXCLUDE,
	ARG_OPTIONS,
	ARG_REPLACE,
	ARG_ADMIT
};

/* ---- sets ---- */

static BifangMirrorSet *
existing_set(Oid schema)
{
	BifangMirrorSet *set = bifang_set_of_schema(schema);

	if (set == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE),
				 errmsg("schema \"%s\" has no mirrors of another", get_namespace_name(schema)),
				 errhint("Name the target schema. The view bifang.mirrors lists the mirrors.")));
	return set;
}

static void
check_owner(const BifangMirrorSet *set)
{
	if (!has_privs_of_role(GetUserId(), set->owner) &&
		!has_privs_of_role(GetUserId(), GetSysCacheOid1(NAMESPACEOID, Anum_pg_namespace_nspowner,
														ObjectIdGetDatum(set->schema))))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_SCHEMA, get_namespace_name(set->schema));
}

static void
lock_all(Oid schema)
{
	for (BifangSetLock lock = BIFANG_SET_ALTER; lock <= BIFANG_SET_STREAM; lock++)
		(void) bifang_set_lock(schema, lock, true);
}

BifangMirrorSet *
bifang_set_take(Oid schema)
{
	check_owner(existing_set(schema));
	lock_all(schema);
	return existing_set(schema);
}

static void
leave_source(BifangRun *r)
{
	r->upstream->calls->leave(r->upstream, r->set);
}

static void
try_to_leave(void *set)
{
	bifang_run(&(BifangRun){.set = set}, leave_source);
}

static void
tell_of_slot(const BifangMirrorSet *set, int level, const char *why)
{
	ereport(
		level,
		(errmsg("replication slot \"%s\" may still be on the source", set->slot),
		 errdetail_internal("%s", why),
		 errhint(
			 "If this database is a copy of one that is still in use, leave the slot alone. "
			 "Otherwise call pg_drop_replication_slot() there, because it keeps WAL.%s",
			 set->asked.publication == NULL
				 ? " Drop the publication of that name too. Its comment lists the tables that it "
				   "has given REPLICA IDENTITY FULL."
				 : "")));
}

void
bifang_set_end(BifangMirrorSet *set)
{
	const ErrorData *error = !bifang_set_is_local(set) ? bifang_attempt(try_to_leave, set) : NULL;

	if (error != NULL)
		tell_of_slot(set, WARNING, psprintf("It was not dropped: %s.", error->message));
	bifang_copies_cancel(set);
	bifang_staging_sweep(set);
	bifang_set_delete(set);
}

/* ---- arguments ---- */

static void
check_options(const BifangMirrorSet *set, const List *former)
{
	List *options;

	if (!JB_ROOT_IS_OBJECT(DatumGetJsonbP(set->asked.options)))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("options must be a JSON object")));
	options = bifang_set_options(set);
	bifang_option_check(options, BF_ON_TABLE);
	bifang_foreach_node (DefElem, option, options)
		if (bf_set_reserves_option(option->defname))
			ereport(ERROR,
					(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
					 errmsg("the mirrors of a schema cannot have option \"%s\"", option->defname)));
	bifang_foreach_node (DefElem, option, former)
		if (bifang_option_in(options, option->defname) == NULL)
			ereport(NOTICE, (errmsg("only the present mirrors keep option \"%s\"", option->defname),
							 errhint("Pass it again, or drop it with ALTER FOREIGN TABLE.")));
}

static const char *
name_argument(FunctionCallInfo fcinfo, int i)
{
	return PG_ARGISNULL(i) ? NULL : NameStr(*PG_GETARG_NAME(i));
}

static Oid
server_argument(const char *name, bool is_source)
{
	BifangOptions o;

	bifang_server_named(name, &o);
	if (is_source ? !o.format->database : !o.format->lake || o.remote_catalog)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE),
				 errmsg("server \"%s\" cannot be the argument %s", name,
						is_source ? "source" : "server"),
				 errhint("The source is a PostgreSQL server with the option host. The server "
						 "has the lake tables.")));
	return o.serverid;
}

/* Arguments that are left out stay as they are in `old`. */
static BifangMirrorSchemaArgs
arguments_of(FunctionCallInfo fcinfo, const BifangMirrorSchemaArgs *old)
{
	BifangMirrorSchemaArgs asked = *old;

	asked.source_schema = name_argument(fcinfo, ARG_SOURCE_SCHEMA);
	asked.server = server_argument(name_argument(fcinfo, ARG_SERVER), false);
	if (!PG_ARGISNULL(ARG_SOURCE))
		asked.source_server = server_argument(name_argument(fcinfo, ARG_SOURCE), true);
	if (!PG_ARGISNULL(ARG_PUBLICATION))
		asked.publication = name_argument(fcinfo, ARG_PUBLICATION);
	if (!PG_ARGISNULL(ARG_EXCLUDE))
		asked.exclude = bifang_array_list(PG_GETARG_DATUM(ARG_EXCLUDE), TEXTOID);
	asked.newly_excluded = list_difference(asked.exclude, old->exclude);
	asked.admit = list_difference(old->exclude, asked.exclude);
	if (!PG_ARGISNULL(ARG_ADMIT))
		asked.admit =
			list_concat(asked.admit, bifang_array_list(PG_GETARG_DATUM(ARG_ADMIT), TEXTOID));
	if (!PG_ARGISNULL(ARG_OPTIONS))
		asked.options = PointerGetDatum(PG_GETARG_JSONB_P(ARG_OPTIONS));
	if (asked.options == 0)
		asked.options = DirectFunctionCall1(jsonb_in, CStringGetDatum("{}"));
	asked.replaces = !PG_ARGISNULL(ARG_REPLACE) && PG_GETARG_BOOL(ARG_REPLACE);
	if (!OidIsValid(asked.source_server) &&
		strcmp(asked.source_schema, name_argument(fcinfo, ARG_TARGET_SCHEMA)) == 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("a schema cannot be mirrored into itself")));
	if (asked.publication != NULL && !OidIsValid(asked.source_server))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("a source in this database needs no publication")));
	return asked;
}

/* ---- bifang.mirror_schema() ---- */

static void
check_same_source(const BifangMirrorSet *set, const BifangMirrorSchemaArgs *asked)
{
	if (strcmp(set->asked.source_schema, asked->source_schema) != 0 ||
		set->asked.server != asked->server || set->asked.source_server != asked->source_server ||
		(asked->publication != NULL && (set->asked.publication == NULL ||
										strcmp(set->asked.publication, asked->publication) != 0)))
		ereport(ERROR,
				(errcode(ERRCODE_DUPLICATE_OBJECT),
				 errmsg("schema \"%s\" has mirrors of another source, or on another server",
						get_namespace_name(set->schema)),
				 errhint("Call bifang.drop_mirror_schema() first, and pass replace => true.")));
}

/* The slot of the database that this one is a copy of is left alone. */
static void
give_own_slot(BifangMirrorSet *set)
{
	if (set->slot != NULL && !bifang_set_is_local(set))
		tell_of_slot(set, NOTICE, "It belongs to the database of which this one is a copy.");
	set->slot = bifang_slot_new_name();
	set->history = NULL;
	bifang_foreach (BifangMirror, m, set->mirrors)
		m->has.by_names = true;
	bifang_set_make_ours(set);
	/* The slot needs the lease before the warehouse has a table. */
	if (bifang_maintenance_runs())
		bifang_lease_begin(bifang_set_warehouse(set));
}

/* The argument replace is used up here, so it covers only the tables that both schemas have now. */
static void
meet_source(BifangRun *r)
{
	BifangMirrorSet *set = r->set;
	const BifangSourceTables *tables;

	r->upstream->calls->check(r->upstream, set);
	tables = bifang_describe(r->upstream, set);
	bifang_exclude_check(set, r->upstream);
	bifang_members_check_targets(set);
	/* Patterns mean the present names, which may be others by the next round. */
	if (set->asked.exclude != NIL || set->asked.admit != NIL)
		bifang_members_reconcile(set, tables, false);
	bifang_foreach (BifangMirror, m, set->asked.admit != NIL ? set->mirrors : NIL)
		bifang_exclude_admit(set, m);
	bifang_foreach (const BifangSourceTable, table, tables->all)
	{
		const char *name = table->name;

		if (!OidIsValid(get_relname_relid(name, set->schema)) ||
			bifang_is_excluded(set, name, NULL))
			continue;
		if (set->asked.replaces)
			bifang_members_take_over(set, table);
		else if (!ItemPointerIsValid(&set->row))
			ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
							errmsg("relation \"%s\" already exists in schema \"%s\"", name,
								   get_namespace_name(set->schema)),
							errhint("Pass replace => true to replace the rows of lake tables.")));
	}
	set->asked.replaces = false;
}

/* Whoever calls it again may have removed the cause of a failure. */
static void
change_mirrors(BifangMirrorSet *set, const List *options)
{
	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		m->trouble.retry_at = 0;
		m->is_changed = true;
		if (get_rel_name(m->target) != NULL)
			bifang_target_set_options(m->target, options);
	}
}

static Oid
target_schema(FunctionCallInfo fcinfo)
{
	const char *name = name_argument(fcinfo, ARG_TARGET_SCHEMA);
	Oid schema;

	if (name == NULL || PG_ARGISNULL(ARG_SOURCE_SCHEMA) || PG_ARGISNULL(ARG_SERVER))
		ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
						errmsg("source_schema, target_schema and server must not be null")));
	if (!OidIsValid(get_namespace_oid(name, true)))
		(void) bifang_capture_execute(psprintf("CREATE SCHEMA %s", quote_identifier(name)));
	schema = LookupCreationNamespace(name);
	if (bifang_set_of_schema(schema) != NULL)
		check_owner(existing_set(schema));
	return schema;
}

Oid
bifang_mirror_define_schema(FunctionCallInfo fcinfo)
{
	BifangMirrorSet *set;
	BifangMirrorSchemaArgs asked;
	const List *former;
	bool has_changed;
	bool is_ours;
	Oid schema;

	bifang_require_preloading("mirrors");
	PreventCommandIfReadOnly("bifang.mirror_schema()");
	schema = target_schema(fcinfo);
	lock_all(schema);
	set = bifang_set_of_schema(schema);
	if (set != NULL)
		bifang_set_await_decision(set);
	is_ours = set != NULL && bifang_set_is_ours(set);
	if (set == NULL)
	{
		set = palloc0(sizeof *set);
		set->rules = BIFANG_MIRROR_RULES;
	}
	else if (!is_ours && !bifang_set_is_local(set) && PG_ARGISNULL(ARG_SOURCE))
		ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
						errmsg("in a copy of the database, the argument source is needed again")));
	asked = arguments_of(fcinfo, &set->asked);
	if (is_ours)
		check_same_source(set, &asked);
	has_changed = !equal(set->asked.exclude, asked.exclude) ||
				  (set->asked.options != 0 && !bifang_json_equal(DatumGetJsonbP(set->asked.options),
																 DatumGetJsonbP(asked.options)));
	former = set->asked.options != 0 ? bifang_set_options(set) : NIL;
	set->schema = schema;
	bifang_set_migrate(set);
	set->asked = asked;
	if (!is_ours || !SearchSysCacheExists1(AUTHOID, ObjectIdGetDatum(set->owner)) ||
		!has_privs_of_role(GetUserId(), set->owner))
		set->owner = GetUserId();
	if (!is_ours)
		give_own_slot(set);
	check_options(set, former);
	if (has_changed || asked.admit != NIL)
		bifang_copies_cancel(set);
	bifang_run(&(BifangRun){.set = set}, meet_source);
	change_mirrors(set, PG_ARGISNULL(ARG_OPTIONS) ? NIL : bifang_set_options(set));
	set->digest = set->error = NULL;
	bifang_set_store(set);
	bifang_changed_note(BIFANG_CHANGED_LIST);
	return schema;
}

/* ---- ingesting ---- */

static bool
is_being_copied(const BifangMirrorSet *set, Oid target)
{
	bool found = set->error == NULL && (set->history == NULL || set->digest == NULL);

	bifang_foreach (const BifangMirror, m, set->mirrors)
		found |=
			(!OidIsValid(target) || m->target == target) && set->error == NULL &&
			bifang_mirror_lacks_rows(m) && m->trouble.error == NULL &&
			(m->state == BIFANG_MIRROR_COPYING || m->trouble.retry_at <= GetCurrentTimestamp());
	return found;
}

/* A follower makes its copies beside the other mirrors, and each in a transaction of its own. It
 * cannot while this transaction has the set, or has written what a new slot would wait for. */
static void
await_follower(Oid schema, Oid target)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang wait");

	while (!TransactionIdIsValid(GetTopTransactionIdIfAny()) && bifang_maintenance_runs() &&
		   bifang_set_is_locked(schema, BIFANG_SET_FOLLOWER) &&
		   is_being_copied(existing_set(schema), target))
	{
		bifang_mirror_pause(LOOK_MS);
		MemoryContextReset(scratch.cxt);
	}
	bifang_scratch_end(scratch);
}

int64
bifang_set_ingest(Oid schema, Oid target, int64 at_most, bool reload)
{
	BifangRun r = {
		.asked = target, .copies_all = !OidIsValid(target), .at_most = at_most, .patience_ms = -1};
	BifangMirror *m;

	await_follower(schema, target);
	if (r.copies_all)
		(void) bifang_set_lock(schema, BIFANG_SET_COPY, true);
	(void) bifang_set_lock(schema, BIFANG_SET_STREAM, true);
	r.set = existing_set(schema);
	m = bifang_set_mirror(r.set, target);
	if (m != NULL && reload)
		bifang_alerts_forget_other_sets(m);
	if (m != NULL && (reload ? bifang_mirror_takes_changes(m)
							 : m->state == BIFANG_MIRROR_COPYING &&
								   bifang_set_lock(schema, BIFANG_SET_COPY, false)))
		bifang_mirror_set_state(r.set, m, BIFANG_MIRROR_OUTDATED);
	bifang_run(&r, bifang_run_round);
	return r.rows;
}

Datum
bifang_ingest_schema(PG_FUNCTION_ARGS)
{
	const Oid schema = get_namespace_oid(NameStr(*PG_GETARG_NAME(0)), false);

	bifang_require_preloading("mirrors");
	PreventCommandIfReadOnly("bifang.ingest_schema()");
	PreventCommandIfParallelMode("bifang.ingest_schema()");
	bifang_ingest_check_isolation("bifang.ingest_schema()");
	check_owner(existing_set(schema));
	PG_RETURN_INT64(bifang_set_ingest(schema, InvalidOid, PG_INT64_MAX, false));
}

Datum
bifang_drop_mirror_schema(PG_FUNCTION_ARGS)
{
	BifangMirrorSet *set;

	PreventCommandIfReadOnly("bifang.drop_mirror_schema()");
	set = bifang_set_take(get_namespace_oid(NameStr(*PG_GETARG_NAME(0)), false));
	bifang_foreach (const BifangMirror, m, set->mirrors)
		if (get_rel_name(m->target) != NULL && bifang_owns_relation(m->target, GetUserId()))
		{
			LockRelationOid(m->target, RowExclusiveLock);
			bifang_set_read_only(m->target, false);
		}
	bifang_set_end(set);
	PG_RETURN_VOID();
}
