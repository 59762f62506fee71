/*
 * pg/ingest/mirror/writers.c: notes a mirror's entries (mirror/older_writers.h), and waits for
 * their writers.
 *
 * A copy awaits each entry once, so later writers delay nothing, and the wait goes on where it was
 * in each round. A mirror that follows its types without a copy does not wait, but doubts the
 * values of those writers (replay.c).
 */
#include "pg/ingest/mirror/internal.h"

#include "access/transam.h"
#include "access/xact.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "mirror/older_writers.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/shape.h"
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

/* The entries of a mirror that is due for a copy. The other leaves go on under doubts while new
 * ones are copied, and a copier began after the wait. */
static BfEntries
entries_of(const BifangRun *r, const BifangMirror *m, const BfSourceShape *shape)
{
	const bool awaits_types = m->has.pending == NIL && r->runner != BIFANG_RUNNER_COPIER;

	return (BfEntries){bifang_source_ids(m->entries), shape,
					   awaits_types ? BF_AWAITS_ALL : BF_AWAITS_LEAVES};
}

static void
store_entries(BifangMirror *m, BfSourceIds numbers)
{
	List *entries = NIL;

	for (int i = 0; i < numbers.n; i++)
		entries = lappend_oid(entries, numbers.all[i]);
	m->is_changed |= !equal(entries, m->entries);
	m->entries = entries;
}

List *
bifang_writers_left(const BifangRun *r, const BifangMirror *m, const BfSourceShape *shape)
{
	const BfEntries e = entries_of(r, m, shape);
	List *leaves = NIL;

	for (const BfSourceLeaf *leaf = shape->leaves; leaf < shape->leaves + shape->n_leaves; leaf++)
		if (bf_copy_must_wait(&e, leaf))
			leaves = lappend_oid(leaves, leaf->relid);
	return leaves;
}

static TransactionId
ask(const Waiting *w, const char *sql)
{
	const List *rows = w->run->upstream->calls->query(w->run->upstream, sql, false);

	return rows != NIL ? atooid(strVal(linitial(rows))) : InvalidTransactionId;
}

/* An id that is above those of all running transactions. */
#define NEXT_XID_SQL                                           \
	"SELECT greatest((x + age(x::text::xid)) % 4294967296, 3)" \
	" FROM mod(pg_snapshot_xmin(pg_current_snapshot())::text::int8, 4294967296) x"

static void
renew(Waiting *w, BifangMirror *m, BfEntries *e)
{
	uint32 *room = palloc((Size) bf_entries_room(e->shape) * sizeof *room);

	if (!TransactionIdIsValid(w->next))
		w->next = bifang_set_is_local(w->run->set) ? ReadNextTransactionId() : ask(w, NEXT_XID_SQL);
	e->numbers = bf_entries_renew(e, bifang_mirror_shape(m), w->next, room);
	store_entries(m, e->numbers);
}

void
bifang_writers_note_types(const BifangRun *r, BifangMirror *m, const BfSourceShape *shape)
{
	if (bf_shape_has_new_parts(bifang_mirror_shape(m), shape))
		renew(&(Waiting){r}, m, &(BfEntries){bifang_source_ids(m->entries), shape});
}

static bool
is_altered_composite(uint32 typid)
{
	return bifang_table_is_altered(get_typ_typrelid(typid));
}

bool
bifang_writers_need_commit(const BifangRun *r, BifangMirror *m)
{
	Jsonb *json = r->runner == BIFANG_RUNNER_CALLER && bifang_set_is_local(r->set) &&
						  TransactionIdIsValid(GetTopTransactionIdIfAny())
					  ? bifang_source_json(r->tables, m->source)
					  : NULL;
	const BfSourceShape *shape = json != NULL ? bifang_shape_parse(json) : NULL;

	return shape != NULL && bf_shape_has_new_texts(bifang_mirror_shape(m), shape) &&
		   bf_shape_has_part_of(shape, TransactionIdIsCurrentTransactionId, is_altered_composite);
}

/* A running transaction below the id of the first argument that has written one of the tables of
 * the second, in another session. A standby does not know what they have written, so there any
 * transaction counts. */
#define WRITER_SQL                                                                                \
	"WITH l AS MATERIALIZED (SELECT * FROM pg_locks WHERE granted), b AS (SELECT age('%u'::xid))" \
	" SELECT x FROM (SELECT t.transactionid FROM l r JOIN l t USING (virtualtransaction)"         \
	"  WHERE r.relation = ANY (%s) AND r.mode = 'RowExclusiveLock' AND t.mode = 'ExclusiveLock'"  \
	"  AND r.database = (SELECT oid FROM pg_database WHERE datname = current_database())"         \
	"  AND t.locktype = 'transactionid' AND t.pid IS DISTINCT FROM pg_backend_pid()"              \
	" UNION ALL SELECT mod(pg_snapshot_xmin(pg_current_snapshot())::text::int8, 4294967296)"      \
	"  ::text::xid WHERE pg_is_in_recovery()) w (x) WHERE age(x) > (TABLE b) LIMIT 1"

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
		const TransactionId writer = ask(w, psprintf(WRITER_SQL, below, bifang_oid_array(leaves)));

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
	const List *leaves = bifang_writers_left(w->run, m, shape);
	BfEntries e = entries_of(w->run, m, shape);
	TransactionId writer;

	if (leaves == NIL || (e.awaited == BF_AWAITS_ALL && bifang_writers_need_commit(w->run, m)))
		return false;
	renew(w, m, &e);
	writer = await(w, m, leaves, bf_entries_newest(&e));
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
	bf_entries_close(&e);
	store_entries(m, e.numbers);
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
