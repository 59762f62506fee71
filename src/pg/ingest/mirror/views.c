/*
 * pg/ingest/mirror/views.c: the views of a mirror outlive a change of its columns' types.
 *
 * They are parsed again in place, so they keep their OIDs, privileges, options and comments.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/htup_details.h"
#include "access/relation.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/dependency.h"
#include "catalog/indexing.h"
#include "catalog/pg_collation.h"
#include "catalog/pg_constraint.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_rewrite.h"
#include "catalog/pg_type.h"
#include "commands/tablecmds.h"
#include "commands/view.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "parser/analyze.h"
#include "parser/parse_type.h"
#include "parser/parser.h"
#include "rewrite/rewriteHandler.h"
#include "rewrite/rewriteSupport.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/regproc.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/ingest/mirror/faults.h"
#include "pg/server/attempt.h"
#include "pg/server/cache.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/server/walkers.h"

/* FormData_pg_depend * of what needs the column; 0: the table or any of its columns. */
static List *
dependents_of(Oid relid, AttrNumber attnum)
{
	List *found = NIL;

	bifang_foreach (FormData_pg_depend, d, bifang_system_dependents(RelationRelationId, relid))
		if ((attnum == 0 || d->refobjsubid == attnum) && d->deptype == DEPENDENCY_NORMAL &&
			d->classid != ConstraintRelationId)
			found = lappend(found, d);
	return found;
}

bool
bifang_column_is_used(Oid relid, AttrNumber attnum)
{
	return dependents_of(relid, attnum) != NIL;
}

List *
bifang_views_using(Oid relid, AttrNumber attnum)
{
	List *views = NIL;

	bifang_foreach (const FormData_pg_depend, d, dependents_of(relid, attnum))
		bifang_foreach (const FormData_pg_rewrite, r,
						d->classid == RewriteRelationId
							? bifang_system_rows(RewriteRelationId, RewriteOidIndexId,
												 Anum_pg_rewrite_oid, d->objid)
							: NIL)
			if (strcmp(NameStr(r->rulename), ViewSelectRuleName) == 0)
				views = list_append_unique_oid(views, r->ev_class);
	return views;
}

/* InvalidOid: the rule is no view's. */
static Oid
view_of_rule(Oid rule)
{
	bifang_foreach (
		FormData_pg_rewrite, r,
		bifang_system_rows(RewriteRelationId, RewriteOidIndexId, Anum_pg_rewrite_oid, rule))
		if (namestrcmp(&r->rulename, ViewSelectRuleName) == 0 &&
			get_rel_relkind(r->ev_class) == RELKIND_VIEW)
			return r->ev_class;
	return InvalidOid;
}

/* Puts the table in front of all that reads it. */
static void
visit(Oid relid, List **seen, List **done)
{
	check_stack_depth();
	*seen = lappend_oid(*seen, relid);
	bifang_foreach (const FormData_pg_depend, d, dependents_of(relid, 0))
	{
		const Oid view = d->classid == RewriteRelationId ? view_of_rule(d->objid) : InvalidOid;

		if (OidIsValid(view) && !list_member_oid(*seen, view))
			visit(view, seen, done);
	}
	*done = lcons_oid(relid, *done);
}

List *
bifang_views_on(Oid relid)
{
	List *seen = NIL;
	List *done = NIL;

	visit(relid, &seen, &done);
	return list_delete_first(done);
}

typedef struct Uses
{
	List *calls; /* the functions that are not built in, once for each call or operator */
	List *types; /* the family of each column and constant that the view computes with */
	Index reach; /* the sum of the levels that its columns reach out of their subqueries */
	bool unites; /* it has a UNION or the like, which casts even the columns that it passes on */
} Uses;

/* The first search path has the schemas of the view's operators, and the second only pg_catalog. */
typedef struct Definition
{
	const char *paths[2];
	const char *texts[2];
	Uses uses;
	List *authors; /* OIDs of the owners of the functions and operators that it calls */
} Definition;

static bool
note_call(Oid function, void *calls)
{
	if (function >= FirstNormalObjectId)
		*(List **) calls = lappend_oid(*(List **) calls, function);
	return false;
}

static bool
find_uses(Node *node, void *arg)
{
	Uses *uses = arg;

	if (node == NULL)
		return false;
	if (IsA(node, Var))
		uses->reach += ((Var *) node)->varlevelsup;
	uses->unites |= IsA(node, Query) && ((Query *) node)->setOperations != NULL;
	if (IsA(node, TargetEntry) && IsA(((TargetEntry *) node)->expr, Var) && !uses->unites)
	{
		uses->reach += ((Var *) ((TargetEntry *) node)->expr)->varlevelsup;
		return false;
	}
	if (!IsA(node, CoerceViaIO))
		(void) check_functions_in_node(node, note_call, &uses->calls);
	if (IsA(node, Var) || IsA(node, Param) || IsA(node, SubLink) || IsA(node, Aggref) ||
		IsA(node, FieldSelect) || IsA(node, Const))
		uses->types = lappend_oid(uses->types, bifang_type_family(exprType(node)));
	return IsA(node, Query)
			   ? query_tree_walker((Query *) node, find_uses, uses, QTW_IGNORE_JOINALIASES)
			   : expression_tree_walker(node, find_uses, uses);
}

