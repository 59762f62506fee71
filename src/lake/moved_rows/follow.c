/*
 * lake/moved_rows/follow.c: displaced rows are paired with the rows that have their digests.
 *
 * Files that were added after the change are searched first. Older files and the log are searched
 * only for rows that no delete of another engine can explain.
 */
#include "iceberg/spec/shared.h"
#include "lake/moved_rows/internal.h"

#include "base/minmax.h"

/* The displaced rows whose digests have one scheme. */
typedef struct Group
{
	BfDigestScheme scheme;
	BfiDisplacedRow *all;
	int64_t n;
	BfArena *scratch; /* for one search */
} Group;

/* The matches of one identity. The cursors pass over those that cannot be used any more. */
typedef struct Run
{
	BfiMatch *first;
	BfiMatch *end;
	BfiMatch *next_free;
	BfiMatch *next_taken;
	bool compares; /* the matches have their values */
} Run;

/* ---- outcomes ---- */

static void
add_conflict(BfFollow *f, const BfiCandidate *s)
{
	if (f->out.conflict.change == NULL)
		f->out.conflict = (BfFollowConflict){s->change,		   s->seen,			s->others.culprit,
											 s->others.is_cut, s->was_set_back, s->has_digests};
}

static BfStatus
add_found(BfFollow *f, const BfiDisplacedRow *w, const BfiMatch *m, BfError *err)
{
	BfFollowRow found = {w->of->change, m->file, m->key, w->is.ordinal, w->digest};
	BfFollowPlace *place;

	found.digest.row = m->digest.row;
	BF_TRY(bfi_follow_grow(f->arena, &f->out.rows, sizeof found, f->out.n_rows, 1, &f->n_found_max,
						   err));
	f->out.rows[f->out.n_rows++] = found;
	BF_TRY(bfi_follow_place(f, m->file, m->key, &place, err));
	return bf_rows_add(&place->rows, (uint64_t) m->digest.row, err);
}

/* Can the row be anywhere but in a file that was added after the change? */
static bool
may_be_older(const BfiCandidate *s)
{
	return s->file == NULL && (!bf_ice_others_change_rows(&s->others) || s->was_set_back ||
							   s->returned.n > 0 || s->record.file_sequence > s->seen);
}

/*
 * May the engine have updated a row that it has taken away? `updates` is what a summary says. In
 * our own catalog a doubt only costs the engine another try, so an update that changes the key
 * counts, and so does a delete with an append, which is PyIceberg's upsert. In an outside catalog
 * the commit stands, and a row under another key counts as a new row.
 */
static bool
may_be_updated(const BfFollow *f, const BfiCandidate *s, BfDigestKind kind, bool updates)
{
	if (bf_ice_is_local_copy(f->in.table->metadata))
		return updates && kind != BF_DIGEST_KEY;
	return updates || s->others.appends;
}

/* Without a key, only the other engine's snapshots tell a delete from an update. */
static void
settle_missing(BfFollow *f, const BfiCandidate *s)
{
	if (s->change->is_update || !bf_ice_others_change_rows(&s->others) || s->was_set_back ||
		s->returned.n > 0 || may_be_updated(f, s, s->record.scheme.kind, s->others.updates))
		add_conflict(f, s);
}

/* ---- pairing ---- */

/* A copy's row may be in the log again, where the copy's origin has taken it. */
static bool
claim_own_entry(Run *r, const BfiDisplacedRow *w)
{
	const int64_t ledger = w->of->change->origin_ledger;

	while (r->next_taken < r->end &&
		   (!r->next_taken->is_taken || r->next_taken->is_claimed || r->next_taken->file != NULL))
		r->next_taken++;
	for (BfiMatch *m = r->next_taken; ledger >= 0 && m < r->end; m++)
		if (m->is_taken && !m->is_claimed && m->key == ledger)
			return m->is_claimed = true;
	return false;
}

/* A change has taken only what main had then. Later versions of its row may be in the log too. */
static bool
could_be_taken(const BfiMatch *m, const BfiCandidate *by)
{
	return m->file != NULL ||
		   bf_rangeset_contains(bf_coverage_of(&by->returned, m->key), m->digest.row);
}

static BfiMatch *
claim_free(Run *r, const BfiDisplacedRow *w)
{
	const bool compares = r->compares && w->of->record.has_values;

	while (r->next_free < r->end && (r->next_free->is_taken || r->next_free->is_claimed))
		r->next_free++;
	for (BfiMatch *m = r->next_free; m < r->end; m++)
		if (!m->is_taken && !m->is_claimed && (!compares || m->digest.values == w->digest.values) &&
			could_be_taken(m, w->of))
		{
			m->is_claimed = true;
			return m;
		}
	return NULL;
}

