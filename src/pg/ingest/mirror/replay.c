/*
 * pg/ingest/mirror/replay.c: see replay.h.
 */
#include "pg/ingest/mirror/replay.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "mirror/change.h"
#include "mirror/older_writers.h"
#include "pg/ingest/capture/held.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/cast.h"
#include "pg/ingest/mirror/faults.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define NO_IDENTITY "An UPDATE or DELETE does not say which row it has changed."

typedef struct Reader
{
	BifangReplay *replay;
	void (*take)(struct Reader *r);
	void *arg;
	BifangRowFn take_row;
	bool only_removed;
	BfSourceIds key; /* positions of its columns */
	List *doubts;	 /* BfStaleTextCheck * */
	List *bounded;	 /* positions of the columns that partition the source */
	List *unlogged;	 /* String: columns that the identity of some partition has lacked */
	List *detached;	 /* leaves that were changed while they were detached */
	StringInfoData message;
	MemoryContext change_cxt;
	ExprContext *test_memory;

	/* Of the changes that follow. */
	MemoryContext layout_cxt;
	const BfPgLayout *layout;
	bool is_skipped;
	bool is_copied;
	int *positions; /* NULL: not needed yet */
	bool has_identity;
	BfPgChange as_sent;

	/* The change at hand, in the order of the shape's columns. */
	BfPgValue *old; /* NULL: it has none */
	BfPgValue *new;
	BfPgValue *room[2];
} Reader;

void
bifang_replay_refuse(const char *why)
{
	ereport(ERROR, (errcode(BIFANG_NEEDS_COPY), errmsg("the mirror needs a new copy of its source"),
					errdetail_internal("%s", why)));
}

void
bifang_replay_lacks_row(void *arg, int32 origin, const char *key)
{
	bifang_replay_refuse(
		psprintf("It lacks the row %s, whose large values are not in the WAL.", key));
}

/* ---- messages ---- */

static bool
was_copied(const BifangReplay *replay, Oid relid)
{
	return replay->mirror->has.copied_under != NIL &&
		   (list_member_oid(replay->mirror->has.copied, relid) || relid == replay->old->relid);
}

static bool
is_in_copy(const BifangReplay *replay, TransactionId xid)
{
	return bifang_xids_have(replay->mirror->has.copied_under, xid);
}

static bool
is_in_time(const BifangReplay *replay, TransactionId xid)
{
	return replay->until == NIL || bifang_xids_have(replay->until, xid);
}

/* Only the local decoder tells where a table was. Release 0.4 has held layouts without that. */
static bool
was_detached(const BifangReplay *replay, const BfPgLayout *layout)
{
	return bifang_set_is_local(replay->run->set) && layout->name[0] != '\0' &&
		   (replay->mirror->ends || bf_shape_leaf(replay->now, layout->relid) == NULL) &&
		   strstr(layout->name, psprintf(" %u ", replay->now->relid)) == NULL;
}

static void
take_layout(Reader *r)
{
	const BifangReplay *replay = r->replay;
	MemoryContext caller = MemoryContextSwitchTo(r->layout_cxt);

	MemoryContextReset(r->layout_cxt);
	r->layout = bifang_message_layout(&r->message);
	r->positions = NULL;
	r->is_copied = was_copied(replay, r->layout->relid);
	r->is_skipped = list_member_oid(replay->skipped, r->layout->relid);
	MemoryContextSwitchTo(GetMemoryChunkContext(r->message.data));
	if (!r->is_skipped && was_detached(replay, r->layout))
	{
		/* Nothing tells whether the table was attached again before it went. */
		if (!list_member_oid(r->detached, r->layout->relid))
			bifang_fault_note(replay->mirror->target,
							  "leaves out changes that a partition got after it was detached");
		r->detached = list_append_unique_oid(r->detached, r->layout->relid);
	}
	else if (list_member_oid(r->detached, r->layout->relid))
		bifang_replay_refuse("A partition was changed while it was detached.");
	r->is_skipped |= list_member_oid(r->detached, r->layout->relid);
	MemoryContextSwitchTo(caller);
}