/* A search path for the operators of the rule whose OID is the argument. USING, CASE, NULLIF and
 * IS DISTINCT FROM cannot name the schema of theirs. */
#define RULE_SEARCH_PATH_SQL                                                             \
	"SELECT concat_ws(',', 'pg_catalog',"                                                \
	" string_agg(DISTINCT oprnamespace::regnamespace::text, ','), 'pg_temp')"            \
	" FROM pg_depend JOIN pg_operator o ON (refclassid, refobjid) = (o.tableoid, o.oid)" \
	" WHERE classid = 'pg_rewrite'::regclass AND objid = %u"

/* The functions and operators (ObjectAddress *) that a view calls, but for built-in ones. */
static List *
code_of(Oid relid)
{
	const Oid rule = get_rewrite_oid(relid, ViewSelectRuleName, false);
	ScanKeyData keys[2];
	List *code = NIL;

	ScanKeyInit(&keys[0], Anum_pg_depend_classid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(RewriteRelationId));
	ScanKeyInit(&keys[1], Anum_pg_depend_objid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(rule));
	bifang_foreach (const FormData_pg_depend, d,
					bifang_system_scan(DependRelationId, DependDependerIndexId, lengthof(keys),
									   keys, InvalidAttrNumber))
		if (d->refclassid == ProcedureRelationId || d->refclassid == OperatorRelationId)
			code = lappend(code, BIFANG_NEW(ObjectAddress, d->refclassid, d->refobjid));
	return code;
}

static Oid
owner_of_code(const ObjectAddress *code)
{
	const Datum oid = ObjectIdGetDatum(code->objectId);

	return code->classId == ProcedureRelationId
			   ? GetSysCacheOid1(PROCOID, Anum_pg_proc_proowner, oid)
			   : GetSysCacheOid1(OPEROID, Anum_pg_operator_oprowner, oid);
}

/* The parser finds functions by name, so for a new type it may take one that another role has put
 * beside the former. The view may call only code of its owner, and of roles that it relied on. */
static void
check_code(Oid relid, const List *authors)
{
	bifang_foreach (const ObjectAddress, code, code_of(relid))
		if (!list_member_oid(authors, owner_of_code(code)) &&
			!has_privs_of_role(owner_of_code(code), bifang_relation_owner(relid)))
			ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
							errmsg("the view would call %s, which belongs to another role",
								   getObjectDescription(code, false))));
}

static Definition *
detach(Oid relid)
{
	const Oid rule = get_rewrite_oid(relid, ViewSelectRuleName, false);
	const BifangSpiRows path =
		bifang_spi_run(&(BifangSpiQuery){psprintf(RULE_SEARCH_PATH_SQL, rule), .read_only = true});
	const BifangIdentitySwitch before = bifang_become_owner(relid);
	Relation view = relation_open(relid, NoLock);
	Definition *d = palloc(sizeof *d);

	*d = (Definition){{bifang_spi_text(&path, 0, 1), "pg_catalog,pg_temp"}};
	(void) find_uses((Node *) get_view_query(view), &d->uses);
	relation_close(view, NoLock);
	bifang_foreach (const ObjectAddress, code, code_of(relid))
		d->authors = list_append_unique_oid(d->authors, owner_of_code(code));
	for (int i = 0; i < lengthof(d->paths); i++)
	{
		bifang_capture_set("search_path", d->paths[i]);
		d->texts[i] =
			TextDatumGetCString(DirectFunctionCall1(pg_get_viewdef, ObjectIdGetDatum(relid)));
	}
	bifang_become_again(before);
	(void) deleteDependencyRecordsFor(RewriteRelationId, rule, false);
	return d;
}

/* A view may have been replaced while the caller waited for its lock. */
List *
bifang_views_detach(const List *views)
{
	List *definitions = NIL;

	PushActiveSnapshot(GetLatestSnapshot());
	bifang_foreach_oid (view, views)
		definitions = lappend(definitions, detach(view));
	PopActiveSnapshot();
	CommandCounterIncrement();
	return definitions;
}

