/*
 * pg/rest/successors.c: see successors.h.
 */
#include "pg/rest/successors.h"

#include "catalog/pg_inherits.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/json.h"
#include "utils/lsyscache.h"

#include "pg/catalog/consumers.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/partition_changes.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/candidates.h"
#include "pg/catalog/work/warnings.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/columns/follow.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/claims.h"
#include "pg/ddl/tables/grants.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/writers.h"
#include "pg/rest/sql_objects.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

/* A row of bifang.former_name: a foreign table as it was when its lake table lost a name. */
typedef struct Former
{
	Oid relid;
	BifangName sql_name;
	BifangName bound_to;	  /* the lake table's next name */
	const char *fields;		  /* the lake table's columns; see fields_text() */
	const char *dependents;	  /* as from bifang_dependents_of() */
	const char *grants;		  /* NULL unless the current role made the row */
	const char *key;		  /* the result of declared_key() */
	const char *declarations; /* as from bifang_declarations_of() */
	bool is_own;			  /* the current role made the row */
	int64 table_id;			  /* of the lake table */
} Former;

/* Returns a text that is equal for schemas whose columns have the same ids, names and types. */
static const char *
fields_text(const BfField *fields, int32 n)
{
	StringInfoData text;

	check_stack_depth();
	initStringInfo(&text);
	for (int32 i = 0; i < n; i++)
		appendStringInfo(&text, "%d %s %s (%s)", fields[i].id,
						 fields[i].name != NULL ? bifang_shown(fields[i].name) : "",
						 bifang_type_text(fields[i].type),
						 fields_text(fields[i].children, fields[i].n_children));
	return text.data;
}

/* The rows ------------------------------------------------------------------------------------- */

/* A dropped foreign table leaves its privileges and key, for as long as its lake table's files. */
static const char forget_lapsed_sql[] =
	"DELETE FROM bifang.former_name WHERE ctid IN (SELECT ctid FROM bifang.former_name "
	"WHERE foreign_table NOT IN (SELECT ftrelid FROM pg_foreign_table) AND table_id NOT IN "
	"(SELECT table_id FROM bifang.dropped_table) FOR UPDATE SKIP LOCKED)";

/* Inserts the row whose columns are the elements of the JSON array $1. */
static const char insert_sql[] =
	"INSERT INTO bifang.former_name SELECT v->>0, v->>1, v->>2, (v->>3)::bigint, (v->>4)::oid, "
	"(v->>5)::oid, v->>6, v->>7, v->>8, v->>9, v->>10, (v->>11)::oid[], v->>12, v->>13, v->>14 "
	"FROM CAST($1 AS json) v ON CONFLICT DO NOTHING";

static void
insert_former(const BifangLakeTable *row, const Former *f)
{
	const char *values[] = {row->catalog,
							row->ns,
							row->name,
							psprintf(INT64_FORMAT, row->id),
							psprintf("%u", GetUserId()),
							psprintf("%u", f->relid),
							f->sql_name.ns,
							f->sql_name.name,
							f->bound_to.ns,
							f->bound_to.name,
							f->fields,
							f->dependents,
							f->grants,
							f->key,
							f->declarations};
	StringInfoData json;

	initStringInfo(&json);
	for (size_t i = 0; i < lengthof(values); i++)
	{
		appendStringInfoChar(&json, i == 0 ? '[' : ',');
		if (values[i] != NULL)
			escape_json(&json, values[i]);
		else
			appendStringInfoString(&json, "null");
	}
	appendStringInfoChar(&json, ']');
	(void) bifang_rest_sql(insert_sql, json.data, NULL);
}

/* Deletes and returns the rows for the name $2.$3 of the catalog $1. $4 is the current role. */
static const char take_sql[] =
	"DELETE FROM bifang.former_name WHERE catalog_name = $1 AND namespace = $2 AND table_name = $3 "
	"RETURNING foreign_table, sql_schema, sql_name, next_namespace, next_name, fields, "
	"dependents, CASE WHEN role = $4::oid THEN grants END, primary_key, declarations, "
	"role = $4::oid, table_id";

