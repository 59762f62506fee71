/*
 * pg/ingest/mirror/target.c: see target.h.
 */
#include "pg/ingest/mirror/target.h"

#include "access/table.h"
#include "access/transam.h"
#include "access/xact.h"
#include "catalog/dependency.h"
#include "catalog/pg_class.h"
#include "commands/defrem.h"
#include "commands/event_trigger.h"
#include "commands/tablecmds.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "parser/parser.h"
#include "storage/lmgr.h"
#include "storage/lock.h"
#include "tcop/utility.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/ruleutils.h"
#include "utils/timestamp.h"

#include "pg/catalog/feeds.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/sql.h"
#include "pg/convert/declared.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"

#define QUEUE_MS 100
#define PAUSE_MS_MAX 1000
#define LOOK_MS 5

/* ---- locks ---- */

typedef struct Locking
{
	const List *relids;
	LOCKMODE mode;
} Locking;

static void
lock_all(const Locking *l)
{
	bifang_foreach_oid (relid, l->relids)
		LockRelationOid(relid, l->mode);
}

static void
queue_briefly(void *arg)
{
	bifang_capture_set("lock_timeout", psprintf("%d", QUEUE_MS));
	lock_all(arg);
}

void
bifang_target_lock(const BifangRun *r, const List *relids, LOCKMODE mode)
{
	const TimestampTz began = GetCurrentTimestamp();
	Locking l = {relids, mode};

	if (r->runner == BIFANG_RUNNER_CALLER)
	{
		lock_all(&l);
		return;
	}
	if (list_length(relids) == 1 && ConditionalLockRelationOid(linitial_oid(relids), mode))
		return;
	for (int pause_ms = QUEUE_MS / 2;; pause_ms = Min(2 * pause_ms, PAUSE_MS_MAX))
	{
		ErrorData *error = bifang_attempt(queue_briefly, &l);

		if (error == NULL)
			return;
		if (r->patience_ms >= 0 &&
			TimestampDifferenceExceeds(began, GetCurrentTimestamp(), r->patience_ms))
			ReThrowError(error);
		bifang_upstream_give_way(r->upstream);
		bifang_mirror_pause(pause_ms);
	}
}

void
bifang_target_await_users(const BifangRun *r, Oid relid)
{
	const TimestampTz began = GetCurrentTimestamp();
	LOCKTAG tag;

	SET_LOCKTAG_RELATION(tag, MyDatabaseId, relid);
	for (const VirtualTransactionId *user = GetLockConflicts(&tag, AccessExclusiveLock, NULL);
		 VirtualTransactionIdIsValid(*user); user++)
		for (; !VirtualXactLock(*user, false); bifang_mirror_pause(LOOK_MS))
			if (TimestampDifferenceExceeds(began, GetCurrentTimestamp(), r->patience_ms))
				ereport(ERROR,
						(errcode(ERRCODE_LOCK_NOT_AVAILABLE),
						 errmsg("mirror \"%s\" cannot be altered while a transaction uses it",
								get_rel_name(relid))));
}

/* ---- statements ---- */

static char *
type_sql(BifangColumnType type, const char *options)
{
	char *sql = psprintf("%s%s", bifang_type_sql(type.typid, type.typmod, type.n_dims), options);

	return OidIsValid(type.collation)
			   ? psprintf("%s COLLATE %s", sql, generate_collation_name(type.collation))
			   : sql;
}

static char *
column_sql(const BifangPlannedColumn *c)
{
	const char *options = c->type.is_literal ? " OPTIONS (lake_type 'literal')"
						  : c->is_variant	 ? " OPTIONS (lake_type 'variant')"
											 : "";

	return psprintf("%s %s", quote_identifier(c->name), type_sql(c->type, options));
}

static void
alter(Oid relid, const char *action)
{
	(void) bifang_capture_execute(
		psprintf("ALTER FOREIGN TABLE %s %s", bifang_qualified_name(relid), action));
}

/* Statements change only the foreign table until the level that it returns ends. */
static int
leave_lake_alone(void)
{
	const int level = NewGUCNestLevel();

	bifang_capture_set("bifang.create_on_ddl", "off");
	return level;
}

