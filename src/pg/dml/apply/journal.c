/*
 * pg/dml/apply/journal.c: see journal.h.
 */
#include "pg/dml/apply/journal.h"

#include "miscadmin.h"
#include "utils/datum.h"
#include "utils/memutils.h"

#include "base/places.h"
#include "pg/dml/apply/insert.h"
#include "pg/dml/apply/writer.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

#define BLOCK_ENTRIES 256
#define NO_ROW PG_UINT32_MAX
/* The store keeps this share of maintenance_work_mem in memory, and the keys get the rest. */
#define STORE_SHARE 16
#define STORE_KB_MIN 64

typedef struct Entry
{
	BifangDeltaSource source;
	uint32 row; /* its number in the store; NO_ROW: the key is deleted */
	Datum key[FLEXIBLE_ARRAY_MEMBER];
} Entry;

struct BifangJournal
{
	const BifangKeyColumns *keys;
	TupleDesc desc;
	MemoryContext caller; /* has the store */
	MemoryContext cxt;	  /* has the struct, the entries and their keys */
	Size entry_bytes;
	List *blocks; /* of BLOCK_ENTRIES entries */
	uint32 n_entries;
	BfPlaces index; /* a place is an entry's number, from 1 on */
	Tuplestorestate *rows;
	uint32 n_rows;
	uint8 *replaced; /* a bit for each row */
	Size replaced_bytes;
	bool has_replaced;
};

static Tuplestorestate *
new_store(const BifangJournal *j)
{
	MemoryContext old = MemoryContextSwitchTo(j->caller);
	Tuplestorestate *rows =
		tuplestore_begin_heap(false, false, Max(maintenance_work_mem / STORE_SHARE, STORE_KB_MIN));

	MemoryContextSwitchTo(old);
	return rows;
}

BifangJournal *
bifang_journal_new(const BifangKeyColumns *keys, TupleDesc desc)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang journal", ALLOCSET_DEFAULT_SIZES);
	BifangJournal *j = MemoryContextAllocZero(cxt, sizeof *j);

	*j = (BifangJournal){keys, desc, CurrentMemoryContext, cxt,
						 offsetof(Entry, key) + (Size) keys->n * sizeof(Datum)};
	j->index.parent = bifang_arena(cxt, "journal", BIFANG_ARENA_MAX_SCAN);
	j->rows = new_store(j);
	j->replaced_bytes = BLOCK_ENTRIES;
	j->replaced = MemoryContextAllocZero(cxt, j->replaced_bytes);
	return j;
}

void
bifang_journal_free(BifangJournal *j)
{
	if (j->rows != NULL)
		tuplestore_end(j->rows);
	bifang_arena_free(j->index.parent);
	MemoryContextDelete(j->cxt);
}

/* ---- entries ---- */

static Entry *
entry_at(const BifangJournal *j, uint32 i)
{
	return (Entry *) ((char *) list_nth(j->blocks, (int) (i / BLOCK_ENTRIES)) +
					  i % BLOCK_ENTRIES * j->entry_bytes);
}

static Entry *
find_entry(const BifangJournal *j, const Datum *key, uint32 hash)
{
	for (BfHashedPlace *at = NULL; (at = bf_places_find(&j->index, hash, at)) != NULL;)
		if (bifang_row_key_equal(j->keys, entry_at(j, at->place - 1)->key, key))
			return entry_at(j, at->place - 1);
	return NULL;
}

static Entry *
add_entry(BifangJournal *j, BifangDeltaSource source, const Datum *key, uint32 hash)
{
	MemoryContext old = MemoryContextSwitchTo(j->cxt);
	Entry *e;

	if (j->n_entries % BLOCK_ENTRIES == 0)
		j->blocks = lappend(j->blocks, palloc(BLOCK_ENTRIES * j->entry_bytes));
	e = entry_at(j, j->n_entries++);
	e->source = source;
	e->row = NO_ROW;
	for (int i = 0; i < j->keys->n; i++)
		e->key[i] = datumCopy(key[i], j->keys->types[i]->typbyval, j->keys->types[i]->typlen);
	MemoryContextSwitchTo(old);
	BIFANG_CALL(bf_places_add, &j->index, (BfHashedPlace){hash, j->n_entries});
	return e;
}

static uint32
add_row(BifangJournal *j, TupleTableSlot *row)
{
	if (j->n_rows / BITS_PER_BYTE == j->replaced_bytes)
	{
		j->replaced = repalloc(j->replaced, 2 * j->replaced_bytes);
		memset(j->replaced + j->replaced_bytes, 0, j->replaced_bytes);
		j->replaced_bytes *= 2;
	}
	tuplestore_puttupleslot(j->rows, row);
	return j->n_rows++;
}