/* The shapes do not show a replica identity that a partition has had only between them. */
static void
take_partition(Reader *r)
{
	const BfPgLayout *layout = bifang_message_layout(&r->message);
	MemoryContext caller = MemoryContextSwitchTo(GetMemoryChunkContext(r->message.data));

	for (int i = 0; i < layout->n; i++)
		if (!layout->columns[i].is_logged)
			r->unlogged =
				list_append_unique(r->unlogged, makeString(pstrdup(layout->columns[i].name)));
	r->positions = NULL;
	MemoryContextSwitchTo(caller);
}

/* Without a key, the whole row identifies it. */
static void
place_columns(Reader *r)
{
	const List *key = bifang_row_cast_key_positions(r->replay->cast);
	MemoryContext caller = MemoryContextSwitchTo(r->layout_cxt);
	List *attnums = NIL;
	int n_logged = 0;

	r->positions = palloc((Size) r->layout->n * sizeof *r->positions);
	if (!bf_shape_map_columns(r->replay->old, r->replay->now, r->layout, r->positions))
		bifang_replay_refuse("A change has columns that the table had only for a while.");
	for (int i = 0; i < r->layout->n; i++)
		n_logged += r->layout->columns[i].is_logged &&
					!list_member(r->unlogged, makeString(pstrdup(r->layout->columns[i].name))) &&
					(key == NIL || list_member_int(key, r->positions[i]));
	bifang_foreach_int (position, key)
		attnums = lappend_int(attnums, r->replay->now->columns[position].attnum);
	r->has_identity = n_logged == (key != NIL ? list_length(key) : r->layout->n) &&
					  bf_shape_leaves_log(r->replay->old, bifang_source_ids(attnums)) &&
					  bf_shape_leaves_log(r->replay->now, bifang_source_ids(attnums));
	r->as_sent.old = palloc((Size) r->layout->n * sizeof *r->as_sent.old);
	r->as_sent.new = palloc((Size) r->layout->n * sizeof *r->as_sent.new);
	MemoryContextSwitchTo(caller);
}

/* A label may have had another name when the row was written. A default that was filled in here
 * has the present one. */
static void
check_labels(const Reader *r, const BfPgValue *row, TransactionId xid)
{
	bifang_foreach (const BfStaleTextCheck, d, row != NULL ? r->doubts : NIL)
	{
		const BfPgValue *v = &row[d->column - r->replay->now->columns];

		if (v->kind == BF_PG_VALUE_TEXT && v->data != d->column->initial.text &&
			!bf_text_is_current(d, v->data, xid))
			bifang_replay_refuse("A value was written while its type was being altered.");
	}
}

static void
find_special_columns(Reader *r)
{
	const BifangReplay *replay = r->replay;
	const bool tests_rows = replay->counted != NULL || replay->uncopied != NULL;
	const BfSourceIds entries = bifang_source_ids(replay->mirror->entries);

	for (int i = 0; i < replay->now->n_columns; i++)
	{
		const BfSourceColumn *c = &replay->now->columns[i];
		BfStaleTextCheck d;

		if (c->target > 0 && bf_stale_text_check(entries, replay->old, c, &d))
			r->doubts = lappend(r->doubts, bifang_copy_bytes(&d, sizeof d));
		if (tests_rows && bf_shape_is_partitioned_by(replay->now, c))
			r->bounded = lappend_int(r->bounded, i);
	}
}

/* An UPDATE stays within its leaf. A DELETE has only the columns of its leaf's replica identity,
 * whatever the root's is, so a NULL in it does not show that the row was of another leaf. */
