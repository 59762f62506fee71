/*
 * pg/ddl/tables/writers.c: see writers.h.
 */
#include "pg/ddl/tables/writers.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/work/feed_statements.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/convert/declared.h"
#include "pg/ddl/options/table_options.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_is_bound);
PG_FUNCTION_INFO_V1(bifang_table_is_writer);
PG_FUNCTION_INFO_V1(bifang_user_owns_lake_table);

static bool
find_lake_table(Oid relid, BifangOptions *o, BifangLakeTable *row)
{
	return bifang_binding_options(relid, o) && bifang_find_named(o, row);
}

/* Arrivals ------------------------------------------------------------------------------------- */

/* A dump creates tables in the order of their names, so a second name may come first. */
static bool
wants_to_write(const BifangOptions *o, BifangArrival how, const BifangOwnership *is)
{
	if (o->managed)
		return true;
	if (!bifang_options_show_present(o))
		return false;
	if (how == BIFANG_ARRIVES_DUMPED && is->is_awaited)
		return bifang_name_equal(is->name, bifang_name_of_relation(o->relid));
	return !o->read_only || how == BIFANG_ARRIVES_NEW || how == BIFANG_ARRIVES_REBOUND;
}

static void
refuse_second_writer(const BifangOptions *o, const BifangLakeTable *row, Oid writer)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
					errmsg("lake table %s.%s is written by foreign table %s", row->ns, row->name,
						   bifang_qualified_name(writer)),
					errdetail("Foreign table \"%s\" can only be a read-only second name for it.",
							  get_rel_name(o->relid)),
					errhint("To hand the lake table over, first set managed 'false' and read_only "
							"'true' on the writer.")));
}

/* The owner hands a lake table over by making its writer read-only first. */
static bool
has_stepped_back(Oid writer)
{
	BifangOptions o;

	if (!bifang_owns_relation(writer, GetUserId()))
		return false;
	LockRelationOid(writer, AccessExclusiveLock);
	CacheInvalidateRelcacheByRelid(writer);
	return bifang_binding_options(writer, &o) && o.read_only && !o.managed &&
		   !bifang_is_mirror(writer);
}

/* Keys are compared by their bytes, and char(n) pads them. So a new writer with that type would
 * store a key again that another type has stored. */
static void
check_key_padding(const BifangOptions *o, const BifangLakeTable *row)
{
	Relation rel = relation_open(o->relid, NoLock);

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		const BfIceTable *t;
		const BfField *field;
		const char *stored;
		const char *declared;
		int32 at;

		if (att->attisdropped || getBaseType(att->atttypid) != BPCHAROID)
			continue;
		t = bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o),
							  row->metadata_location);
		at = bifang_column_field(t->schema, att);
		field = at >= 0 ? &t->schema->fields[at] : NULL;
		if (field == NULL || !bifang_key_has_field(row->id, field))
			continue;
		stored = bf_ice_property(t->metadata, bifang_declared_key(field->id));
		declared = bifang_declared_value(field, att->atttypid, att->atttypmod, false);
		if (stored == NULL || declared == NULL || strcmp(stored, declared) != 0)
			ereport(ERROR, (errcode(ERRCODE_DATATYPE_MISMATCH),
							errmsg("key column \"%s\" of lake table %s.%s was not stored as %s",
								   NameStr(att->attname), row->ns, row->name,
								   format_type_with_typemod(att->atttypid, att->atttypmod)),
							errdetail("Keys with another padding could be there twice."),
							errhint("Declare the column as text.")));
	}
	relation_close(rel, NoLock);
}

static void
become_writer(const BifangOptions *o, const BifangLakeTable *row, BifangArrival how)
{
	if (how != BIFANG_ARRIVES_DUMPED)
		check_key_padding(o, row);
	bifang_writer_set(row, o->relid);
	/* The former writer has not checked this table's constraints. CREATE validates all but NOT
	 * NULL. */
	if (how == BIFANG_ARRIVES_ALTERED || how == BIFANG_ARRIVES_REBOUND ||
		(how == BIFANG_ARRIVES_NEW && bifang_may_have_nulls(o, row)))
		bifang_suspect_store(row->id, 0);
}

