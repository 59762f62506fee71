/*
 * pg/ddl/move/replacement.c: see replacement.h.
 *
 * Definitions travel as SQL text, under the settings that literal.h has for that.
 */
#include "pg/ddl/move/replacement.h"

#include "access/relation.h"
#include "access/xact.h"
#include "commands/comment.h"
#include "commands/defrem.h"
#include "commands/tablespace.h"
#include "foreign/foreign.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"
#include "utils/json.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/walls.h"
#include "pg/convert/literal.h"
#include "pg/ddl/columns/constraints.h"
#include "pg/ddl/tables/comments.h"
#include "pg/ddl/tables/copy.h"
#include "pg/ddl/tables/grants.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/server/lists.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/options/table_options.h"
#include "pg/dml/keys/keys.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/table/binding.h"

#define BOUNDS_CHECK "bifang_move_bounds"
/* A foreign table has no replica identity, so its lake table remembers that of the heap table. */
#define IDENTITY_PROPERTY "postgresql.replica-identity"

/* ---- reading the catalog ---- */

/* The first of bifang_definition_texts, with the schemas of its names. NULL: there is none. */
static const char *
text_of(Oid relid, const char *query)
{
	const int level = bifang_literal_begin(BIFANG_LITERAL_NAMES);
	const List *texts = bifang_definition_texts(relid, query);

	bifang_literal_end(level);
	return texts != NIL ? linitial(texts) : NULL;
}

static void
run(const char *sql)
{
	const int level = bifang_literal_begin(BIFANG_LITERAL_INPUT);

	(void) bifang_spi(sql);
	bifang_literal_end(level);
}

static void
alter(const BifangReplacement *t, const char *action)
{
	run(psprintf("ALTER TABLE %s %s", bifang_qualified_name(t->relid), action));
}

/* ---- what stands in the way ---- */

/* What PostgreSQL allows above no foreign table. Each query names one such thing of the parent $1.
 */
typedef struct Obstacle
{
	const char *query;
	const char *kind;
	const char *hint;
} Obstacle;

/* It ends with a row whose query is NULL. */
static const Obstacle obstacles[] = {
	{"SELECT indexrelid::regclass FROM pg_index WHERE indrelid = $1 AND "
	 "(indisunique OR indisexclusion)",
	 "a primary key or a unique index",
	 "Drop the key of the partitioned table, and add it to each partition. A partition keeps its "
	 "own primary key in the lake."},
	{"SELECT quote_ident(conname) FROM pg_constraint WHERE conrelid = $1 AND contype = 'f'",
	 "a foreign key", "Drop the constraint, and add it to each partition that stays on the heap."},
	{"SELECT quote_ident(tgname) FROM pg_trigger WHERE tgrelid = $1 AND tgconstraint <> 0 AND NOT "
	 "tgisinternal",
	 "a constraint trigger",
	 "Drop the trigger, and add it to each partition that stays on the heap."},
	{"SELECT format('%I on %s', tgname, tgrelid::regclass) FROM pg_trigger, "
	 "pg_partition_ancestors($1) WHERE tgrelid = relid AND num_nonnulls(tgoldtable, tgnewtable) > "
	 "0",
	 "a trigger with transition tables", "Replace the trigger by one that fires for each row."},
	{0}};

static void
check_parent(const BifangReplacement *t)
{
	for (const Obstacle *o = obstacles; o->query != NULL; o++)
	{
		const char *name = text_of(t->parent, o->query);

		if (name != NULL)
			ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
							errmsg("partitioned table \"%s\" cannot have a partition in the lake",
								   get_rel_name(t->parent)),
							errdetail("PostgreSQL cannot use a foreign table below %s, such as %s.",
									  o->kind, name),
							errhint("%s", o->hint)));
	}
}

/* Other foreign tables would lose their lake table, or miss the later changes. */
static const char *
other_foreign_table(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;
	const List *others = bifang_table_is_ours(relid) && bifang_find_bound(relid, &o, &row)
							 ? list_delete_oid(bifang_bound_tables(&row), relid)
							 : NIL;

	return others == NIL
			   ? NULL
			   : psprintf("foreign table %s", bifang_qualified_name(linitial_oid(others)));
}

/* Another engine may have added a column or a member. */
void
bifang_replacement_check_values(const BifangReplacement *t)
{
	Snapshot snap = RegisterSnapshot(GetTransactionSnapshot());
	Relation rel = relation_open(t->partition, NoLock);
	BifangBinding b = {0};
	const char *why;

	bifang_table_open(t->partition, snap, CurrentMemoryContext, &b.table);
	why = bifang_binding_loss(&b, rel, snap);
	if (why != NULL)
		ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
						errmsg("cannot move partition \"%s\"", get_rel_name(t->partition)),
						errdetail_internal("%s", why),
						errhint("Declare the columns as the lake table has them, with the options "
								"out_of_range and invalid_text set to 'error'.")));
	relation_close(rel, NoLock);
	UnregisterSnapshot(snap);
}

