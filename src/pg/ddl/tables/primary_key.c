/*
 * pg/ddl/tables/primary_key.c: see primary_key.h.
 */
#include "pg/ddl/tables/primary_key.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/heap.h"
#include "catalog/namespace.h"
#include "catalog/pg_constraint.h"
#include "catalog/pg_type.h"
#include "commands/defrem.h"
#include "commands/tablecmds.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/identify.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/store/access.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/probe.h"
#include "pg/convert/literal.h"
#include "pg/ddl/options/table_options.h"
#include "pg/dml/keys/keys.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/lake.h"
#include "pg/outside/outside.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/sql.h"

PG_FUNCTION_INFO_V1(bifang_set_primary_key);
PG_FUNCTION_INFO_V1(bifang_reindex);

/* ---- lists of columns ---- */

static void
add_field(BfIceIdentifier *is, const BfSchema *schema, const char *name)
{
	int32 at = bf_fields_find(schema->fields, schema->n_fields, bifang_to_utf8(name));

	if (at < 0)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_COLUMN),
						errmsg("column \"%s\" of the primary key does not exist in the lake table",
							   name)));
	for (int32 i = 0; i < is->n; i++)
		if (is->ids[i] == schema->fields[at].id)
			ereport(ERROR, (errcode(ERRCODE_DUPLICATE_COLUMN),
							errmsg("column \"%s\" appears twice in the primary key", name)));
	if (is->n == BF_ICE_IDENTIFIER_MAX)
		ereport(ERROR,
				(errcode(ERRCODE_TOO_MANY_COLUMNS),
				 errmsg("a primary key can have at most %d columns", BF_ICE_IDENTIFIER_MAX)));
	is->ids[is->n++] = schema->fields[at].id;
}

static BfIceIdentifier
fields_named(const BfSchema *schema, const char *text)
{
	BfIceIdentifier is = {0};
	List *names = bifang_spelled_names(text);

	if (names == NIL)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("invalid primary key \"%s\"", text),
						errhint("Write column names with commas between them, such as 'a, b'.")));
	bifang_foreach (const char, name, names)
		add_field(&is, schema, name);
	return is;
}

/* Returns the foreign table's names of the columns, as an SQL list. With `as_keys`, a column that
 * is compared by its text is converted to that. */
static char *
check_columns(Oid relid, const BfSchema *schema, const BfIceIdentifier *is, bool as_keys)
{
	Relation rel = relation_open(relid, AccessShareLock);
	StringInfoData names;

	initStringInfo(&names);
	for (int32 i = 0; i < is->n; i++)
	{
		AttrNumber attnum = bifang_keys_need_column(rel, bf_ice_field(schema, is->ids[i]));

		bifang_keys_check_column(rel, attnum, bf_ice_field(schema, is->ids[i]));
		appendStringInfo(&names,
						 as_keys && bifang_column_is_literal(relid, attnum)
							 ? "%spg_catalog.format('%%s', %s) COLLATE pg_catalog.\"C\""
							 : "%s%s",
						 i > 0 ? ", " : "", quote_identifier(get_attname(relid, attnum, false)));
	}
	relation_close(rel, NoLock);
	return names.data;
}

/* ---- the option ---- */

BfIceIdentifier
bifang_primary_key_of_new(const BifangOptions *o, BfSchema *schema)
{
	BfIceIdentifier is = {0};

	if (o->primary_key == NULL)
		return is;
	is = fields_named(schema, o->primary_key);
	(void) check_columns(o->relid, schema, &is, false);
	for (int32 i = 0; i < is.n; i++)
		schema->fields[bf_schema_find_id(schema, is.ids[i])].required = true;
	return is;
}

void
bifang_primary_key_begin(int64 table_id, const BfIceIdentifier *is, const BfSchema *schema)
{
	BifangKey key = {.table_id = table_id, .is = *is};

	(void) bifang_lock_table(table_id, BIFANG_TABLE_DROP);
	bifang_key_declare(table_id, is);
	if (bifang_key_resolve(&key, schema))
		bifang_key_state_set(&key, &(BfCoverage){0});
}

