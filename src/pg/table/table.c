/*
 * pg/table/table.c: see table.h.
 */
#include "pg/table/table.h"

#include "access/xact.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_class.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "iceberg/spec/identifier.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/former.h"
#include "iceberg/commit/commit.h"
#include "pg/catalog/consumers.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/server/dump_script.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/files.h"
#include "pg/server/preload.h"
#include "pg/server/remove.h"
#include "pg/server/sql.h"
#include "pg/server/storage/listing.h"
#include "pg/server/version.h"
#include "pg/table/owner/lease.h"
#include "pg/table/owner/witness.h"

bool
bifang_table_is_managed(const BifangOptions *o)
{
	BifangLakeTable row;

	return bifang_options_show_present(o) && !bifang_is_second_name(o, &row);
}

/* A restore loads a new lake table through its widest foreign table, which need not be the writer.
 */
static bool
loads_dump(Oid relid)
{
	const BifangRestoring *r = bifang_dump_loads(relid) ? bifang_restoring_find(relid) : NULL;

	return r != NULL && r->state == BIFANG_RESTORING_LOADING;
}

void
bifang_table_check_writer(const BifangOptions *o, const char *verb)
{
	BifangLakeTable row;
	Oid writer;

	if (!bifang_is_second_name(o, &row))
		return;
	bifang_check_binding(o, &row);
	if (loads_dump(o->relid))
		return;
	writer = bifang_lake_writer(&row);
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("cannot %s foreign table \"%s\"", verb, get_rel_name(o->relid)),
			 errdetail("It is a read-only second name for lake table %s.%s.", row.ns, row.name),
			 OidIsValid(writer)
				 ? errhint("Use foreign table %s, which writes the lake table.",
						   bifang_qualified_name(writer))
				 : errhint("No foreign table writes the lake table. To let this one, run ALTER "
						   "FOREIGN TABLE %s OPTIONS (%s).",
						   bifang_qualified_name(o->relid),
						   o->read_only ? "DROP read_only" : "ADD read_only 'false'")));
}

void
bifang_table_check_managed(const BifangOptions *o, const char *verb)
{
	const char *name = OidIsValid(o->relid) ? get_rel_name(o->relid) : "?";
	const char *why = NULL;

	if (bifang_options_own(o))
		bifang_require_preloading("lake tables");
	if (o->feeds_parent)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot %s foreign table \"%s\"", verb, name),
						errdetail("It has the records of a topic that are not ingested yet."),
						errhint("Write ONLY before the name of the fed table, to change its "
								"ingested rows.")));
	if (!o->format->lake)
		why = psprintf(o->format->sink != NULL ? "Rows can only be added to tables of format %s."
											   : "Tables of format %s are read only.",
					   o->format->name);
	else if (o->remote_catalog && o->location == NULL)
		why = "Its catalog is in another database and is read-only.";
	else if (o->as_of_snapshot != NULL || o->as_of_timestamp != NULL || o->ref != NULL)
		why = "Its options select an earlier state or another branch of the lake table.";
	else if (o->changes_since != NULL)
		why = "Its options show changes of the lake table.";
	else if (o->location == NULL)
	{
		bifang_table_check_writer(o, verb);
		return;
	}
	ereport(
		ERROR,
		(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
		 errmsg("cannot %s foreign table \"%s\"", verb, name),
		 errdetail("%s", why != NULL
							 ? why
							 : "It is read by its location and is not in this database's catalog."),
		 why != NULL ? 0
					 : errhint("Register the table with bifang.register_table(), and create a "
							   "foreign table with options \"namespace\" and \"table\".")));
}

static void
find_row(const BifangOptions *o, Snapshot snap, BifangLakeTable *row)
{
	const char *hint;

	if (bifang_catalog_lookup(o, snap, row))
		return;
	bifang_refuse_if_newer(o);
	hint = bifang_dropped_hint(o, row->catalog);
	if (hint == NULL)
		hint = bifang_restoring_hint(o->relid);
	ereport(ERROR,
			(errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
			 errmsg("lake table %s.%s does not exist in catalog \"%s\"", row->ns, row->name,
					row->catalog),
			 hint != NULL ? errhint("%s", hint)
						  : errhint("The view bifang.tables lists the existing lake tables, and "
									"bifang.create_table() creates one.")));
}

/* What out->row names. */
/* Each commit to a table that states an age of snapshots expires some. Nobody commits in
 * parallel mode, where the latest rows cannot be read. */