static Oid
create(const BifangPlan *p, Oid schema, const char *name, Oid server, const List *options)
{
	StringInfoData columns;
	StringInfoData clause;

	initStringInfo(&columns);
	initStringInfo(&clause);
	bifang_foreach (const BifangPlannedColumn, c, p->columns)
		if (!c->is_dropped && !c->is_computed)
			appendStringInfo(&columns, "%s%s", columns.len > 0 ? ", " : "", column_sql(c));
	bifang_foreach_node (DefElem, option, options)
		appendStringInfo(&clause, "%s%s %s", clause.len > 0 ? ", " : " OPTIONS (",
						 quote_identifier(option->defname),
						 quote_literal_cstr(defGetString(option)));
	(void) bifang_capture_execute(
		psprintf("CREATE FOREIGN TABLE %s (%s) SERVER %s%s%s",
				 quote_qualified_identifier(get_namespace_name(schema), name), columns.data,
				 quote_identifier(GetForeignServer(server)->servername), clause.data,
				 clause.len > 0 ? ")" : ""));
	return get_relname_relid(name, schema);
}

static void
set_targets(const BifangPlan *p, Oid relid)
{
	bifang_foreach (BifangPlannedColumn, c, p->columns)
	{
		c->lake.attnum =
			(AttrNumber) (c->is_dropped ? InvalidAttrNumber : get_attnum(relid, c->name));
		if (c->source != NULL)
			c->source->target = c->lake.attnum;
	}
}

Oid
bifang_target_create(BifangPlan *p, Oid schema, const char *name, Oid server, List *options)
{
	Oid relid;

	bifang_enum_make_room(schema, name);
	if (p->key != NIL)
		options = lappend(options, bifang_option_change("primary_key", bifang_plan_key(p)));
	relid = create(p, schema, name, server, options);
	set_targets(p, relid);
	return relid;
}

void
bifang_target_find_fields(BifangPlan *p, Oid relid)
{
	p->fields = NIL;
	for (int i = 0; i < p->shape->n_columns; i++)
	{
		const AttrNumber target = p->shape->columns[i].target;

		p->fields = lappend_int(p->fields, target > 0 ? bifang_field_of_column(relid, target) : 0);
	}
}

/* ---- altering ---- */

static bool
is_renamed(const BifangPlannedColumn *c)
{
	return c->attnum != 0 && !c->is_dropped && strcmp(c->name, c->old_name) != 0;
}

/* A query locks a view before its tables. */
static List *
lock_with_views(const BifangRun *r, const BifangPlan *p, Oid relid)
{
	List *views = NIL;
	List *all = list_make1_oid(relid);

	bifang_foreach (const BifangPlannedColumn, column, p->columns)
		if (column->is_retyped && views == NIL)
			views = bifang_views_on(relid);
	bifang_foreach_oid (view, views)
		all = lcons_oid(view, all);
	bifang_target_lock(r, all, AccessExclusiveLock);
	return views;
}

static void
rename_column(Oid relid, AttrNumber attnum, const char *name)
{
	alter(relid,
		  psprintf("RENAME COLUMN %s TO %s", quote_identifier(get_attname(relid, attnum, false)),
				   quote_identifier(name)));
}

static void
hint_at_dependents(void *arg)
{
	if (geterrcode() == ERRCODE_FEATURE_NOT_SUPPORTED)
		errhint("Drop what depends on the mirror's column, and create it again when the mirror "
				"follows.");
}

/* Any role's DROP DOMAIN leads here, in its own session. So the statement goes straight to the
 * server's routine, and no event trigger runs with the rights of the mirror's owner. */
static void
alter_without_events(Oid relid, const char *action)
{
	const char *sql = psprintf("ALTER FOREIGN TABLE %s %s", bifang_qualified_name(relid), action);
	Node *stmt = linitial_node(RawStmt, raw_parser(sql, RAW_PARSE_DEFAULT))->stmt;
	PlannedStmt planned = {T_PlannedStmt, .commandType = CMD_UTILITY, .utilityStmt = stmt};
	AlterTableUtilityContext context = {.pstmt = &planned, .queryString = sql, .relid = relid};

	EventTriggerInhibitCommandCollection();
	PG_TRY();
	{
		AlterTable((AlterTableStmt *) stmt, AccessExclusiveLock, &context);
	}
	PG_FINALLY();
	{
		EventTriggerUndoInhibitCommandCollection();
	}
	PG_END_TRY();
	CommandCounterIncrement();
}

static void
set_lake_type(Oid relid, AttrNumber attnum, const char *lake_type)
{
	bifang_add_column_option(relid, attnum, "lake_type", lake_type);
	CommandCounterIncrement();
}

