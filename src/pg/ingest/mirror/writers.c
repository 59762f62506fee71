/*
 * pg/ingest/mirror/writers.c: the transactions that have written a table before it entered the
 * publication, or before the mirror saw the present state of its enums and composite types.
 *
 * The stream lacks the former changes, and may have the latter with a type's former texts. Both
 * events are entries here. The mirror stores a transaction id that is above those of an entry's
 * writers. A copy awaits each entry once, so later writers delay nothing, and the wait goes on
 * where it was in each round. A mirror that follows its types without a copy does not wait, but
 * doubts the values of those writers (replay.c).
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

/* Returns 0 if the leaf has no entry. */
static Oid
entry_of(const BfSourceLeaf *leaf)
{
	return leaf->published != NULL
			   ? hash_bytes((const unsigned char *) leaf->published, (int) strlen(leaf->published))
			   : 0;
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

/* The entry of the types, if the mirror's next copy is to await it; otherwise 0. A copier
 * began after that wait. Before its update, the extension stores no entries, so writers could delay
 * a copy for ever. */
static Oid
awaited_types(const BifangRun *r, BifangMirror *m, const BfSourceShape *shape)
{
	const Oid entry = bf_shape_hash_types(shape);

	if (entry == 0 || m->has.pending != NIL || r->runner == BIFANG_RUNNER_COPIER ||
		!bifang_release_is_reached(BIFANG_RELEASE_0_5))
		return 0;
	return find(m->entries, entry) != NULL || bf_shape_has_new_texts(bifang_mirror_shape(m), shape)
			   ? entry
			   : 0;
}

static bool
is_open(const BifangMirror *m, Oid entry)
{
	const ListCell *below = find(m->entries, entry);

	return entry != 0 && (below == NULL || lfirst_oid(below) != InvalidTransactionId);
}

List *
bifang_writers_left(const BifangRun *r, BifangMirror *m, const BfSourceShape *shape)
{
	const bool awaits_types = is_open(m, awaited_types(r, m, shape));
	List *leaves = NIL;

	for (const BfSourceLeaf *leaf = shape->leaves; leaf < shape->leaves + shape->n_leaves; leaf++)
		if (awaits_types || is_open(m, entry_of(leaf)))
			leaves = lappend_oid(leaves, leaf->relid);
	return leaves;
}

static TransactionId
ask(const Waiting *w, const char *sql)
{
	const List *rows = w->run->upstream->calls->query(w->run->upstream, sql, false);

	return rows != NIL ? atooid(strVal(linitial(rows))) : InvalidTransactionId;
}

static TransactionId
next_xid(Waiting *w)
{
	if (!TransactionIdIsValid(w->next))
		w->next =
			bifang_set_is_local(w->run->set) ? ReadNextTransactionId() : ask(w, BF_NEXT_XID_SQL);
	return w->next;
}

/* Returns the id that the entry awaits. One that seems to lie ahead is from before a wraparound. */
static TransactionId
note_entry(Waiting *w, const BifangMirror *m, Oid entry, List **entries)
{
	const ListCell *known = find(m->entries, entry);
	TransactionId below = known != NULL ? lfirst_oid(known) : InvalidTransactionId;

	if (entry == 0 || find(*entries, entry) != NULL)
		return InvalidTransactionId;
	if (known == NULL || (TransactionIdIsValid(below) && TransactionIdFollows(below, next_xid(w))))
		below = next_xid(w);
	*entries = lappend_oid(lappend_oid(*entries, entry), below);
	return below;
}

/* Appends the entries that a copy awaits. Returns the newest of their ids. */
static TransactionId
note_awaited(Waiting *w, BifangMirror *m, const BfSourceShape *shape, List **entries)
{
	TransactionId newest = note_entry(w, m, awaited_types(w->run, m, shape), entries);

	for (const BfSourceLeaf *leaf = shape->leaves; leaf < shape->leaves + shape->n_leaves; leaf++)
	{
		const TransactionId below = note_entry(w, m, entry_of(leaf), entries);

		newest = TransactionIdFollows(below, newest) ? below : newest;
	}
	return newest;
}

void
bifang_writers_note_types(const BifangRun *r, BifangMirror *m, const BfSourceShape *shape)
{
	const Oid entry = bf_shape_hash_types(shape);
	const Oid former = bf_shape_hash_types(bifang_mirror_shape(m));
	Waiting w = {r};
	List *entries = NIL;

	if (entry == former || !bifang_release_is_reached(BIFANG_RELEASE_0_5))
		return;
	(void) note_entry(&w, m, entry, &entries);
	for (int i = 0; i + 1 < list_length(m->entries); i += 2)
		if (list_nth_oid(m->entries, i) != entry && list_nth_oid(m->entries, i) != former)
			(void) note_entry(&w, m, list_nth_oid(m->entries, i), &entries);
	m->entries = entries;
}

TransactionId
bifang_writers_doubted_below(const BifangMirror *m, const BfSourceShape *stored)
{
	const ListCell *below = find(m->entries, bf_shape_hash_types(stored));

	return below != NULL ? lfirst_oid(below) : InvalidTransactionId;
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
	const Oid types = awaited_types(w->run, m, shape);
	const Oid doubted = types == 0 ? bf_shape_hash_types(bifang_mirror_shape(m)) : 0;
	List *entries = NIL;
	TransactionId below;
	TransactionId writer;
	int n_awaited;

	/* Until this transaction commits its rename, new writers have the former label too. */
	if (types != 0 && bifang_set_is_local(w->run->set) &&
		bf_shape_has_new_texts(bifang_mirror_shape(m), shape) &&
		bf_shape_has_label_of(shape, TransactionIdIsCurrentTransactionId))
		return false;
	below = note_awaited(w, m, shape, &entries);
	n_awaited = list_length(entries);
	if (find(m->entries, doubted) != NULL)
		(void) note_entry(w, m, doubted, &entries);
	m->is_changed |= !equal(entries, m->entries);
	m->entries = entries;
	if (!TransactionIdIsValid(below))
		return false;
	writer = await(w, m, bifang_writers_left(w->run, m, shape), below);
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
	for (int i = 1; i < n_awaited; i += 2)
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
