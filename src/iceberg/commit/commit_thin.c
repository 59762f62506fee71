/*
 * iceberg/commit/commit_thin.c: see commit_thin.h.
 */
#include "iceberg/commit/commit_thin.h"

#include "base/minmax.h"
#include "base/sort.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/commit/commit_unseen.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"

#define MINUTE_MS ((int64_t) 60 * 1000)
#define HOUR_MS (60 * MINUTE_MS)

#define STEP BF_ICE_ROUTINE_STEP
#define LOAD BF_ICE_ROUTINE_LOAD
#define END "end"
#define ASKED "asked"		/* the result of a job that a user has called for */
#define ASKED_AGAIN "again" /* the same, within AGAIN_MS of another one */
#define AGAIN_MS 30000

/* A barrier is due after so many routine snapshots of main, and that part of the rule's age. */
#define BARRIER_SNAPSHOTS 4
#define BARRIERS_PER_AGE 4

/* The bounds of a short history. */
#define RECENT_ON_BIFANG 4
#define TAGGED_SEQUENCES 2200 /* for 500 flushes */
#define WHOLE_SUMMARIES 4
#define LOGGED_METADATA_FILES 10

typedef struct Node
{
	const BfIceSnapshot *snapshot;
	BfIceGap gap;	   /* grows as ancestors are thinned */
	int64_t since_ms;  /* the first change in the gap (table/changed.h) */
	const char *mark;  /* one of those above, or NULL if it is no routine snapshot */
	int64_t logged_ms; /* its time in the snapshot log; 0 if it is not there */
	int32_t children;
	bool kept;
	bool is_needed; /* it is archived until it expires, unless it is kept */
	bool thinned;
	bool is_brief;		/* its summary loses figures */
	bool stops_streams; /* it is a barrier behind a gap */
} Node;

/* A branch, from its oldest snapshot to its head. */
typedef struct Line
{
	Node **nodes; /* points into Thinning.nodes */
	int32_t n;
} Line;

typedef struct Thinning
{
	BfiCommit commit;
	const BfIceMetadata *metadata;
	const BfIceRoutine *job;
	int64_t age_ms; /* of rule 2 */
	Node *nodes;	/* in the order of the metadata's snapshots */
	Line main;
	Line bifang;
} Thinning;

/* NULL: there is no such snapshot. */
static Node *
node_of(const Thinning *t, int64_t id)
{
	const BfIceSnapshot *s = bf_ice_snapshot(t->metadata, id);

	return s == NULL ? NULL : &t->nodes[s - t->metadata->snapshots.all];
}

int64_t
bf_ice_heads_sequence(const BfIceMetadata *m)
{
	const BfIceSnapshot *main = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const BfIceSnapshot *bifang = bf_ice_ref(m, BF_ICE_BRANCH_BIFANG);
	int64_t sequence = main == NULL ? 0 : main->sequence_number;

	return bifang != NULL && bifang->sequence_number > sequence ? bifang->sequence_number
																: sequence;
}

/* The name is "<uuid>-m0.avro", perhaps after the private prefix. */
bool
bf_ice_lists_own_files(const char *name)
{
	const size_t uuid_length = BF_UUID_TEXT_BYTES - 1;
	const char *end = strrchr(name, '-');

	return end != NULL && (size_t) (end - name) >= uuid_length &&
		   (end - uuid_length)[BFI_UUID_VERSION_AT - 1] == '-' &&
		   (end - uuid_length)[BFI_UUID_VERSION_AT] == BFI_UUID_OWN_FILES;
}

/* Reading the history ------------------------------------------------------------------------- */

/* The branch bifang ends where its ancestors are main's. */
static BfStatus
read_line(Thinning *t, const char *branch, Line *line, BfError *err)
{
	const int32_t n_max = t->metadata->snapshots.n;
	const bool is_bifang = strcmp(branch, BF_ICE_BRANCH_BIFANG) == 0;
	Node *node = node_of(t, bf_ice_head_id(t->metadata, branch));

	BF_NEW(t->commit.arena, line->nodes, n_max, err);
	line->nodes += n_max;
	for (; node != NULL && bf_ice_is_of_bifang(node->snapshot) == is_bifang;
		 node = node_of(t, node->gap.ancestor_id))
	{
		BF_DATA(err, line->n++ < n_max, -1, "snapshots: the parents of %s go round in a circle",
				branch);
		*--line->nodes = node;
	}
	return BF_OK;
}

