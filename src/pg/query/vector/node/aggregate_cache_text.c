/*
 * pg/query/vector/node/aggregate_cache_text.c: what an aggregate's results depend on, as text; see
 * aggregate_cache.h.
 *
 * Only what is known to be safe is written: built-in functions that are immutable, and those of
 * times that depend on nothing but certain settings. The engine reads the text of a member as a
 * time only in such forms, and nothing is kept once the server has read one.
 */
#include "pg/query/vector/node/aggregate_cache.h"

#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/pg_enum.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/catcache.h"
#include "utils/datum.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/expr/json/use.h"
#include "pg/scan/read/kind.h"
#include "pg/server/authors.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/storage/storage.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

#define VALUE_BYTES_MAX 256

typedef struct Writing
{
	StringInfo key;
	PlanState *ps;
	bool is_safe;
} Writing;

/* ---- expressions ---- */

/* The engine computes only those that depend on no setting. */
static bool
is_plain_json_query(const Node *node)
{
	BifangJsonUse use;

	return bifang_is_json_behavior(node) || bifang_json_use((Expr *) node, &use);
}

static bool
is_plain(const Node *node)
{
	switch (nodeTag(node))
	{
		case T_List:
		case T_TargetEntry:
		case T_SortGroupClause:
		case T_Var:
		case T_Const:
		case T_Aggref:
		case T_FuncExpr:
		case T_OpExpr:
		case T_DistinctExpr:
		case T_NullIfExpr:
		case T_ScalarArrayOpExpr:
		case T_BoolExpr:
		case T_RelabelType:
		case T_CoerceViaIO:
		case T_CaseExpr:
		case T_CaseWhen:
		case T_CaseTestExpr:
		case T_ArrayExpr:
		case T_CoalesceExpr:
		case T_MinMaxExpr:
		case T_NullTest:
		case T_BooleanTest: return true;
		case T_SubscriptingRef:
			return ((const SubscriptingRef *) node)->refcontainertype == JSONBOID ||
				   type_is_array(((const SubscriptingRef *) node)->refcontainertype);
		default: return is_plain_json_query(node);
	}
}

static bool
is_unknown(Oid function, void *arg)
{
	return function >= FirstGenbkiObjectId || func_volatile(function) == PROVOLATILE_VOLATILE;
}

/* Does a stable built-in function depend on nothing but bifang_printing_settings? The list has
 * neither age() nor functions that have a timetz or read a text, because those look at the clock.
 */
static bool
function_needs_only_settings(const char *name, bool returns_boolean)
{
	static const char *const names[] = {"date",
										"time",
										"timestamp",
										"timestamptz",
										"date_trunc",
										"date_part",
										"extract",
										"to_char",
										"date_out",
										"timestamp_out",
										"timestamptz_out",
										"interval_out",
										"enum_out",
										"concat",
										"concat_ws",
										"format",
										"timestamptz_pl_interval",
										"timestamptz_mi_interval"};
	const char *tail = strrchr(name, '_');

	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (strcmp(name, names[i]) == 0)
			return true;
	return returns_boolean && tail != NULL &&
		   (strcmp(tail, "_timestamptz") == 0 ||
			strncmp(name, "timestamptz_", strlen("timestamptz_")) == 0);
}

static bool
needs_more_than_settings(Oid function, void *arg)
{
	if (is_unknown(function, arg) || func_volatile(function) == PROVOLATILE_IMMUTABLE)
		return is_unknown(function, arg);
	return !function_needs_only_settings(get_func_name(function),
										 get_func_rettype(function) == BOOLOID);
}

/* A function that takes any type, such as concat(), prints it. */
static bool
prints_more_than_settings(const Node *node)
{
	if (!IsA(node, FuncExpr) ||
		func_volatile(((const FuncExpr *) node)->funcid) == PROVOLATILE_IMMUTABLE)
		return false;
	bifang_foreach (Node, argument, ((const FuncExpr *) node)->args)
		if (needs_more_than_settings(bifang_output_function(exprType(argument)), NULL))
			return true;
	return false;
}

static void
write_labels(StringInfo key, Oid typid)
{
	CatCList *labels = SearchSysCacheList1(ENUMTYPOIDNAME, ObjectIdGetDatum(typid));

	for (int i = 0; i < labels->n_members; i++)
	{
		const FormData_pg_enum *label = (Form_pg_enum) GETSTRUCT(&labels->members[i]->tuple);

		appendStringInfo(key, " %u %zu %s", label->oid, strlen(NameStr(label->enumlabel)),
						 NameStr(label->enumlabel));
	}
	ReleaseSysCacheList(labels);
}

/* A parameter whose subquery has not run may never be needed. Without `w`, none of the executor's
 * has a value. */
static bool
is_open(Node *node, Writing *w)
{
	if (node == NULL)
		return false;
	if (IsA(node, Param))
		return ((Param *) node)->paramkind == PARAM_EXEC &&
			   (w == NULL ||
				w->ps->state->es_param_exec_vals[((Param *) node)->paramid].execPlan != NULL);
	return IsA(node, Var) || IsA(node, CaseTestExpr) || IsA(node, Aggref) ||
		   !(is_plain(node) || IsA(node, SQLValueFunction)) ||
		   check_functions_in_node(node, is_unknown, NULL) ||
		   expression_tree_walker(node, is_open, w);
}

bool
bifang_group_cache_is_fixed(Node *e)
{
	return !is_open(e, NULL);
}