static bool
passes(const Reader *r, ExprState *test)
{
	const BfPgValue *row = r->new != NULL ? r->new : r->old;

	if (test == NULL || row == NULL)
		return true;
	bifang_foreach_int (position, row == r->old ? r->bounded : NIL)
		if (row[position].kind == BF_PG_VALUE_NULL)
			bifang_replay_refuse(NO_IDENTITY);
	ResetExprContext(r->test_memory);
	r->test_memory->ecxt_scantuple = bifang_row_cast(r->replay->cast, row, NULL);
	r->replay->has_doubts =
		r->replay->doubtful != NULL && ExecQual(r->replay->doubtful, r->test_memory);
	if (r->replay->has_doubts)
		bifang_replay_refuse("A change may be of a dropped partition, or of another one.");
	return ExecQual(test, r->test_memory);
}

static void
take_change(Reader *r, TransactionId xid, ExprState *test)
{
	const char kind = r->message.data[0];
	const BfSourceShape *now = r->replay->now;
	BfPgChange *sent = &r->as_sent;

	if (r->positions == NULL)
		place_columns(r);
	bifang_message_change(&r->message, r->layout->n, bifang_set_is_local(r->replay->run->set),
						  sent);
	if (kind != 'I' && (!r->has_identity || (kind == 'D' && sent->old_kind == '\0')))
		bifang_replay_refuse(NO_IDENTITY);
	bf_change_complete(sent, r->layout->n);
	r->old = sent->old_kind != '\0'
				 ? bf_change_arrange(r->layout, r->positions, sent->old, now, r->room[0])
				 : NULL;
	r->new = sent->has_new ? bf_change_arrange(r->layout, r->positions, sent->new, now, r->room[1])
						   : NULL;
	check_labels(r, r->old, xid);
	check_labels(r, r->new, xid);
	if (!passes(r, test))
		return;
	r->take(r);
	r->replay->n_changes++;
}

static void
take_if_counted(Reader *r, TransactionId xid)
{
	const BifangReplay *replay = r->replay;

	if (r->layout == NULL)
		bifang_replay_refuse("A change has come without its columns.");
	if (r->is_skipped || (r->only_removed && r->message.data[0] == 'I') || !is_in_time(replay, xid))
		return;
	if (!r->is_copied || !is_in_copy(replay, xid))
		take_change(r, xid, replay->counted);
	else if (replay->uncopied != NULL)
		take_change(r, xid, replay->uncopied);
}

/* The shape shows a TRUNCATE too, but not of a table that was dropped since. */
static void
take_truncate(Reader *r, TransactionId xid)
{
	const BifangReplay *replay = r->replay;
	const Oid relid = bifang_message_leaf(&r->message);

	if (!list_member_oid(replay->skipped, relid) && is_in_time(replay, xid) &&
		!(was_copied(replay, relid) && is_in_copy(replay, xid)))
		bifang_replay_refuse("The source was truncated.");
}

static void
take_chunk(void *arg, const char *data, int length)
{
	Reader *r = arg;
	MemoryContext caller = MemoryContextSwitchTo(r->change_cxt);
	TransactionId xid;

	for (int offset = 0; bifang_chunk_next(data, length, &offset, &xid, &r->message);)
	{
		CHECK_FOR_INTERRUPTS();
		if (r->message.data[0] == 'R')
			take_layout(r);
		else if (r->message.data[0] == 'T')
			take_truncate(r, xid);
		else if (r->message.data[0] == 'P')
			take_partition(r);
		else
			take_if_counted(r, xid);
		MemoryContextReset(r->change_cxt);
	}
	MemoryContextSwitchTo(caller);
}

static void
read_changes(Reader *r)
{
	const Size bytes = (Size) r->replay->now->n_columns * sizeof(BfPgValue);

	r->replay->n_changes = 0;
	find_special_columns(r);
	r->change_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang change", ALLOCSET_DEFAULT_SIZES);
	r->layout_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang layout", ALLOCSET_SMALL_SIZES);
	r->test_memory = CreateStandaloneExprContext();
	r->room[0] = palloc(bytes);
	r->room[1] = palloc(bytes);
	initStringInfo(&r->message);
	bifang_held_visit(r->replay->mirror, r->replay->run->upstream->inbox, take_chunk, r);
	MemoryContextDelete(r->change_cxt);
	MemoryContextDelete(r->layout_cxt);
	FreeExprContext(r->test_memory, true);
	pfree(r->message.data);
}