void
bifang_primary_key_bind(const BifangOptions *o, const BifangLakeTable *row)
{
	BifangTable t = {.options = *o, .row = *row};
	BfIceIdentifier named;
	BifangKey key;

	if (o->primary_key == NULL)
		return;
	t.ice =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), row->metadata_location);
	named = fields_named(t.ice->schema, o->primary_key);
	if (o->remote_catalog || !bifang_key_find(row->id, SnapshotSelf, &key))
		key.is = bf_ice_identifier(t.ice->metadata);
	if (!bf_ice_identifier_equal(&named, &key.is))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("lake table %s.%s exists already and its primary key is not (%s)", row->ns,
						row->name, o->primary_key),
				 errhint("Drop option \"primary_key\", and call bifang.set_primary_key().")));
	if (bifang_table_is_managed(o))
		bifang_keys_adopt(&t);
}

void
bifang_primary_key_enforce(Oid relid, const BifangLakeTable *row, const BfSchema *schema,
						   const char *columns)
{
	BifangKey key = {.is = fields_named(schema, columns)};

	(void) check_columns(relid, schema, &key.is, false);
	if (!bifang_key_resolve(&key, schema))
		bifang_key_refuse_lost(row->ns, row->name);
	(void) bifang_lock_table(row->id, BIFANG_TABLE_DROP);
	bifang_key_declare(row->id, &key.is);
	bifang_set_table_option(relid, "primary_key", columns);
}

void
bifang_primary_key_renew_option(Oid relid)
{
	BifangTable t;
	BifangKey key;

	bifang_options_get(relid, &t.options);
	if (t.options.primary_key == NULL)
		return;
	bifang_open_newest(relid, &t);
	if (bifang_key_find(t.row.id, SnapshotSelf, &key))
		bifang_set_table_option(relid, "primary_key", bifang_key_text(&key.is, t.ice->schema));
}

/* ---- bifang.set_primary_key() ---- */

/* Writers are waited for before the lock for maintenance is taken, since they may ask for that. */
static void
lock_alone(Oid relid, const char *function, BifangTable *t)
{
	PreventCommandIfReadOnly(function);
	bifang_table_check_owner(relid);
	LockRelationOid(relid, ShareRowExclusiveLock);
	bifang_table_check_owner(relid);
	bifang_options_get(relid, &t->options);
	bifang_table_check_managed(&t->options, "change");
	bifang_table_lock(&t->options, BIFANG_TABLE_DROP, &t->row);
	bifang_refuse_running_insert(&t->row);
	(void) bifang_table_begin_work(relid, function);
	bifang_outside_follow_table(relid);
	bifang_open_newest(relid, t);
}

static void
check_in_all_files(const BifangTable *t, const BfField *field)
{
	if (!field->required && !field->has_default && !bifang_field_is_in_all_files(t, field->id))
		ereport(
			ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("column \"%s\" cannot become part of a primary key", bifang_shown(field->name)),
			 errdetail("It was added after rows had been written, so older files lack it."),
			 bifang_options_outside(&t->options)
				 ? errhint("Copy the rows into a new table that has the key.")
				 : errhint("Write ALTER TABLE ... ADD PRIMARY KEY, which writes the rows again.")));
}

/* A format for a query that describes a duplicated key. Its arguments are the key and the table. */
#define DOUBLED_KEY_SQL                                                                            \
	"SELECT pg_catalog.format('%%s) is duplicated (duplicated keys in all: %%s)', "                \
	"pg_catalog.concat_ws(', ', %1$s), pg_catalog.count(*) OVER ()) FROM ONLY %2$s GROUP BY %1$s " \
	"HAVING pg_catalog.count(*) OPERATOR(pg_catalog.>) 1"