/* The value lies in the current memory context, like all that an error may leave behind. */
Const *
bifang_group_cache_value(Node *node, PlanState *ps)
{
	ExprContext *context = CreateStandaloneExprContext();
	bool isnull;
	Datum value;
	int16 length;
	bool by_value;
	Const *c;

	context->ecxt_param_exec_vals = ps->state->es_param_exec_vals;
	context->ecxt_param_list_info = ps->state->es_param_list_info;
	value = ExecEvalExpr(ExecInitExpr((Expr *) node, ps), context, &isnull);
	get_typlenbyval(exprType(node), &length, &by_value);
	c = makeConst(exprType(node), exprTypmod(node), exprCollation(node), length,
				  isnull ? 0 : datumCopy(value, by_value, length), isnull, by_value);
	FreeExprContext(context, true);
	return c;
}

/* The server would print each byte of a long value. */
static Node *
shortened(Const *c)
{
	if (c->constisnull || c->constlen != -1 ||
		VARSIZE_ANY(DatumGetPointer(c->constvalue)) <= VALUE_BYTES_MAX)
		return (Node *) c;
	return (Node *) list_make2(
		makeNullConst(c->consttype, c->consttypmod, c->constcollid),
		makeString(bifang_store_principal(DatumGetPointer(c->constvalue),
										  VARSIZE_ANY(DatumGetPointer(c->constvalue)))));
}

/* A table's number in the query changes when other partitions are pruned. */
static Node *
unnumbered(const Var *var)
{
	Var *copy = memcpy(palloc(sizeof *copy), var, sizeof *copy);

	copy->varno = IS_SPECIAL_VARNO(var->varno) ? var->varno : 1;
	copy->varnosyn = 0;
	copy->varattnosyn = 0;
	return (Node *) copy;
}

/* An enum's labels and a configuration of text search can change. */
static void
write_catalog_state(const Node *expr, Writing *w)
{
	const Oid base = getBaseType(exprType(expr));

	if (type_is_enum(base))
		write_labels(w->key, base);
	w->is_safe &= base != REGCONFIGOID && base != REGDICTIONARYOID;
}

static Node *
with_values(Node *node, Writing *w)
{
	if (node == NULL || !w->is_safe)
		return node;
	if (IsA(node, List) || IsA(node, TargetEntry) || IsA(node, SortGroupClause) ||
		IsA(node, CaseWhen) || bifang_is_json_behavior(node))
		return expression_tree_mutator(node, with_values, w);
	if (!is_open(node, w))
	{
		write_catalog_state(node, w);
		return shortened(IsA(node, Const) ? (Const *) node : bifang_group_cache_value(node, w->ps));
	}
	w->is_safe =
		bifang_json_is_time(node) ||
		(is_plain(node) && !check_functions_in_node(node, needs_more_than_settings, NULL) &&
		 !prints_more_than_settings(node));
	if (!w->is_safe)
		return node;
	write_catalog_state(node, w);
	return IsA(node, Var) ? unnumbered((const Var *) node)
						  : expression_tree_mutator(node, with_values, w);
}

/* Where something stands in the query's text does not matter. */
bool
bifang_group_cache_write(StringInfo key, void *e, PlanState *ps)
{
	Writing w = {key, ps, true};
	const Node *node = with_values(e, &w);
	const char *text = w.is_safe ? bf_group_cache_drop_locations(nodeToString(node)) : "";

	appendBinaryStringInfo(key, text, (int) strlen(text) + 1);
	return w.is_safe;
}

void
bifang_group_cache_write_settings(StringInfo key)
{
	for (const char *const *name = bifang_printing_settings; *name != NULL; name++)
		appendStringInfo(key, "%s\n", GetConfigOption(*name, false, false));
}

/* ---- the scan ---- */

/* Is a stored value read as the same one each time, given what this appends? */
static bool
write_type(StringInfo key, Oid typid)
{
	const Oid base = getBaseType(typid);
	char category;
	bool is_preferred;
	Oid input;
	Oid ioparam;

	if (OidIsValid(bifang_author_of_type(typid).role))
		return false;
	if (type_is_enum(base))
		write_labels(key, base);
	if (OidIsValid(get_element_type(base)))
		return write_type(key, get_element_type(base));
	get_type_category_preferred(base, &category, &is_preferred);
	getTypeInputInfo(base, &input, &ioparam);
	return type_is_enum(base) ||
		   (base < FirstGenbkiObjectId &&
			(category == TYPCATEGORY_DATETIME || category == TYPCATEGORY_TIMESPAN ||
			 func_volatile(input) == PROVOLATILE_IMMUTABLE));
}

bool
bifang_group_cache_write_scan(StringInfo key, const BifangScan *s)
{
	const BifangOptions *o = bifang_scan_options(s);
	const ForeignTable *table = GetForeignTable(o->relid);
	int32 n_columns;
	const BifangColumn *columns = bifang_scan_columns(s, &n_columns);
	bool is_safe = true;

	appendStringInfo(key, "%u %u %u %u %s %s", MyDatabaseId, o->relid, o->userid, GetUserId(),
					 nodeToString(table->options),
					 nodeToString(GetForeignServer(table->serverid)->options));
	for (const BifangColumn *c = columns; c < columns + n_columns; c++)
	{
		is_safe &= write_type(key, c->typid);
		appendStringInfo(key, " %d %u %d %d %d %s", c->attnum, c->typid, c->typmod, c->kind,
						 c->vector, nodeToString(GetForeignColumnOptions(o->relid, c->attnum)));
	}
	bifang_scan_worklist(s)->kind->files->identify_columns(s, key);
	return is_safe;
}
