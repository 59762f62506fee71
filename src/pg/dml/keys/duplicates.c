/*
 * pg/dml/keys/duplicates.c: makes a primary key unique again after deletes were given up.
 */
#include "pg/dml/keys/keys.h"

#include "access/xact.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "lake/maintain/own_commits.h"
#include "pg/dml/change/row_digests.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/keys/internal.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Search
{
	BifangKeyIndex *index;
	BifangRowDeleter deleter;
	MemoryContext key_cxt;
	int64 n_deleted;
	int64 undone; /* after a repair, the sequence number of the commit that it took back; else 0 */
} Search;

/* Can the rows of this data file, or with -1 those of the log, replace other rows of their keys? */
static bool
is_recent(const Search *s, int32 file)
{
	const BifangKeyIndex *x = s->index;

	if (file < 0)
		return true;
	if (s->undone > 0)
		return x->lake->plan->files[file].sequence_number >= s->undone;
	return bf_file_is_undelivered(x->lake->table->metadata, &x->lake->plan->files[file]);
}

static int64
time_of_entry(const BifangKeyIndex *x, const BifangKeyPlace *p)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "time of a row", BIFANG_ARENA_MAX_SCAN);
	const BfProjection nothing = {.schema = x->lake->table->schema, .want_entry = true};
	const BfRangeSet one = {1, &(BfRange){p->row, p->row}};
	const BifangLedger *l = bifang_catalog_ledger(p->source.key, x->snap);
	const BfBatch *batch;
	BfReader *reader;

	/* The row has come since the snapshot. */
	if (l == NULL || p->row >= l->end_entry)
		return PG_INT64_MAX;
	BIFANG_CALL(bifang_ledger_rows, a, x->relid, x->lake->table, l, x->snap, &one, &nothing,
				&reader);
	BIFANG_CALL(reader->next, reader, &batch);
	return batch != NULL ? batch->timestamp[bf_batch_next(batch, 0)] : 0;
}

/* Compares two rows that were both written by this database. */
static bool
is_newer(const BifangKeyIndex *x, const BifangKeyPlace *p, const BifangKeyPlace *than)
{
	const BfIceDataFile *files = x->lake->plan->files;
	int64 later;

	if (p->source.key == than->source.key)
		return p->row > than->row;
	if ((p->file < 0) != (than->file < 0))
		return p->file < 0;
	if (p->file >= 0)
		return files[p->file].sequence_number > files[than->file].sequence_number;
	later = time_of_entry(x, p) - time_of_entry(x, than);
	return later != 0 ? later > 0 : p->source.key > than->source.key;
}

/* Deletes all but the key's newest row. Returns a transaction that has to end before the next try,
 * or an invalid id. */
static TransactionId
keep_newest(Search *s, const List *places)
{
	const BifangKeyPlace *kept = NULL;
	List *rows = NIL;

	bifang_foreach (BifangKeyPlace, p, places)
	{
		if (p->fate != BIFANG_ROW_THERE || p->source.key == BIFANG_KEY_UNPLACED)
			continue;
		rows = lappend(rows, p);
		if (is_recent(s, p->file) && (kept == NULL || is_newer(s->index, p, kept)))
			kept = p;
	}
	bifang_foreach (const BifangKeyPlace, p, kept != NULL ? rows : NIL)
	{
		BifangTaker taker;

		if (p->source.key == kept->source.key && p->row == kept->row)
			continue;
		if (s->undone > 0 && is_recent(s, p->file))
			continue;
		bifang_deleter_open(&s->deleter);
		if (bifang_deleter_try(&s->deleter, p->source, p->row, -1, s->index->snap, &taker))
			s->n_deleted++;
		else if (TransactionIdIsValid(taker.running))
			return taker.running;
	}
	return InvalidTransactionId;
}

static void
visit_key(void *arg, const BfPkKey *key, int64 ledger_id, int64 row)
{
	Search *s = arg;
	MemoryContext caller = MemoryContextSwitchTo(s->key_cxt);
	TransactionId running;

	do
	{
		running = keep_newest(s, bifang_keys_latch(s->index, key, NULL));
		bifang_keys_unlatch(s->index, key, running);
	} while (TransactionIdIsValid(running));
	MemoryContextSwitchTo(caller);
	MemoryContextReset(s->key_cxt);
}

int64
bifang_keys_delete_superseded(const BifangOptions *o, int64 table_id, int64 undone)
{
	Search s = {.deleter = {.like.table_id = table_id, .cxt = CurrentMemoryContext},
				.undone = undone};
	BifangKey key;

	if (!bifang_key_find(table_id, SnapshotSelf, &key))
		return 0;
	bifang_turn_to_look(o, table_id);
	s.index = bifang_keys_complete(o, &key);
	s.key_cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang key", ALLOCSET_DEFAULT_SIZES);
	s.deleter.cid = GetCurrentCommandId(true);
	s.deleter.like.snapshot_id = bifang_change_seen(s.index->lake->table->metadata);
	s.deleter.digester =
		bifang_digester_new(s.index->lake->table, s.index->snap, NULL, s.deleter.cid);
	bifang_key_index_begin(s.index, true);
	bifang_keys_visit_log(s.index, visit_key, &s);
	for (int32 i = 0; i < s.index->lake->plan->n_files; i++)
		if (is_recent(&s, i))
			bifang_keys_visit_file(s.index, i, visit_key, &s);
	bifang_key_index_end(s.index);
	bifang_deleter_end(&s.deleter);
	UnregisterSnapshot(s.index->snap);
	bifang_turn_end_look(table_id, s.deleter.deleted != NULL);
	CommandCounterIncrement();
	return s.n_deleted;
}

int64
bifang_keys_delete_duplicates(const BifangOptions *o, int64 table_id)
{
	return bifang_keys_delete_superseded(o, table_id, 0);
}