/* Memory is measured only now and then, because that walks the contexts of the index. */
static bool
has_room(const BifangJournal *j)
{
	const Size bytes_max =
		(Size) (maintenance_work_mem - maintenance_work_mem / STORE_SHARE) * 1024;

	if (j->n_rows == NO_ROW || j->n_entries == BF_PLACES_LAST)
		return false;
	return j->n_entries % BLOCK_ENTRIES != 0 || MemoryContextMemAllocated(j->cxt, true) < bytes_max;
}

bool
bifang_journal_add(BifangJournal *j, BifangDeltaSource source, const Datum *key,
				   TupleTableSlot *row)
{
	const uint32 hash = bifang_row_key_hash(j->keys, key);
	Entry *e = find_entry(j, key, hash);

	if (e == NULL)
		e = add_entry(j, source, key, hash);
	else if (bifang_change_stays(e->source, source))
		return true;
	e->source = bifang_change_succeeds(e->source, source);
	if (e->row != NO_ROW)
	{
		j->replaced[e->row / BITS_PER_BYTE] |= (uint8) (1 << e->row % BITS_PER_BYTE);
		j->has_replaced = true;
	}
	e->row = row != NULL ? add_row(j, row) : NO_ROW;
	return has_room(j);
}

/* ---- reading ---- */

/* Reads the next row that is not replaced. *number counts the rows that were read. */
static bool
next_row(const BifangJournal *j, TupleTableSlot *slot, uint32 *number)
{
	while (tuplestore_gettupleslot(j->rows, true, false, slot))
	{
		const uint32 i = (*number)++;

		CHECK_FOR_INTERRUPTS();
		if ((j->replaced[i / BITS_PER_BYTE] >> i % BITS_PER_BYTE & 1) == 0)
			return true;
	}
	return false;
}

void
bifang_journal_visit(BifangJournal *j, BifangJournalFn each, void *arg)
{
	MemoryContext old = MemoryContextSwitchTo(j->cxt);
	TupleTableSlot *slot = MakeSingleTupleTableSlot(j->desc, &TTSOpsMinimalTuple);
	Datum *key = palloc((Size) j->keys->n * sizeof *key);

	for (uint32 number = 0; next_row(j, slot, &number);)
	{
		bifang_row_key_of(j->keys, slot, key);
		each(arg, find_entry(j, key, bifang_row_key_hash(j->keys, key))->source, key, slot);
	}
	for (uint32 i = 0; i < j->n_entries; i++)
		if (entry_at(j, i)->row == NO_ROW)
			each(arg, entry_at(j, i)->source, entry_at(j, i)->key, NULL);
	ExecDropSingleTupleTableSlot(slot);
	MemoryContextSwitchTo(old);
}

/* ---- writing ---- */

static void
write_deletes(const BifangJournal *j, const BifangWriteRules *rules)
{
	TupleTableSlot *slot = MakeSingleTupleTableSlot(j->desc, &TTSOpsVirtual);
	MemoryContext row_cxt =
		AllocSetContextCreate(j->cxt, "bifang journal row", ALLOCSET_DEFAULT_SIZES);
	BifangRowWriter *w = NULL;

	for (uint32 i = 0; i < j->n_entries; i++)
	{
		MemoryContext caller;

		CHECK_FOR_INTERRUPTS();
		if (entry_at(j, i)->row != NO_ROW)
			continue;
		if (w == NULL)
			w = bifang_row_writer_begin(j->keys->rel, rules, BIFANG_WRITING_CHANGES);
		caller = MemoryContextSwitchTo(row_cxt);
		bifang_row_key_load(j->keys, entry_at(j, i)->key, slot);
		bifang_row_writer_delete(w, slot);
		MemoryContextSwitchTo(caller);
		MemoryContextReset(row_cxt);
	}
	if (w != NULL)
		bifang_row_writer_end(w);
	ExecDropSingleTupleTableSlot(slot);
}

/* Returns a store of the rows that are not replaced, which belongs to the caller. */
static Tuplestorestate *
take_rows(BifangJournal *j)
{
	Tuplestorestate *rows = j->rows;
	TupleTableSlot *slot;

	if (!j->has_replaced)
	{
		j->rows = NULL;
		return rows;
	}
	rows = new_store(j);
	slot = MakeSingleTupleTableSlot(j->desc, &TTSOpsMinimalTuple);
	for (uint32 number = 0; next_row(j, slot, &number);)
		tuplestore_puttupleslot(rows, slot);
	ExecDropSingleTupleTableSlot(slot);
	return rows;
}

void
bifang_journal_write(BifangJournal *j, const BifangWriteRules *rules)
{
	write_deletes(j, rules);
	bifang_insert_stored_rows(j->keys->rel, take_rows(j));
}