static void
retype_column(Oid relid, const BifangPlannedColumn *c)
{
	BifangColumnOptions had;

	bifang_column_options_get(relid, c->attnum, &had);
	if (had.lake_type != BF_LAKE_TYPE_USUAL)
		set_lake_type(relid, c->attnum, NULL);
	alter_without_events(relid, psprintf("ALTER COLUMN %s TYPE %s", quote_identifier(c->name),
										 type_sql(c->type, "")));
	if (c->type.is_literal)
		set_lake_type(relid, c->attnum, "literal");
}

/* Several columns may have swapped their names. The text of a view fits only the columns and names
 * that the table has when it is written, so those change first. */
static void
alter_foreign_table(const BifangPlan *p, Oid relid, const List *views)
{
	const int level = leave_lake_alone();
	ErrorContextCallback context = {error_context_stack, hint_at_dependents};
	const List *definitions;
	List *retyped = NIL;

	bifang_foreach (const BifangPlannedColumn, c, p->columns)
	{
		if (c->is_dropped)
			alter(relid, psprintf("DROP COLUMN %s", quote_identifier(c->old_name)));
		else if (is_renamed(c))
			rename_column(relid, c->attnum, psprintf("bifang_renamed_%d", c->attnum));
	}
	bifang_foreach (const BifangPlannedColumn, column, p->columns)
		if (is_renamed(column))
			rename_column(relid, column->attnum, column->name);
	bifang_foreach (const BifangPlannedColumn, c, p->columns)
		if (c->attnum == 0)
			alter(relid, psprintf("ADD COLUMN %s", column_sql(c)));
	definitions = bifang_views_detach(views);
	error_context_stack = &context;
	bifang_foreach (const BifangPlannedColumn, c, p->columns)
		if (c->is_retyped)
		{
			retyped =
				lappend_oid(lappend_oid(retyped, get_atttype(relid, c->attnum)), c->type.typid);
			retype_column(relid, c);
		}
	error_context_stack = context.previous;
	bifang_views_attach(relid, views, definitions, retyped, p);
	AtEOXact_GUC(true, level);
}

/* The input function of any other type may run the checks of another role's domain. */
static bool
reads_as_base_type(const BifangPlannedColumn *c)
{
	return getBaseType(c->type.typid) < FirstGenbkiObjectId || type_is_enum(c->type.typid);
}

/* This must be called before the foreign table is altered. */
static BifangRedefinition
redefinition_of(const BifangPlan *p, Oid relid)
{
	BifangRedefinition r = {.is_empty = p->needs_empty, .key = bifang_plan_key(p)};

	bifang_foreach (BifangPlannedColumn, c, p->columns)
	{
		c->lake = (BifangRedefined){
			.field_id = c->attnum != 0 ? bifang_field_of_column(relid, c->attnum) : 0,
			.is_renamed = is_renamed(c),
			.is_retyped = c->is_retyped,
			.initial = p->needs_copy || !reads_as_base_type(c) ? NULL : c->initial};
		if (c->is_dropped)
			r.dropped = lappend_int(r.dropped, c->lake.field_id);
		else if (!c->is_computed)
			r.columns = lappend(r.columns, &c->lake);
	}
	return r;
}

/* An initial value that the lake table takes as a default need not be written. */
static void
redefine(const BifangPlan *p, const BifangRedefinition *change)
{
	bifang_redefine(change);
	bifang_foreach (BifangPlannedColumn, c, p->columns)
		if (reads_as_base_type(c))
			c->initial = c->lake.initial;
}

void
bifang_target_rename(Oid relid, const char *name)
{
	bifang_enum_make_room(get_rel_namespace(relid), name);
	alter(relid, psprintf("RENAME TO %s", quote_identifier(name)));
}

static void
rename_table(const BifangRun *r, const BifangPlan *p, Oid relid)
{
	if (p->name == NULL)
		return;
	bifang_target_lock(r, list_make1_oid(relid), AccessExclusiveLock);
	bifang_target_rename(relid, p->name);
}

void
bifang_target_alter(const BifangRun *r, BifangPlan *p, Oid relid)
{
	if (p->alters)
	{
		const List *views = lock_with_views(r, p, relid);
		BifangRedefinition change = redefinition_of(p, relid);

		alter_foreign_table(p, relid, views);
		set_targets(p, relid);
		change.relid = relid;
		redefine(p, &change);
	}
	set_targets(p, relid);
	rename_table(r, p, relid);
}

