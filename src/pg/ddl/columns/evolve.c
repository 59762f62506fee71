/*
 * pg/ddl/columns/evolve.c: ALTER of a foreign table's columns changes the lake table's.
 *
 * What a column was bound to is gone from the catalog once it is dropped, and an ALTER of a parent
 * reaches tables that its text does not name. So the columns of all tables that a command may
 * change are noted when it starts, under the lock that it takes itself, and compared when it ends:
 * a column that is new, gone, or has another name, type, NOT NULL or DEFAULT changes the lake
 * table, in the same transaction. Where Iceberg has no such change, the rows are written again
 * (rewrite.h). Options of columns bind them anew and change nothing.
 *
 * Tables that are only read (a location, another server's catalog, a point in time) are left alone,
 * as are all with bifang.create_on_ddl off and those that complete a dump's CREATE.
 */
#include "postgres.h"

#include "access/relation.h"
#include "access/sysattr.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "commands/comment.h"
#include "commands/event_trigger.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "tcop/utility.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "iceberg/commit/change_list.h"
#include "pg/catalog/consumers.h"
#include "pg/catalog/key/key.h"
#include "pg/ddl/columns/constraints.h"
#include "pg/ddl/columns/feed_columns.h"
#include "pg/ddl/columns/retype.h"
#include "pg/ddl/columns/rewrite.h"
#include "pg/ddl/tables/comments.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/dml/keys/keys.h"
#include "pg/table/commit/commit.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/defaults.h"
#include "pg/ddl/tables/bind.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/redefine.h"
#include "pg/maintain/lake.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/columns/types_used.h"
#include "pg/outside/outside.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

PG_FUNCTION_INFO_V1(bifang_on_alter_columns);

/* Another name, another type, another NOT NULL and another DEFAULT. */
#define CHANGES_PER_COLUMN 4

/* Changes -------------------------------------------------------------------------------------- */

/* What a command did to one table. */
typedef struct Alteration
{
	const Node *command;
	const BifangNotedColumns *before;
	const BifangNotedColumns *now;
	BifangTable t;
	BfIceChangeList changes;
	/* By column: the change that adds it, and the field that a new one is bound to; NULL = none. */
	BfIceColumnChange **adds;
	const BfField **binds;
	List *renamed_here; /* indexes of the columns whose new names the lake table does not get */
	List *kept;			/* BfField * of dropped columns that stay in the lake table */
	bool needs_values;	/* the existing rows have yet to get the value of a new column */
} Alteration;

static bool
same_column(const BifangNotedColumn *a, const BifangNotedColumn *b)
{
	if (a->name == NULL || b->name == NULL)
		return a->name == b->name;
	return strcmp(a->name, b->name) == 0 && a->typid == b->typid && a->typmod == b->typmod &&
		   a->collation == b->collation && a->lake_type == b->lake_type &&
		   a->not_null == b->not_null && equal(a->default_expr, b->default_expr);
}

static bool
same_columns(const BifangNotedColumns *a, const BifangNotedColumns *b)
{
	if (a->n != b->n)
		return false;
	for (int i = 0; i < a->n; i++)
		if (!same_column(&a->all[i], &b->all[i]))
			return false;
	return true;
}

/* Is another column of the foreign table bound to it, that was there before? */
static bool
is_shared(const Alteration *a, const BfField *field, int except)
{
	for (int i = 0; i < a->before->n; i++)
		if (i != except && a->now->all[i].name != NULL &&
			bifang_noted_field(&a->t, &a->now->all[i]) == field)
			return true;
	return false;
}

static void
change_type(Alteration *a, const BfField *field, const BifangNotedColumn *now)
{
	const BfIceRetyping r = bifang_retyping(field, now);

	if (r.is_wider)
		bf_ice_changes_add(&a->changes, BF_ICE_COLUMN_PROMOTE, field->id)->field.type = r.to;
	else if (!r.is_same)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("column \"%s\" of lake table %s.%s is of type %s, which cannot become %s",
						bifang_shown(field->name), a->t.row.ns, a->t.row.name,
						bifang_type_text(r.from), bifang_type_text(r.to)),
				 errhint("Change the type and the option \"lake_type\" in two commands.")));
}

