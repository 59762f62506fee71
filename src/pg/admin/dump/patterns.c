/*
 * pg/admin/dump/patterns.c: what the patterns of pg_dump's options match.
 *
 * pg_dump asks for the OIDs of each pattern before anything else. Its query is the same for an
 * option that includes and for one that excludes.
 */
#include "pg/admin/dump/internal.h"

#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "catalog/pg_foreign_server.h"
#include "catalog/pg_namespace.h"
#include "access/tableam.h"
#include "optimizer/optimizer.h"
#include "tcop/pquery.h"
#include "utils/memutils.h"
#include "utils/ruleutils.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/attempt.h"
#include "pg/server/spi.h"

typedef struct Pattern
{
	Query *query;
	List **matches;
} Pattern;

static void
collect(void *arg)
{
	const Pattern *p = arg;
	const BifangSpiRows rows = bifang_spi_run(&(BifangSpiQuery){
		psprintf("SELECT oid AS match FROM (%s) q", pg_get_querydef(p->query, false)), true});
	const MemoryContext caller = MemoryContextSwitchTo(TopTransactionContext);

	for (uint64 i = 0; i < rows.n; i++)
		*p->matches = lappend_oid(*p->matches, DatumGetObjectId(bifang_spi_value(&rows, i, 1)));
	MemoryContextSwitchTo(caller);
}

/* Returns the catalog of which the client's query selects only OIDs, or InvalidOid. */
static Oid
catalog_of(Query *query)
{
	const TargetEntry *column =
		list_length(query->targetList) == 1 ? linitial(query->targetList) : NULL;

	if (ActivePortal != NULL || query->commandType != CMD_SELECT || column == NULL ||
		column->resname == NULL || strcmp(column->resname, "oid") != 0 || !IsA(column->expr, Var) ||
		contain_volatile_functions((Node *) query))
		return InvalidOid;
	return column->resorigtbl;
}

/* For the patterns of tables, pg_dump resets its search path. */
void
bifang_dump_follow_pattern(Query *query, BifangDumpPatterns *patterns)
{
	Pattern p = {query};

	if (!XactReadOnly || !IsolationUsesXactSnapshot() || synchronize_seqscans)
		return;
	switch (catalog_of(query))
	{
		case ForeignServerRelationId: p.matches = &patterns->servers; break;
		case NamespaceRelationId: p.matches = &patterns->schemas; break;
		case RelationRelationId: p.matches = &patterns->tables; break;
		default: return;
	}
	(void) bifang_attempt(collect, &p);
}

/* If a pattern matches the catalog and the dump has its rows, the option is -n or -t. */
bool
bifang_dump_has_namespace(const BifangDumpPatterns *patterns, const char *ns)
{
	if (list_member_oid(patterns->tables, bifang_rows_find("iceberg_tables")))
		return false;
	return !list_member_oid(patterns->schemas, get_namespace_oid("bifang", false)) ||
		   list_member_oid(patterns->schemas, get_namespace_oid(ns, true));
}