static BfStatus
read_history(Thinning *t, BfError *err)
{
	const BfIceSnapshots *snapshots = &t->metadata->snapshots;
	const BfIceSnapshotLog *log = &t->metadata->snapshot_log;

	BF_NEW(t->commit.arena, t->nodes, snapshots->n, err);
	for (int32_t i = 0; i < snapshots->n; i++)
	{
		Node *node = &t->nodes[i];
		Node *ancestor;

		node->snapshot = &snapshots->all[i];
		node->gap = bf_ice_gap(node->snapshot);
		node->since_ms = bf_ice_first_thinned_change(node->snapshot);
		node->mark = bf_ice_summary(node->snapshot, BF_ICE_ROUTINE);
		ancestor = node_of(t, node->gap.ancestor_id);
		if (ancestor != NULL)
			ancestor->children++;
	}
	for (int32_t i = 0; i < log->n; i++)
	{
		Node *node = node_of(t, log->ids[i]);

		if (node != NULL)
			node->logged_ms = BF_MAX(node->logged_ms, log->ms[i]);
	}
	BF_TRY(read_line(t, BF_ICE_BRANCH_MAIN, &t->main, err));
	return read_line(t, BF_ICE_BRANCH_BIFANG, &t->bifang, err);
}

static bool
has_mark(const Node *node, const char *mark)
{
	return node->mark != NULL && strcmp(node->mark, mark) == 0;
}

/* Has it only the deletes of a flush? No timestamp leads to such a snapshot. */
static bool
is_half(const Node *node)
{
	return node->logged_ms == 0 && bf_ice_changes(node->snapshot) > 0 &&
		   !bf_ice_is_of_bifang(node->snapshot);
}

static bool
is_asked(const Node *node)
{
	return has_mark(node, ASKED) || has_mark(node, ASKED_AGAIN);
}

/* Did a user ask for a snapshot shortly before the one at that place? */
static bool
follows_asked(const Line *main, int32_t at)
{
	const int64_t since_ms = main->nodes[at]->snapshot->timestamp_ms - AGAIN_MS;

	while (at-- > 0 && main->nodes[at]->snapshot->timestamp_ms > since_ms)
		if (is_asked(main->nodes[at]))
			return true;
	return false;
}

static const char *
mark_of(const Thinning *t, const Line *line, int32_t at)
{
	const BfIceSnapshot *s = line->nodes[at]->snapshot;

	if (s->parent_id == -1)
		return NULL;
	if (t->job->is_asked && line->nodes[at]->logged_ms != 0 && !bf_ice_is_barrier(s))
		return follows_asked(line, at) ? ASKED_AGAIN : ASKED;
	if (at < line->n - 1)
		return STEP;
	return t->job->is_for_load && line == &t->main ? LOAD : END;
}

/* Marks the job's snapshots on a line, and returns how many sequence numbers they account for. The
 * table's first snapshot stays unmarked: positions from before it are measured against it. */
static int64_t
mark_line(const Thinning *t, const Line *line)
{
	int64_t ours = 0;

	for (int32_t i = line->n; i-- > 0; ours++)
	{
		Node *node = line->nodes[i];
		const BfIceSnapshot *s = node->snapshot;

		if (s->sequence_number <= t->job->heads_sequence)
			break;
		if (bf_ice_is_of_bifang(s) || bf_ice_summary(s, BF_ICE_WRITER) != NULL)
			node->mark = mark_of(t, line, i);
		else if (s->parent_id != -1)
			break;
	}
	return ours;
}

/* A gap is known by its range of sequence numbers. So no snapshot that was rolled back, or is on
 * another branch, may have a number within a run of marked ones. */
static bool
mark_job(const Thinning *t)
{
	int64_t made = t->metadata->last_sequence_number - t->job->heads_sequence;

	return made > 0 && mark_line(t, &t->main) + mark_line(t, &t->bifang) == made;
}