static void
change_not_null(Alteration *a, const BfField *field, bool not_null)
{
	if (field->required != not_null &&
		(!not_null || field->has_default || bifang_field_is_in_all_files(&a->t, field->id)))
		(void) bf_ice_changes_add(
			&a->changes, not_null ? BF_ICE_COLUMN_REQUIRE : BF_ICE_COLUMN_RELAX, field->id);
}

/* Other engines store a field's write-default where they are given no value. */
static void
change_default(Alteration *a, BfArena *arena, int i, const BfField *field)
{
	const BfIceColumnChange *promotion =
		bf_ice_changes_find(&a->changes, BF_ICE_COLUMN_PROMOTE, field->id);
	BfField wanted = *field;

	if (a->t.ice->metadata->format_version < 3)
		return;
	if (promotion != NULL && field->n_children == 0)
		wanted.type = promotion->field.type;
	wanted.write_default =
		bifang_write_default(arena, a->now->relid, (AttrNumber) (i + 1), &wanted);
	if (wanted.write_default != NULL || field->write_default != NULL)
		bf_ice_changes_add(&a->changes, BF_ICE_COLUMN_DEFAULT, field->id)->field = wanted;
}

static void
drop_column(Alteration *a, const BfField *field)
{
	if (a->t.options.alter_columns == BF_ALTER_LOCAL)
		a->kept = lappend(a->kept, unconstify(BfField *, field));
	else
		(void) bf_ice_changes_add(&a->changes, BF_ICE_COLUMN_DROP, field->id);
}

static void
compare_column(Alteration *a, BfArena *arena, int i)
{
	const BifangNotedColumn *before = &a->before->all[i];
	const BifangNotedColumn *now = &a->now->all[i];
	const BfField *field = before->name == NULL ? NULL : bifang_noted_field(&a->t, before);

	if (field == NULL || same_column(before, now))
		return;
	if (now->name == NULL)
	{
		if (!is_shared(a, field, i))
			drop_column(a, field);
		return;
	}
	if (now->lake_type != before->lake_type)
		bifang_check_lake_type(now->lake_type, field, &a->t.row);
	if (!now->named && !before->named && strcmp(before->name, now->name) != 0 &&
		strcmp(field->name, now->name) != 0)
	{
		if (a->t.options.alter_columns == BF_ALTER_LOCAL)
			a->renamed_here = lappend_int(a->renamed_here, i);
		else
			bf_ice_changes_add(&a->changes, BF_ICE_COLUMN_RENAME, field->id)->field.name =
				now->name;
	}
	if (!bifang_noted_same_type(before, now))
		change_type(a, field, now);
	if (before->not_null != now->not_null)
		change_not_null(a, field, now->not_null);
	if (!equal(before->default_expr, now->default_expr))
		change_default(a, arena, i, field);
}

/* A new column that the lake has already is bound to that. */
static void
bind_column(Alteration *a, int i, const BfField *field)
{
	const BifangNotedColumn *now = &a->now->all[i];

	if (!bifang_noted_is_literal(now) && !bifang_out_can_read(field, now->typid, now->typmod))
		ereport(
			ERROR,
			(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
			 errmsg("column \"%s\" of lake table %s.%s is of type %s, which cannot be read as "
					"%s",
					bifang_shown(field->name), a->t.row.ns, a->t.row.name,
					bifang_type_text(field->type), bifang_pg_type_text(now->typid, now->typmod))));
	bifang_check_lake_type(now->lake_type, field, &a->t.row);
	Assert(i >= a->before->n && a->adds[i] == NULL);
	if (now->not_null)
		change_not_null(a, field, true);
	a->binds[i] = field;
}

static void
add_column(Alteration *a, int i)
{
	const BifangNotedColumn *now = &a->now->all[i];
	const BfField *field = now->name == NULL ? NULL : bifang_noted_field(&a->t, now);
	BfIceColumnChange *change;

	if (now->name == NULL)
		return;
	if (field != NULL && !bf_ice_changes_free_name(&a->changes, field->id))
	{
		bind_column(a, i, field);
		return;
	}
	if (now->field_id > 0)
		ereport(ERROR, (errcode(ERRCODE_FDW_COLUMN_NAME_NOT_FOUND),
						errmsg("lake table %s.%s has no column with field id %d", a->t.row.ns,
							   a->t.row.name, now->field_id)));
	change = bf_ice_changes_add(&a->changes, BF_ICE_COLUMN_ADD, 0);
	change->field.name = now->name;
	bifang_type_stored_as(now->lake_type, now->typid, now->typmod, now->n_dims, &change->field);
	bifang_tell_of_decimal_as_text(&change->field, now->typid, now->lake_type);
	change->field.required = now->not_null;
	a->adds[i] = change;
}