static List *
take_formers(const BifangRest *r, BifangName name)
{
	const BifangSpiRows rows = bifang_rest_sql(take_sql, r->catalog.name, name.ns, name.name,
											   psprintf("%u", GetUserId()), NULL);
	List *formers = NIL;

	for (uint64 i = 0; i < rows.n; i++)
	{
		Former *f = palloc(sizeof *f);

		*f = (Former){.relid = DatumGetObjectId(bifang_spi_value(&rows, i, 1)),
					  .sql_name = {bifang_spi_text(&rows, i, 2), bifang_spi_text(&rows, i, 3)},
					  .bound_to = {bifang_spi_text(&rows, i, 4), bifang_spi_text(&rows, i, 5)},
					  .fields = bifang_spi_text(&rows, i, 6),
					  .dependents = bifang_spi_text(&rows, i, 7),
					  .grants = bifang_spi_text(&rows, i, 8),
					  .key = bifang_spi_text(&rows, i, 9),
					  .declarations = bifang_spi_text(&rows, i, 10),
					  .is_own = DatumGetBool(bifang_spi_value(&rows, i, 11)),
					  .table_id = DatumGetInt64(bifang_spi_value(&rows, i, 12))};
		formers = lappend(formers, f);
	}
	return formers;
}

static const Former *
former_of(const List *formers, Oid relid)
{
	bifang_foreach (const Former, f, formers)
		if (f->relid == relid)
			return f;
	return NULL;
}

/* Returns the key that an automatic table takes from the identifier fields, or NULL. */
static const char *
engine_key(Oid relid, const BfIceTable *t)
{
	const BfIceIdentifier is = bf_ice_identifier(t->metadata);

	return bifang_is_automatic(relid) ? bifang_key_text(&is, t->schema) : NULL;
}

/* Returns a managed table's key, or NULL if it has none or only an engine's. `t` may be NULL. */
static const char *
declared_key(Oid relid, const BfIceTable *t)
{
	if (!bifang_owns_lake_table(relid) ||
		(t != NULL && engine_key(relid, t) != NULL && bifang_key_names(relid) == NIL))
		return NULL;
	return bifang_table_option(relid, "primary_key");
}

void
bifang_rest_leave_name(BifangRest *r, const BifangRestTable *t, BifangName to)
{
	const BfSchema *schema = t->table.ice != NULL ? t->table.ice->schema : NULL;
	const BifangName name = {t->table.row.ns, t->table.row.name};
	const List *replaced;

	(void) bifang_rest_sql(forget_lapsed_sql, NULL);
	replaced = take_formers(r, name);
	bifang_foreach_oid (relid, t->foreign_tables)
	{
		/* An automatic table hides no column on purpose, so the next successor completes it. */
		const bool fits = schema != NULL && (!bifang_is_automatic(relid) ||
											 bifang_hidden_column(relid, schema) == NULL);
		const bool is_backup = bifang_name_equal(to, name) && former_of(replaced, relid) != NULL;
		const bool passes_grants = !is_backup && relid == t->writer &&
								   bifang_owns_lake_table(relid) &&
								   !bifang_rest_shows_less(relid, t->table.ice);
		const Former f = {.relid = relid,
						  .sql_name = bifang_name_of_relation(relid),
						  .bound_to = to,
						  .fields = fits ? fields_text(schema->fields, schema->n_fields) : "",
						  .dependents = bifang_dependents_of(relid),
						  .grants = passes_grants ? bifang_grants_of(relid) : NULL,
						  .key = is_backup ? NULL : declared_key(relid, t->table.ice),
						  .declarations = bifang_declarations_of(relid)};

		insert_former(&t->table.row, &f);
		if (fits)
			bifang_follow_keep_subset(relid, schema);
	}
}

/* Waiting for a name --------------------------------------------------------------------------- */

/*
 * May the role put its lake table below this foreign table? Another role's second name has been
 * reading the role's tables if `has_left` says that the role has just taken one from that name.
 */
static bool
may_supply(const BifangRest *r, Oid relid, bool has_left)
{
	return r->owns_catalog || bifang_owns_relation(relid, GetUserId()) ||
		   (has_left && !bifang_would_write(relid));
}

static List *
tables_waiting_for(const BifangRest *r, BifangName name)
{
	return bifang_tables_naming(
		&(BifangLakeTable){.catalog = r->catalog.name, .ns = name.ns, .name = name.name});
}