void
bifang_writers_admit(Oid relid, BifangArrival how, bool is_accepted)
{
	const bool is_new = how == BIFANG_ARRIVES_NEW || how == BIFANG_ARRIVES_DUMPED;
	BifangOwnership is;
	BifangLakeTable row;
	BifangOptions o;
	bool is_owner;

	if (!find_lake_table(relid, &o, &row))
		return;
	/* The name of a writer that a partial restore has left out makes no new table the writer. */
	is = bifang_ownership(&row, is_new ? relid : InvalidOid);
	if (is.writer == relid)
		return;
	is_owner = superuser() || (OidIsValid(is.owner) && has_privs_of_role(GetUserId(), is.owner));
	if (!is_owner && !bifang_options_outside(&o))
	{
		if (how != BIFANG_ARRIVES_ALTERED || !o.read_only)
			bifang_refuse_stranger(&row);
		return;
	}
	if (!is.is_recorded || !OidIsValid(is.writer))
	{
		bifang_ownership_lock(&row);
		bifang_ownership_settle(&row, relid);
		is = bifang_ownership(&row, relid);
	}
	if (!OidIsValid(is.writer))
	{
		if ((is_owner || is_accepted) && wants_to_write(&o, how, &is))
			become_writer(&o, &row, how);
		else if (bifang_lake_writer(&row) == relid)
			bifang_writer_clear(&row, is.owner);
	}
	else if (how == BIFANG_ARRIVES_ALTERED && !o.read_only && bifang_options_show_present(&o) &&
			 has_stepped_back(is.writer))
	{
		bifang_ownership_lock(&row);
		if (bifang_lake_writer(&row) != is.writer)
			bifang_rows_refuse();
		become_writer(&o, &row, how);
	}
	else if (o.managed)
		refuse_second_writer(&o, &row, is.writer);
	else if (how != BIFANG_ARRIVES_DUMPED && bifang_options_show_present(&o) && !o.read_only)
	{
		if (how == BIFANG_ARRIVES_ALTERED)
			refuse_second_writer(&o, &row, is.writer);
		bifang_set_table_option(relid, "read_only", "true");
	}
}

/* ALTER and DROP ------------------------------------------------------------------------------- */

/* A foreign table that the running command alters, as it was before. */
typedef struct Noted
{
	Oid relid;
	int64 table_id; /* of the lake table that it named, or 0 */
	BifangOwnership was;
	SubTransactionId subtransaction;
} Noted;

static List *noted; /* Noted *, in the transaction's memory */

void
bifang_writers_forget(void)
{
	noted = NIL;
}

void
bifang_writers_note(Oid relid)
{
	Noted n = {relid, .subtransaction = GetCurrentSubTransactionId()};
	BifangLakeTable row;
	BifangOptions o;
	MemoryContext old;

	if (!bifang_table_is_ours(relid))
		return;
	bifang_foreach (const Noted, other, noted)
		if (other->relid == relid && SubTransactionIsActive(other->subtransaction))
			return;
	if (find_lake_table(relid, &o, &row))
	{
		n.table_id = row.id;
		n.was = bifang_ownership(&row, InvalidOid);
	}
	old = MemoryContextSwitchTo(TopTransactionContext);
	noted = lappend(noted, bifang_copy_bytes(&n, sizeof n));
	MemoryContextSwitchTo(old);
}

static void
follow_former_table(const Noted *n)
{
	BifangLakeTable row;

	if (n->table_id == 0 || (n->was.is_recorded && n->was.writer != n->relid) ||
		!bifang_catalog_table_now(n->table_id, &row))
		return;
	if (!n->was.is_recorded)
		bifang_ownership_lock(&row);
	if (OidIsValid(n->was.writer) && bifang_names_lake_table(n->was.writer, &row))
		bifang_writer_set(&row, n->was.writer);
	else
		bifang_writer_clear(&row, n->was.owner);
}

/* Neither a new SQL name nor new options make a table the writer, before it is admitted. */
static void
follow_present_table(const Noted *n)
{
	BifangLakeTable row;
	BifangOptions o;

	if (!find_lake_table(n->relid, &o, &row) ||
		(row.id == n->table_id && n->was.writer == n->relid) ||
		bifang_lake_writer(&row) != n->relid)
		return;
	bifang_ownership_lock(&row);
	bifang_ownership_settle(&row, n->relid);
	if (bifang_lake_writer(&row) == n->relid)
		bifang_writer_clear(&row, bifang_ownership(&row, n->relid).owner);
}

void
bifang_writers_follow(void)
{
	const List *all = noted;

	noted = NIL;
	bifang_foreach (const Noted, n, all)
		if (SubTransactionIsActive(n->subtransaction) && bifang_table_is_ours(n->relid))
		{
			follow_former_table(n);
			follow_present_table(n);
		}
}

void
bifang_writers_release(Oid relid, bool is_restored)
{
	BifangLakeTable row;
	BifangOptions o;

	if (find_lake_table(relid, &o, &row) && bifang_lake_writer(&row) == relid)
		bifang_writer_release(&row, relid, is_restored);
}

/* For the extension's views -------------------------------------------------------------------- */

Datum
bifang_is_bound(PG_FUNCTION_ARGS)
{
	BifangLakeTable row;
	BifangOptions o;

	PG_RETURN_BOOL(find_lake_table(PG_GETARG_OID(0), &o, &row) && bifang_may_read_lake(&o, &row));
}