/* Rows ----------------------------------------------------------------------------------------- */

static void
refuse_nulls(const Alteration *a, const char *column)
{
	ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION),
					errmsg("column \"%s\" of lake table %s.%s contains null values", column,
						   a->t.row.ns, a->t.row.name)));
}

static bool
is_domain(Oid typid)
{
	return get_typtype(typid) == TYPTYPE_DOMAIN;
}

/* Older rows have the default, or NULL. */
static void
check_added(Alteration *a, BfArena *arena, int i, const char *column)
{
	const BifangNotedColumn *now = &a->now->all[i];
	BfField *field = &a->adds[i]->field;
	const bool needs_values =
		!bifang_default_of_column(arena, (const AlterTableStmt *) a->command, a->now->relid,
								  (AttrNumber) (i + 1), a->t.ice->metadata, field);

	/* A consumer would not notice that its rows have changed, unless they are written again. */
	if (field->has_default && bifang_consumers(a->t.row.id, NULL) != NIL &&
		bifang_has_any_row(a->now->relid))
		a->needs_values = true;
	field->required =
		field->required && (field->has_default || bifang_field_is_in_all_files(&a->t, 0));
	if (field->has_default || (!needs_values && !now->not_null && !is_domain(now->typid)) ||
		!bifang_has_any_row(a->now->relid))
		return;
	if (needs_values)
		a->needs_values = true;
	else if (now->not_null)
		refuse_nulls(a, column);
	else
		domain_check((Datum) 0, true, now->typid, NULL, NULL);
}

/* Has it another type, which may not hold what the rows have? A wider one of the lake does, unless
 * a domain has its say. */
static bool
is_redeclared(const Alteration *a, int i)
{
	const BifangNotedColumn *before = &a->before->all[i];
	const BifangNotedColumn *now = &a->now->all[i];
	const BfField *field = bifang_noted_field(&a->t, now);

	if (field != NULL && bf_ice_changes_find(&a->changes, BF_ICE_COLUMN_PROMOTE, field->id) != NULL)
		return is_domain(now->typid) || is_domain(get_element_type(now->typid));
	return field != NULL && !bifang_noted_same_type(before, now);
}

/* A new type has had its rewrite, so this concerns a change of the option lake_type. */
static void
check_cast(const Alteration *a, int i, const char *column)
{
	const char *why = bifang_retype_obstacle(&a->t, &a->before->all[i], &a->now->all[i]);

	if (why != NULL && bifang_has_any_row(a->now->relid))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot change the type of column \"%s\" without writing its rows again",
						column),
				 errdetail("%s", why),
				 errhint("Add a column, fill it by UPDATE, and drop the old one.")));
}

static void
check_key_type(const Alteration *a, int i)
{
	const BfField *field = bifang_noted_field(&a->t, &a->before->all[i]);
	Relation rel;

	if (!bifang_key_has_field(a->t.row.id, field))
		return;
	rel = relation_open(a->now->relid, NoLock);
	bifang_keys_check_column(rel, (AttrNumber) (i + 1), field);
	relation_close(rel, NoLock);
}

static void
check_rows(Alteration *a, BfArena *arena)
{
	Oid relid = a->now->relid;

	for (int i = 0; i < a->now->n; i++)
	{
		const char *column = get_attname(relid, (AttrNumber) (i + 1), true);
		bool old = i < a->before->n;
		bool redeclared = a->now->all[i].name != NULL && old && is_redeclared(a, i);
		bool no_nulls = a->now->all[i].not_null && !(old && a->before->all[i].not_null);

		if (a->now->all[i].name == NULL)
			continue;
		if (redeclared)
			check_cast(a, i, column);
		if (redeclared || (old && a->before->all[i].collation != a->now->all[i].collation))
			check_key_type(a, i);
		if (a->adds[i] != NULL)
			check_added(a, arena, i, column);
		/* The planner takes the table's word for NOT NULL by now, so IS NULL would find nothing. A
		 * value that the new type can't hold is the scan's error. */
		else if ((no_nulls || (redeclared && a->now->all[i].typid != TEXTOID)) &&
				 bifang_has_row(relid, psprintf(BIFANG_MORE_NULLS_SQL, quote_identifier(column),
												no_nulls ? 0 : 1)))
			refuse_nulls(a, column);
	}
}