void
bifang_rest_check_unclaimed(BifangRest *r, BifangName name)
{
	const char *obstacle = bifang_name_obstacle(&r->server, name);

	if (obstacle != NULL)
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN, "Role %s may not use the name %s.%s. %s",
						   GetUserNameFromId(GetUserId(), false), name.ns, name.name, obstacle);
}

/* Showing the successor ------------------------------------------------------------------------ */

typedef struct Succession
{
	BifangRest *request;
	const BifangTable *successor;
	Oid relid;
} Succession;

static void
follow_columns(void *arg)
{
	const Succession *s = arg;

	bifang_rest_follow_columns(s->request, s->relid, NULL, s->successor->ice->metadata);
}

/* Returns the key that was declared in SQL, if any. `f` may be NULL. */
static const char *
kept_key(Oid relid, const Former *f)
{
	const bool is_of_engine =
		f != NULL && f->key == NULL && bifang_is_automatic(relid) && bifang_key_names(relid) == NIL;

	return is_of_engine ? NULL : bifang_table_option(relid, "primary_key");
}

/*
 * Fits a foreign table to the successor that it is bound to. `f` may be NULL. If the role may not
 * alter the table, its columns stay and match by name.
 */
static void
show_successor(BifangRest *r, const BifangTable *successor, Oid relid, const Former *f)
{
	const BfSchema *schema = successor->ice->schema;
	const bool differs =
		f == NULL || strcmp(f->fields, fields_text(schema->fields, schema->n_fields)) != 0;
	Succession s = {r, successor, relid};
	const char *key;
	bool has_name;

	LockRelationOid(relid, differs ? AccessExclusiveLock : AccessShareLock);
	if (!bifang_table_is_ours(relid))
		return;
	key = kept_key(relid, f);
	has_name = bifang_key_names(relid) != NIL;
	bifang_partitions_note_other_history(relid);
	if (differs)
	{
		bifang_bind_by_names_that_exist(relid, schema);
		(void) bifang_rest_try(r, follow_columns, &s);
	}
	else
		bifang_follow_new_comments(relid, successor->ice->metadata);
	if (key != NULL && (has_name || engine_key(relid, successor->ice) == NULL))
		bifang_rest_keep_key(r, relid, schema, key);
	else
		bifang_rest_take_key(r, relid, schema, engine_key(relid, successor->ice));
}

/* Returning from a renamed table --------------------------------------------------------------- */

/*
 * True if the foreign table is still bound to the renamed lake table, and the role could drop that
 * table. The role could then put its own table below the foreign table in any case.
 */
static bool
may_rebind(BifangRest *r, const Former *f)
{
	BifangLakeTable old;

	if (!list_member_oid(tables_waiting_for(r, f->bound_to), f->relid))
		return false;
	if (!bifang_rest_find(r, f->bound_to, &old))
		return may_supply(r, f->relid, f->is_own);
	return list_member_oid(bifang_bound_tables(&old), f->relid) &&
		   bifang_rest_is_visible(r, &old) &&
		   bifang_rest_open_row(r, f->bound_to)->right == BIFANG_REST_DROP;
}

/* Has rows if all OIDs of the array $1 are in the array $2. */
static const char contained_sql[] = "SELECT 1 WHERE $1::oid[] <@ $2::oid[]";

/* True if a table was renamed, and has then been altered or has got other privileges. It passes
 * nothing on. */
static bool
has_moved_on(const Former *f)
{
	return bifang_relation_named(f->bound_to) == f->relid &&
		   bifang_relation_named(f->sql_name) != f->relid &&
		   strcmp(bifang_declarations_of(f->relid), f->declarations) != 0;
}

#define MOVED_ON_HINT "If the views should read the new table, create them again."

static void
warn_of_views(BifangRest *r, const Former *f)
{
	BifangLakeTable old;

	if (f->dependents != NULL && bifang_dependents_of(f->relid) != NULL &&
		bifang_rest_find(r, f->bound_to, &old))
		bifang_warning_store(old.id,
							 psprintf("the views of table %s do not return to its former name "
									  "\"%s\", because the table was altered after its rename",
									  bifang_qualified_name(f->relid), f->sql_name.name),
							 MOVED_ON_HINT);
}