/* A view has no storage. */
static void
retype(Relation view, AttrNumber attnum, const Node *expr)
{
	Relation rel = table_open(AttributeRelationId, RowExclusiveLock);
	HeapTuple tuple = SearchSysCacheCopyAttNum(RelationGetRelid(view), attnum);
	Form_pg_attribute att = (Form_pg_attribute) GETSTRUCT(tuple);

	if (att->atttypid != exprType(expr) || att->atttypmod != exprTypmod(expr) ||
		att->attcollation != exprCollation(expr))
	{
		if (bifang_column_is_used(RelationGetRelid(view), attnum))
			ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
							errmsg("cannot change the type of column \"%s\" of the view",
								   NameStr(att->attname))));
		find_composite_type_dependencies(view->rd_rel->reltype, view, NULL);
		att->atttypid = exprType(expr);
		att->atttypmod = exprTypmod(expr);
		att->attcollation = exprCollation(expr);
		att->attstorage = get_typstorage(att->atttypid);
		get_typlenbyvalalign(att->atttypid, &att->attlen, &att->attbyval, &att->attalign);
		CatalogTupleUpdate(rel, &tuple->t_self, tuple);
	}
	table_close(rel, RowExclusiveLock);
}

static void
name_view(void *arg)
{
	errhint(geterrcode() == ERRCODE_INSUFFICIENT_PRIVILEGE
				? "View %s must be parsed again as its owner. Grant that role USAGE on the schema."
				: "View %s does not fit the new type of a mirror's column. Change or drop it.",
			(const char *) arg);
}

static void
depend_on_types(Oid relid, const Query *query)
{
	(void) deleteDependencyRecordsForClass(RelationRelationId, relid, TypeRelationId,
										   DEPENDENCY_NORMAL);
	(void) deleteDependencyRecordsForClass(RelationRelationId, relid, CollationRelationId,
										   DEPENDENCY_NORMAL);
	bifang_foreach_node (TargetEntry, entry, query->targetList)
	{
		const ObjectAddress column = {RelationRelationId, relid, entry->resno};
		const Oid collation = exprCollation((Node *) entry->expr);

		if (!entry->resjunk)
			recordDependencyOn(&column,
							   &(ObjectAddress){TypeRelationId, exprType((Node *) entry->expr)},
							   DEPENDENCY_NORMAL);
		if (!entry->resjunk && OidIsValid(collation))
			recordDependencyOn(&column, &(ObjectAddress){CollationRelationId, collation},
							   DEPENDENCY_NORMAL);
	}
}

/* Which constants get other types, in the order of the attempts. */
typedef enum Constants
{
	CONSTANTS_KEPT,
	CONSTANTS_OF_ENUMS,
	CONSTANTS_OF_ENUMS_BY_PLACE, /* a former enum may still have other columns */
	CONSTANTS_ALL
} Constants;

typedef struct Parsing
{
	const Definition *definition;
	int path;
	Constants constants;
	const List *retyped;
	Query *query;
} Parsing;

/* A constant of a former enum gets the new type. For another former type, or if the enum's columns
 * get different types, its place decides; only a number cannot do without its type. The parser may
 * name a column after the type, so an OID is not enough. */
static void
retype_constant(TypeCast *cast, const Parsing *p)
{
	Oid typid = LookupTypeNameOid(NULL, cast->typeName, true);
	const Oid element = bifang_element_of(typid);
	const Node *value = (Node *) &((A_Const *) cast->arg)->val;
	List *now = NIL;

	for (int i = 0; i < list_length(p->retyped); i += 2)
		if (bifang_element_of(list_nth_oid(p->retyped, i)) == element)
			now = list_append_unique_oid(now, bifang_element_of(list_nth_oid(p->retyped, i + 1)));
	if (now == NIL || IsA(value, Integer) || IsA(value, Float) ||
		(!type_is_enum(element) && p->constants != CONSTANTS_ALL))
		return;
	typid = element != typid ? get_array_type(linitial_oid(now)) : linitial_oid(now);
	if (!type_is_enum(element) || list_length(now) > 1 ||
		p->constants == CONSTANTS_OF_ENUMS_BY_PLACE)
		typid = UNKNOWNOID;
	bifang_foreach (FormData_pg_type, t,
					bifang_system_rows(TypeRelationId, TypeOidIndexId, Anum_pg_type_oid, typid))
		cast->typeName = makeTypeNameFromNameList(list_make2(
			makeString(get_namespace_name(t->typnamespace)), makeString(NameStr(t->typname))));
}

/* A stored view has a cast at each string constant, where its author usually wrote none, and an
 * array where the author wrote IN. */
