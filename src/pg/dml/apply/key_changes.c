/*
 * pg/dml/apply/key_changes.c: see key_changes.h.
 */
#include "pg/dml/apply/key_changes.h"

#include "miscadmin.h"
#include "utils/hsearch.h"

#include "pg/dml/apply/key_values.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* The old or new key of a half. */
typedef struct Key
{
	Datum *values;
	/* The latest half that has it as its old key, unless the other half has come too. */
	BifangLoneHalf *lone;
	BfEventHalf lone_half;
	bool is_replayed;
	bool is_deleted; /* the replay holds its delete back, because a second half may need the row */
} Key;

typedef struct Bucket
{
	uint32 hash;
	List *keys;
} Bucket;

typedef struct Kept
{
	BfEvent event;
	Key *key;
	Key *old_key;
	MinimalTuple row;
	Bitmapset *unchanged;
} Kept;

/* The kept changes of one partition. */
typedef struct Run
{
	int32 partition;
	List *changes;
	int next;
} Run;

struct BifangKeyChanges
{
	BifangKeyColumns columns;
	TupleDesc desc;
	Datum *values;
	HTAB *buckets;
	List *keys;
	List *runs;
	bool lacks_values;
};

BifangKeyChanges *
bifang_key_changes_new(Relation table, TupleDesc desc)
{
	HASHCTL layout = {
		.keysize = sizeof(uint32), .entrysize = sizeof(Bucket), .hcxt = CurrentMemoryContext};
	BifangKeyChanges *k = BIFANG_NEW(BifangKeyChanges, bifang_row_key_columns(table), desc);

	k->values = palloc((Size) k->columns.n * sizeof *k->values);
	k->buckets =
		hash_create("bifang key changes", 64, &layout, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	return k;
}

/* NULL: the key is not known, and is not to be added. */
static Key *
key_of(BifangKeyChanges *k, TupleTableSlot *row, bool adds)
{
	Bucket *bucket;
	uint32 hash;
	bool found;

	bifang_row_key_of(&k->columns, row, k->values);
	hash = bifang_row_key_hash(&k->columns, k->values);
	bucket = hash_search(k->buckets, &hash, adds ? HASH_ENTER : HASH_FIND, &found);
	bifang_foreach (Key, key, found ? bucket->keys : NIL)
		if (bifang_row_key_equal(&k->columns, key->values, k->values))
			return key;
	if (!adds)
		return NULL;
	k->keys = lappend(k->keys, BIFANG_NEW(Key, bifang_row_key_copy(&k->columns, k->values)));
	bucket->keys = lappend(found ? bucket->keys : NIL, llast(k->keys));
	return llast(k->keys);
}

/* ---- the readings ---- */

void
bifang_key_changes_note(BifangKeyChanges *k, const BifangEventRow *half)
{
	const BfEventHalf which = half->old_key != NULL ? BF_EVENT_SECOND_HALF : BF_EVENT_FIRST_HALF;
	Key *old = key_of(k, half->old_key != NULL ? half->old_key : half->row, true);

	(void) key_of(k, half->row, true);
	k->lacks_values |= half->unchanged != NULL;
	old->lone = old->lone != NULL && old->lone_half != which
					? NULL
					: BIFANG_NEW(BifangLoneHalf, half->partition, half->event.entry,
								 half->event.order.timestamp_ms);
	old->lone_half = which;
}

bool
bifang_key_changes_lack_values(const BifangKeyChanges *k)
{
	return k->lacks_values;
}

static Run *
run_of(BifangKeyChanges *k, int32 partition)
{
	bifang_foreach (Run, run, k->runs)
		if (run->partition == partition)
			return run;
	k->runs = lappend(k->runs, BIFANG_NEW(Run, partition));
	return llast(k->runs);
}

/* An update that has both keys in one event only deletes its old key here, unless both are known.
 */
void
bifang_key_changes_collect(BifangKeyChanges *k, const BifangEventRow *change)
{
	Key *old = change->old_key != NULL ? key_of(k, change->old_key, false) : NULL;
	Key *key = key_of(k, change->row, false);
	Kept kept = {change->event, key, old};
	Run *run;

	if (key == NULL && old == NULL)
		return;
	if (key == NULL)
		kept = (Kept){{.order = change->event.order, .kind = BF_EVENT_DELETE}, old};
	if (kept.event.kind == BF_EVENT_ROW)
	{
		kept.row = ExecCopySlotMinimalTuple(change->row);
		kept.unchanged = bms_copy(change->unchanged);
	}
	run = run_of(k, change->partition);
	run->changes = lappend(run->changes, bifang_copy_bytes(&kept, sizeof kept));
}

void
bifang_key_changes_discard(BifangKeyChanges *k)
{
	k->runs = NIL;
}

List *
bifang_key_changes_lone_halves(const BifangKeyChanges *k)
{
	List *halves = NIL;

	bifang_foreach (const Key, key, k->keys)
		if (key->lone != NULL)
			halves = lappend(halves, key->lone);
	return halves;
}

/* ---- the replay ---- */

typedef struct Replay
{
	BifangKeyChanges *k;
	BifangDelta *delta;
	BifangDeltaSource source;
	TupleTableSlot *stored;
	TupleTableSlot *row;
	TupleTableSlot *key;
} Replay;

static bool
awaits_first_half(const Kept *c)
{
	return c->event.half == BF_EVENT_SECOND_HALF && !c->old_key->is_deleted;
}

/* Takes the earliest change at the head of a run. The two halves may have the same time. */
static const Kept *
take_next(const BifangKeyChanges *k)
{
	const Kept *first = NULL;
	Run *from = NULL;

	bifang_foreach (Run, run, k->runs)
	{
		const Kept *c =
			run->next < list_length(run->changes) ? list_nth(run->changes, run->next) : NULL;

		if (c == NULL ||
			(first != NULL && (awaits_first_half(c) != awaits_first_half(first)
								   ? awaits_first_half(c)
								   : !bf_event_precedes(&c->event.order, &first->event.order))))
			continue;
		first = c;
		from = run;
	}
	if (from != NULL)
		from->next++;
	return first;
}

static TupleTableSlot *
load_key(const Replay *r, const Key *key)
{
	bifang_row_key_load(&r->k->columns, key->values, r->key);
	return r->key;
}

static void
begin_key(const Replay *r, Key *key)
{
	if (key != NULL && !key->is_replayed)
	{
		bifang_delta_revert(r->delta, r->source, load_key(r, key));
		key->is_replayed = true;
	}
}

static void
finish_delete(const Replay *r, Key *key)
{
	if (key->is_deleted)
		bifang_delta_delete(r->delta, r->source, load_key(r, key));
	key->is_deleted = false;
}

/* Without its first half, a second half cannot know whether the old key's row is the right one. */
static void
replay_row(const Replay *r, const Kept *c)
{
	Key *old = awaits_first_half(c) ? NULL : c->old_key;
	const Size natts = (Size) r->k->desc->natts;

	begin_key(r, old);
	finish_delete(r, c->key);
	slot_getallattrs(ExecStoreMinimalTuple(c->row, r->stored, false));
	ExecClearTuple(r->row);
	memcpy(r->row->tts_values, r->stored->tts_values, natts * sizeof(Datum));
	memcpy(r->row->tts_isnull, r->stored->tts_isnull, natts * sizeof(bool));
	bifang_delta_put(r->delta, r->source, ExecStoreVirtualTuple(r->row), c->unchanged,
					 old != NULL ? load_key(r, old) : NULL);
	if (old != NULL)
		old->is_deleted = false;
}

void
bifang_key_changes_replay(BifangKeyChanges *k, BifangDelta *d, int32 origin)
{
	TupleDesc desc = CreateTupleDescCopy(k->desc);
	const Replay r = {k,
					  d,
					  {origin, -1, 0},
					  MakeSingleTupleTableSlot(desc, &TTSOpsMinimalTuple),
					  MakeSingleTupleTableSlot(desc, &TTSOpsVirtual),
					  MakeSingleTupleTableSlot(desc, &TTSOpsVirtual)};

	for (const Kept *c = take_next(k); c != NULL; c = take_next(k))
	{
		CHECK_FOR_INTERRUPTS();
		begin_key(&r, c->key);
		if (c->row != NULL)
			replay_row(&r, c);
		else
			c->key->is_deleted = true;
	}
	bifang_foreach (Key, key, k->keys)
		finish_delete(&r, key);
}
