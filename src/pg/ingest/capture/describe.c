/*
 * pg/ingest/capture/describe.c: see describe.h.
 */
#include "pg/ingest/capture/describe.h"

#include "mirror/texts.h"
#include "nodes/value.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/ingest/capture/catalog_query.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

char *
bifang_oid_array(const List *oids)
{
	return BIFANG_TEXT(bf_oid_array, bifang_source_ids(oids));
}

/* `build` is a function of catalog_query.h. Without `relids` it asks for the set's tables.
 */
static const List *
ask(BifangUpstream *u, const BifangMirrorSet *set, const List *relids, bool in_snapshot,
	char *(*build)(const BifangCatalogQuery *q))
{
	BifangCatalogQuery q = {.version = u->version,
							.only_published = set->asked.publication != NULL};
	const List *rows;
	char *sql;

	if (relids == NIL && !bifang_set_rules(set)->follows_schema)
		relids = list_make1_oid(((const BifangMirror *) linitial(set->mirrors))->source);
	if (relids != NIL)
		q.relids = bifang_oid_array(relids);
	else
		q.schema = quote_literal_cstr(set->asked.source_schema);
	if (u->publication != NULL)
		q.publication = quote_literal_cstr(u->publication);
	q.cluster = bifang_set_is_local(set) ? bifang_catalog_origin() : set->history;
	sql = build(&q);
	rows = u->calls->query(u, sql, in_snapshot);
	pfree(sql);
	return rows;
}

static BifangSourceTables *
tables_of(const List *texts, const char *digest)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang source tables", ALLOCSET_DEFAULT_SIZES);
	BifangSourceTables *tables = MemoryContextAllocZero(cxt, sizeof *tables);

	tables->cxt = cxt;
	tables->digest = MemoryContextStrdup(cxt, digest);
	bifang_foreach (String, text, texts)
	{
		Jsonb *json = DatumGetJsonbP(DirectFunctionCall1(jsonb_in, CStringGetDatum(strVal(text))));
		const char *relid = bifang_shape_member(json, "oid");
		const char *name = bifang_shape_member(json, "name");
		MemoryContext caller = MemoryContextSwitchTo(cxt);
		BifangSourceTable *t = palloc(sizeof *t);

		if (relid == NULL || name == NULL)
			elog(ERROR, "a table of a mirror's source has no name");
		*t = (BifangSourceTable){atooid(relid), pstrdup(name),
								 DatumGetJsonbPCopy(PointerGetDatum(json))};
		tables->all = lappend(tables->all, t);
		MemoryContextSwitchTo(caller);
	}
	return tables;
}

/* The digest comes first, so the tables are never older than it. */
const BifangSourceTables *
bifang_describe(BifangUpstream *u, const BifangMirrorSet *set)
{
	const List *rows = ask(u, set, NIL, false, bifang_catalog_query_digest);
	const char *digest = rows != NIL ? strVal(linitial(rows)) : "";

	if (u->tables == NULL || strcmp(u->tables->digest, digest) != 0)
	{
		BifangSourceTables *now =
			tables_of(ask(u, set, NIL, false, bifang_catalog_query_shapes), digest);

		if (u->tables != NULL)
			MemoryContextSetParent(u->tables->cxt, TopTransactionContext);
		MemoryContextSetParent(now->cxt, u->cxt);
		u->tables = now;
	}
	u->has_published = false;
	u->tables->checked_at = GetCurrentTimestamp();
	return u->tables;
}

const BifangSourceTables *
bifang_describe_in_snapshot(BifangUpstream *u, const BifangMirrorSet *set, const List *relids)
{
	return tables_of(ask(u, set, relids, true, bifang_catalog_query_shapes), "");
}

Jsonb *
bifang_source_json(const BifangSourceTables *tables, Oid relid)
{
	bifang_foreach (const BifangSourceTable, table, tables->all)
		if (table->relid == relid)
			return table->json;
	return NULL;
}