/* ---- shadow tables ---- */

static bool
has_privilege(PGFunction check, Oid object, const char *privilege)
{
	return DatumGetBool(
		DirectFunctionCall2(check, ObjectIdGetDatum(object), CStringGetTextDatum(privilege)));
}

bool
bifang_shadow_is_possible(Oid relid, bool needs_checks)
{
	Relation rel = table_open(relid, NoLock);
	const TupleConstr *constraints = RelationGetDescr(rel)->constr;
	const bool is_plain = constraints == NULL || (!constraints->has_generated_stored &&
												  !(needs_checks && constraints->num_check > 0));

	table_close(rel, NoLock);
	return is_plain && has_privilege(has_schema_privilege_id, get_rel_namespace(relid), "CREATE") &&
		   has_privilege(has_server_privilege_id, GetForeignTable(relid)->serverid, "USAGE");
}

Oid
bifang_shadow_begin(BifangPlan *p, Oid relid)
{
	const ForeignTable *table = GetForeignTable(relid);
	BifangRedefinition change = redefinition_of(p, relid);
	const int level = leave_lake_alone();
	List *options = NIL;

	bifang_foreach_node (DefElem, option, table->options)
		if (strcmp(option->defname, "managed") != 0)
			options = lappend(options, option);
	change.relid = create(p, get_rel_namespace(relid), psprintf("bifang_twin_%u", relid),
						  table->serverid, options);
	AtEOXact_GUC(true, level);
	bifang_writer_stand_in(change.relid);
	set_targets(p, change.relid);
	redefine(p, &change);
	return change.relid;
}

void
bifang_shadow_end(const BifangRun *r, BifangPlan *p, Oid relid, Oid shadow)
{
	const List *views = lock_with_views(r, p, relid);

	bifang_writer_stand_in(InvalidOid);
	performDeletion(&(ObjectAddress){RelationRelationId, shadow}, DROP_RESTRICT,
					PERFORM_DELETION_INTERNAL);
	alter_foreign_table(p, relid, views);
	set_targets(p, relid);
	bifang_foreach (const BifangPlannedColumn, c, p->columns)
		if (!c->is_dropped && !c->is_computed)
			bifang_bind_field(relid, c->lake.attnum, c->lake.field_id);
	bifang_redefine_options(relid, bifang_plan_key(p));
	rename_table(r, p, relid);
}

/* ---- options and rows ---- */

List *
bifang_set_options(const BifangMirrorSet *set)
{
	Jsonb *json = DatumGetJsonbP(set->asked.options);
	JsonbIterator *each = JsonbIteratorInit(&json->root);
	List *options = NIL;
	JsonbValue v;

	for (JsonbIteratorToken token; (token = JsonbIteratorNext(&each, &v, true)) != WJB_DONE;)
		if (token == WJB_KEY)
		{
			const char *name = pnstrdup(v.val.string.val, (Size) v.val.string.len);
			const char *value = bifang_shape_member(json, name);

			if (value != NULL)
				options = lappend(options, bifang_option_change(name, value));
		}
	return options;
}

void
bifang_target_set_options(Oid relid, const List *options)
{
	bifang_foreach (DefElem, wanted, options)
	{
		const char *name = quote_identifier(wanted->defname);
		const char *value = bifang_table_option(relid, wanted->defname);

		/* Another namespace would name another lake table. */
		if (strcmp(wanted->defname, "namespace") == 0)
			continue;
		if (wanted->arg == NULL && value != NULL)
			alter(relid, psprintf("OPTIONS (DROP %s)", name));
		else if (wanted->arg != NULL && (value == NULL || strcmp(value, defGetString(wanted)) != 0))
			alter(relid, psprintf("OPTIONS (%s %s %s)", value != NULL ? "SET" : "ADD", name,
								  quote_literal_cstr(defGetString(wanted))));
	}
}

void
bifang_target_check_idle(Oid relid)
{
	BifangOptions o;

	if (bifang_feeds_of(relid, true) != NIL)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
						errmsg("\"%s\" is fed by a topic, and cannot be a mirror too",
							   get_rel_name(relid))));
	bifang_options_get(relid, &o);
	if (o.retention != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_IN_USE),
				 errmsg("\"%s\" has a retention, and cannot be a mirror too", get_rel_name(relid)),
				 errhint("Drop its option \"retention\".")));
}
