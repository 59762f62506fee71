/*
 * pg/ingest/mirror/writers.c: waits for the transactions that have written a table before it
 * entered the publication, or before a type of its columns was altered.
 *
 * The stream lacks the former changes, and has the latter with the type's former texts. So a copy
 * must have them. Both events are entries here. Each entry is awaited once. Its mirror
 * stores a transaction id that is above those of its writers, so later writers delay nothing, and
 * the wait goes on where it was in each round.
 *
 * BifangMirror.entries has two numbers for each entry: its hash, and the transaction id, or 0 when
 * the wait is over.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/transam.h"
#include "access/xact.h"
#include "common/hashfn.h"
#include "storage/lmgr.h"
#include "utils/timestamp.h"

#include "mirror/transactions.h"
#include "pg/catalog/rows/release.h"
#include "pg/ingest/capture/locks.h"
#include "pg/server/lists.h"

#define LOOK_MS 10
#define LOOK_AGAIN_MS 400
#define LOOKS_BEFORE_TELLING 120

typedef struct Waiting
{
	const BifangRun *run;
	TimestampTz began;
	TransactionId next; /* invalid: the source was not asked yet */
} Waiting;

/* Before its update, the extension stores no entries, so writers could delay a copy for ever. */
static uint32
altered_types(BifangMirror *m, const BfSourceShape *shape)
{
	return bifang_release_is_reached(BIFANG_RELEASE_0_5)
			   ? bf_shape_altered_types(bifang_mirror_shape(m), shape)
			   : 0;
}

/* Returns 0 if the leaf has no entry. */
static Oid
entry_of(const BfSourceLeaf *leaf, uint32 types)
{
	if (leaf->published == NULL)
		return types;
	return types ^
		   hash_bytes((const unsigned char *) leaf->published, (int) strlen(leaf->published));
}

/* Returns the cell of the entry's transaction id, or NULL. */
static const ListCell *
find(const List *entries, Oid entry)
{
	for (int i = 0; i + 1 < list_length(entries); i += 2)
		if (list_nth_oid(entries, i) == entry)
			return list_nth_cell(entries, i + 1);
	return NULL;
}

List *
bifang_writers_left(BifangMirror *m, const BfSourceShape *shape)
{
	const uint32 types = altered_types(m, shape);
	List *leaves = NIL;

	for (const BfSourceLeaf *leaf = shape->leaves; leaf < shape->leaves + shape->n_leaves; leaf++)
	{
		const ListCell *below = find(m->entries, entry_of(leaf, types));

		if (entry_of(leaf, types) != 0 &&
			(below == NULL || lfirst_oid(below) != InvalidTransactionId))
			leaves = lappend_oid(leaves, leaf->relid);
	}
	return leaves;
}

static TransactionId
ask(const Waiting *w, const char *sql)
{
	const List *rows = w->run->upstream->calls->query(w->run->upstream, sql, false);

	return rows != NIL ? atooid(strVal(linitial(rows))) : InvalidTransactionId;
}

/* Gives the mirror the entries of the shape. Returns the newest id that any of them awaits. */
static TransactionId
note_entries(Waiting *w, BifangMirror *m, const BfSourceShape *shape)
{
	const uint32 types = altered_types(m, shape);
	TransactionId newest = InvalidTransactionId;
	List *entries = NIL;

	for (const BfSourceLeaf *leaf = shape->leaves; leaf < shape->leaves + shape->n_leaves; leaf++)
	{
		const Oid entry = entry_of(leaf, types);
		const ListCell *known = find(m->entries, entry);
		TransactionId below;

		if (entry == 0 || find(entries, entry) != NULL)
			continue;
		if (known == NULL && !TransactionIdIsValid(w->next))
			w->next = bifang_set_is_local(w->run->set) ? ReadNextTransactionId()
													   : ask(w, BF_NEXT_XID_SQL);
		below = known != NULL ? lfirst_oid(known) : w->next;
		newest = TransactionIdFollows(below, newest) ? below : newest;
		entries = lappend_oid(lappend_oid(entries, entry), below);
	}
	m->is_changed |= !equal(entries, m->entries);
	m->entries = entries;
	return newest;
}

/* Returns a writer that is left. Background work waits only at its first look. A caller has
 * locks that a writer here may want, so the server must know of its wait. */
static TransactionId
await(const Waiting *w, const BifangMirror *m, const List *leaves, TransactionId below)
{
	const bool is_wanted = !OidIsValid(w->run->asked) || m->target == w->run->asked;
	const int patience_ms =
		is_wanted && (w->run->patience_ms < 0 || below == w->next) ? w->run->patience_ms : 0;

	for (;; bifang_mirror_pause(LOOK_MS))
	{
		const TransactionId writer =
			ask(w, psprintf(BF_WRITER_SQL, below, bifang_oid_array(leaves)));

		if (!TransactionIdIsValid(writer) ||
			(patience_ms >= 0 &&
			 TimestampDifferenceExceeds(w->began, GetCurrentTimestamp(), patience_ms)))
			return writer;
		if (patience_ms < 0 && bifang_set_is_local(w->run->set))
			XactLockTableWait(writer, NULL, NULL, XLTW_None);
	}
}

static bool
await_mirror(Waiting *w, BifangMirror *m)
{
	const BfSourceShape *shape = bifang_shape_parse(bifang_source_json(w->run->tables, m->source));
	TransactionId below = InvalidTransactionId;
	TransactionId writer;

	/* Until this transaction commits its rename, new writers have the former label too. */
	if (!bifang_set_is_local(w->run->set) ||
		!bf_shape_has_label_of(shape, TransactionIdIsCurrentTransactionId))
		below = note_entries(w, m, shape);
	if (!TransactionIdIsValid(below))
		return false;
	writer = await(w, m, bifang_writers_left(m, shape), below);
	m->is_changed = true;
	if (TransactionIdIsValid(writer))
	{
		m->trouble.retry_at = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), LOOK_AGAIN_MS);
		m->trouble.failures += m->trouble.failures < LOOKS_BEFORE_TELLING;
		m->trouble.error =
			m->trouble.failures < LOOKS_BEFORE_TELLING
				? NULL
				: psprintf("The copy waits for transaction %u of the source, which "
						   "began before the table was published or its type was altered.",
						   writer);
		return false;
	}
	for (int i = 1; i < list_length(m->entries); i += 2)
		lfirst_oid(list_nth_cell(m->entries, i)) = InvalidTransactionId;
	m->trouble = (BifangFailures){0};
	return true;
}

bool
bifang_writers_await(const BifangRun *r, const List *mirrors)
{
	Waiting w = {r, GetCurrentTimestamp()};
	bool any = false;

	bifang_foreach (BifangMirror, m, mirrors)
		any |= await_mirror(&w, m);
	return any;
}
