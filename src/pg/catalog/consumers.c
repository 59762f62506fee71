/*
 * pg/catalog/consumers.c: see consumers.h.
 */
#include "pg/catalog/consumers.h"

#include "access/heapam.h"
#include "access/xact.h"
#include "catalog/pg_class.h"
#include "miscadmin.h"
#include "storage/bufmgr.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/hidden_history.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/show.h"
#include "pg/catalog/travel.h"
#include "pg/catalog/tables/creators.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

#define AT(member) BIFANG_MEMBER(BifangConsumer, member)
static const Size columns[] = {AT(table_id),		  AT(name),		AT(owner),
							   AT(retention_deletes), AT(position), AT(advanced_at)};
static const BifangFields fields = BIFANG_FIELDS("consumer", BifangConsumer, AT(row), columns);

/* ---- tables ---- */

BifangOptions *
bifang_options_at_present(const BifangOptions *o)
{
	BifangOptions *present = palloc(sizeof *present);

	*present = *o;
	present->as_of_snapshot = present->as_of_timestamp = NULL;
	present->ref = present->changes_since = NULL;
	bifang_travel_ignore(present);
	return present;
}

BIFANG_NORETURN static void
refuse_table(Oid relid, const char *detail, const char *hint)
{
	ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					errmsg("cannot consume the changes of \"%s\"", get_rel_name(relid)),
					errdetail_internal("%s", detail), errhint("%s", hint)));
}

const BifangOptions *
bifang_consumed_table(Oid relid)
{
	const BifangOptions *o;

	if (get_rel_name(relid) == NULL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE),
						errmsg("relation with OID %u does not exist", relid)));
	if (get_rel_relkind(relid) == RELKIND_PARTITIONED_TABLE)
		refuse_table(relid, "The table is partitioned, and its partitions can come and go.",
					 "Use a consumer for each partition.");
	o = linitial(bifang_show_lake_tables(relid));
	if (!bifang_options_own(o))
		refuse_table(relid, "The table is not in a catalog of this database.",
					 "Use bifang.position() and the setting bifang.changes_since.");
	if (o->as_of_snapshot != NULL || o->as_of_timestamp != NULL || o->ref != NULL ||
		o->changes_since != NULL)
		refuse_table(relid, "Its options select a part of the lake table's history.",
					 "Use a foreign table without such options.");
	if (bifang_hides_history(o))
		refuse_table(relid, "Its option \"time_travel\" is off, which hides deleted rows.",
					 "The table's owner can switch the option on.");
	return bifang_options_at_present(o);
}

/* ---- rows ---- */

List *
bifang_consumers(int64 table_id, Snapshot snap)
{
	const BifangLookup lookup = {"consumer_pkey", {BIFANG_IS(table_id)}, snap};

	return bifang_fields_list(&fields, &lookup);
}

BifangConsumer *
bifang_consumer_find(int64 table_id, const char *name, Snapshot snap)
{
	const BifangLookup lookup = {
		"consumer_pkey", {BIFANG_IS(table_id), BIFANG_IS_TEXT(name)}, snap};
	BifangConsumer *c = palloc(sizeof *c);

	return bifang_fields_find(&fields, &lookup, c) ? c : NULL;
}

BifangConsumer *
bifang_consumer_get(Oid relid, int64 table_id, const char *name, Snapshot snap)
{
	BifangConsumer *c = bifang_consumer_find(table_id, name, snap);

	if (c == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_OBJECT),
				 errmsg("consumer \"%s\" of \"%s\" does not exist", name, get_rel_name(relid)),
				 errhint("The view bifang.consumers lists the consumers, and "
						 "bifang.create_consumer() creates one.")));
	if (!bifang_is_creator(c->owner) && !bifang_owns_relation(relid, GetUserId()))
		ereport(
			ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("must be owner of consumer \"%s\"", name),
			 OidIsValid(bifang_creator_role(c->owner))
				 ? errdetail("It belongs to role \"%s\".", bifang_creator_name(c->owner))
				 : errdetail("Its role was dropped."),
			 errhint(
				 "Create a consumer with another name, or read this one as the table's owner.")));
	return c;
}

static bool
is_written_here(const BifangConsumer *c)
{
	Relation rel = bifang_rows_open(fields.table, AccessShareLock);
	HeapTupleData tuple = {.t_self = c->row};
	bool is_own = false;
	Buffer buffer;

	if (heap_fetch(rel, SnapshotAny, &tuple, &buffer, false))
	{
		is_own = TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(tuple.t_data));
		ReleaseBuffer(buffer);
	}
	table_close(rel, NoLock);
	return is_own;
}