/* Two changes may have taken one row, each under another state of the table. */
static BfStatus
pair_run(BfFollow *f, const Group *g, BfiDisplacedRow *first, const BfiDisplacedRow *end, Run r,
		 BfError *err)
{
	bool has_free = false, has_gone = false;

	for (BfiDisplacedRow *w = first; w < end; w++)
	{
		const bool is_own = claim_own_entry(&r, w);
		const BfiMatch *m = is_own ? NULL : claim_free(&r, w);

		if (m != NULL && w->of->file != NULL)
			add_conflict(f, w->of);
		else if (m != NULL)
			BF_TRY(add_found(f, w, m, err));
		w->of = is_own || m != NULL ? NULL : w->of;
	}
	for (const BfiMatch *m = r.first; m < r.end; m++)
	{
		has_free |= !m->is_taken && !m->is_claimed;
		has_gone |= m->is_taken || g->scheme.kind != BF_DIGEST_VALUES;
	}
	for (BfiDisplacedRow *w = first; w < end; w++)
	{
		w->has_met_other |= has_free;
		w->has_met_taken |= has_gone;
	}
	return BF_OK;
}

/* Values tell whether a row was updated, and which of several with one key is meant. */
static bool
needs_values(const Group *g, const BfiMatches *m)
{
	bool has_values = false, is_doubtful = false;

	for (const BfiDisplacedRow *w = g->all; w < g->all + g->n; w++)
	{
		const bool compares = w->of->record.has_values && w->of->file == NULL;

		has_values |= compares;
		is_doubtful |=
			compares && (bf_ice_others_change_rows(&w->of->others) || w->of->was_set_back);
	}
	for (int64_t i = 1; i < m->n; i++)
		is_doubtful |= m->all[i].digest.identity == m->all[i - 1].digest.identity;
	return g->scheme.kind != BF_DIGEST_VALUES && has_values && is_doubtful;
}

static BfStatus
pair(BfFollow *f, const Group *g, BfiMatches m, BfError *err)
{
	Run r = {.end = m.all, .compares = needs_values(g, &m)};

	if (r.compares)
		BF_TRY(bfi_follow_values(f, g->scratch, &g->scheme, &m, err));
	for (BfiDisplacedRow *first = g->all, *end; first < g->all + g->n; first = end)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
		for (end = first; end < g->all + g->n && end->digest.identity == first->digest.identity;)
			end++;
		r.first = r.next_free = r.next_taken = r.end;
		while (r.end < m.all + m.n && r.end->digest.identity == first->digest.identity)
			r.end++;
		BF_TRY(pair_run(f, g, first, end, r, err));
	}
	return BF_OK;
}

/* ---- searching ---- */

static int
compare_wanted(const void *a, const void *b)
{
	const BfiDisplacedRow *x = a;
	const BfiDisplacedRow *y = b;

	if (x->digest.identity != y->digest.identity)
		return x->digest.identity < y->digest.identity ? -1 : 1;
	if (x->of != y->of)
		return x->of->change->id < y->of->change->id ? -1 : 1;
	return (x->is.row > y->is.row) - (x->is.row < y->is.row);
}

/* Leaves the rows that are not settled, and that `stays` accepts. The others are updated, taken
 * twice or missing. Only a row id is unique among the versions of a row. */
static void
narrow(BfFollow *f, Group *g, bool (*stays)(const BfiCandidate *s))
{
	int64_t n = 0;

	for (const BfiDisplacedRow *w = g->all; w < g->all + g->n; w++)
	{
		const bool is_decided =
			g->scheme.kind == BF_DIGEST_ROW_ID && (w->has_met_other || w->has_met_taken);

		if (w->of == NULL)
			continue;
		if (!is_decided && stays != NULL && stays(w->of))
			g->all[n++] = *w;
		else if (w->has_met_other)
			add_conflict(f, w->of);
		else if (!w->has_met_taken)
			settle_missing(f, w->of);
	}
	g->n = n;
}