/* The lake table ------------------------------------------------------------------------------- */

static bool
requires_more(const BifangNotedColumns *before, const BifangNotedColumns *now)
{
	for (int i = 0; i < now->n; i++)
		if (now->all[i].not_null && (i >= before->n || !before->all[i].not_null))
			return true;
	return false;
}

/* A column that was renamed here alone keeps its place in the lake by an option. */
static void
finish_local(const Alteration *a)
{
	bifang_foreach_int (i, a->renamed_here)
		bifang_add_column_option(a->now->relid, (AttrNumber) (i + 1), "column_name",
								 bifang_shown(bifang_noted_field(&a->t, &a->before->all[i])->name));
	bifang_foreach (const BfField, kept, a->kept)
		ereport(NOTICE,
				(errmsg("column \"%s\" stays in lake table %s.%s", bifang_shown(kept->name),
						a->t.row.ns, a->t.row.name),
				 errhint("With the option alter_columns 'lake', DROP COLUMN drops it there too.")));
}

/* What the command did is told, and new columns keep the ids that they are bound to. */
static void
finish(const Alteration *a)
{
	finish_local(a);
	for (int i = a->before->n; i < a->now->n; i++)
	{
		int32 id = a->adds[i] != NULL ? a->adds[i]->id : a->binds[i] != NULL ? a->binds[i]->id : 0;

		if (id > 0 && a->now->all[i].field_id == 0)
			bifang_add_column_option(a->now->relid, (AttrNumber) (i + 1), "field_id",
									 psprintf("%d", id));
		if (a->binds[i] != NULL && a->binds[i]->doc != NULL)
			CreateComments(a->now->relid, RelationRelationId, i + 1,
						   bifang_from_utf8(a->binds[i]->doc));
		if (a->binds[i] != NULL)
			ereport(NOTICE, (errmsg("column \"%s\" already exists in lake table %s.%s and is used",
									bifang_shown(a->binds[i]->name), a->t.row.ns, a->t.row.name)));
	}
	if (a->changes.n > 0)
		ereport(NOTICE,
				(errmsg("columns of lake table %s.%s are changed", a->t.row.ns, a->t.row.name)));
	CommandCounterIncrement();
}

/* What a table can't be asked for says the table's name, not its file's. */
static void
report_change(const Alteration *a, BfError *err)
{
	if (err->code == BF_ERR_UNSUPPORTED || err->code == BF_ERR_VALUE)
	{
		err->object[0] = '\0';
		(void) bf_error_object(err, bifang_to_utf8(psprintf("%s.%s", a->t.row.ns, a->t.row.name)));
	}
	bifang_report(err);
}

/* The foreign table's columns are the newest in any transaction, so the lake table's must be. */
static void
check_newest(const BifangTable *t, Oid relid)
{
	BifangTable newest;

	bifang_open_newest(relid, &newest);
	if (newest.ice->schema->schema_id != t->ice->schema->schema_id)
		ereport(ERROR,
				(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
				 errmsg("columns of lake table %s.%s have changed since this transaction began",
						t->row.ns, t->row.name),
				 errhint("Run the transaction again.")));
}

