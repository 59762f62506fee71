/*
 * pg/query/subquery/sources.c: see sources.h.
 */
#include "pg/query/subquery/sources.h"

#include "pg/query/subquery/internal.h"

#include "access/relation.h"
#include "catalog/pg_class.h"
#include "catalog/pg_index.h"
#include "catalog/pg_inherits.h"
#include "miscadmin.h"
#include "parser/parsetree.h"
#include "partitioning/partdesc.h"
#include "storage/bufmgr.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/syscache.h"

#include "pg/catalog/option/options.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* A few hundred rows. */
#define SMALL_PAGES_MAX 4

typedef struct Search
{
	const BifangScope *scope;
	BifangSources *found;
	bool everywhere;
} Search;

/* Partitions are not locked, since most may be pruned. Their parent's lock keeps them. */
List *
bifang_entry_tables(const RangeTblEntry *rte)
{
	List *tables = list_make1_oid(rte->relid);
	Relation rel;
	PartitionDesc parts;

	if (!rte->inh)
		return tables;
	if (rte->relkind != RELKIND_PARTITIONED_TABLE)
		return has_subclass(rte->relid) ? find_all_inheritors(rte->relid, rte->rellockmode, NULL)
										: tables;
	rel = relation_open(rte->relid, NoLock);
	parts = RelationGetPartitionDesc(rel, true);
	for (int i = 0; i < parts->nparts; i++)
		tables = parts->is_leaf[i]
					 ? lappend_oid(tables, parts->oids[i])
					 : list_concat(tables, find_all_inheritors(parts->oids[i], NoLock, NULL));
	relation_close(rel, NoLock);
	return tables;
}

/* Changes the scope to that of the query that has the CTE. */
static CommonTableExpr *
cte_of(const RangeTblEntry *rte, const BifangScope **scope)
{
	for (Index up = 0; up < rte->ctelevelsup && *scope != NULL; up++)
		*scope = (*scope)->outer;
	bifang_foreach_node (CommonTableExpr, cte, *scope != NULL ? (*scope)->query->cteList : NIL)
		if (strcmp(cte->ctename, rte->ctename) == 0)
			return cte;
	elog(ERROR, "could not find CTE \"%s\"", rte->ctename);
}

bool
bifang_entry_scope(const RangeTblEntry *rte, const BifangScope *scope, BifangScope *inner)
{
	const CommonTableExpr *cte = rte->rtekind == RTE_CTE ? cte_of(rte, &scope) : NULL;

	*inner = (BifangScope){cte != NULL ? (Query *) cte->ctequery : rte->subquery, scope};
	if (cte == NULL)
		return rte->rtekind == RTE_SUBQUERY;
	return (cte->ctematerialized == CTEMaterializeNever ||
			(cte->ctematerialized == CTEMaterializeDefault && cte->cterefcount == 1)) &&
		   !cte->cterecursive && inner->query->commandType == CMD_SELECT;
}

static bool
search(Node *node, const Search *s)
{
	const RangeTblEntry *rte = (const RangeTblEntry *) node;
	Search within = *s;
	CommonTableExpr *cte;

	if (node == NULL || (IsA(node, SubLink) && !s->everywhere))
		return false;
	if (IsA(node, Query))
	{
		const BifangScope scope = {(Query *) node, s->scope};

		within.scope = &scope;
		return query_tree_walker(scope.query, search, &within,
								 QTW_EXAMINE_RTES_BEFORE | QTW_IGNORE_CTE_SUBQUERIES);
	}
	if (!IsA(node, RangeTblEntry))
		return expression_tree_walker(node, search, (void *) s);
	if (rte->rtekind == RTE_RELATION && rte->relkind != RELKIND_VIEW)
		s->found->tables = list_concat(s->found->tables, bifang_entry_tables(rte));
	cte = rte->rtekind == RTE_CTE ? cte_of(rte, &within.scope) : NULL;
	if (cte == NULL || list_member_ptr(s->found->ctes, cte))
		return false;
	s->found->ctes = lappend(s->found->ctes, cte);
	return search(cte->ctequery, &within);
}

static BifangSources
sources_in(Node *node, const BifangScope *around, bool everywhere)
{
	BifangSources found = {0};

	search(node, &(Search){around, &found, everywhere});
	bifang_foreach_oid (relid, found.tables)
		found.ours = found.ours || bifang_table_is_ours(relid);
	return found;
}

BifangSources
bifang_sources_of(const BifangScope *scope, bool everywhere)
{
	return sources_in((Node *) scope->query, scope->outer, everywhere);
}

BifangSources
bifang_sources_of_expression(Node *e, const BifangScope *scope)
{
	return sources_in(e, scope, true);
}