/* The objects that depend on the partition $1. All but the partition's own parts, its indexes,
 * statistics and the parent's triggers. */
static const char dependents_sql[] =
	"SELECT pg_describe_object(classid, objid, 0) FROM pg_depend "
	"WHERE refclassid = 'pg_class'::regclass AND refobjid = $1 AND CASE classid "
	"WHEN 'pg_class'::regclass THEN NOT EXISTS "
	"(SELECT FROM pg_class c WHERE c.oid = objid AND (relkind IN ('i', 't') OR c.oid = $1)) "
	"WHEN 'pg_constraint'::regclass THEN NOT EXISTS (SELECT FROM pg_constraint c "
	"WHERE c.oid = objid AND conrelid = $1 AND contype IN ('c', 'n', 'p')) "
	"WHEN 'pg_trigger'::regclass THEN "
	"(SELECT tgparentid = 0 AND NOT tgisinternal FROM pg_trigger g WHERE g.oid = objid) "
	"ELSE classid NOT IN ('pg_attrdef'::regclass, 'pg_type'::regclass, "
	"'pg_statistic_ext'::regclass) END "
	"UNION SELECT 'unique index ' || indexrelid::regclass FROM pg_index "
	"WHERE indrelid = $1 AND indisunique AND NOT indisprimary "
	"UNION SELECT 'the deferral of constraint ' || quote_ident(conname) FROM pg_constraint "
	"WHERE conrelid = $1 AND contype = 'p' AND condeferrable "
	"UNION SELECT 'row-level security' FROM pg_class WHERE oid = $1 AND relrowsecurity ORDER BY 1";

void
bifang_replacement_check(const BifangReplacement *t)
{
	const char *lost;

	if (t->server != NULL)
		check_parent(t);
	else
		bifang_replacement_check_values(t);
	lost = text_of(t->partition, dependents_sql);
	if (lost == NULL)
		lost = other_foreign_table(t->partition);
	if (lost != NULL)
		ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
						errmsg("cannot move partition \"%s\"", get_rel_name(t->partition)),
						errdetail("The move creates a new table, which would lose %s.", lost),
						errhint("Remove it first. What is defined on the partitioned table can "
								"stay.")));
}

/* ---- building it ---- */

/* The columns of the primary key of the table $1, as a list of SQL. */
static const char key_columns_sql[] =
	"SELECT string_agg(quote_ident(attname), ', ' ORDER BY n) FROM pg_constraint, "
	"unnest(conkey) WITH ORDINALITY k (number, n), pg_attribute "
	"WHERE conrelid = $1 AND contype = 'p' AND attrelid = $1 AND attnum = number";

/* The caller's options take precedence. */
static Datum
lake_options(const BifangReplacement *t)
{
	const char *key = text_of(t->partition, key_columns_sql);
	StringInfoData json;
	BifangOptions o;

	bifang_server_options_get(get_foreign_server_oid(t->server, false), &o);
	initStringInfo(&json);
	appendStringInfoString(&json, "{\"managed\": true, \"table\": ");
	escape_json(&json, bifang_name_unused(bifang_catalog_of(&o).name,
										  bifang_name_of_relation(t->partition)));
	if (key != NULL)
	{
		appendStringInfoString(&json, ", \"primary_key\": ");
		escape_json(&json, key);
	}
	appendStringInfoChar(&json, '}');
	return DirectFunctionCall2(
		jsonb_concat, DirectFunctionCall1(jsonb_in, CStringGetDatum(json.data)), t->options);
}

static Oid
create_heap_table(const BifangReplacement *t, Oid schema, const char *name, const char *columns)
{
	const Oid tablespace = get_rel_tablespace(t->parent);

	run(psprintf("CREATE TABLE %s (%s) USING heap%s",
				 quote_qualified_identifier(get_namespace_name(schema), name), columns,
				 OidIsValid(tablespace)
					 ? psprintf(" TABLESPACE %s", quote_identifier(get_tablespace_name(tablespace)))
					 : ""));
	return get_relname_relid(name, schema);
}

/* A format for the actions that add the constraints of $1. Its argument is a condition. */
#define CONSTRAINTS_SQL                                 \
	"SELECT format('ADD CONSTRAINT %%I %%s', conname, " \
	"pg_get_constraintdef(oid)) FROM pg_constraint "    \
	"WHERE conrelid = $1 AND %s ORDER BY conname"

