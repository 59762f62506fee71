/*
 * pg/worker/listing.c: which tables of a database are maintained.
 *
 * A lake table is maintained through one foreign table, the oldest that may be written; others that
 * show it change nothing. The list is made of catalog rows alone. It locks no foreign table and
 * opens no file.
 */
#include "pg/worker/internal.h"

#include "access/htup_details.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_extension.h"
#include "catalog/pg_foreign_table.h"
#include "catalog/pg_inherits.h"
#include "commands/extension.h"
#include "common/hashfn.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/catalog/rows/release.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/work/feed_statements.h"
#include "pg/catalog/work/intents.h"
#include "pg/catalog/work/work.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/backlog.h"
#include "pg/server/activity.h"
#include "pg/server/attempt.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/table/owner/lease.h"
#include "pg/table/table.h"
#include "lake/policy/roster.h"

typedef struct Listing
{
	HTAB *tables;	 /* BfListedTable by the table's number */
	uint64 database; /* a hash of what all definitions depend on */
	List *waiting;	 /* the warehouses whose lease is undecided, so that their jobs would fail */
	Oid relid;		 /* at hand */
} Listing;

StaticAssertDecl(offsetof(BfListedTable, subject.table_id) == 0, "the key comes first");

/* Adds the version of a row of the system catalogs, if there is one, and releases it. */
static uint64
with_row(uint64 hash, HeapTuple tuple)
{
	if (!HeapTupleIsValid(tuple))
		return hash;
	hash = hash_combine64(hash, HeapTupleHeaderGetRawXmin(tuple->t_data));
	ReleaseSysCache(tuple);
	return hash;
}

/* Adds a foreign table, its server, and the user mappings that a job of that owner may use. */
static uint64
with_table(uint64 hash, Oid relid, Oid owner)
{
	HeapTuple table = SearchSysCache1(FOREIGNTABLEREL, ObjectIdGetDatum(relid));
	Datum server;

	if (!HeapTupleIsValid(table))
		return hash;
	server = ObjectIdGetDatum(((Form_pg_foreign_table) GETSTRUCT(table))->ftserver);
	hash = with_row(hash_combine64(hash, relid), table);
	hash = with_row(hash, SearchSysCache1(FOREIGNSERVEROID, server));
	hash = with_row(hash, SearchSysCache2(USERMAPPINGUSERSERVER, ObjectIdGetDatum(owner), server));
	return with_row(hash,
					SearchSysCache2(USERMAPPINGUSERSERVER, ObjectIdGetDatum(InvalidOid), server));
}

/* The version of the extension's row changes with ALTER EXTENSION ... UPDATE. */
static uint64
extension_row_version(void)
{
	Relation rel = table_open(ExtensionRelationId, AccessShareLock);
	HeapTuple tuple = get_catalog_object_by_oid(rel, Anum_pg_extension_oid,
												get_extension_oid("bifang_fdw", true));

	table_close(rel, AccessShareLock);
	return HeapTupleIsValid(tuple) ? HeapTupleHeaderGetRawXmin(tuple->t_data) : 0;
}

/* The table's children may be topics that feed it, and so may those with a statement. */
static uint64
definition_of(const Listing *l, const BifangOptions *o)
{
	const Oid owner = bifang_relation_owner(o->relid);
	uint64 hash = with_table(hash_combine64(l->database, owner), o->relid, owner);

	bifang_foreach_oid (child, find_inheritance_children(o->relid, NoLock))
		hash = with_table(hash, child, owner);
	bifang_foreach (const BifangFeedStatement, s, bifang_feed_statements_into(o->relid))
		hash = with_table(
			hash_combine64(hash, hash_bytes((const unsigned char *) s->sql, (int) strlen(s->sql))),
			s->topic, owner);
	return hash_combine64(hash, bifang_mirror_progress(o->relid).is_single) | 1;
}

/* Adds a table to the list. NULL: it is listed already. */
static BfListedTable *
add(const Listing *l, int64 table_id, Oid serverid, const char *ns, const char *name)
{
	const ForeignServer *server = GetForeignServerExtended(serverid, FSV_MISSING_OK);
	bool found;
	BfListedTable *t = hash_search(l->tables, &table_id, HASH_ENTER, &found);

	if (found)
		return NULL;
	*t = bf_roster_listed_table(table_id, ns, name);
	if (server != NULL)
	{
		t->subject.server.oid = serverid;
		strlcpy(t->subject.server.name, server->servername, BF_NAME_BYTES);
	}
	return t;
}

