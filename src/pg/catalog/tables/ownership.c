/*
 * pg/catalog/tables/ownership.c: see ownership.h.
 *
 * A record is a row of bifang.table_alias. Its column catalog_name has these words:
 *
 *   <table id> <state> <writer's OID> <database in which that OID counts> <owner>
 *
 * The owner is a text of creators.h. It counts once the writer is gone, which can happen unnoticed,
 * as to a temporary table. The other columns have the SQL name of the writer, or of the last one. A
 * row in any other form comes from release 0.6 or before, and is no record.
 */
#include "pg/catalog/tables/ownership.h"

#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/candidates.h"
#include "pg/catalog/tables/creators.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

typedef struct Row
{
	int64 table_id;
	const char *words; /* NULL: no row was found */
	BifangName name;
	ItemPointerData place;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(table_id), AT(words), AT(name.ns), AT(name.name)};
static const BifangFields fields = BIFANG_FIELDS("table_alias", Row, AT(place), columns);

#define HAS_WRITER 'w'
#define HAS_NO_WRITER 'n'
#define AWAITS_WRITER 'a'

typedef struct Record
{
	char state;
	Oid writer;
	const char *origin; /* where the writer's OID counts; NULL: here */
	const char *owner;
	BifangName name;
} Record;

/* Records ---------------------------------------------------------------------------------------
 */

/* A restored extension has another table, though database and cluster may be the same. */
static const char *
origin_here(void)
{
	return psprintf("%s/%u", bifang_catalog_origin(), bifang_rows_relid(fields.table));
}

static Row
row_of(int64 table_id)
{
	const BifangLookup by_id = {
		"table_alias_pkey", {BIFANG_IS(table_id)}, .sees = BIFANG_SEES_CATALOG};
	Row row = {0};

	(void) bifang_fields_find(&fields, &by_id, &row);
	return row;
}

/* Returns false if the words are not those of a record. */
static bool
parse_words(int64 table_id, const char *words, Record *out)
{
	const char *end;
	long long id;
	int at = 0;

	if (sscanf(words, "%lld %c %u %n", &id, &out->state, &out->writer, &at) != 3 || id != table_id)
		return false;
	end = strchr(words + at, ' ');
	if (end == NULL)
		return false;
	out->origin = pnstrdup(words + at, end - words - at);
	if (strcmp(out->origin, origin_here()) == 0)
		out->origin = NULL;
	out->owner = end + 1;
	return true;
}

bool
bifang_is_ownership_record(int64 table_id, const char *words)
{
	return parse_words(table_id, words, &(Record){0});
}

static bool
read_record(int64 table_id, Record *out)
{
	const Row row = row_of(table_id);
	Record r = {.name = row.name};

	if (row.words == NULL || !parse_words(table_id, row.words, &r))
		return false;
	*out = r;
	return true;
}

static void
write_record(int64 table_id, Record r)
{
	const char *words = psprintf(INT64_FORMAT " %c %u %s %s", table_id, r.state, r.writer,
								 r.origin != NULL ? r.origin : origin_here(), r.owner);
	Row row = row_of(table_id);

	if (row.words != NULL && strcmp(row.words, words) == 0 && bifang_name_equal(row.name, r.name))
		return;
	row.table_id = table_id;
	row.words = words;
	row.name = r.name;
	bifang_fields_write(&fields, &row);
}

/* A name alone is not enough, since a new role can take it. pg_upgrade keeps the OID too. */
static Oid
recorded_owner(const Record *r)
{
	const char *oid = r->owner != NULL ? strchr(r->owner, '/') : NULL;
	const Oid role = oid != NULL ? bifang_creator_role(r->owner) : InvalidOid;

	return oid != NULL && role == atooid(oid + 1) ? role : InvalidOid;
}

/* Statements on roles come here from any database, also one without the extension's tables. */
void
bifang_ownership_reassign(const List *roles, Oid heir)
{
	const Oid relid = get_relname_relid(fields.table, get_namespace_oid("bifang", true));

	if (!OidIsValid(relid) || !bifang_is_member(RelationRelationId, relid))
		return;
	bifang_foreach (const Row, row, bifang_fields_list(&fields, &(BifangLookup){0}))
	{
		Record r = {.name = row->name};
		Oid role;

		role = parse_words(row->table_id, row->words, &r) ? recorded_owner(&r) : InvalidOid;
		if (!OidIsValid(role))
			continue;
		r.owner = bifang_creator_text(list_member_oid(roles, role) ? heir : role);
		write_record(row->table_id, r);
	}
}

void
bifang_ownership_forget(int64 table_id)
{
	const Row row = row_of(table_id);

	if (row.words != NULL)
		bifang_fields_delete(&fields, &row);
}

void
bifang_ownership_lock(const BifangLakeTable *row)
{
	LockDatabaseObject(bifang_rows_relid(fields.table), (Oid) row->id, 0, ExclusiveLock);
}