/*
 * Does a foreign table that has followed its lake table's rename still stand for the old name? One
 * that was renamed too goes back only for the sake of its views, or of what it declares. A parent
 * table keeps the rows of its partition, unless the engine swaps them for others.
 */
static bool
means_old_name(const Former *f, bool is_swap)
{
	const char *dependents;

	if (!is_swap && has_superclass(f->relid))
		return false;
	if (bifang_relation_named(f->sql_name) == f->relid)
		return true;
	if (bifang_relation_named(f->bound_to) != f->relid)
		return false;
	dependents = bifang_dependents_of(f->relid);
	if (dependents != NULL)
		return f->dependents != NULL &&
			   bifang_rest_sql(contained_sql, dependents, f->dependents, NULL).n > 0;
	return is_swap && (bifang_table_option(f->relid, "primary_key") != NULL ||
					   !bifang_automatic_is_unused(f->relid));
}

/* The renamed lake table gets a new foreign table in the place of its managed one. That shows all
 * columns and has no option, so only its owner may use it. */
static void
return_to_name(BifangRest *r, const Former *f, BifangName name)
{
	BifangLakeTable old;
	Oid substitute;

	LockRelationOid(f->relid, AccessExclusiveLock);
	if (!may_rebind(r, f) || !bifang_rest_rename_relation(r, f->relid, f->sql_name))
		return;
	bifang_writers_release(f->relid, false);
	bifang_bind_options(f->relid, name.ns, name.name);
	if (!bifang_owns_lake_table(f->relid) || !bifang_rest_find(r, f->bound_to, &old))
		return;
	substitute = bifang_rest_create_relation(r, &old);
	if (OidIsValid(substitute))
		bifang_grants_replace(substitute, BIFANG_NO_GRANTS);
}

/* Taking the name ------------------------------------------------------------------------------ */

/* Returns the waiting foreign table that is to write the lake table of this name, or InvalidOid. */
static Oid
choose_heir(const BifangRest *r, const BifangLakeTable *row, const List *brought)
{
	List *candidates = NIL;

	bifang_foreach_oid (relid, list_difference_oid(bifang_tables_naming(row), brought))
		if (bifang_would_write(relid) && may_supply(r, relid, false) &&
			(bifang_owns_relation(relid, GetUserId()) ||
			 get_rel_namespace(relid) == bifang_rest_schema_of(row->ns)))
			candidates = lappend_oid(candidates, relid);
	return bifang_likely_writer(row, candidates);
}

/* The renamed lake table's own writer, which may be InvalidOid, gives way to the heir. */
static void
hand_over(const BifangLakeTable *row, Oid writer, Oid heir)
{
	if (bifang_automatic_is_unused(writer))
		bifang_automatic_discard(writer);
	else if (OidIsValid(writer))
	{
		LockRelationOid(writer, AccessExclusiveLock);
		bifang_set_table_option(writer, "automatic", NULL);
		bifang_set_table_option(writer, "managed", NULL);
		bifang_set_table_option(writer, "read_only", "true");
	}
	bifang_ownership_lock(row);
	bifang_writer_set(row, heir);
	CommandCounterIncrement();
}

/*
 * Settles which foreign table writes the lake table that has got a name. Returns the renamed lake
 * table's managed table if that gets the name too, or else InvalidOid. An automatic table gives
 * way to the tables that have waited for the name.
 */
static Oid
settle_writer(BifangRest *r, BifangName name, const BifangRestTable *renamed)
{
	const Oid writer = renamed != NULL ? renamed->writer : InvalidOid;
	const BifangRestTable *t = bifang_rest_open_row(r, name);
	const Oid heir = choose_heir(r, &t->table.row, renamed != NULL ? renamed->foreign_tables : NIL);

	if (OidIsValid(heir))
		hand_over(&t->table.row, writer, heir);
	else if (OidIsValid(writer) && bifang_owns_lake_table(writer) &&
			 bifang_rest_rename_relation(r, writer, name))
		return writer;
	else if (renamed != NULL &&
			 list_difference_oid(t->foreign_tables, renamed->foreign_tables) != NIL &&
			 bifang_automatic_is_unused(writer))
		bifang_automatic_discard(writer);
	return InvalidOid;
}