static void
note_leases(void *listing)
{
	Listing *l = listing;

	bifang_foreach (char, warehouse, bifang_leases_begin_missing())
		if (bifang_lease_has_state(warehouse, BF_LEASE_WAITING))
			l->waiting = lappend(l->waiting, makeString(warehouse));
	if (bifang_leases_to_keep() != NIL)
		bifang_changed_notify(BIFANG_CHANGED_HAS_LEASES);
}

static void
add_foreign_table(void *arg)
{
	const Listing *l = arg;
	const char *name = get_rel_name(l->relid);
	const char *ns = get_namespace_name(get_rel_namespace(l->relid));
	BifangLakeTable row;
	BifangOptions o;
	BfListedTable *t;
	uint64 definition;

	if (name == NULL || ns == NULL || !bifang_table_is_ours(l->relid))
		return;
	bifang_options_get(l->relid, &o);
	if (!bifang_is_maintained(&o, &row) ||
		list_member(l->waiting, makeString(pstrdup(o.warehouse))))
		return;
	definition = definition_of(l, &o);
	t = add(l, row.id, o.serverid, ns, name);
	if (t == NULL)
		return;
	t->subject.relid = l->relid;
	t->subject.outside = bifang_options_outside(&o);
	t->definition = definition;
	t->pointer = bifang_pointer_hash(&row);
}

/* An error in one table does not keep the others from the list. */
static void
add_foreign_tables(Listing *l)
{
	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
	{
		const ErrorData *error;

		CHECK_FOR_INTERRUPTS();
		l->relid = relid;
		error = bifang_attempt(add_foreign_table, l);
		if (error != NULL)
			ereport(LOG,
					(errmsg("foreign table %u is not maintained: %s", l->relid, error->message)));
	}
}

/* Tables that were dropped here have intents too. */
static void
add_intents(const Listing *l)
{
	bifang_foreach (const BifangIntent, other, bifang_intents(0))
	{
		const BifangLakeTable *row = &other->table;
		BfListedTable *t;

		(void) add(l, row->id, bifang_catalog_server(row->catalog), row->ns, row->name);
		t = hash_search(l->tables, &row->id, HASH_FIND, NULL);
		t->undelivered_at = GetCurrentStatementStartTimestamp();
	}
}

/* A table that the worker has given up, as by the option worker 'off', has no failing jobs. */
static void
add_past(const Listing *l)
{
	bifang_foreach (const BifangWork, w, bifang_catalog_work(GetActiveSnapshot()))
	{
		const BfJobKind job = bf_job_find(w->kind);
		BfListedTable *t = hash_search(l->tables, &w->table_id, HASH_FIND, NULL);

		if (t == NULL && w->error != NULL)
			bifang_catalog_forget_run(w);
		if (job != BF_JOB_NONE && t != NULL)
			t->past[job] = (BfJobPast){.started = w->started_at, .failures = w->failures};
	}
}

BfJobOutcome *
bifang_list_tables(BfJobOutcome *o)
{
	HASHCTL how = {
		.keysize = sizeof(int64), .entrysize = sizeof(BfListedTable), .hcxt = CurrentMemoryContext};
	Listing l = {hash_create("bifang list", 64, &how, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT)};
	const BfListedTable *t;
	const ErrorData *error;
	HASH_SEQ_STATUS each;

	if (!bifang_release_is_served())
		return o;
	bifang_followers_start();
	bifang_feed_followers_start();
	bifang_capture_sweep();
	bifang_activity_forget_servers();
	l.database = hash_combine64(extension_row_version(), bifang_catalog_adoption_version()) << 1;
	add(&l, 0, InvalidOid, "", "database")->definition = l.database | 1;
	error = bifang_attempt(note_leases, &l);
	if (error != NULL)
		ereport(LOG, (errmsg("could not find the database's leases: %s", error->message)));
	add_foreign_tables(&l);
	add_intents(&l);
	add_past(&l);
	o = repalloc_huge(o, offsetof(BfJobOutcome, listed) +
							 sizeof *t * (Size) hash_get_num_entries(l.tables));
	hash_seq_init(&each, l.tables);
	while ((t = hash_seq_search(&each)) != NULL)
		o->listed[o->n_listed++] = *t;
	return o;
}