void
bifang_writer_set(const BifangLakeTable *row, Oid relid)
{
	write_record(row->id, (Record){HAS_WRITER, relid, NULL,
								   bifang_creator_text(bifang_relation_owner(relid)),
								   bifang_name_of_relation(relid)});
}

void
bifang_writer_release(const BifangLakeTable *row, Oid relid, bool is_awaited)
{
	write_record(row->id, (Record){is_awaited ? AWAITS_WRITER : HAS_NO_WRITER, InvalidOid, NULL,
								   bifang_creator_text(bifang_relation_owner(relid)),
								   bifang_name_of_relation(relid)});
}

void
bifang_writer_clear(const BifangLakeTable *row, Oid owner)
{
	write_record(row->id, (Record){HAS_NO_WRITER, .owner = bifang_creator_text(owner)});
}

/* Who it is ------------------------------------------------------------------------------------ */

/* The relation is not locked. If it has just been dropped, no role counts as its owner. */
static Oid
owner_of(Oid relid)
{
	return GetSysCacheOid1(RELOID, Anum_pg_class_relowner, ObjectIdGetDatum(relid));
}

static Oid
server_owner(const BifangLakeTable *row)
{
	const Oid serverid = bifang_catalog_server(row->catalog);

	return OidIsValid(serverid) ? GetForeignServer(serverid)->owner : InvalidOid;
}

static bool
has_privileges(Oid role, Oid owner)
{
	return OidIsValid(owner) ? has_privs_of_role(role, owner) : superuser_arg(role);
}

/* An old snapshot can still show a lake table that was dropped with its record. */
static bool
exists_now(const BifangLakeTable *row)
{
	Snapshot snap = RegisterSnapshot(GetCatalogSnapshot(bifang_rows_relid("iceberg_tables")));
	BifangLakeTable now;
	const bool exists = bifang_catalog_table_by_id(row->id, snap, &now);

	UnregisterSnapshot(snap);
	return exists;
}

/* Release 0.6 noted the role that created a table through the REST catalog. */
static Oid
engine_of_old_table(const BifangLakeTable *row)
{
	return row->creator != NULL && exists_now(row) ? bifang_creator_role(row->creator) : InvalidOid;
}

static Oid
recorded_writer(const BifangLakeTable *row, const Record *r)
{
	Oid relid = r->writer;
	Oid owner;

	if (r->state == HAS_NO_WRITER)
		return InvalidOid;
	if (r->state == AWAITS_WRITER || r->origin != NULL)
		relid = r->name.ns != NULL && r->name.name != NULL
					? get_relname_relid(r->name.name, get_namespace_oid(r->name.ns, true))
					: InvalidOid;
	if (!OidIsValid(relid) || !bifang_names_lake_table(relid, row))
		return InvalidOid;
	if (r->state == HAS_WRITER)
		return relid;
	/* The dump's table was not admitted, because its server could not use the catalog then. */
	owner = recorded_owner(r);
	return has_privileges(owner_of(relid), OidIsValid(owner) ? owner : server_owner(row))
			   ? relid
			   : InvalidOid;
}

BifangOwnership
bifang_ownership(const BifangLakeTable *row, Oid except)
{
	BifangOwnership is = {0};
	Record r = {0};

	is.is_recorded = read_record(row->id, &r);
	if (is.is_recorded)
		is.writer = recorded_writer(row, &r);
	else if (exists_now(row))
		is.writer = bifang_likely_writer(row, list_delete_oid(bifang_tables_naming(row), except));
	if (is.writer == except)
		is.writer = InvalidOid;
	if (OidIsValid(is.writer))
		is.owner = owner_of(is.writer);
	else
	{
		is.owner = is.is_recorded ? recorded_owner(&r) : engine_of_old_table(row);
		if (!OidIsValid(is.owner))
			is.owner = server_owner(row);
	}
	is.name = OidIsValid(is.writer) ? bifang_name_of_relation(is.writer) : r.name;
	is.is_awaited = r.state == AWAITS_WRITER;
	return is;
}

Oid
bifang_lake_owner(const BifangLakeTable *row)
{
	return bifang_ownership(row, InvalidOid).owner;
}

Oid
bifang_lake_writer(const BifangLakeTable *row)
{
	return bifang_ownership(row, InvalidOid).writer;
}

static void
record_writer_or_owner(const BifangLakeTable *row, Oid writer, Oid owner)
{
	if (OidIsValid(writer))
		bifang_writer_set(row, writer);
	else
		bifang_writer_clear(row, owner);
}

void
bifang_ownership_give(const BifangLakeTable *row, Oid owner)
{
	const Oid role = OidIsValid(owner) ? owner : server_owner(row);
	List *waiting = NIL;
	Oid writer;

	bifang_foreach_oid (relid, bifang_tables_naming(row))
	{
		BifangOptions o;

		if (has_privileges(owner_of(relid), role) && bifang_binding_options(relid, &o) &&
			(o.managed || !o.read_only))
			waiting = lappend_oid(waiting, relid);
	}
	writer = bifang_likely_writer(row, waiting);
	record_writer_or_owner(row, writer, owner);
	/* Its constraints were checked against another table's rows. */
	if (OidIsValid(writer))
		bifang_suspect_store(row->id, 0);
}