/* Barriers ------------------------------------------------------------------------------------ */

static bool
is_barrier(const Node *node)
{
	return node->mark != NULL && bf_ice_is_barrier(node->snapshot);
}

static int64_t
recent_snapshots(const Thinning *t)
{
	BfIceExpiry rule;

	(void) bf_ice_expiry(t->metadata, &rule);
	return rule.min_snapshots > BF_ICE_RECENT_SNAPSHOTS ? rule.min_snapshots
														: BF_ICE_RECENT_SNAPSHOTS;
}

/* The job's snapshots are marked. */
static bool
barrier_is_due(const Thinning *t, int64_t now_ms)
{
	const Line *main = &t->main;
	int64_t first_ms = now_ms;
	int32_t n = 0, n_asked = 0;

	if (main->n == 0 ||
		main->nodes[main->n - 1]->snapshot->sequence_number <= t->job->heads_sequence)
		return false;
	for (int32_t i = main->n; i-- > 0 && !is_barrier(main->nodes[i]);)
		if (is_asked(main->nodes[i]))
			n_asked++;
		else if (main->nodes[i]->mark != NULL)
		{
			first_ms = main->nodes[i]->snapshot->timestamp_ms;
			n++;
		}
	if (t->job->is_short && n + n_asked >= recent_snapshots(t) / BARRIERS_PER_AGE)
		return true;
	return n >= BARRIER_SNAPSHOTS && now_ms - first_ms >= t->job->age_ms / BARRIERS_PER_AGE;
}

/* What a routine snapshot of main did. Release 0.4 called any that follows a gap `overwrite`. */
static const char *
operation_of(const BfIceSnapshot *s)
{
	const char *added = bf_ice_summary(s, "added-data-files");

	if (s->operation == NULL || strcmp(s->operation, "overwrite") != 0 ||
		bf_ice_summary(s, BF_ICE_THINNED) == NULL || bf_ice_summary(s, BF_ICE_WRITER) == NULL ||
		bf_ice_is_barrier(s) || bf_ice_is_joined(s) || bf_ice_summary(s, BF_ICE_REWRITE) != NULL)
		return s->operation;
	if (bf_ice_summary(s, BF_ICE_CHANGES) != NULL)
		return "delete";
	return bf_ice_removes_files(s) || added == NULL || strcmp(added, "0") == 0 ? "replace"
																			   : "append";
}

/* What is kept -------------------------------------------------------------------------------- */

static void
keep_id(const Thinning *t, int64_t id)
{
	Node *node = node_of(t, id);

	if (node != NULL)
		node->kept = true;
}

/* Rule 1, as far as it does not depend on the line. */
static void
keep_referenced(const Thinning *t)
{
	static const char *const lists[] = {"statistics", "partition-statistics"};
	const BfIceMetadata *m = t->metadata;

	for (int32_t i = 0; i < m->snapshots.n; i++)
		t->nodes[i].kept = t->nodes[i].mark == NULL || t->nodes[i].children != 1;
	for (int32_t i = 0; i < m->refs.n; i++)
		keep_id(t, m->refs.all[i].snapshot_id);
	for (size_t k = 0; k < sizeof lists / sizeof lists[0]; k++)
	{
		const json_t *list = json_object_get(m->json, lists[k]);

		for (size_t i = 0; i < json_array_size(list); i++)
			keep_id(t, json_integer_value(json_object_get(json_array_get(list, i), "snapshot-id")));
	}
}

/* The snapshots that a rollback took back may have expired. A gap across the rollback would have
 * their sequence numbers, and positions of them would count as valid. The snapshot to which main
 * was set back is logged with a later time than its own. */
static void
keep_rollback_targets(const Thinning *t)
{
	for (Node *node = t->nodes; node < t->nodes + t->metadata->snapshots.n; node++)
		if (node->logged_ms > node->snapshot->timestamp_ms)
			node->kept = true;
}