/* A statement's second read would lack the changes that the first one's WHERE has discarded. */
bool
bifang_consumer_take(const BifangConsumer *c)
{
	BifangConsumer *latest = bifang_consumer_find(c->table_id, c->name, NULL);
	ItemPointerData seen = c->row;

	if (latest != NULL && ItemPointerEquals(&latest->row, &seen))
		return bifang_fields_take(&fields, c, true);
	if (latest != NULL && is_written_here(latest))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
						errmsg("consumer \"%s\" was already read in this statement", c->name),
						errhint("Call bifang.consume() once, in a WITH, and use its rows twice.")));
	return false;
}

void
bifang_consumer_store(const BifangConsumer *c)
{
	bifang_fields_insert(&fields, c);
	CommandCounterIncrement();
}

void
bifang_consumer_try_move(BifangConsumer *c, const char *position)
{
	if (!bifang_fields_take(&fields, c, false))
		return;
	c->position = position;
	bifang_consumer_store(c);
}

void
bifang_consumers_forget(int64 table_id)
{
	bifang_foreach (const BifangConsumer, c, bifang_consumers(table_id, NULL))
		(void) bifang_fields_take(&fields, c, false);
	CommandCounterIncrement();
}

void
bifang_consumers_copy(int64 from_table_id, int64 to_table_id)
{
	bifang_foreach (BifangConsumer, c, bifang_consumers(from_table_id, NULL))
	{
		c->table_id = to_table_id;
		bifang_consumer_store(c);
	}
}

/* ---- positions ---- */

void
bifang_consumers_warn_of_loss(Oid relid, int64 table_id)
{
	bifang_foreach (const BifangConsumer, c, bifang_consumers(table_id, NULL))
		if (c->position != NULL)
			ereport(WARNING, (errmsg("consumer \"%s\" of \"%s\" loses its position", c->name,
									 get_rel_name(relid)),
							  errhint(BIFANG_LOST_CONSUMER_HINT)));
}

/* The position may count rows of this transaction, since it is rolled back with them. */
const char *
bifang_consumer_end(const BifangOptions *o, const BifangPoint *p, Snapshot snap)
{
	BfPosition now = bifang_position_now(o, p, snap);

	bf_position_describe_history(&now, p->table->metadata);
	return bifang_position_text(&now, 1);
}

bool
bifang_consumer_is_dumped(const BifangConsumer *c)
{
	return c->position != NULL &&
		   strncmp(c->position, BIFANG_DUMPED_POSITION, strlen(BIFANG_DUMPED_POSITION)) == 0;
}

const BfPosition *
bifang_consumer_position(const BifangConsumer *c)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "position", BIFANG_ARENA_MAX_METADATA);
	BfPosition *tables;
	int32 n;

	if (bifang_consumer_is_dumped(c))
		return palloc0(sizeof *tables); /* of no table */
	BIFANG_CALL_OF("bifang.consumer", bf_position_parse, a, c->position, &tables, &n);
	if (n != 1)
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("the position of consumer \"%s\" is not of one table", c->name),
						errhint(BIFANG_LOST_CONSUMER_HINT)));
	return tables;
}

const char *
bifang_consumer_why_lost(const BifangConsumer *c, const BifangPoint *p, Snapshot snap, BfArena *a,
						 BfChangeFeed *feed)
{
	BfError err = {0};
	BfStatus status;

	*feed = (BfChangeFeed){.arena = a,
						   .table = p->table,
						   .since = bifang_consumer_position(c),
						   .manifests = bifang_manifest_cache(),
						   .seed = (uint64) MyStartTimestamp};
	if (!bifang_position_is_of(feed->since, p))
		return BIFANG_REPLACED_TABLE;
	status = bf_change_feed_begin(feed, &err);
	if (status != BF_OK && feed->is_unknown)
		return pstrdup(err.text);
	BIFANG_CHECK(status, &err);
	return bifang_position_is_undone(feed->since, p, snap) ? BIFANG_UNDONE_POSITION : NULL;
}

BfIceHold
bifang_consumers_hold(const List *consumers)
{
	BfIceHold hold = {false, PG_INT64_MAX, PG_INT64_MAX};

	bifang_foreach (const BifangConsumer, c, consumers)
	{
		const BfPosition *at = c->position != NULL ? bifang_consumer_position(c) : NULL;

		if (at == NULL)
			continue;
		hold.is_set = true;
		hold.main_sequence = Min(hold.main_sequence, at->main_sequence);
		hold.branch_sequence = Min(hold.branch_sequence, at->branch_sequence);
	}
	return hold;
}