static const BfIceTable *
with_hold(MemoryContext cxt, const BfIceTable *t, int64 table_id)
{
	BfIceExpiry rule;
	BfIceTable *held;

	if (!bf_ice_expiry(t->metadata, &rule) || IsInParallelMode())
		return t;
	held = MemoryContextAlloc(cxt, sizeof *held);
	*held = *t;
	held->hold = bifang_consumers_hold(bifang_consumers(table_id, NULL));
	return held;
}

static void
open_row(MemoryContext cxt, BifangTable *out)
{
	out->ice =
		bifang_lake_table(cxt, bifang_store_of_owner(&out->options), out->row.metadata_location);
	out->ice = with_hold(cxt, out->ice, out->row.id);
	out->uuid = out->ice->metadata->uuid;
	if (out->uuid[0] == '\0')
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("lake table %s.%s has no uuid", out->row.ns, out->row.name),
						errhint("Let another engine upgrade it to format version 2.")));
	bifang_catalog_check_uuid(&out->row, out->uuid);
	bifang_catalog_check_kind(&out->options, &out->row, out->ice->metadata);
	bifang_file_mode_set(bf_location_root(&out->ice->location), out->options.file_mode);
	if (out->ice->location.shared != NULL)
		bifang_file_mode_set(out->ice->location.shared, out->options.file_mode);
}

void
bifang_table_open(Oid relid, Snapshot snap, MemoryContext cxt, BifangTable *out)
{
	MemoryContext old = MemoryContextSwitchTo(cxt);

	bifang_options_get(relid, &out->options);
	bifang_table_check_managed(&out->options, "change");
	find_row(&out->options, snap, &out->row);
	open_row(cxt, out);
	MemoryContextSwitchTo(old);
}

void
bifang_table_open_named(BifangTable *out, Snapshot snap)
{
	find_row(&out->options, snap, &out->row);
	open_row(CurrentMemoryContext, out);
}

/* Who comes too late for a table finds none of that name any more, or another one. */
void
bifang_table_lock(const BifangOptions *o, BifangTableLock mode, BifangLakeTable *row)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());

	find_row(o, snap, row);
	UnregisterSnapshot(snap);
	while (bifang_lock_table(row->id, mode))
	{
		BifangLakeTable now;
		bool same;

		snap = RegisterSnapshot(GetLatestSnapshot());
		find_row(o, snap, &now);
		UnregisterSnapshot(snap);
		same = now.id == row->id;
		if (!same)
			bifang_unlock_table(row->id, mode);
		if (!same && IsolationUsesXactSnapshot())
			bifang_rows_refuse();
		if (!IsolationUsesXactSnapshot())
			*row = now;
		if (same)
			break;
	}
	Assert(bifang_table_is_locked(row->id, mode));
}

/* Who has an old snapshot would write rows as the table was then, with NULLs where it has none now.
 */
static void
refuse_old_schema(const BifangTable *t)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangLakeTable now;

	find_row(&t->options, snap, &now);
	UnregisterSnapshot(snap);
	if (strcmp(now.metadata_location, t->row.metadata_location) != 0 &&
		bifang_lake_table(CurrentMemoryContext, t->ice->location.store, now.metadata_location)
				->schema->schema_id != t->ice->schema->schema_id)
		bifang_rows_refuse();
}

bool
bifang_table_lies_around(const BfIceTable *t, const char *metadata_path)
{
	return bifang_same_file(bifang_table_directory(metadata_path), t->location.found);
}

static bool
refuse_same_table(void *arg, const BifangLakeTable *other)
{
	const BifangTable *t = arg;

	if (other->uuid != NULL && other->id != t->row.id && strcmp(other->uuid, t->uuid) == 0 &&
		bifang_table_lies_around(t->ice, other->metadata_location))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("lake table %s.%s is a second name for another table of this database",
						t->row.ns, t->row.name),
				 errdetail("Each would miss the other's commits and treat its files as garbage."),
				 errhint("Write to the first one, and drop this one with bifang.drop_table() "
						 "without purge.")));
	return true;
}