/* A point that does not exist keeps nothing. */
static void
keep_fixed(const Thinning *t)
{
	for (int32_t i = 0; i < t->job->n_fixed; i++)
	{
		BfIcePoint point;
		BfError ignored = {0};

		if (bf_ice_at_resolve(t->commit.table, &t->job->fixed[i], &point, &ignored) != BF_OK)
			continue;
		keep_id(t, point.main != NULL ? point.main->id : -1);
		keep_id(t, point.bifang != NULL ? point.bifang->id : -1);
	}
}

static void
keep_asked(const Thinning *t)
{
	int64_t room = t->job->is_short ? recent_snapshots(t) : INT64_MAX;

	for (int32_t i = t->main.n; i-- > 0;)
	{
		Node *node = t->main.nodes[i];

		node->is_needed = is_asked(node);
		if (node->is_needed && (room-- > 0 || has_mark(node, ASKED)))
			node->kept = true;
		/* The deletes of a flush take room too. */
		room -=
			node->is_needed && (node->gap.changes > 0 || (i > 0 && is_half(t->main.nodes[i - 1])));
	}
}

/* Does the count of snapshots decide rule 2, and not their age? */
static bool
is_busy(const Thinning *t)
{
	return t->age_ms < t->job->age_ms;
}

static int64_t
age_of_rule(const Thinning *t)
{
	const int64_t first_recent = t->main.n - recent_snapshots(t);
	int64_t age_ms;

	if (!t->job->is_short || first_recent <= 0)
		return t->job->age_ms;
	age_ms = t->commit.now_ms - t->main.nodes[first_recent]->snapshot->timestamp_ms + 1;
	return age_ms < t->job->age_ms ? age_ms : t->job->age_ms;
}

/* Was main's n-th snapshot made within the rule's age, or is it still to come? */
static bool
is_young(const Thinning *t, int32_t n)
{
	return n >= t->main.n ||
		   t->commit.now_ms - t->main.nodes[n]->snapshot->timestamp_ms < t->age_ms;
}

static int64_t
period_ms(int64_t age_ms)
{
	if (age_ms < 6 * HOUR_MS)
		return 15 * MINUTE_MS;
	return age_ms < 24 * HOUR_MS ? HOUR_MS : 4 * HOUR_MS;
}

static bool
is_step(const Node *node)
{
	return has_mark(node, STEP);
}

/* Has main moved after `made_ms`, within the same period? */
static bool
main_moves_in_period(const Line *main, int64_t made_ms, int64_t period)
{
	int32_t at;

	BF_SEARCH(int32_t, at, main->n, i, main->nodes[i]->snapshot->timestamp_ms <= made_ms);
	return at < main->n && main->nodes[at]->snapshot->timestamp_ms / period == made_ms / period;
}

/* Rules 2 and 3. A count of changes stays in its period, so that it expires with them. In a busy
 * table that period is a day. */
static bool
is_scheduled(const Thinning *t, const Line *line, int32_t at)
{
	const Node *node = line->nodes[at];
	const int64_t made_ms = node->snapshot->timestamp_ms;
	const int64_t age_ms = t->commit.now_ms - made_ms;
	const bool only_counts =
		t->job->is_short && bf_ice_adds_nothing(node->snapshot) && line->n - at > RECENT_ON_BIFANG;
	const int64_t period = only_counts && is_busy(t) ? 24 * HOUR_MS : period_ms(age_ms);
	int32_t next = at + 1;

	if (line == &t->bifang &&
		(is_step(node) || (bf_ice_adds_nothing(node->snapshot) && node->gap.changes == 0)))
		return false;
	if ((age_ms < t->age_ms && !only_counts) ||
		(line == &t->main && (is_young(t, at + 1) || is_young(t, at + 2))))
		return true;
	if (line == &t->bifang && node->gap.changes + bf_ice_changes(node->snapshot) == 0 &&
		main_moves_in_period(&t->main, made_ms, period_ms(age_ms)))
		return false;
	while (next < line->n - 1 && is_step(line->nodes[next]))
		next++;
	return !is_step(node) && made_ms / period != line->nodes[next]->snapshot->timestamp_ms / period;
}