char *
bifang_primary_key_find_duplicate(const BifangTable *t, const BfIceIdentifier *is)
{
	const char *columns = check_columns(t->options.relid, t->ice->schema, is, false);
	const char *keys = check_columns(t->options.relid, t->ice->schema, is, true);
	const int level = bifang_literal_begin(BIFANG_LITERAL_STYLES);
	char *values = bifang_first_text(
		t->options.relid, psprintf(DOUBLED_KEY_SQL, keys, bifang_qualified_name(t->options.relid)));

	bifang_literal_end(level);
	return values == NULL ? NULL : psprintf("(%s)=(%s", columns, values);
}

static void
check_rows(const BifangTable *t, const BfIceIdentifier *is)
{
	Oid relid = t->options.relid;
	const char *columns = check_columns(relid, t->ice->schema, is, false);
	const char *doubled;

	for (int32 i = 0; i < is->n; i++)
		check_in_all_files(t, bf_ice_field(t->ice->schema, is->ids[i]));
	if (bifang_has_row(relid, psprintf(BIFANG_MORE_NULLS_SQL, columns, 0)))
		ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION),
						errmsg("could not create the primary key of \"%s\"", get_rel_name(relid)),
						errdetail("Key (%s) contains null values.", columns)));
	doubled = bifang_primary_key_find_duplicate(t, is);
	if (doubled != NULL)
		ereport(ERROR, (errcode(ERRCODE_UNIQUE_VIOLATION),
						errmsg("could not create the primary key of \"%s\"", get_rel_name(relid)),
						errdetail("Key %s.", doubled)));
}

static const char *
write_identifier(void *arg, BfArena *a, const BifangTable *t)
{
	const BfIceIdentifier before = bf_ice_identifier(t->ice->metadata);
	const char *path = NULL;

	if (!bf_ice_identifier_equal(&before, arg))
		BIFANG_CALL(bf_ice_set_identifier, a, t->ice, arg, &path);
	return path;
}

/* The key's columns, as a writer converts them. */
typedef struct Search
{
	BifangKeyIndex *index;
	BifangColumnIn *columns;
	BfArena *bytes;
} Search;

static void
find_row(void *search, TupleTableSlot *row)
{
	const Search *s = search;
	BfVector values[BF_ICE_IDENTIFIER_MAX];
	bool is_found = false;
	BfPkKey key;

	bf_arena_reset(s->bytes);
	for (int32 i = 0; i < s->index->key.is.n; i++)
	{
		const BifangColumnIn *c = &s->columns[i];

		BIFANG_CALL(bf_vector_init_field, s->bytes, &values[i], c->field, 1);
		bifang_in_store(c, &values[i], 0, row->tts_values[c->attnum - 1], false, s->bytes);
		values[i].n = 1;
	}
	(void) bifang_key_of_row(&s->index->key, values, 0, &key);
	bifang_foreach (const BifangKeyPlace, p, bifang_key_index_find(s->index, &key))
		is_found |= p->fate == BIFANG_ROW_THERE;
	if (!is_found)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("could not create the primary key of \"%s\"", get_rel_name(s->index->relid)),
			 errdetail("A key is stored in another spelling than its type gives it."),
			 errhint("Assign the key's columns to themselves first, as in UPDATE t SET id = id.")));
}

/* The index has the stored bytes. A string that was written under another type may lack the blanks
 * of a char(n), or be '1e3' for 1000, and a writer would not find its row. */
static void
check_spelling(BifangKeyIndex *x)
{
	Relation rel = relation_open(x->relid, NoLock);
	TupleDesc read = CreateTupleDescCopy(RelationGetDescr(rel));
	Search s = {x, palloc0(sizeof *s.columns * (Size) x->key.is.n),
				bifang_arena(CurrentMemoryContext, "key", BIFANG_ARENA_MAX_SCAN)};
	BifangIdentitySwitch caller;
	bool may_differ = false;

	for (int i = 0; i < read->natts; i++)
		TupleDescAttr(read, i)->attisdropped = true;
	for (int32 i = 0; i < x->key.is.n; i++)
	{
		const BfField *field = &x->lake->table->schema->fields[x->key.fields[i]];
		Form_pg_attribute att = TupleDescAttr(read, bifang_keys_need_column(rel, field) - 1);
		const bool is_literal = bifang_column_is_literal(x->relid, att->attnum);

		att->attisdropped = false;
		may_differ |= is_literal || getBaseType(att->atttypid) == BPCHAROID;
		bifang_in_prepare(&s.columns[i], field, att, is_literal);
	}
	relation_close(rel, NoLock);
	if (!may_differ)
		return;
	bifang_key_index_begin(x, false);
	caller = bifang_probe_begin(x->relid);
	bifang_each_row(x->relid, read, x->snap, "true", find_row, &s);
	bifang_become_again(caller);
	bifang_key_index_end(x);
}