static BfStatus
returned_entries(const Group *g, BfCoverage *all, BfError *err)
{
	for (const BfiDisplacedRow *w = g->all; w < g->all + g->n; w++)
		for (int32_t i = 0; (w == g->all || w[-1].of != w->of) && i < w->of->returned.n; i++)
		{
			const struct BfCoverageItem *item = &w->of->returned.items[i];

			if (!bf_rangeset_equal(bf_coverage_of(all, item->ledger_id), &item->ranges))
				BF_TRY(bf_coverage_add(g->scratch, all, item->ledger_id, &item->ranges, all, err));
		}
	return BF_OK;
}

/* Sorts the group, and asks for the rows with its identities. Begins the scratch arena anew. */
static BfStatus
request_of(Group *g, BfDigestRequest *what, BfError *err)
{
	BfRowDigest *identities;

	bf_arena_reset(g->scratch);
	BF_NEW_RAW(g->scratch, identities, g->n, err);
	*what = (BfDigestRequest){.scheme = &g->scheme, .identities = identities};
	BF_TRY(bfi_follow_sort(bf_arena_host(g->scratch), g->all, g->n, sizeof *g->all, compare_wanted,
						   err));
	for (int64_t i = 0; i < g->n; i++)
		if (i == 0 || g->all[i].digest.identity != g->all[i - 1].digest.identity)
			identities[what->n_identities++] = g->all[i].digest.identity;
	return BF_OK;
}

static BfStatus
search(BfFollow *f, Group *g, int64_t seen, bool older, BfError *err)
{
	BfCoverage returned = {0};
	BfDigestRequest what;
	BfiMatches matches;

	if (g->n == 0)
		return BF_OK;
	BF_TRY(request_of(g, &what, err));
	if (older)
		BF_TRY(returned_entries(g, &returned, err));
	BF_TRY(bfi_follow_search(f, g->scratch, &what, seen, older, &returned, &matches, err));
	return pair(f, g, matches, err);
}

static void
use_values(Group *g)
{
	g->scheme.kind = BF_DIGEST_VALUES;
	for (BfiDisplacedRow *w = g->all; w < g->all + g->n; w++)
		w->digest.identity = w->digest.values;
}

/* Could a deleted row have been inserted again, or a missing one have been updated? */
static bool
needs_history(const Group *g)
{
	bool is_doubtful = false;

	for (const BfiDisplacedRow *w = g->all; w < g->all + g->n; w++)
	{
		if (g->scheme.kind == BF_DIGEST_ROW_ID && !w->of->record.has_values)
			return false;
		is_doubtful |= w->of->others.deletes && (w->of->others.appends || w->of->others.updates);
	}
	return is_doubtful;
}

/* Settles the rows that a snapshot of another engine has deleted. Row ids cannot prove that,
 * because not every engine keeps them. */
static BfStatus
ask_history(BfFollow *f, Group *g, int64_t seen, BfError *err)
{
	BfDigestRequest what;
	bool is_known;

	if (g->scheme.kind == BF_DIGEST_ROW_ID)
		use_values(g);
	BF_TRY(request_of(g, &what, err));
	BF_TRY(bfi_follow_deleters(f, &what, seen, g->all, g->n, &is_known, err));
	for (BfiDisplacedRow *w = g->all; w < g->all + g->n; w++)
	{
		w->of->others.updates &= !is_known;
		if (w->deleter == NULL)
			continue;
		if (w->of->change->is_update ||
			may_be_updated(f, w->of, g->scheme.kind, bf_ice_updates_rows(w->deleter)))
		{
			w->of->others.culprit = w->deleter;
			add_conflict(f, w->of);
		}
		w->of = NULL;
	}
	return BF_OK;
}

/* Where its file is still there, another row with the same values is not the row. */
static bool
can_be_elsewhere(const BfiCandidate *s)
{
	return s->file == NULL || s->record.scheme.kind == BF_DIGEST_KEY ||
		   (s->record.scheme.kind == BF_DIGEST_ROW_ID && s->others.is_cut && !s->others.deletes);
}

static bool
can_go_by_values(const BfiCandidate *s)
{
	return s->file == NULL && s->record.has_values;
}

/* Not every engine keeps row ids when it rewrites a file, and rows of the log have none. */
static BfStatus
go_by_values(BfFollow *f, Group *g, int64_t seen, BfError *err)
{
	narrow(f, g, can_go_by_values);
	use_values(g);
	return search(f, g, seen, false, err);
}