/* Rules 1 to 3. */
static void
keep_on_line(const Thinning *t, const Line *line, int64_t min_snapshots)
{
	for (int32_t i = 0; i < line->n; i++)
	{
		Node *node = line->nodes[i];

		node->kept = node->kept || line->n - i <= min_snapshots ||
					 line->nodes[i + 1]->mark == NULL || is_scheduled(t, line, i);
	}
}

/* Rule 7. Returns the barrier's place on main; 0 if there is none, and then all is kept. Spark's
 * stream does not move on to a `replace`. One that is a single change behind has passed that
 * barrier too, however long ago that change was made. */
static int32_t
keep_from_barrier(const Thinning *t)
{
	const BfIceMetadata *m = t->metadata;
	const int64_t tagged = t->job->is_short
							   ? bf_ice_oldest_tagged(m, m->last_sequence_number - TAGGED_SEQUENCES)
							   : bf_ice_horizon(m).held_sequence;
	int32_t old_changes = 0;
	int32_t at = t->main.n;

	while (at > 0)
	{
		Node *node = t->main.nodes[--at];
		const char *operation = operation_of(node->snapshot);

		node->kept = true;
		if (old_changes >= 2 && is_barrier(node) && node->snapshot->sequence_number <= tagged)
			break;
		old_changes += !is_young(t, at) && !is_barrier(node) && operation != NULL &&
					   strcmp(operation, "replace") != 0;
	}
	return at;
}

static void
stop_streams_at(const Line *main, int32_t barrier)
{
	bool has_gap = false;

	for (int32_t i = 0; i <= barrier && i < main->n; i++)
		has_gap |= main->nodes[i]->gap.ancestor_id != main->nodes[i]->snapshot->parent_id;
	if (has_gap && is_barrier(main->nodes[barrier]))
		main->nodes[barrier]->stops_streams = true;
}

static void
keep_or_archive(Node *node, bool archives)
{
	node->is_needed = true;
	node->kept |= !archives;
}

/* Rule 4. A snapshot that publishes deletes and removes files, a TRUNCATE, is read with its parent.
 */
static void
keep_files_of_changes(const Line *main, bool archives)
{
	bool published = false; /* since the last snapshot that is kept */

	for (int32_t i = 0; i + 1 < main->n; i++)
	{
		Node *node = main->nodes[i];
		Node *child = main->nodes[i + 1];

		if (bf_ice_removes_files(child->snapshot) && bf_ice_changes(child->snapshot) > 0)
		{
			keep_or_archive(node, archives);
			keep_or_archive(child, archives);
		}
		published = published || node->gap.changes > 0 || bf_ice_changes(node->snapshot) > 0;
		if (published && (child->gap.removes_files || bf_ice_removes_files(child->snapshot)))
			keep_or_archive(node, archives);
		published = published && !node->kept && !node->is_needed;
	}
}

/* Rule 5, for the kept snapshots of one line. True: another snapshot is kept for it. */
static bool
keep_partners(const Line *line, const Line *other)
{
	bool more = false;
	int32_t before = 0; /* snapshots of the other line that are not later */

	for (int32_t i = 0; i < line->n; i++)
	{
		const BfIceSnapshot *s = line->nodes[i]->snapshot;
		Node *partner;

		while (before < other->n && other->nodes[before]->snapshot->timestamp_ms <= s->timestamp_ms)
			before++;
		if (!line->nodes[i]->kept || before == 0 || bf_ice_adds_nothing(s) ||
			is_half(line->nodes[i]))
			continue;
		partner = other->nodes[before - 1];
		if (!partner->kept && !bf_ice_adds_nothing(partner->snapshot))
			more = partner->kept = true;
	}
	return more;
}

/* Rule 6. True: another snapshot is kept for it. */
static bool
keep_rows_of_deletes(const Line *main)
{
	bool more = false;

	for (int32_t i = 0; i + 1 < main->n; i++)
	{
		const Node *node = main->nodes[i];
		Node *child = main->nodes[i + 1];

		if (node->kept && is_step(node) && bf_ice_changes(node->snapshot) > 0 && !child->kept &&
			child->snapshot->parent_id == node->snapshot->id)
			more = child->kept = true;
	}
	return more;
}