/* A heap table's key has its name by itself. */
static void
add_constraints(const BifangReplacement *t, const char *which)
{
	bifang_foreach (const char, name, bifang_key_names(t->partition))
		which = psprintf("%s AND conname <> %s", which, quote_literal_cstr(name));
	bifang_foreach (const char, command,
					bifang_definition_texts(t->partition, psprintf(CONSTRAINTS_SQL, which)))
		alter(t, command);
}

/* The option is for later writes. The copy would drop rows with equal keys in silence. */
static void
suspend_on_conflict(BifangReplacement *t)
{
	BifangOptions o;

	bifang_options_get(t->relid, &o);
	if (o.on_conflict == BF_CONFLICT_ERROR)
		return;
	t->on_conflict = o.on_conflict == BF_CONFLICT_UPDATE ? "update" : "ignore";
	bifang_set_table_option(t->relid, "on_conflict", "error");
}

/* The replica identity of the table $1: FULL, NOTHING, or else NULL. */
static const char replica_identity_sql[] =
	"SELECT CASE relreplident WHEN 'f' THEN 'FULL' WHEN 'n' THEN 'NOTHING' "
	"END FROM pg_class WHERE oid = $1";

static void
remember_replica_identity(const BifangReplacement *t)
{
	const char *identity = text_of(t->partition, replica_identity_sql);

	if (identity != NULL)
		(void) text_of(
			t->relid,
			psprintf("SELECT bifang.set_property($1, '" IDENTITY_PROPERTY "', '%s')", identity));
}

/* A table that has neither a remembered identity nor a key takes the parent's. */
static void
restore_replica_identity(const BifangReplacement *t)
{
	const char *identity;
	BifangTable table;

	bifang_table_open(t->partition, GetActiveSnapshot(), CurrentMemoryContext, &table);
	identity = bf_ice_property(table.ice->metadata, IDENTITY_PROPERTY);
	if (identity == NULL && table.options.primary_key == NULL)
		identity = text_of(t->parent, replica_identity_sql);
	if (identity != NULL && (strcmp(identity, "FULL") == 0 || strcmp(identity, "NOTHING") == 0))
		alter(t, psprintf("REPLICA IDENTITY %s", identity));
}

void
bifang_replacement_create(BifangReplacement *t)
{
	const Oid schema = get_rel_namespace(t->partition);
	const char *name = psprintf("bifang_move_%u", t->partition);
	Node *bounds = bifang_partition_condition(t->partition);
	Relation rel = relation_open(t->partition, NoLock);
	const char *columns = bifang_column_definitions(RelationGetDescr(rel), rel, true);

	relation_close(rel, NoLock);
	t->relid = t->server == NULL
				   ? create_heap_table(t, schema, name, columns)
				   : bifang_create_lake_table(schema, name, columns, t->server, lake_options(t));
	if (t->server != NULL)
	{
		const char *key =
			text_of(t->partition,
					"SELECT conname FROM pg_constraint WHERE conrelid = $1 AND contype = 'p'");

		if (key != NULL)
			alter(t, psprintf("ADD CONSTRAINT %s " BIFANG_KEY_CHECK(BIFANG_WORD_PRIMARY),
							  quote_identifier(key)));
		suspend_on_conflict(t);
		remember_replica_identity(t);
	}
	else
		restore_replica_identity(t);
	add_constraints(t, "contype = 'c' AND convalidated");
	alter(t, psprintf("ADD CONSTRAINT " BOUNDS_CHECK " CHECK (%s)",
					  bounds != NULL ? bifang_expression_text(t->partition, bounds) : "true"));
}

static const char *
index_name(const BifangReplacement *t, const char *label)
{
	return quote_identifier(ChooseRelationName(get_rel_name(t->partition), NULL, label,
											   get_rel_namespace(t->partition), true));
}

static void
add_primary_key(const BifangReplacement *t)
{
	const List *names = bifang_key_names(t->partition);
	const bool keeps_name =
		names != NIL &&
		!OidIsValid(get_relname_relid(linitial(names), get_rel_namespace(t->partition)));
	Relation rel = relation_open(t->partition, NoLock);
	List *columns = NIL;

	bifang_foreach_int (attnum, bifang_key_attnums(rel))
		columns = lappend(columns, get_attname(t->partition, (AttrNumber) attnum, false));
	relation_close(rel, NoLock);
	if (columns != NIL)
		alter(t, psprintf("ADD CONSTRAINT %s PRIMARY KEY (%s)",
						  keeps_name ? quote_identifier(linitial(names)) : index_name(t, "pkey"),
						  bifang_quoted_names(columns)));
}