static void
prepare_columns(void *arg, BifangUpdate *update)
{
	Alteration *a = arg;
	const BifangNotedColumns *before = a->before;
	const BifangNotedColumns *now = a->now;
	BfArena *arena = bifang_arena(CurrentMemoryContext, "columns", BIFANG_ARENA_MAX_METADATA);
	Size n = (Size) Max(now->n, 1);
	const char *metadata_path;
	BfError err = {0};

	*a = (Alteration){.command = a->command, .before = before, .now = now};
	bifang_commit_open(now->relid, &a->t);
	if (IsolationUsesXactSnapshot())
		check_newest(&a->t, now->relid);
	a->changes.n_max = CHANGES_PER_COLUMN * (int32) n;
	a->changes.all = bf_arena_alloc_array(arena, (Size) a->changes.n_max, sizeof *a->changes.all);
	if (a->changes.all == NULL)
		BIFANG_CHECK(bf_arena_fail(arena, 0, &err), &err);
	a->adds = palloc0(sizeof(void *) * n);
	a->binds = palloc0(sizeof(void *) * n);
	Assert(before->n <= now->n);
	for (int i = 0; i < before->n; i++)
		compare_column(a, arena, i);
	for (int i = before->n; i < now->n; i++)
		add_column(a, i);
	check_rows(a, arena);
	if (a->changes.n == 0)
		return;
	if (bf_ice_change_columns(arena, a->t.ice, a->changes.all, a->changes.n, &metadata_path,
							  &err) != BF_OK)
		report_change(a, &err);
	bifang_commit_propose(update, &a->t, metadata_path);
}

static void
change_columns(const Node *command, const BifangNotedColumns *before, Alteration *a)
{
	const BifangNotedColumns *now = bifang_columns_now(before->relid);

	*a = (Alteration){.command = command, .before = before, .now = now};
	if (same_columns(before, now) || !bifang_columns_reach_lake(before->relid))
		return;
	/* Nobody may be writing NULLs to what is to have none. */
	if (requires_more(before, now))
	{
		BifangLakeTable row;
		BifangOptions o;

		bifang_options_get(before->relid, &o);
		bifang_table_lock(&o, BIFANG_TABLE_DROP, &row);
	}
	(void) bifang_table_begin_work(before->relid, "ALTER FOREIGN TABLE");
	bifang_open_newest(before->relid, &a->t);
	bifang_refuse_running_insert(&a->t.row);
	bifang_outside_follow_table(before->relid);
	(void) bifang_commit_run(&(BifangCommitter){.prepare = prepare_columns,
												.arg = a,
												.purpose = " to change its columns",
												.keeps_memory = true});
	finish(a);
	for (int i = 0; i < now->n; i++)
		if (now->all[i].name != NULL &&
			(i >= before->n || !bifang_noted_same_type(&before->all[i], &now->all[i])))
			bifang_record_declared_type(now->relid, (AttrNumber) (i + 1));
	bifang_layout_renew_options(before->relid);
}

/* What a command's rewrite has to compute. The lists of columns have AttrNumber. */
typedef struct NewValues
{
	List *added;
	List *defaults; /* a TargetEntry for each of those that is not generated */
	List *generated;
} NewValues;

/* `a` tells which new columns are bound to a field that exists; NULL: none is. */
static NewValues
new_values(const AlterTableStmt *stmt, const BifangNotedColumns *before, const Alteration *a)
{
	const BifangNotedColumns *now = bifang_columns_now(before->relid);
	NewValues v = {0};

	for (int i = before->n; i < now->n; i++)
	{
		const AttrNumber attnum = (AttrNumber) (i + 1);

		if (now->all[i].name == NULL || (a != NULL && a->binds[i] != NULL))
			continue;
		v.added = lappend_int(v.added, attnum);
		if (get_attgenerated(now->relid, attnum) != '\0')
			v.generated = lappend_int(v.generated, attnum);
		else
			v.defaults =
				lappend(v.defaults, makeTargetEntry(bifang_added_value(stmt, now->relid, attnum),
													attnum, NULL, false));
	}
	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
		if (cmd->name != NULL && bifang_sets_expression(cmd->subtype))
			v.generated = lappend_int(v.generated, get_attnum(now->relid, cmd->name));
	return v;
}

static bool
sets_expression(const Node *command)
{
	bifang_foreach (const AlterTableCmd, cmd,
					IsA(command, AlterTableStmt) ? ((const AlterTableStmt *) command)->cmds : NIL)
		if (bifang_sets_expression(cmd->subtype))
			return true;
	return false;
}

/* A key's fields are required, so older files must not lack them. */
static bool
key_needs_rewrite(const Node *command, Oid relid)
{
	const DefElem *key = bifang_option_in(bifang_altered_options(command), "primary_key");
	BifangTable t;

	if (key == NULL || key->arg == NULL || !bifang_columns_reach_lake(relid))
		return false;
	bifang_open_newest(relid, &t);
	bifang_foreach (const char, name,
					bifang_options_outside(&t.options) ? NIL
													   : bifang_spelled_names(strVal(key->arg)))
	{
		const BfField *field = bifang_noted_field(&t, &(BifangNotedColumn){bifang_to_utf8(name)});

		if (field != NULL && !field->required && !field->has_default &&
			!bifang_field_is_in_all_files(&t, field->id))
			return true;
	}
	return false;
}