/* Each snapshot that is not kept becomes part of its child's gap. */
static void
thin_line(const Line *line)
{
	for (int32_t i = 0; i + 1 < line->n; i++)
	{
		Node *node = line->nodes[i];
		Node *child = line->nodes[i + 1];
		BfIceGap *gap = &child->gap;
		int64_t since_ms;

		if (node->kept)
			continue;
		node->thinned = true;
		since_ms = bf_ice_first_change(node->snapshot);
		since_ms = BF_MIN(since_ms, node->since_ms);
		child->since_ms = BF_MIN(child->since_ms, since_ms);
		gap->ancestor_id = node->gap.ancestor_id;
		gap->first_sequence = node->gap.first_sequence;
		gap->first_ms = node->gap.first_ms;
		gap->changes += node->gap.changes + bf_ice_changes(node->snapshot);
		gap->removes_files |= node->gap.removes_files || bf_ice_removes_files(node->snapshot);
	}
}

static void
choose(Thinning *t)
{
	BfIceExpiry rule;
	bool more = true;
	int32_t barrier;

	(void) bf_ice_expiry(t->metadata, &rule);
	t->age_ms = age_of_rule(t);
	keep_referenced(t);
	if (t->job->is_short && t->main.n > 0)
		t->main.nodes[0]->kept = true;
	keep_rollback_targets(t);
	keep_asked(t);
	keep_fixed(t);
	keep_on_line(t, &t->main, rule.min_snapshots);
	keep_on_line(t, &t->bifang, rule.min_snapshots);
	barrier = keep_from_barrier(t);
	keep_files_of_changes(&t->main, is_busy(t));
	while (more)
	{
		more = keep_rows_of_deletes(&t->main);
		more |= keep_partners(&t->main, &t->bifang);
		more |= keep_partners(&t->bifang, &t->main);
	}
	thin_line(&t->main);
	thin_line(&t->bifang);
	stop_streams_at(&t->main, barrier);
	for (int32_t i = 0; is_busy(t) && i < t->main.n - WHOLE_SUMMARIES; i++)
		t->main.nodes[i]->is_brief = true;
}

/* The new metadata ---------------------------------------------------------------------------- */

/* Of the last snapshot in the list. Most say it all already, and stay shared. */
static BfStatus
put_summary(const Node *node, json_t *list, const char *key, const char *value, BfError *err)
{
	const char *old = bf_ice_summary(node->snapshot, key);
	json_t *snapshot;

	if (old != NULL && strcmp(old, value) == 0)
		return BF_OK;
	BF_TRY(bfi_metadata_unshare(list, json_array_size(list) - 1, &snapshot, err));
	return bfi_json_set(json_object_get(snapshot, "summary"), key, json_string(value), err);
}

/* Every flush writes all summaries again, and every session parses them. The totals go together,
 * since a count of rows would be wrong without that of the deletes. */
static BfStatus
shorten_summary(const Node *node, json_t *list, BfError *err)
{
	static const char *const keys[] = {"total-records",
									   "total-data-files",
									   "total-delete-files",
									   "total-files-size",
									   "total-position-deletes",
									   "total-equality-deletes",
									   "changed-partition-count",
									   "added-files-size",
									   "added-position-deletes",
									   "added-position-delete-files",
									   "removed-delete-files",
									   "removed-position-deletes",
									   "removed-position-delete-files"};
	json_t *snapshot;

	if (bf_ice_summary(node->snapshot, keys[0]) == NULL)
		return BF_OK;
	BF_TRY(bfi_metadata_unshare(list, json_array_size(list) - 1, &snapshot, err));
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		json_object_del(json_object_get(snapshot, "summary"), keys[i]);
	if (!bf_ice_removes_files(node->snapshot))
		json_object_del(json_object_get(snapshot, "summary"), "removed-files-size");
	return BF_OK;
}