/* For each index of the partitioned table $1, what follows the table's name in CREATE INDEX. */
static const char indexes_sql[] =
	"SELECT substr(pg_get_indexdef(indexrelid), length(format('CREATE INDEX %I ON ONLY %s ', "
	"relname, (pg_identify_object('pg_class'::regclass, $1, 0)).identity)) + 1) "
	"FROM pg_index, pg_class WHERE indrelid = $1 AND oid = indexrelid ORDER BY oid";

/* ATTACH would build the parent's indexes while it locks readers out. */
void
bifang_replacement_build_indexes(const BifangReplacement *t)
{
	add_primary_key(t);
	bifang_foreach (const char, definition, bifang_definition_texts(t->parent, indexes_sql))
		run(psprintf("CREATE INDEX %s ON %s %s", index_name(t, "idx"),
					 bifang_qualified_name(t->relid), definition));
}

/* ---- taking the place ---- */

static void
copy_comment(const BifangReplacement *t, AttrNumber from, AttrNumber to)
{
	CreateComments(t->relid, RelationRelationId, to,
				   GetComment(t->partition, RelationRelationId, from));
	CommandCounterIncrement();
}

static void
copy_privileges_and_comments(const BifangReplacement *t)
{
	Relation rel = relation_open(t->partition, NoLock);
	TupleDesc desc = CreateTupleDescCopy(RelationGetDescr(rel));

	relation_close(rel, NoLock);
	bifang_grants_replace(t->relid, bifang_grants_of(t->partition));
	copy_comment(t, 0, 0);
	for (int i = 0; i < desc->natts; i++)
	{
		const FormData_pg_attribute *att = TupleDescAttr(desc, i);

		if (!att->attisdropped)
			copy_comment(t, att->attnum, get_attnum(t->relid, NameStr(att->attname)));
	}
}

/* A managed lake table is renamed along, unless the caller has chosen its name. */
static void
take_name(const BifangReplacement *t, const char *name)
{
	const bool stays =
		t->server != NULL && bifang_owns_lake_table(t->relid) &&
		DatumGetBool(DirectFunctionCall2(jsonb_exists, t->options, CStringGetTextDatum("table")));

	if (stays)
		bifang_set_table_option(t->relid, "managed", "false");
	alter(t, psprintf("RENAME TO %s", name));
	if (stays)
		bifang_set_table_option(t->relid, "managed", "true");
}

/* Actions of ALTER TABLE for the triggers of the partition $1 whose states are their own. ATTACH
 * gives the triggers the state that they have on the parent. */
static const char trigger_states_sql[] =
	"SELECT format('%s TRIGGER %I', CASE g.tgenabled WHEN 'D' THEN 'DISABLE' WHEN 'O' THEN "
	"'ENABLE' WHEN 'A' THEN 'ENABLE ALWAYS' ELSE 'ENABLE REPLICA' END, g.tgname) "
	"FROM pg_trigger g, pg_trigger p WHERE g.tgrelid = $1 AND p.oid = g.tgparentid "
	"AND p.tgenabled <> g.tgenabled AND g.tgconstraint = 0";

void
bifang_replacement_take_place(const BifangReplacement *t)
{
	const char *name = quote_identifier(get_rel_name(t->partition));
	const char *bounds =
		text_of(t->partition, "SELECT pg_get_expr(relpartbound, oid) FROM pg_class WHERE oid = $1");
	const List *triggers = bifang_definition_texts(t->partition, trigger_states_sql);

	if (t->on_conflict != NULL)
		bifang_set_table_option(t->relid, "on_conflict", t->on_conflict);
	add_constraints(t, "contype IN ('c', 'n') AND NOT convalidated");
	copy_privileges_and_comments(t);
	if (t->server != NULL)
		bifang_comments_publish(t->relid);
	run(psprintf("DROP %s %s", t->server == NULL ? "FOREIGN TABLE" : "TABLE",
				 bifang_qualified_name(t->partition)));
	take_name(t, name);
	/* Nobody else could write the new table, and its CHECK constraint has seen every row. */
	bifang_attach_unchecked(t->relid, run,
							psprintf("ALTER TABLE %s ATTACH PARTITION %s %s",
									 bifang_qualified_name(t->parent),
									 bifang_qualified_name(t->relid), bounds));
	alter(t, "DROP CONSTRAINT " BOUNDS_CHECK);
	bifang_foreach (const char, trigger, triggers)
		alter(t, trigger);
}