static void
build_index(const BifangTable *t, const BfIceIdentifier *is, bool checks_rows)
{
	BifangKeyIndex *x;

	bifang_key_declare(t->row.id, is);
	x = bifang_keys_complete(&t->options, &(BifangKey){.table_id = t->row.id, .is = *is});
	if (checks_rows)
		check_spelling(x);
	UnregisterSnapshot(x->snap);
}

static void
set_key(Oid relid, const char *columns, bool is_empty)
{
	BfIceIdentifier is = {0};
	BifangTable t;

	lock_alone(relid, "bifang.set_primary_key()", &t);
	if (columns != NULL)
		is = fields_named(t.ice->schema, columns);
	if (columns != NULL && !is_empty)
		check_rows(&t, &is);
	(void) bifang_amend(relid, &(BifangAmendment){write_identifier, NULL, &is});
	CommandCounterIncrement();
	if (columns != NULL)
		build_index(&t, &is, !is_empty);
	else
		bifang_key_forget(t.row.id);
	bifang_set_table_option(relid, "primary_key", bifang_key_text(&is, t.ice->schema));
	/* Plans of a fed table depend on its key. */
	bifang_foreach_oid (member, bifang_bound_tables(&t.row))
		CacheInvalidateRelcacheByRelid(member);
}

void
bifang_primary_key_of_empty(Oid relid, const char *columns)
{
	set_key(relid, columns, true);
}

void
bifang_primary_key_alter(Oid relid, const char *columns)
{
	BfIceIdentifier named;
	BifangTable t;
	BifangKey key;

	lock_alone(relid, "ALTER FOREIGN TABLE", &t);
	named = fields_named(t.ice->schema, columns);
	if (bifang_key_find(t.row.id, SnapshotSelf, &key) && bf_ice_identifier_equal(&named, &key.is))
		bifang_set_table_option(relid, "primary_key", bifang_key_text(&named, t.ice->schema));
	else
		set_key(relid, columns, false);
}

void
bifang_primary_key_forget(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;

	bifang_options_get(relid, &o);
	bifang_table_lock(&o, BIFANG_TABLE_DROP, &row);
	bifang_refuse_running_insert(&row);
	bifang_key_forget(row.id);
	bifang_key_names_drop(relid);
}

static void
add_key_name(Relation rel, const char *name)
{
	(void) AddRelationNewConstraints(rel, NIL, list_make1(bifang_key_name_constraint(name, true)),
									 false, true, true, NULL);
	CommandCounterIncrement();
}

/* Only its name tells a key that SQL has declared from the identifier fields of an engine's table.
 */
static void
name_own_key(Oid relid)
{
	Relation rel;

	if (!bifang_is_automatic(relid) || bifang_key_names(relid) != NIL)
		return;
	rel = relation_open(relid, NoLock);
	add_key_name(rel, ChooseConstraintName(RelationGetRelationName(rel), NULL, "pkey",
										   RelationGetNamespace(rel), NIL));
	relation_close(rel, NoLock);
}

/* A key without a name gets one for the command to drop, so that event triggers see a drop. The
 * table may have had another name when such a key was made. */