static BfStatus
write_summary(const Node *node, json_t *list, BfError *err)
{
	const char *operation = node->stops_streams ? "overwrite" : operation_of(node->snapshot);
	char gap[BF_ICE_GAP_TEXT_BYTES];

	if (node->is_brief)
		BF_TRY(shorten_summary(node, list, err));
	if (operation != NULL)
		BF_TRY(put_summary(node, list, "operation", operation, err));
	BF_TRY(put_summary(node, list, BF_ICE_ROUTINE, node->mark, err));
	if (node->gap.ancestor_id == node->snapshot->parent_id)
		return BF_OK;
	(void) snprintf(gap, sizeof gap, "%lld", (long long) node->since_ms);
	if (!bf_ice_is_of_bifang(node->snapshot))
		BF_TRY(put_summary(node, list, BF_ICE_THINNED_SINCE, gap, err));
	bf_ice_gap_format(&node->gap, gap);
	return put_summary(node, list, BF_ICE_THINNED, gap, err);
}

static BfStatus
put_changed(const Thinning *t, const Node *node, json_t *list, BfError *err)
{
	const BfIceSnapshot *s = node->snapshot;
	const char *text;

	if (s->sequence_number <= t->job->heads_sequence || node->logged_ms == 0 ||
		s->operation == NULL || strcmp(s->operation, "replace") == 0)
		return BF_OK;
	BF_TRY_PTR(t->commit.arena, text,
			   bf_ice_changed_text(t->commit.arena, &t->job->changed, s->timestamp_ms), err);
	return put_summary(node, list, BF_ICE_CHANGED, text, err);
}

/* Takes the thinned snapshots out of a list of the tree. */
static BfStatus
write_list(const Thinning *t, const char *key, BfError *err)
{
	const json_t *old = json_object_get(t->commit.root, key);
	json_t *left = json_array();

	BF_TRY(bfi_json_own(t->commit.arena, left, err));
	for (size_t i = 0; i < json_array_size(old); i++)
	{
		json_t *item = json_array_get(old, i);
		const Node *node = node_of(t, json_integer_value(json_object_get(item, "snapshot-id")));

		if (node != NULL && node->thinned)
			continue;
		BF_TRY(bfi_json_append(left, json_incref(item), err));
		if (node == NULL || node->mark == NULL || json_object_get(item, "summary") == NULL)
			continue;
		BF_TRY(put_changed(t, node, left, err));
		BF_TRY(t->job->age_ms >= 0 ? write_summary(node, left, err)
								   : put_summary(node, left, BF_ICE_ROUTINE, node->mark, err));
	}
	return bfi_json_set(t->commit.root, key, json_incref(left), err);
}

/* When main got other rows than its snapshot at that place has, or may have got them. */
static int64_t
replaced_ms(const Line *main, int32_t at)
{
	while (++at < main->n - 1)
	{
		const BfIceSnapshot *s = main->nodes[at]->snapshot;

		if (bf_ice_gap(s).ancestor_id != s->parent_id ||
			(!is_barrier(main->nodes[at]) &&
			 (s->operation == NULL || strcmp(s->operation, "replace") != 0)))
			break;
	}
	return bf_ice_gap(main->nodes[at]->snapshot).first_ms;
}

/* Incremental readers need the snapshots back to the first barrier beyond the horizon. */
static BfStatus
list_archived(const Thinning *t, BfIceThinning *out, BfError *err)
{
	const BfIceHorizon horizon = bf_ice_horizon(t->metadata);
	int32_t first_served = t->job->is_short ? 0 : t->main.n;

	for (int32_t i = first_served; i < t->main.n; i++)
	{
		const BfIceSnapshot *s = t->main.nodes[i]->snapshot;

		if (bf_ice_is_beyond(&horizon, s->sequence_number, s->timestamp_ms) && bf_ice_is_barrier(s))
			first_served = i;
	}
	BF_NEW(t->commit.arena, out->archived, t->main.n, err);
	for (int32_t i = 0; i < t->main.n; i++)
	{
		const Node *node = t->main.nodes[i];
		const BfIceSnapshot *s = node->snapshot;
		const char *json;

		if (!node->thinned || (!node->is_needed && i < first_served))
			continue;
		BF_TRY(bf_ice_archived_json(t->commit.arena, t->metadata, s, &json, err));
		out->archived[out->n_archived++] = (BfIceArchived){
			.id = s->id,
			.parent_id = s->parent_id,
			.sequence_number = s->sequence_number,
			.made_ms = node->logged_ms != 0 ? node->logged_ms : s->timestamp_ms,
			.replaced_ms = replaced_ms(&t->main, i),
			.is_step = node->logged_ms == 0,
			.is_barrier = is_barrier(node),
			.kept_until = node->is_needed ? BF_ICE_UNTIL_EXPIRY : BF_ICE_UNTIL_HORIZON,
			.json = json};
	}
	return BF_OK;
}