/* Values that have stayed may violate a check under their new type or collation. */
static void
validate_retyped(const BifangNotedColumns *before, const BifangNotedColumns *now)
{
	Bitmapset *columns = NULL;

	for (int i = 0; i < before->n; i++)
		if (!bifang_noted_same_type(&before->all[i], &now->all[i]) ||
			before->all[i].collation != now->all[i].collation)
			columns = bms_add_member(columns, i + 1 - FirstLowInvalidHeapAttributeNumber);
	if (columns != NULL)
		bifang_validate_checks(now->relid, columns);
}

/* New values are computed while the table still has its rows, which a default may read. */
static void
change_table(const Node *command, BifangNotedColumns *before)
{
	const AlterTableStmt *stmt = (const AlterTableStmt *) command;
	BifangRewrite *rewrite = before->rewrite;
	BifangReplaced replaced = {0};
	NewValues v = {0};
	List *respelled;
	Alteration a;

	if (IsA(command, AlterTableStmt))
		bifang_feed_columns_follow(stmt, before->relid, before->n);
	if (rewrite != NULL)
	{
		v = new_values(stmt, before, NULL);
		if (v.added != NIL)
			bifang_rewrite_extend(rewrite, v.defaults);
		bifang_rewrite_empty(rewrite);
		replaced = bifang_retype_fields(before);
	}
	change_columns(command, before, &a);
	bifang_foreach_int (attnum, v.added)
		if (a.binds[attnum - 1] != NULL)
			ereport(ERROR,
					(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					 errmsg("column \"%s\" exists in the lake table, and would lose its values",
							get_attname(before->relid, (AttrNumber) attnum, false)),
					 errhint("Add it in a command of its own.")));
	respelled = rewrite == NULL ? bifang_retype_respellings(before, a.now) : NIL;
	if (rewrite == NULL &&
		(a.needs_values || respelled != NIL || key_needs_rewrite(command, before->relid) ||
		 (sets_expression(command) && bifang_columns_reach_lake(before->relid) &&
		  bifang_has_any_row(before->relid))))
	{
		v = new_values(stmt, before, &a);
		rewrite =
			bifang_rewrite_begin(stmt, before->relid, list_concat(respelled, v.defaults), v.added);
		bifang_rewrite_empty(rewrite);
	}
	if (rewrite != NULL)
		bifang_rewrite_end(rewrite, v.generated);
	bifang_retype_end(before->relid, &replaced);
	if (before->rewrite != NULL)
		bifang_comments_publish(before->relid);
	if (before->rewrite == NULL && a.binds != NULL)
		validate_retyped(before, a.now);
}

/* Some of the table's options change the lake table, too. They may name the command's new columns.
 */
static void
follow_options(const EventTriggerData *trigger)
{
	List *options = bifang_altered_options(trigger->parsetree);

	bifang_foreach_oid (
		table, options != NIL ? bifang_tables_of_event(CreateCommandTag(trigger->parsetree)) : NIL)
		bifang_layout_altered(table, options);
}

Datum
bifang_on_alter_columns(PG_FUNCTION_ARGS)
{
	const EventTriggerData *trigger;
	bool follows;

	bifang_check_event(fcinfo, "bifang.on_alter_columns()");
	trigger = (const EventTriggerData *) fcinfo->context;
	if (IsBinaryUpgrade)
		PG_RETURN_NULL();
	follows = bifang_create_on_ddl;
	if (strcmp(trigger->event, "ddl_command_start") == 0)
	{
		if (follows)
			bifang_check_types_used(trigger->parsetree, bifang_columns_reach_lake);
		bifang_retype_begin(trigger->parsetree,
							follows ? bifang_columns_note(trigger->parsetree) : NIL);
	}
	else if (follows)
	{
		bifang_foreach (BifangNotedColumns, before, bifang_columns_before(trigger->parsetree))
			change_table(trigger->parsetree, before);
		follow_options(trigger);
	}
	PG_RETURN_NULL();
}