static bool
retype_constants(Node *node, void *parsing)
{
	A_Expr *test = (A_Expr *) node;

	if (node == NULL)
		return false;
	if (IsA(node, TypeCast) && IsA(((TypeCast *) node)->arg, A_Const))
		retype_constant((TypeCast *) node, parsing);
	if (IsA(node, A_Expr) && (test->kind == AEXPR_OP_ANY || test->kind == AEXPR_OP_ALL) &&
		IsA(test->rexpr, A_ArrayExpr) && ((A_ArrayExpr *) test->rexpr)->elements != NIL &&
		equal(test->name, list_make1(makeString(test->kind == AEXPR_OP_ANY ? "=" : "<>"))))
	{
		test->kind = AEXPR_IN;
		test->rexpr = (Node *) ((A_ArrayExpr *) test->rexpr)->elements;
	}
	return raw_expression_tree_walker(node, retype_constants, parsing);
}

static bool
has_retyped(const Parsing *p, Oid function)
{
	Oid *types;
	int n;
	const Oid result = get_func_signature(function, &types, &n);

	bifang_foreach_oid (typid, p->retyped)
		for (int i = 0; i <= n; i++)
			if (bifang_element_of(typid) == bifang_element_of(i < n ? types[i] : result))
				return true;
	return false;
}

/* Only a new type may change which function of an extension is called. The wider path must change
 * no other call, because other roles may create functions there. */
static void
check_calls(const Parsing *p)
{
	List *changed = list_copy(p->definition->uses.calls);
	Uses uses = {0};
	List *added = NIL;

	(void) find_uses((Node *) p->query, &uses);
	bifang_foreach_oid (function, uses.calls)
		if (list_member_oid(changed, function))
			changed = list_delete_oid(changed, function);
		else
			added = lappend_oid(added, function);
	bifang_foreach_oid (function, list_concat(changed, added))
		if (OidIsValid(getExtensionOfObject(ProcedureRelationId, function))
				? !has_retyped(p, function)
				: p->path == 0)
			ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
							errmsg("the view would change its use of function %s",
								   format_procedure(function))));
}

static void
parse(void *arg)
{
	Parsing *p = arg;
	const char *text = p->definition->texts[p->path];
	RawStmt *raw = linitial(raw_parser(text, RAW_PARSE_DEFAULT));

	bifang_capture_set("search_path", p->definition->paths[p->path]);
	if (p->constants != CONSTANTS_KEPT)
		(void) retype_constants(raw->stmt, p);
	p->query = parse_analyze_fixedparams(raw, text, NULL, 0, NULL);
	check_calls(p);
}

/* Constants keep their types if they can. */
static Query *
parse_somehow(Parsing *p)
{
	for (;; p->constants++)
	{
		ErrorData *error = NULL;

		for (p->path = 0; p->path < lengthof(p->definition->paths); p->path++)
			if ((error = bifang_attempt(parse, p)) == NULL)
				return p->query;
		if (p->constants == CONSTANTS_ALL)
			ReThrowError(error);
	}
}

/* Returns whether the view still means what its author wrote. */
static bool
attach(Oid relid, Parsing p)
{
	ErrorContextCallback context = {error_context_stack, name_view, get_rel_name(relid)};
	const BifangIdentitySwitch before = bifang_become_owner(relid);
	Relation view = relation_open(relid, NoLock);
	const Constants first = p.constants;
	Uses uses = {0};
	Query *query;

	error_context_stack = &context;
	query = parse_somehow(&p);
	(void) find_uses((Node *) query, &uses);
	/* The text of a view cannot qualify a column that a join has merged. */
	if (uses.reach < p.definition->uses.reach)
		ereport(ERROR,
				(errcode(ERRCODE_AMBIGUOUS_COLUMN),
				 errmsg("a subquery of the view would read a newer column of the same name")));
	bifang_foreach_node (TargetEntry, entry, query->targetList)
		if (!entry->resjunk)
			retype(view, entry->resno, (Node *) entry->expr);
	relation_close(view, NoLock);
	depend_on_types(relid, query);
	CommandCounterIncrement();
	StoreViewQuery(relid, query, true);
	CommandCounterIncrement();
	check_code(relid, p.definition->authors);
	error_context_stack = context.previous;
	bifang_become_again(before);
	/* A view keeps the parser's casts for the former types. The new types of its constants are a
	 * guess, unless they are labels. */
	return equal(uses.types, p.definition->uses.types) &&
		   (p.constants != CONSTANTS_ALL || first == CONSTANTS_ALL);
}

void
bifang_views_attach(Oid relid, const List *views, const List *definitions, const List *retyped,
					const BifangPlan *p)
{
	bifang_foreach_oid (view, views)
		if (!attach(view, (Parsing){list_nth(definitions, foreach_current_index(view)), 0,
									p->types_go ? CONSTANTS_ALL : CONSTANTS_KEPT, retyped}))
			bifang_fault_note_view(relid, view);
}