static bool
is_name_of_key(Relation rel, const char *name)
{
	const List *names = bifang_key_names(RelationGetRelid(rel));
	const char *usual = makeObjectName(RelationGetRelationName(rel), NULL, "pkey");

	if (names != NIL || OidIsValid(get_relation_constraint_oid(RelationGetRelid(rel), name, true)))
		return bifang_has_text(names, name) && bifang_key_attnums(rel) != NIL;
	if (strstr(name, "_pkey") == NULL || bifang_key_attnums(rel) == NIL)
		return false;
	if (strcmp(name, usual) != 0)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("constraint \"%s\" may be the primary key of \"%s\"", name,
							   RelationGetRelationName(rel)),
						errhint("To drop the key, call it \"%s\".", usual)));
	add_key_name(rel, name);
	return true;
}

/* As in PostgreSQL, a key goes with any of its columns. That needs a key that a statement has
 * declared, and a column that leaves the lake table. */
static bool
is_column_of_key(Relation rel, const char *name)
{
	const AttrNumber attnum = get_attnum(RelationGetRelid(rel), name);
	BifangTable t;
	int32 at;

	if (!bifang_create_on_ddl || bifang_key_names(RelationGetRelid(rel)) == NIL ||
		!list_member_int(bifang_key_attnums(rel), attnum))
		return false;
	lock_alone(RelationGetRelid(rel), "ALTER TABLE", &t);
	at = bifang_column_field(t.ice->schema, TupleDescAttr(RelationGetDescr(rel), attnum - 1));
	return at >= 0 && t.options.alter_columns != BF_ALTER_LOCAL;
}

/* As in PostgreSQL, this precedes the statement's other commands. */
void
bifang_key_drop_by_name(const Node *command)
{
	AlterTableStmt *alter = (AlterTableStmt *) command;

	bifang_foreach (const AlterTableCmd, cmd, IsA(command, AlterTableStmt) ? alter->cmds : NIL)
	{
		const bool by_name = cmd->subtype == AT_DropConstraint;
		Relation rel;
		Oid relid;
		bool drops_key;

		if ((!by_name && cmd->subtype != AT_DropColumn) ||
			!bifang_table_is_ours(RangeVarGetRelid(alter->relation, NoLock, true)))
			continue;
		PreventCommandIfReadOnly("ALTER TABLE");
		relid = AlterTableLookupRelation(alter, AccessExclusiveLock);
		if (!bifang_table_is_ours(relid))
			continue;
		rel = relation_open(relid, NoLock);
		drops_key = by_name ? is_name_of_key(rel, cmd->name) : is_column_of_key(rel, cmd->name);
		relation_close(rel, NoLock);
		if (drops_key)
			set_key(relid, NULL, false);
		if (drops_key && !by_name)
		{
			ereport(NOTICE, (errmsg("the key of \"%s\" is dropped with column \"%s\"",
									get_rel_name(relid), cmd->name),
							 bifang_table_option(relid, "on_conflict") != NULL
								 ? errdetail("The option \"on_conflict\" is dropped too.")
								 : 0));
			bifang_set_table_option(relid, "on_conflict", NULL);
			bifang_key_names_drop(relid);
		}
		CommandCounterIncrement();
	}
}

Datum
bifang_set_primary_key(PG_FUNCTION_ARGS)
{
	const char *columns = PG_ARGISNULL(1) ? NULL : text_to_cstring(PG_GETARG_TEXT_PP(1));

	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	bifang_foreach_oid (relid, bifang_tables_of(PG_GETARG_OID(0)))
	{
		set_key(relid, columns, false);
		if (columns == NULL)
			bifang_key_names_drop(relid);
		else
			name_own_key(relid);
	}
	PG_RETURN_VOID();
}

Datum
bifang_reindex(PG_FUNCTION_ARGS)
{
	bifang_foreach_oid (relid, bifang_tables_of(PG_GETARG_OID(0)))
	{
		BifangTable t;
		BifangKey key;

		lock_alone(relid, "bifang.reindex()", &t);
		if (!bifang_keys_of_table(&t, &key))
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					 errmsg("foreign table \"%s\" has no primary key", get_rel_name(relid))));
		build_index(&t, &key.is, false);
	}
	PG_RETURN_VOID();
}