/* Another engine's delete of a row that was updated here is a conflict, wherever its key is. */
static void
add_wanted(BfFollow *f, Group *g, BfiCandidate *s)
{
	const bool is_searched = s->file == NULL || !s->change->is_update;

	for (int64_t i = 0; i < s->n_rows; i++)
	{
		const BfDigestedRow *digest = bf_digests_find(s->record.digests, s->rows[i].row);

		if (digest != NULL && is_searched)
			g->all[g->n++] = (BfiDisplacedRow){.of = s, .is = s->rows[i], .digest = *digest};
		else if (digest != NULL || s->change->is_update)
			settle_missing(f, s);
	}
}

static bool
is_of_group(const Group *g, const BfiCandidate *s)
{
	return !s->is_settled && memcmp(&s->record.scheme, &g->scheme, sizeof g->scheme) == 0;
}

/* Settles `first`, and the later candidates that have its scheme. */
static BfStatus
follow_group(BfFollow *f, BfArena *a, BfiCandidate *first, BfError *err)
{
	const BfiCandidate *end = f->candidates + f->n_candidates;
	Group g = {.scheme = first->record.scheme};
	int64_t seen = INT64_MAX, n = 0;

	for (const BfiCandidate *s = first; s < end; s++)
		n += is_of_group(&g, s) ? s->n_rows : 0;
	BF_NEW_RAW(a, g.all, n, err);
	BF_TRY(bf_arena_child(a, "matches", BFI_FOLLOW_BYTES_MAX, &g.scratch, err));
	for (BfiCandidate *s = first; s < end; s++)
		if (is_of_group(&g, s))
		{
			seen = BF_MIN(seen, s->seen);
			add_wanted(f, &g, s);
			s->is_settled = true;
		}
	if (needs_history(&g))
		BF_TRY(ask_history(f, &g, seen, err));
	narrow(f, &g, can_be_elsewhere);
	BF_TRY(search(f, &g, seen, false, err));
	if (g.scheme.kind == BF_DIGEST_ROW_ID)
		BF_TRY(go_by_values(f, &g, seen, err));
	narrow(f, &g, may_be_older);
	BF_TRY(search(f, &g, seen, true, err));
	narrow(f, &g, NULL);
	return BF_OK;
}

BfStatus
bf_follow_run(BfFollow *f, BfFollowResult *out, BfError *err)
{
	BfArena *scratch;

	BF_TRY(bfi_deleted_rows_begin(f, f->arena, &f->deleted, err));
	BF_TRY(bfi_follow_examine(f, err));
	for (BfiCandidate *s = f->candidates; s < f->candidates + f->n_candidates; s++)
	{
		s->change->record = &s->record;
		if (s->is_settled || s->has_digests)
			continue;
		if (s->file != NULL)
			settle_missing(f, s);
		else
			add_conflict(f, s);
		s->is_settled = true;
	}
	BF_TRY(bf_arena_child(f->arena, "searched rows", BFI_FOLLOW_BYTES_MAX, &scratch, err));
	for (BfiCandidate *s = f->candidates; s < f->candidates + f->n_candidates; s++)
		if (!s->is_settled)
		{
			BF_TRY(follow_group(f, scratch, s, err));
			bf_arena_reset(scratch);
		}
	*out = f->out;
	return BF_OK;
}

BfFollowChange
bf_follow_change_of(const BfChangeRow *c, int64_t seen)
{
	const BfRowSource origin = bf_change_origin(c)->source;

	return (BfFollowChange){.own = c,
							.id = c->id,
							.file_key = c->source.key,
							.seen = seen >= 0 ? seen : c->snapshot_id,
							.origin_ledger = origin.file == NULL ? origin.key : -1,
							.is_update = c->kind == BF_CHANGE_KIND_BEFORE,
							.is_whole = c->kind == BF_CHANGE_KIND_TRUNCATE,
							.drops_file = bf_change_drops_file(c)};
}

BfStatus
bf_follow_reason(const BfIceMetadata *m, const BfFollowConflict *c, const char *operation,
				 BfBuffer *out, BfError *err)
{
	if (c->culprit == NULL || c->was_set_back)
		return bf_buffer_printf(out, err,
								"main %s snapshot %lld, which lacks data files from which rows "
								"were deleted or updated here",
								c->is_history_cut ? "is at" : "was set to",
								(long long) m->snapshots.current_id);
	return bf_buffer_printf(out, err,
							"snapshot %lld (%s) changed data files from which rows were deleted or "
							"updated here, and %s",
							(long long) c->culprit->id, operation,
							c->has_digests ? "one of those rows too"
										   : "nothing tells where those rows are now");
}