bool
bifang_sources_are_small(const BifangSources *sources)
{
	BlockNumber pages = 0;

	bifang_foreach_oid (relid, sources->tables)
	{
		const char kind = get_rel_relkind(relid);
		Relation rel;

		if (kind != RELKIND_RELATION && kind != RELKIND_MATVIEW)
			return false;
		rel = relation_open(relid, AccessShareLock);
		pages += RELATION_IS_OTHER_TEMP(rel) ? 0 : RelationGetNumberOfBlocks(rel);
		relation_close(rel, NoLock);
		if (pages > SMALL_PAGES_MAX)
			return false;
	}
	return true;
}

bool
bifang_entry_is_stable_lake(const RangeTblEntry *rte)
{
	bool has_lake = false;

	bifang_foreach_oid (relid, bifang_entry_tables(rte))
	{
		BifangOptions o;

		if (get_rel_relkind(relid) != RELKIND_FOREIGN_TABLE)
			continue;
		if (!bifang_table_is_ours(relid))
			return false;
		bifang_options_get(relid, &o);
		if (!bifang_options_own(&o))
			return false;
		has_lake = true;
	}
	return has_lake;
}

/* Look-ups ------------------------------------------------------------------------------------ */

static bool
is_key_of_ours(Oid relid, const char *column)
{
	BifangOptions o;
	List *names = NIL;

	bifang_options_get(relid, &o);
	if (o.primary_key != NULL)
		names = bifang_spelled_names(o.primary_key);
	if (o.key_column != NULL)
		names = list_concat(names, bifang_spelled_names(o.key_column));
	bifang_foreach (const char, known, names)
		if (strcmp(known, column) == 0)
			return true;
	return o.key_column != NULL && strcmp(o.key_column, column) == 0;
}

/* Without a column, any index counts. */
static bool
is_indexed(Oid relid, const char *column)
{
	Relation rel = relation_open(relid, AccessShareLock);
	bool found = false;

	bifang_foreach_oid (member, RelationGetIndexList(rel))
	{
		HeapTuple tuple = SearchSysCache1(INDEXRELID, ObjectIdGetDatum(member));
		const FormData_pg_index *index;

		if (!HeapTupleIsValid(tuple))
			continue;
		index = (const FormData_pg_index *) GETSTRUCT(tuple);
		for (int i = 0; i < index->indnkeyatts; i++)
			found |= column == NULL || index->indkey.values[i] == get_attnum(relid, column);
		ReleaseSysCache(tuple);
	}
	relation_close(rel, NoLock);
	return found;
}

/* Another wrapper may have any index. */
static bool
tables_may_look_up(const List *tables, const char *column)
{
	bifang_foreach_oid (relid, tables)
		if (bifang_table_is_ours(relid)
				? column != NULL && is_key_of_ours(relid, column)
				: get_rel_relkind(relid) == RELKIND_FOREIGN_TABLE || is_indexed(relid, column))
			return true;
	return false;
}

/* The first branch of a UNION stands for all. */
bool
bifang_may_look_up(const BifangScope *scope, Node *key)
{
	const Var *column = (const Var *) strip_implicit_coercions(key);
	const RangeTblEntry *rte = IsA(column, Var) && column->varlevelsup == 0 && column->varattno > 0
								   ? rt_fetch(column->varno, scope->query->rtable)
								   : NULL;
	BifangScope inner;

	check_stack_depth();
	if (rte != NULL && rte->rtekind == RTE_RELATION)
		return tables_may_look_up(bifang_entry_tables(rte),
								  get_attname(rte->relid, column->varattno, false));
	if (rte != NULL && bifang_entry_scope(rte, scope, &inner))
		return bifang_may_look_up(
			&inner, (Node *) get_tle_by_resno(inner.query->targetList, column->varattno)->expr);
	return (rte == NULL || rte->rtekind != RTE_CTE) &&
		   tables_may_look_up(bifang_sources_of(scope, false).tables, NULL);
}

/* Each row of the cursor must come straight from a scan of a heap table. */
static bool
has_current_row(const BifangScope *scope)
{
	const Query *q = scope->query;
	const List *from = q->jointree->fromlist;
	const RangeTblEntry *rte;
	BifangScope inner;

	check_stack_depth();
	if (q->hasAggs || q->hasWindowFuncs || q->groupClause != NIL || q->groupingSets != NIL ||
		q->havingQual != NULL || q->distinctClause != NIL)
		return false;
	bifang_foreach (const RangeTblEntry, branch, q->setOperations != NULL ? q->rtable : NIL)
		if (bifang_entry_scope(branch, scope, &inner) && has_current_row(&inner))
			return true;
	if (list_length(from) != 1 || !IsA(linitial(from), RangeTblRef))
		return false;
	rte = rt_fetch(linitial_node(RangeTblRef, from)->rtindex, q->rtable);
	if (bifang_entry_scope(rte, scope, &inner))
		return has_current_row(&inner);
	bifang_foreach_oid (relid, rte->rtekind == RTE_RELATION ? bifang_entry_tables(rte) : NIL)
		if (get_rel_relkind(relid) == RELKIND_RELATION)
			return true;
	return false;
}

bool
bifang_query_may_be_updated(Query *q)
{
	return has_current_row(&(BifangScope){q});
}