Datum
bifang_table_is_writer(PG_FUNCTION_ARGS)
{
	BifangLakeTable row;
	BifangOptions o;

	PG_RETURN_BOOL(find_lake_table(PG_GETARG_OID(0), &o, &row) && bifang_is_writer(o.relid, &row));
}

Datum
bifang_user_owns_lake_table(PG_FUNCTION_ARGS)
{
	BifangLakeTable row;

	PG_RETURN_BOOL(bifang_catalog_table_by_id(PG_GETARG_INT64(0), GetActiveSnapshot(), &row) &&
				   bifang_lake_is_owned_by(&row, GetUserId()));
}

/* Tables of earlier releases ------------------------------------------------------------------- */

static void
make_second_name(Oid relid, const BifangLakeTable *row)
{
	const Oid writer = bifang_lake_writer(row);
	const char *name = bifang_qualified_name(relid);
	BifangOptions o;

	if (relid == writer || !bifang_binding_options(relid, &o))
		return;
	if (!bifang_may_read_lake(&o, row))
		ereport(
			WARNING,
			(errmsg("foreign table %s cannot read lake table %s.%s", name, row->ns, row->name),
			 errdetail("Its owner does not have the privileges of the lake table's owner."),
			 errhint("Give the foreign table to role \"%s\" with ALTER FOREIGN TABLE ... OWNER "
					 "TO, and grant SELECT on it to its readers.",
					 GetUserNameFromId(OidIsValid(bifang_lake_owner(row)) ? bifang_lake_owner(row)
																		  : GetUserId(),
									   false))));
	if (!bifang_options_show_present(&o) || o.read_only || !OidIsValid(writer))
		return;
	bifang_set_table_option(relid, "read_only", "true");
	if (bifang_may_read_lake(&o, row))
		ereport(WARNING,
				(errmsg("foreign table %s is a read-only second name for lake table %s.%s", name,
						row->ns, row->name),
				 errdetail("A lake table has one foreign table that writes it."),
				 errhint("Write to foreign table %s, and set the options of maintenance there. Or "
						 "give that table the option read_only, and then drop it from this one.",
						 bifang_qualified_name(writer))));
}

void
bifang_writers_mark_second_names(const BifangLakeTable *row)
{
	bifang_foreach_oid (relid, bifang_tables_naming(row))
		make_second_name(relid, row);
}

static bool
collect_row(void *rows, const BifangLakeTable *row)
{
	*(List **) rows = lappend(*(List **) rows, bifang_copy_bytes(row, sizeof *row));
	return true;
}

static bool
is_fed(Oid relid)
{
	return bifang_feed_statements_into(relid) != NIL || bifang_feeds_of(relid, true) != NIL;
}

/* A mirror or a feed would stop if its target became a second name. Any role can feed its own
 * table, so a feed only decides among the tables of one owner. */
static void
record_dumped_writer(const BifangLakeTable *row)
{
	const List *tables = bifang_tables_naming(row);
	BifangOptions o;
	Oid writer;

	bifang_foreach_oid (relid, tables)
		if (bifang_is_mirror(relid))
		{
			bifang_writer_set(row, relid);
			return;
		}
	bifang_ownership_resume(row, true);
	writer = bifang_lake_writer(row);
	if (!bifang_binding_options(writer, &o) || o.managed || is_fed(writer))
		return;
	bifang_foreach_oid (relid, tables)
		if (bifang_relation_owner(relid) == bifang_relation_owner(writer) && is_fed(relid))
		{
			bifang_writer_set(row, relid);
			return;
		}
}

/* A dump's record has the writer's OID and owner of another database. */
static void
record_writer(const BifangLakeTable *row, bool is_restored)
{
	const BifangOwnership is = bifang_ownership(row, InvalidOid);

	if (!is.is_recorded && is_restored)
		record_dumped_writer(row);
	else if (!is.is_recorded)
		bifang_ownership_settle(row, InvalidOid);
	else if (OidIsValid(is.writer))
		bifang_writer_set(row, is.writer);
}

void
bifang_writers_record_all(bool is_restored)
{
	List *rows = NIL;

	bifang_ownership_reassign(NIL, InvalidOid);
	bifang_catalog_visit_tables(collect_row, &rows);
	bifang_foreach (const BifangLakeTable, row, rows)
	{
		const BifangScratch scratch = bifang_scratch_begin("bifang writers");

		CHECK_FOR_INTERRUPTS();
		/* Until a catalog has its server, the foreign tables that use it are not known. */
		if (OidIsValid(bifang_catalog_server(row->catalog)))
		{
			record_writer(row, is_restored);
			bifang_writers_mark_second_names(row);
		}
		bifang_scratch_end(scratch);
	}
}
