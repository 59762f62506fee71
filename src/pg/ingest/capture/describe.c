/*
 * pg/ingest/capture/describe.c: see describe.h.
 */
#include "pg/ingest/capture/describe.h"

#include "common/hashfn.h"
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

/* See bifang_describe_keep(). */
static BifangSourceTables *kept = NULL;

char *
bifang_oid_array(const List *oids)
{
	return BIFANG_TEXT(bf_oid_array, bifang_source_ids(oids));
}

/* ---- queries ---- */

/* Returns the parameters that ask for all tables of the set. */
static BifangCatalogQuery
query_of(const BifangUpstream *u, const BifangMirrorSet *set)
{
	BifangCatalogQuery q = {
		.version = u->version,
		.publication = u->publication != NULL ? quote_literal_cstr(u->publication) : NULL,
		.cluster = bifang_set_is_local(set) ? bifang_catalog_origin() : set->history,
		.only_published = set->asked.publication != NULL};

	q.lacks_names = u->tables != NULL;
	bifang_foreach (const BifangSourceTable, t, u->tables != NULL ? u->tables->all : NIL)
		q.lacks_names &= bifang_shape_member(t->json, "names") == NULL;
	if (bifang_set_rules(set)->follows_schema)
		q.schema = quote_literal_cstr(set->asked.source_schema);
	else
		q.relids = bifang_oid_array(
			list_make1_oid(((const BifangMirror *) linitial(set->mirrors))->source));
	return q;
}

static List *
ask(BifangUpstream *u, char *sql, bool in_snapshot)
{
	List *rows = u->calls->query(u, sql, in_snapshot);

	pfree(sql);
	return rows;
}

static Oid
relid_of(const String *digest)
{
	return atooid(digest->sval);
}

/* The first digest also has the parameters that a definition depends on. */
static List *
ask_digests(BifangUpstream *u, const BifangCatalogQuery *q)
{
	List *digests = ask(u, bifang_catalog_query_digests(q), false);
	const bool has_shared = digests != NIL && relid_of(linitial(digests)) == InvalidOid;
	const char *cluster = q->cluster != NULL ? q->cluster : "";
	char *shared = psprintf("%s %.*s %s", has_shared ? strVal(linitial(digests)) : "0",
							(int) strspn(cluster, "0123456789"), cluster,
							q->publication != NULL ? q->publication : "");

	return lcons(makeString(shared), has_shared ? list_delete_first(digests) : digests);
}

/* ---- lists of tables ---- */

/* The number changes with the form of the definitions, so that stored ones are renewed. */
static BifangSourceTables *
new_tables(const List *digests)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang source tables", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	BifangSourceTables *tables = BIFANG_NEW(BifangSourceTables, .cxt = cxt);
	uint64 hash = 0;

	bifang_foreach (String, digest, digests)
	{
		tables->digests = lappend(tables->digests, makeString(pstrdup(strVal(digest))));
		hash = hash_bytes_extended((const unsigned char *) strVal(digest),
								   (int) strlen(strVal(digest)), hash);
	}
	tables->digest = psprintf("4 %d " UINT64_FORMAT, list_length(digests), hash);
	MemoryContextSwitchTo(caller);
	return tables;
}

static void
add_table(BifangSourceTables *tables, Oid relid, const char *name, Jsonb *json)
{
	MemoryContext caller = MemoryContextSwitchTo(tables->cxt);

	tables->all = lappend(tables->all, BIFANG_NEW(BifangSourceTable, relid, pstrdup(name),
												  DatumGetJsonbPCopy(PointerGetDatum(json))));
	MemoryContextSwitchTo(caller);
}

static BifangSourceTables *
add_described(BifangSourceTables *tables, const List *texts)
{
	bifang_foreach (String, text, texts)
	{
		Jsonb *json = DatumGetJsonbP(DirectFunctionCall1(jsonb_in, CStringGetDatum(strVal(text))));
		const char *relid = bifang_shape_member(json, "oid");
		const char *name = bifang_shape_member(json, "name");

		if (relid == NULL || name == NULL)
			elog(ERROR, "a table of a mirror's source has no name");
		add_table(tables, atooid(relid), name, json);
	}
	return tables;
}