void
bifang_table_open_locked(BifangTable *out, BifangTableLock mode, MemoryContext cxt)
{
	MemoryContext old = MemoryContextSwitchTo(cxt);

	bifang_table_lock(&out->options, mode, &out->row);
	open_row(cxt, out);
	/* Only a row that another engine has made can be that. */
	if (out->row.uuid == NULL)
		bifang_catalog_visit_tables(refuse_same_table, out);
	if (mode == BIFANG_TABLE_WRITE && IsolationUsesXactSnapshot())
		refuse_old_schema(out);
	MemoryContextSwitchTo(old);
}

bool
bifang_table_is_own(const BfIceTable *t)
{
	BifangOwner owner = bifang_owner_of(t->location.store, t->location.found, t->metadata->uuid);
	const char *origin;

	if (owner != BIFANG_OWNER_NONE)
		return owner == BIFANG_OWNER_OURS;
	origin = bf_ice_property(t->metadata, BIFANG_ORIGIN_PROPERTY);
	return origin != NULL && strcmp(origin, bifang_catalog_origin()) == 0;
}

const char *
bifang_table_offload_root(const BfIceTable *t)
{
	const char *property = bf_ice_property(t->metadata, BIFANG_OFFLOAD_PROPERTY);

	return property != NULL ? bifang_find_location(property) : NULL;
}

void
bifang_table_mark_offload_root(const BfIceTable *t, const BifangMark *ours)
{
	const char *root = bifang_table_offload_root(t);
	const char *path = root != NULL ? psprintf("%s/" BF_OWNER_FILE, root) : NULL;

	if (path != NULL &&
		bifang_store_put(t->location.store, path, bifang_mark_text(ours), BF_STORE_IF_ABSENT))
		bifang_remove_on_abort(path, 1);
}

/* Whoever writes the table can write the property, so only the marker there proves anything. */
static const char *
own_offload_root(const BfIceTable *t)
{
	const char *root = bifang_table_offload_root(t);

	return root != NULL &&
				   bifang_owner_of(t->location.store, root, t->metadata->uuid) == BIFANG_OWNER_OURS
			   ? root
			   : t->location.found;
}

char *
bifang_table_offload_dir(const BfIceTable *t)
{
	BifangMark m;
	BifangMarkState state = bifang_mark_read(t->location.store, t->location.found, &m);
	char *sub;

	/* Where guests put theirs the owner would never look for it again. */
	if (state == BIFANG_MARK_UNREADABLE)
		ereport(ERROR,
				(errcode(ERRCODE_IO_ERROR),
				 errmsg("could not read \"%s/" BF_OWNER_FILE "\"", bifang_shown(t->location.found)),
				 errdetail("The file is the directory's ownership marker.")));
	if (state == BIFANG_MARK_READ
			? bifang_owner_by(&m, t->location.found, t->metadata->uuid) == BIFANG_OWNER_OURS
			: bifang_table_is_own(t))
		return psprintf("%s/" BF_OFFLOAD_DIR, own_offload_root(t));
	sub = pstrdup(bifang_catalog_origin());
	*strchr(sub, '/') = '-';
	return psprintf("%s/" BF_OFFLOAD_DIR "/%s", t->location.found, sub);
}

bool
bifang_table_may_remove(const BfIceTable *t, const char *metadata_path)
{
	return bifang_table_lies_around(t, metadata_path) &&
		   bifang_owner_of(t->location.store, t->location.found, t->metadata->uuid) ==
			   BIFANG_OWNER_OURS;
}

/* A copy of the database takes an embedded directory along, but not the outside catalog's table. */
BifangOwner
bifang_table_owner(const BfIceTable *t)
{
	const char *dir = t->location.found;
	const BifangOwner owner = bifang_owner_of(t->location.store, dir, t->metadata->uuid);
	BifangMark m;

	if (owner == BIFANG_OWNER_OURS && bf_ice_is_local_copy(t->metadata) && !bf_is_uri(dir) &&
		bifang_mark_read(NULL, dir, &m) == BIFANG_MARK_READ &&
		(strcmp(m.origin, bifang_catalog_origin()) != 0 || !bifang_lease_is_held(m.identity, dir)))
		return BIFANG_OWNER_COPY;
	return owner;
}

bool
bifang_table_is_copied_outside(const BfIceTable *t)
{
	BifangOwner owner;

	if (!bf_ice_is_local_copy(t->metadata))
		return false;
	owner = bifang_table_owner(t);
	return owner != BIFANG_OWNER_OURS && owner != BIFANG_OWNER_NONE;
}

