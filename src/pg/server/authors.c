/*
 * pg/server/authors.c: see authors.h.
 */
#include "pg/server/authors.h"

#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/namespace.h"
#include "catalog/pg_constraint.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_range.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
#include "utils/typcache.h"

#include "pg/server/cache.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/walkers.h"

#define DEFAULT_SEARCH_PATH "\"$user\", public"

typedef struct Search
{
	BifangAuthor author;
	bool has_code;
	bool of_ranges; /* else of domains */
	List *types;	/* that have been seen; a constraint can name its own domain */
} Search;

static void search_type(Search *s, Oid typid);

/* Of two roles with different rights, the first one stays: it has chosen the other's code. */
static void
add_owner(Search *s, Oid owner)
{
	if (!OidIsValid(s->author.role) || has_privs_of_role(s->author.role, owner))
		s->author.role = owner;
}

static bool
add_function(Oid function, void *arg)
{
	HeapTuple tuple;

	if (function < FirstNormalObjectId)
		return false;
	tuple = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for function %u", function);
	add_owner(arg, ((Form_pg_proc) GETSTRUCT(tuple))->proowner);
	((Search *) arg)->author.has_functions = true;
	ReleaseSysCache(tuple);
	return false;
}

static bool
search_expression(Node *node, Search *s)
{
	if (node == NULL)
		return false;
	if (IsA(node, CoerceToDomain) || IsA(node, CoerceViaIO))
		search_type(s, exprType(node));
	(void) check_functions_in_node(node, add_function, s);
	return expression_tree_walker(node, search_expression, s);
}

static void
search_constraints(Search *s, Oid domain)
{
	ScanKeyData key;

	ScanKeyInit(&key, Anum_pg_constraint_contypid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(domain));
	bifang_foreach (const text, check,
					bifang_system_scan(ConstraintRelationId, ConstraintTypidIndexId, 1, &key,
									   Anum_pg_constraint_conbin))
	{
		s->has_code = true;
		if (check != NULL)
			(void) search_expression(stringToNode(text_to_cstring(check)), s);
	}
}

static void
search_range(Search *s, Oid range)
{
	HeapTuple tuple = SearchSysCache1(RANGETYPE, ObjectIdGetDatum(range));
	FormData_pg_range row;

	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for range type %u", range);
	row = *(Form_pg_range) GETSTRUCT(tuple);
	ReleaseSysCache(tuple);
	if (s->of_ranges && row.rngsubdiff >= FirstNormalObjectId)
	{
		s->has_code = true;
		(void) add_function(row.rngsubdiff, s);
	}
	search_type(s, row.rngsubtype);
}

static void
search_members(Search *s, Oid composite)
{
	TupleDesc desc = lookup_rowtype_tupdesc_copy(composite, -1);

	for (int i = 0; i < desc->natts; i++)
		if (!TupleDescAttr(desc, i)->attisdropped)
			search_type(s, TupleDescAttr(desc, i)->atttypid);
}

static void
search_type(Search *s, Oid typid)
{
	FormData_pg_type type;
	HeapTuple tuple;

	check_stack_depth();
	if (typid < FirstGenbkiObjectId || list_member_oid(s->types, typid))
		return;
	s->types = lappend_oid(s->types, typid);
	tuple = SearchSysCache1(TYPEOID, ObjectIdGetDatum(typid));
	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for type %u", typid);
	type = *(Form_pg_type) GETSTRUCT(tuple);
	ReleaseSysCache(tuple);
	if (!OidIsValid(s->author.schema))
		s->author.schema = type.typnamespace;
	add_owner(s, type.typowner);
	if (type.typtype == TYPTYPE_DOMAIN && !s->of_ranges)
	{
		s->has_code |= type.typnotnull;
		search_constraints(s, typid);
	}
	if (type.typtype == TYPTYPE_RANGE)
		search_range(s, typid);
	else if (type.typtype == TYPTYPE_COMPOSITE)
		search_members(s, typid);
	else if (type.typtype == TYPTYPE_MULTIRANGE)
		search_type(s, get_multirange_range(typid));
	else
		search_type(s, type.typtype == TYPTYPE_DOMAIN ? type.typbasetype : type.typelem);
}

static BifangAuthor
author_of(Oid typid, bool of_ranges)
{
	Search s = {.of_ranges = of_ranges};

	search_type(&s, typid);
	list_free(s.types);
	return s.has_code ? s.author : (BifangAuthor){InvalidOid};
}

BifangAuthor
bifang_author_of_type(Oid typid)
{
	return author_of(typid, false);
}