static int
by_relid(const ListCell *a, const ListCell *b)
{
	return oid_cmp(&((const BifangSourceTable *) lfirst(a))->relid,
				   &((const BifangSourceTable *) lfirst(b))->relid);
}

/* ---- describing ---- */

/* Adds the tables of `old` whose digests are the same. Returns the OIDs of the other tables. */
static List *
add_unchanged(BifangSourceTables *now, const BifangSourceTables *old)
{
	List *changed = NIL;
	int i = 1;
	int k = 0;

	bifang_foreach (const String, digest, list_copy_tail(now->digests, 1))
	{
		const Oid relid = relid_of(digest);
		const BifangSourceTable *t = NULL;

		while (i < list_length(old->digests) && relid_of(list_nth(old->digests, i)) < relid)
			i++;
		for (; k < list_length(old->all) && (t = list_nth(old->all, k))->relid < relid; k++)
			;
		if (i == list_length(old->digests) || !equal(list_nth(old->digests, i), digest))
			changed = lappend_oid(changed, relid);
		else if (t != NULL && t->relid == relid)
			add_table(now, relid, t->name, t->json);
	}
	return changed;
}

/*
 * Describes only the tables that have changed since `old`. Returns NULL if all may have, or if the
 * catalog has changed meanwhile, because the result must show one moment.
 */
static BifangSourceTables *
describe_changed(BifangUpstream *u, const BifangCatalogQuery *q, const List *digests,
				 const BifangSourceTables *old)
{
	BifangCatalogQuery some = *q;
	BifangSourceTables *now;
	const List *changed;

	if (old == NULL || q->schema == NULL || !equal(linitial(old->digests), linitial(digests)))
		return NULL;
	now = new_tables(digests);
	changed = add_unchanged(now, old);
	if (changed == NIL)
		return now;
	some.relids = bifang_oid_array(changed);
	(void) add_described(now, ask(u, bifang_catalog_query_shapes(&some), false));
	list_sort(now->all, by_relid);
	return equal(ask_digests(u, q), digests) ? now : NULL;
}

/* The digests come first, so the tables are never older than they are. */
const BifangSourceTables *
bifang_describe(BifangUpstream *u, const BifangMirrorSet *set)
{
	const BifangCatalogQuery q = query_of(u, set);
	const List *digests = ask_digests(u, &q);

	if (u->tables == NULL || !equal(u->tables->digests, digests))
	{
		BifangSourceTables *old = u->tables != NULL ? u->tables : kept;
		BifangSourceTables *now = describe_changed(u, &q, digests, old);

		if (now == NULL)
			now =
				add_described(new_tables(digests), ask(u, bifang_catalog_query_shapes(&q), false));
		if (old != NULL)
			MemoryContextSetParent(old->cxt, TopTransactionContext);
		if (old == kept)
			kept = NULL;
		MemoryContextSetParent(now->cxt, u->cxt);
		u->tables = now;
	}
	u->has_published = false;
	u->tables->checked_at = GetCurrentTimestamp();
	return u->tables;
}

void
bifang_describe_keep(BifangUpstream *u)
{
	if (u->tables == NULL || kept != NULL)
		return;
	kept = u->tables;
	MemoryContextSetParent(kept->cxt, TopMemoryContext);
	u->tables = NULL;
}

const BifangSourceTables *
bifang_describe_in_snapshot(BifangUpstream *u, const BifangMirrorSet *set, const List *relids)
{
	BifangCatalogQuery q = query_of(u, set);

	q.relids = bifang_oid_array(relids);
	q.schema = NULL;
	return add_described(new_tables(NIL), ask(u, bifang_catalog_query_shapes(&q), true));
}

Jsonb *
bifang_source_json(const BifangSourceTables *tables, Oid relid)
{
	bifang_foreach (const BifangSourceTable, table, tables->all)
		if (table->relid == relid)
			return table->json;
	return NULL;
}