/* The new managed table gets a former one's privileges. If it is automatic and has no key, it also
 * gets the key of a dropped one, provided that it has those columns. */
static void
inherit(BifangRest *r, const BifangTable *successor, Oid relid, const Former *f)
{
	const bool is_dropped = get_rel_name(f->relid) == NULL;

	if (f->grants != NULL && f->relid != relid && bifang_owns_relation(relid, GetUserId()))
		bifang_grants_replace(relid, is_dropped ? f->grants : bifang_grants_of(f->relid));
	if (f->key == NULL || !is_dropped || !bifang_is_automatic(relid) ||
		bifang_table_option(relid, "primary_key") != NULL)
		return;
	bifang_rest_take_key(r, relid, successor->ice->schema, f->key);
	bifang_rest_check_all_rows(r, successor, relid);
}

/* The consumers cannot go on in another table. They pass to it, so that they get the alert lost. */
static void
inherit_consumers(const Former *f, int64 table_id)
{
	bifang_foreach (BifangConsumer, c, f->is_own ? bifang_consumers(f->table_id, NULL) : NIL)
	{
		c->table_id = table_id;
		if (bifang_consumer_find(table_id, c->name, NULL) == NULL)
			bifang_consumer_store(c);
	}
}

/*
 * Gives a table that a swap has replaced a row under its present name. Its drop then leaves no
 * privileges and no key for the next table that is set aside under that name, which would undo a
 * REVOKE.
 */
static void
mark_backup(BifangRest *r, BifangName name)
{
	BifangLakeTable row;
	const Oid relid = bifang_rest_find(r, name, &row) ? bifang_managing_table(&row) : InvalidOid;

	if (OidIsValid(relid))
		insert_former(&row, &(Former){.relid = relid,
									  .sql_name = name,
									  .bound_to = name,
									  .fields = "",
									  .declarations = ""});
}

/* Stores the declarations $2 of the table $1, which a rename has just given the name $3.$4. */
static const char renew_sql[] =
	"UPDATE bifang.former_name SET declarations = $2 WHERE foreign_table = $1::oid AND "
	"(next_namespace, next_name) = ($3, $4)";

void
bifang_rest_take_name(BifangRest *r, BifangName name, const BifangRestTable *renamed)
{
	const List *brought = renamed != NULL ? renamed->foreign_tables : NIL;
	List *formers = NIL;
	const List *waiting;
	const BifangRestTable *t;
	Oid managed;

	bifang_foreach (Former, f, take_formers(r, name))
		if (!bifang_name_equal(f->bound_to, name) && has_moved_on(f))
			warn_of_views(r, f);
		else
			formers = lappend(formers, f);
	bifang_foreach (const Former, f, formers)
		if (!bifang_name_equal(f->bound_to, name) && may_rebind(r, f) &&
			means_old_name(f, renamed != NULL))
			return_to_name(r, f, name);
	managed = settle_writer(r, name, renamed);
	t = bifang_rest_open(r, name);
	waiting = list_difference_oid(t->foreign_tables, brought);
	bifang_foreach_oid (relid, waiting)
		show_successor(r, &t->table, relid, former_of(formers, relid));
	if (list_member_oid(waiting, t->writer))
		bifang_rest_check_all_rows(r, &t->table, t->writer);
	if (!OidIsValid(managed) && t->table.row.creator != NULL)
		managed = bifang_rest_create_relation(r, &t->table.row);
	/* A table inherits in a swap, and from a dropped table. A new scratch table does not. */
	bifang_foreach (const Former, f, formers)
	{
		if (renamed == NULL && !bifang_name_equal(f->bound_to, name))
			continue;
		inherit_consumers(f, t->table.row.id);
		if (OidIsValid(managed))
			inherit(r, &t->table, managed, f);
	}
	if (renamed == NULL)
		return;
	bifang_foreach (const Former, f, formers)
		if (!bifang_name_equal(f->bound_to, name))
			mark_backup(r, f->bound_to);
	if (OidIsValid(managed))
		(void) bifang_rest_sql(renew_sql, psprintf("%u", managed), bifang_declarations_of(managed),
							   name.ns, name.name, NULL);
}