void
bifang_table_refuse_copied_outside(const BfIceTable *t, const BifangLakeTable *row)
{
	if (bifang_table_is_copied_outside(t))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("cannot change lake table %s.%s in its catalog from a copy of the "
							   "database that writes to it",
							   row->ns, row->name),
						errhint("If the original is gone for good, or this cluster was moved, call "
								"bifang.adopt().")));
}

void
bifang_table_check_write(const BifangOptions *o, const BfIceTable *t, Oid role, const char *what)
{
	const char *dir = t->location.found;
	size_t n = strlen(o->warehouse);

	if ((strncmp(dir, o->warehouse, n) == 0 && dir[n] == '/') ||
		(bifang_is_embedded(o->warehouse) && bifang_in_data_directory(dir)) ||
		has_privs_of_role(role, ROLE_PG_WRITE_SERVER_FILES))
		return;
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("permission denied to %s \"%s\"", what, dir),
			 errdetail("The table lies outside of the server's warehouse; role \"%s\" needs the "
					   "privileges of pg_write_server_files.",
					   GetUserNameFromId(role, false))));
}

void
bifang_table_check_field(const BfIceTable *t, const char *relname, int32 field_id,
						 const char *column)
{
	int32 bound = field_id > 0 ? bf_schema_find_id(t->schema, field_id) : -1;
	const char *name;

	if (bound < 0 || strcmp(t->schema->fields[bound].name, column) == 0)
		return;
	name = bifang_to_utf8(column);
	if (!bf_ice_column_had_name(t->metadata, field_id, name) &&
		bf_schema_find_name(t->schema, name) >= 0)
		ereport(
			ERROR,
			(errcode(ERRCODE_FDW_INVALID_COLUMN_NUMBER),
			 errmsg("column \"%s\" of foreign table \"%s\" is bound to field id %d, which is "
					"\"%s\" in the lake table",
					column, relname, field_id, bifang_shown(t->schema->fields[bound].name)),
			 errdetail("Another column there has its name. The lake table may have been dropped "
					   "and made again."),
			 errhint(
				 "Import the table again, or confirm the binding with option \"column_name\".")));
}

static const char *
kind_of_relation(Oid relid)
{
	switch (get_rel_relkind(relid))
	{
		case RELKIND_RELATION: return "a table";
		case RELKIND_PARTITIONED_TABLE: return "a partitioned table";
		case RELKIND_VIEW: return "a view";
		case RELKIND_MATVIEW: return "a materialized view";
		case RELKIND_INDEX:
		case RELKIND_PARTITIONED_INDEX: return "an index";
		case RELKIND_SEQUENCE: return "a sequence";
		case RELKIND_FOREIGN_TABLE: return "a foreign table of another wrapper";
		default: return "another kind of relation";
	}
}

void
bifang_table_check_owner(Oid relid)
{
	if (get_rel_name(relid) == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_TABLE), errmsg("the foreign table does not exist")));
	if (!bifang_table_is_ours(relid))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is %s, not a foreign table of bifang_fdw",
							   get_rel_name(relid), kind_of_relation(relid))));
	if (!bifang_owns_relation(relid, GetUserId()))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_FOREIGN_TABLE, get_rel_name(relid));
}

void
bifang_table_log_job(const BifangTable *t, BifangJob *job)
{
	Assert(job->kind != NULL && job->table_uuid == NULL);
	job->table_id = t->row.id;
	job->table_uuid = t->uuid;
	job->catalog = t->row.catalog;
	job->ns = t->row.ns;
	job->table = t->row.name;
	bifang_catalog_insert_job(job);
}

BifangTarget
bifang_table_target(const BifangTable *t)
{
	const BfIceMetadata *md = t->ice->metadata;
	const BfIceSpec *spec = bf_ice_spec(md, md->specs.default_id);

	return (BifangTarget){.table_id = t->row.id,
						  .first_ledger = bf_ice_first_ledger(t->ice->metadata),
						  .key_id = bf_ice_key_id(md),
						  .table_uuid = t->uuid,
						  .catalog = t->row.catalog,
						  .ns = t->row.ns,
						  .table = t->row.name,
						  .live_dir = t->options.live_dir,
						  .in_wal = t->options.log_storage == BF_LOG_WAL,
						  .keeps_batches = (spec != NULL && spec->n_fields > 0) ||
										   bf_ice_identifier(t->ice->metadata).n > 0,
						  .schema = t->ice->schema};
}