BfStatus
bf_ice_sweep_old_metadata(const BfIceMetadata *m, void *root, BfError *err)
{
	json_t *properties = json_object_get(root, "properties");

	if (bf_ice_property(m, BF_ICE_SWEEP_OLD_METADATA) != NULL ||
		!bf_ice_property_bool(m, BF_ICE_DELETE_OLD_METADATA, false))
		return BF_OK;
	json_object_del(properties, BF_ICE_DELETE_OLD_METADATA);
	return bfi_json_set(properties, BF_ICE_SWEEP_OLD_METADATA, json_string("true"), err);
}

/* Leaves old metadata files to garbage removal: other engines are no longer told to delete them,
 * and a busy table names few of them. */
static BfStatus
leave_old_metadata(const Thinning *t, BfError *err)
{
	const BfIceMetadata *m = t->metadata;
	json_t *log = json_object_get(t->commit.root, "metadata-log");

	if (is_busy(t) && bf_ice_property(m, "write.metadata.previous-versions-max") == NULL)
		while (json_array_size(log) >= LOGGED_METADATA_FILES)
			json_array_remove(log, 0);
	return t->job->sweeps_metadata ? bf_ice_sweep_old_metadata(m, t->commit.root, err) : BF_OK;
}

static BfStatus
thin(Thinning *t, BfIceThinning *out, BfError *err)
{
	BfiUnseen unseen = {0};

	BF_TRY(read_history(t, err));
	if (!mark_job(t))
		return BF_OK;
	BF_TRY(bfi_commit_begin(&t->commit, err));
	if (t->job->age_ms >= 0)
		choose(t);
	BF_TRY(list_archived(t, out, err));
	BF_TRY(write_list(t, "snapshots", err));
	BF_TRY(write_list(t, "snapshot-log", err));
	BF_TRY(bfi_commit_replace_unseen(&t->commit, t->job->seen_path, &unseen, err));
	out->follows_seen = unseen.follows_seen;
	out->unseen_paths = unseen.paths;
	out->n_unseen = unseen.n;
	BF_TRY(leave_old_metadata(t, err));
	return bfi_commit_publish(&t->commit, &out->metadata_path, err);
}

BfStatus
bf_ice_add_barrier(BfArena *a, const BfIceTable *t, const BfIceRoutine *job,
				   const char **metadata_path, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	Thinning thinning = {.metadata = t->metadata, .job = job};
	BfStatus status;

	*metadata_path = NULL;
	BF_NEVER(err, t->metadata->lean);
	bfi_commit_init(&thinning.commit, a, t, NULL, 0);
	status = read_history(&thinning, err);
	if (status == BF_OK && mark_job(&thinning) &&
		barrier_is_due(&thinning, host->now_us(host) / 1000))
		status = bfi_commit_same_files(&thinning.commit, (BfiSameFiles){.flag = BF_ICE_BARRIER},
									   metadata_path, err);
	return status == BF_OK ? BF_OK : bf_error_object(err, t->metadata_path);
}

BfStatus
bf_ice_thin(BfArena *a, const BfIceTable *t, const BfIceRoutine *job, BfIceThinning *out,
			BfError *err)
{
	Thinning thinning = {.metadata = t->metadata, .job = job};

	*out = (BfIceThinning){.metadata_path = NULL};
	BF_NEVER(err, t->metadata->lean);
	bfi_commit_init(&thinning.commit, a, t, NULL, 0);
	return thin(&thinning, out, err) == BF_OK ? BF_OK : bf_error_object(err, t->metadata_path);
}