void
bifang_ownership_settle(const BifangLakeTable *row, Oid except)
{
	const BifangOwnership is = bifang_ownership(row, except);

	if (!is.is_recorded)
		record_writer_or_owner(row, is.writer, engine_of_old_table(row));
}

void
bifang_ownership_resume(const BifangLakeTable *row, bool trusts_name)
{
	const BifangWriterChoice choice =
		bifang_choose_writer(row, bifang_tables_naming(row), trusts_name);

	bifang_report_rivals(WARNING, row, choice.rivals,
						 "As a superuser, set the option read_only to 'false' on the right one.");
	record_writer_or_owner(row, choice.writer, engine_of_old_table(row));
}

void
bifang_ownership_follow_rename(const BifangLakeTable *old, BifangName to)
{
	BifangLakeTable row = *old;

	row.ns = to.ns;
	row.name = to.name;
	bifang_ownership_lock(old);
	bifang_ownership_give(&row, bifang_lake_owner(old));
}

/* Rights --------------------------------------------------------------------------------------- */

bool
bifang_lake_is_owned_by(const BifangLakeTable *row, Oid role)
{
	return superuser_arg(role) || has_privileges(role, bifang_lake_owner(row));
}

void
bifang_refuse_stranger(const BifangLakeTable *row)
{
	ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					errmsg("must be owner of lake table %s.%s", row->ns, row->name),
					errdetail("USAGE on a foreign server does not open other roles' tables."),
					errhint("Ask the table's owner for privileges on its foreign table.")));
}

void
bifang_check_lake_owner(const BifangLakeTable *row, Oid role)
{
	if (!bifang_lake_is_owned_by(row, role))
		bifang_refuse_stranger(row);
}

/* The table does not outlive its transaction, so an abort need not reset this. */
static Oid stand_in = InvalidOid;

void
bifang_writer_stand_in(Oid relid)
{
	stand_in = relid;
}

/* The record alone answers for the writer, which nearly every statement uses. */
bool
bifang_is_writer(Oid relid, const BifangLakeTable *row)
{
	Record r;

	if (relid == stand_in)
		return bifang_lake_is_owned_by(row, owner_of(relid));
	if (read_record(row->id, &r) && r.origin == NULL && r.state != AWAITS_WRITER)
		return r.writer == relid;
	return bifang_lake_writer(row) == relid;
}

bool
bifang_is_second_name(const BifangOptions *o, BifangLakeTable *row)
{
	return OidIsValid(o->relid) && bifang_options_own(o) && o->ns != NULL && o->table != NULL &&
		   bifang_find_named(o, row) && !bifang_is_writer(o->relid, row);
}

Oid
bifang_writer_behind(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;
	Oid writer;

	if (!bifang_binding_options(relid, &o) || !bifang_options_show_present(&o) ||
		!bifang_find_named(&o, &row))
		return InvalidOid;
	writer = bifang_lake_writer(&row);
	return writer != relid ? writer : InvalidOid;
}

bool
bifang_may_read_lake(const BifangOptions *o, const BifangLakeTable *row)
{
	const Oid owner = owner_of(o->relid);

	return bifang_options_outside(o) || superuser_arg(owner) || bifang_is_writer(o->relid, row) ||
		   bifang_lake_is_owned_by(row, owner);
}

/* A dump knows roles by their names. */
bool
bifang_may_have_read(const BifangLakeTable *row, Oid relid)
{
	Record r;

	return !read_record(row->id, &r) || bifang_lake_is_owned_by(row, owner_of(relid)) ||
		   (!OidIsValid(bifang_lake_writer(row)) &&
			has_privileges(owner_of(relid), bifang_creator_role(r.owner)));
}

void
bifang_check_binding(const BifangOptions *o, const BifangLakeTable *row)
{
	if (!OidIsValid(o->relid) || bifang_may_read_lake(o, row))
		return;
	if (!exists_now(row))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("lake table %s.%s was dropped meanwhile", row->ns, row->name),
						errhint("Run the transaction again.")));
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("permission denied for lake table %s.%s", row->ns, row->name),
			 errdetail("The owner of foreign table \"%s\" does not have the privileges of the lake "
					   "table's owner.",
					   get_rel_name(o->relid)),
			 errhint("Use the owner's foreign table, or give this one to that role.")));
}

List *
bifang_bound_tables(const BifangLakeTable *row)
{
	List *bound = NIL;

	bifang_foreach_oid (relid, bifang_tables_naming(row))
		if (bifang_lake_is_owned_by(row, owner_of(relid)))
			bound = lappend_oid(bound, relid);
	return bound;
}

List *
bifang_tables_bound_to(const BifangLakeTable *row, Oid serverid)
{
	List *bound = NIL;

	bifang_foreach_oid (relid, bifang_bound_tables(row))
		if (GetForeignTable(relid)->serverid == serverid)
			bound = lappend_oid(bound, relid);
	return bound;
}