BifangAuthor
bifang_author_of_column(Oid typid, Oid chooser)
{
	const Oid asker = GetOuterUserId();
	BifangAuthor author = author_of(typid, false);

	if (!OidIsValid(chooser) || !bifang_exceeds_author(author) ||
		has_privs_of_role(chooser, author.role) || has_privs_of_role(asker, author.role))
		return author;
	if (has_privs_of_role(asker, chooser) && has_privs_of_role(GetUserId(), chooser))
		author.role = chooser;
	else
		author.is_contested = true;
	return author;
}

BifangAuthor
bifang_author_of_ranges(Oid typid)
{
	return author_of(typid, true);
}

BifangAuthor
bifang_author_of_expression(Oid relid, Node *e)
{
	Search s = {{bifang_relation_owner(relid), get_rel_namespace(relid)}};

	(void) search_expression(e, &s);
	return s.author;
}

static bool
has_users_function(Node *node, void *context)
{
	return node != NULL &&
		   ((IsA(node, FuncExpr) && ((FuncExpr *) node)->funcid >= FirstNormalObjectId) ||
			expression_tree_walker(node, has_users_function, NULL));
}

/* The owner of either type can have created the cast, and neither has chosen the other's code. */
BifangAuthor
bifang_author_of_cast(Node *cast, Oid from)
{
	const BifangAuthor of_checks = bifang_author_of_type(exprType(cast));
	Search s = {{InvalidOid}};

	if (!has_users_function(cast, NULL))
		return of_checks;
	search_type(&s, from);
	search_type(&s, exprType(cast));
	(void) search_expression(cast, &s);
	if (OidIsValid(of_checks.role) && !has_privs_of_role(of_checks.role, s.author.role))
		ereport(ERROR,
				(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
				 errmsg("cannot cast type %s to %s for another role", format_type_be(from),
						format_type_be(exprType(cast))),
				 errdetail("The checks of one role's type would run with another role's rights."),
				 errhint("Give the types one owner, or give the column the type text.")));
	if (!OidIsValid(s.author.schema))
		s.author.schema = PG_CATALOG_NAMESPACE;
	return s.author;
}

bool
bifang_exceeds_author(BifangAuthor author)
{
	return OidIsValid(author.role) && !has_privs_of_role(author.role, GetUserId());
}

/* The code's names mean what they do in the author's sessions. A role that could not become the
 * author must not choose their meaning, and a name that is missing would be a temporary table's.
 * Any other caller keeps its own path in front. */
static void
set_search_path(BifangAuthor author, bool trusts_caller)
{
	const char *stored = bifang_role_setting(author.role, "search_path");
	const bool has_own = namespace_search_path[strspn(namespace_search_path, " \t\r\n")] != '\0';
	const char *path = psprintf("%s, %s, %s, pg_temp",
								trusts_caller && has_own ? namespace_search_path : "pg_catalog",
								stored != NULL && stored[0] != '\0' ? stored : DEFAULT_SEARCH_PATH,
								quote_identifier(get_namespace_name(author.schema)));

	(void) set_config_option("search_path", path, PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true,
							 0, false);
}

void
bifang_run_as_author(BifangAuthor author, void (*work)(void *arg), void *arg)
{
	const Oid caller = GetUserId();
	BifangIdentitySwitch before;

	if (!bifang_exceeds_author(author))
	{
		work(arg);
		return;
	}
	before = bifang_become_role(author.role);
	PG_TRY();
	{
		const bool trusts_caller = has_privs_of_role(caller, author.role);

		if (author.has_functions || !trusts_caller)
			set_search_path(author, trusts_caller);
		work(arg);
	}
	PG_FINALLY();
	{
		bifang_become_again(before);
	}
	PG_END_TRY();
}

/* Common jobs --------------------------------------------------------------------------------- */

typedef struct Input
{
	const char *text;
	Oid typid;
	int32 typmod;
	Datum value;
} Input;

static void
call_input(void *arg)
{
	Input *in = arg;
	Oid function;
	Oid parameter;

	getTypeInputInfo(in->typid, &function, &parameter);
	in->value = OidInputFunctionCall(function, unconstify(char *, in->text), parameter, in->typmod);
}

Datum
bifang_input_as_author(const char *text, Oid typid, int32 typmod)
{
	Input in = {text, typid, typmod};

	bifang_run_as_author(bifang_author_of_type(typid), call_input, &in);
	return in.value;
}

static void
compute(void *arg)
{
	Expr **value = arg;
	Node *e = (Node *) expression_planner(*value);

	*value = contain_mutable_functions(e)
				 ? NULL
				 : evaluate_expr((Expr *) e, exprType(e), exprTypmod(e), exprCollation(e));
}

Const *
bifang_value_as_author(Oid relid, Expr *e)
{
	bifang_run_as_author(bifang_author_of_expression(relid, (Node *) e), compute, &e);
	return (Const *) e;
}