/* ---- partitions that come and go ---- */

typedef struct Search
{
	const BifangReplay *replay;
	bool is_all_copied;
	StringInfoData message;
	bool found;
} Search;

static void
search_chunk(void *arg, const char *data, int length)
{
	Search *s = arg;
	const BifangReplay *replay = s->replay;
	TransactionId xid;

	for (int offset = 0; !s->found && bifang_chunk_next(data, length, &offset, &xid, &s->message);)
		if (s->message.data[0] == 'P' && !(s->is_all_copied && is_in_copy(replay, xid)))
			s->found = bf_shape_leaf(replay->old, bifang_message_leaf(&s->message)) == NULL &&
					   bf_shape_leaf(replay->now, bifang_message_leaf(&s->message)) == NULL;
}

bool
bifang_replay_has_transient_leaf(const BifangReplay *r)
{
	Search s = {r, was_copied(r, r->old->relid) && equal(r->mirror->has.copied, r->mirror->leaves)};

	initStringInfo(&s.message);
	bifang_held_visit(r->mirror, r->run->upstream->inbox, search_chunk, &s);
	pfree(s.message.data);
	return s.found;
}

/* ---- by key ---- */

static void
take_by_key(Reader *r)
{
	const BifangDeltaSource source = {0};
	BifangRowCast *cast = r->replay->cast;
	TupleTableSlot *old_key = NULL;
	Bitmapset *unchanged = NULL;
	TupleTableSlot *row;

	if (r->old != NULL && (r->new == NULL || !bf_change_values_equal(r->old, r->new, r->key)))
	{
		old_key = bifang_row_cast_key(cast, r->old);
		if (old_key == NULL)
			bifang_replay_refuse(NO_IDENTITY);
	}
	if (r->new == NULL)
	{
		bifang_delta_delete(r->arg, source, old_key);
		return;
	}
	bifang_foreach_int (position, bifang_row_cast_key_positions(cast))
		if (r->new[position].kind == BF_PG_VALUE_UNCHANGED)
			bifang_replay_refuse(NO_IDENTITY);
	row = bifang_row_cast(cast, r->new, &unchanged);
	bifang_delta_put(r->arg, source, row, unchanged, old_key);
}

void
bifang_replay_into(BifangReplay *r, BifangDelta *delta)
{
	read_changes(&(Reader){.replay = r,
						   .take = take_by_key,
						   .arg = delta,
						   .key = bifang_source_ids(bifang_row_cast_key_positions(r->cast))});
}

static void
take_removal(Reader *r)
{
	TupleTableSlot *key = bifang_row_cast_key(r->replay->cast, r->old != NULL ? r->old : r->new);

	if (key == NULL || bifang_row_cast_key_positions(r->replay->cast) == NIL)
		bifang_replay_refuse(NO_IDENTITY);
	bifang_delta_delete(r->arg, (BifangDeltaSource){0}, key);
}

void
bifang_replay_removals(BifangReplay *r, BifangDelta *delta)
{
	read_changes(&(Reader){.replay = r, .take = take_removal, .arg = delta, .only_removed = true});
}

/* ---- by whole rows ---- */

static void
take_whole_row(Reader *r)
{
	const BfPgValue *values = r->only_removed ? r->old : r->new;
	Bitmapset *unchanged = NULL;
	TupleTableSlot *row;

	if (r->message.data[0] != 'I' && r->as_sent.old_kind != 'O')
		bifang_replay_refuse(NO_IDENTITY);
	if (values == NULL)
		return;
	row = bifang_row_cast(r->replay->cast, values, &unchanged);
	if (unchanged != NULL)
		bifang_replay_refuse(NO_IDENTITY);
	r->take_row(r->arg, row);
}

void
bifang_replay_rows(BifangReplay *r, bool removed, BifangRowFn take, void *arg)
{
	read_changes(&(Reader){.replay = r,
						   .take = take_whole_row,
						   .arg = arg,
						   .take_row = take,
						   .only_removed = removed});
}
