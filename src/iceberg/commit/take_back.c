/*
 * iceberg/commit/take_back.c: see take_back.h.
 */
#include "iceberg/commit/take_back.h"

#include "base/minmax.h"
#include "iceberg/table/history.h"

/* The commit that is being taken back. */
typedef struct Commit
{
	int32_t newest; /* the ages of its snapshots */
	int32_t oldest;
	bool only_appends;
	bool has_lost_manifest;
	bool has_unknown_deletes;
	const BfIceTracked *scope; /* only this file's partition is taken back; NULL: all are */
} Commit;

/* ---- snapshots ---- */

static bool
does(const BfIceFileHistory *h, int32_t age, const char *operation)
{
	const char *own = h->past[age].snapshot->operation;

	return own != NULL && strcmp(own, operation) == 0;
}

static bool
is_engines(const BfIceFileHistory *h, int32_t age)
{
	return age < h->n_past && bf_ice_summary(h->past[age].snapshot, BF_ICE_WRITER) == NULL &&
		   bf_ice_summary(h->past[age].snapshot, BF_ICE_REPAIR) == NULL;
}

bool
bf_ice_is_engines_commit(const BfIceFileHistory *h, int64_t snapshot_id)
{
	return is_engines(h, bf_ice_history_age(h, snapshot_id));
}

/* A flush has the rows of many transactions, and their deletes are in the catalog no more. */
static bool
can_undo(const BfIceFileHistory *h, int32_t age)
{
	return is_engines(h, age) || (age < h->n_past && does(h, age, "replace"));
}

/* Returns true if the next older snapshot is the parent, or the table was empty before. */
static bool
has_state_before(const BfIceFileHistory *h, int32_t age)
{
	const BfIceSnapshot *s = h->past[age].snapshot;

	return age + 1 < h->n_past ? h->past[age + 1].snapshot->id == s->parent_id
							   : s->parent_id == -1 && s->sequence_number <= 1;
}

/* Returns true if the snapshot came in one commit with its child, as PyIceberg's overwrite is a
 * delete and an append. The snapshot log then passes over it. */
static bool
is_step(const BfIceFileHistory *h, int32_t age)
{
	const BfIceSnapshotLog *log = &h->table->metadata->snapshot_log;
	bool has_older = false;

	if (age == 0 || !is_engines(h, age) || !is_engines(h, age - 1) || !has_state_before(h, age - 1))
		return false;
	for (int32_t i = 0; i < log->n; i++)
	{
		const int32_t logged = bf_ice_history_age(h, log->ids[i]);

		if (logged == age)
			return false;
		has_older |= logged > age && logged != BF_ICE_NO_AGE;
	}
	return has_older;
}

int32_t
bf_ice_commit_age(const BfIceFileHistory *h, int64_t snapshot_id)
{
	int32_t age = bf_ice_history_age(h, snapshot_id);

	while (is_step(h, age))
		age--;
	return age;
}

/* Sets `was_before` for the files of the snapshot at this age, and for no others. */
static void
mark_files_at(const BfIceFileHistory *h, int32_t age)
{
	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
		l->file->was_before = false;
	for (const BfIceTrackedList *m = h->past[age].manifests; m != NULL; m = m->next)
		for (const BfIceTrackedList *l = m->file->members; l != NULL; l = l->next)
			l->file->was_before = true;
}

/* ---- the files of a commit ---- */

static int32_t
added_at(const BfIceFileHistory *h, const BfIceTracked *f)
{
	return bf_ice_history_age(h, f->entry.snapshot_id);
}

static int32_t
removed_at(const BfIceTracked *f)
{
	return f->deleted_at < f->seen_at ? f->deleted_at : f->seen_at - 1;
}

static bool
is_in_scope(const Commit *c, const BfIceTracked *f)
{
	return f->manifest != NULL && (!f->is_manifest || f->is_missing) && !f->is_undone &&
		   (c->scope == NULL || f->partition == c->scope->partition ||
			f->entry.content == BF_ICE_EQUALITY_DELETES);
}

static bool
is_added_by(const BfIceFileHistory *h, const Commit *c, const BfIceTracked *f)
{
	return is_in_scope(c, f) && !f->was_before && added_at(h, f) >= c->newest &&
		   added_at(h, f) <= c->oldest;
}

/* A file in one of the commit's lost manifests counts as removed. */
static bool
is_removed_by(const Commit *c, const BfIceTracked *f)
{
	return is_in_scope(c, f) && f->was_before && !f->is_wanted && removed_at(f) >= c->newest;
}

/* Notes the commit's lost manifests. Returns true if one has files of earlier commits. */
static bool
note_lost_manifests(const BfIceFileHistory *h, Commit *c)
{
	bool hides_older = false;

	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
	{
		const BfIceTracked *f = l->file;

		if (!f->is_missing || f->entry.path != NULL || added_at(h, f) < c->newest ||
			added_at(h, f) > c->oldest)
			continue;
		c->has_lost_manifest = true;
		c->has_unknown_deletes |= !c->only_appends && (!f->is_manifest || f->manifest->deletes);
		hides_older |= f->is_manifest && f->manifest->existing_files != 0;
	}
	return hides_older;
}

/* A compaction moves no row to another partition, unless it changes the spec. */
static void
narrow_to_partition(const BfIceFileHistory *h, Commit *c, const BfIceTracked *file)
{
	if (c->newest != c->oldest || !does(h, c->newest, "replace") || c->has_lost_manifest)
		return;
	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
		if ((is_added_by(h, c, l->file) || is_removed_by(c, l->file)) &&
			(l->file->is_manifest || l->file->entry.spec_id != file->entry.spec_id))
			return;
	c->scope = file;
}

/* Finds the commit of the snapshot at `age`, which has added or removed `file`, and marks the state
 * before it. A parent whose manifest list is lost is taken back with it. */
static BfStatus
find_commit(BfIceFileHistory *h, int32_t age, const BfIceTracked *file, Commit *c, bool *found,
			BfError *err)
{
	*c = (Commit){.newest = age, .oldest = age, .only_appends = true};
	*found = can_undo(h, age);
	if (!*found)
		return BF_OK;
	while (is_step(h, c->newest))
		c->newest--;
	for (c->oldest = c->newest;; c->oldest++)
	{
		c->only_appends &= does(h, c->oldest, "append");
		if (is_step(h, c->oldest + 1))
			continue;
		if (c->only_appends && !note_lost_manifests(h, c))
		{
			mark_files_at(h, h->n_past);
			return BF_OK;
		}
		*found = can_undo(h, c->oldest) && has_state_before(h, c->oldest);
		if (!*found)
			return BF_OK;
		BF_TRY(bf_ice_history_read(h, c->oldest + 1, err));
		if (c->oldest + 1 == h->n_past || !h->past[c->oldest + 1].list->is_missing)
			break;
	}
	(void) note_lost_manifests(h, c);
	mark_files_at(h, c->oldest + 1);
	narrow_to_partition(h, c, file);
	return BF_OK;
}

/* The commit's surviving data files may have the only copy of rows whose old file is missing too.
 */
static BfStatus
check_old_files(BfIceFileHistory *h, const Commit *c, bool *is_safe, BfError *err)
{
	bool has_survivor = false, lacks_old = false;

	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
	{
		BfIceTracked *f = l->file;

		if (is_removed_by(c, f))
		{
			BF_TRY(bf_ice_history_check(h, f, err));
			lacks_old |= f->is_missing && f->entry.content == BF_ICE_DATA;
		}
		has_survivor |=
			is_added_by(h, c, f) && bf_ice_tracked_is_data(f) && f->is_wanted && !f->is_missing;
	}
	*is_safe = !has_survivor || !lacks_old;
	return BF_OK;
}

/* ---- later commits ---- */

/* Returns true if a known delete file of the commit can be about the data file. */
static bool
deletes_from(const BfIceFileHistory *h, const Commit *c, const BfIceTracked *data)
{
	for (const BfIceTrackedList *l = data->members; l != NULL; l = l->next)
		if (is_added_by(h, c, l->file))
			return true;
	for (const BfIceTrackedList *l = h->untargeted; l != NULL; l = l->next)
		if (is_added_by(h, c, l->file) && bf_ice_tracked_may_apply(l->file, data))
			return true;
	return false;
}

static bool
is_gone_since(const Commit *c, const BfIceTracked *f)
{
	return bf_ice_tracked_is_data(f) && is_in_scope(c, f) && !f->is_wanted && removed_at(f) >= 0 &&
		   removed_at(f) < c->newest;
}

/* Returns a data file with the commit's effect in it that a later commit has removed, or NULL. */
static const BfIceTracked *
find_rewritten(const BfIceFileHistory *h, const Commit *c)
{
	for (const BfIceTrackedList *l = h->all; l != NULL && !c->only_appends; l = l->next)
		if (is_gone_since(c, l->file) && !l->file->is_missing &&
			(is_added_by(h, c, l->file) || (l->file->was_before && deletes_from(h, c, l->file))))
			return l->file;
	return NULL;
}

static bool
is_later(const BfIceFileHistory *h, const Commit *c, const BfIceTracked *f)
{
	return f->is_wanted &&
		   f->entry.file_sequence_number > h->past[c->newest].snapshot->sequence_number;
}

/* A writer merges a data file's position deletes into its own, so later ones include the commit's.
 * They are taken apart with the help of those from before the commit. */
static void
taint_later_deletes(const BfIceFileHistory *h, const Commit *c, const BfIceTracked *data)
{
	bool any = false;

	for (const BfIceTrackedList *l = data->members; l != NULL; l = l->next)
		if (is_later(h, c, l->file))
			any = l->file->is_tainted = true;
	for (const BfIceTrackedList *l = data->members; any && l != NULL; l = l->next)
		l->file->is_wanted |= l->file->was_before && !l->file->is_undone;
}

/* Returns true if later deletes can be about rows that the commit has written. */
static bool
hits_commits_rows(const BfIceFileHistory *h, const Commit *c, const BfIceTracked *f)
{
	if (f->entry.content != BF_ICE_POSITION_DELETES || !is_in_scope(c, f) || !is_later(h, c, f))
		return false;
	return f->target == NULL || f->target->manifest == NULL || is_added_by(h, c, f->target);
}

static void
weigh_later_commits(BfIceTakeBack *p, const Commit *c)
{
	const BfIceFileHistory *h = &p->history;
	bool may_delete_anywhere = c->has_unknown_deletes, has_gone_file = false;

	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
	{
		const BfIceTracked *f = l->file;

		p->is_in_doubt |= hits_commits_rows(h, c, f);
		may_delete_anywhere |= f->entry.content == BF_ICE_EQUALITY_DELETES && is_added_by(h, c, f);
		has_gone_file |= f->was_before && is_gone_since(c, f);
		if (bf_ice_tracked_is_data(f) && f->was_before &&
			(c->has_unknown_deletes || deletes_from(h, c, f)))
			taint_later_deletes(h, c, f);
	}
	p->is_in_doubt |= may_delete_anywhere && has_gone_file;
	p->has_unknown_deletes |= c->has_unknown_deletes;
	p->oldest = BF_MAX(p->oldest, c->oldest);
}

/* ---- decisions ---- */

static BfStatus
note_loss(BfIceTakeBack *p, const BfIceTracked *file, const BfIceSnapshot *commit, BfError *err)
{
	BfIceLoss *loss;

	BF_NEW(p->history.arena, loss, 1, err);
	*loss = (BfIceLoss){file, commit, p->losses};
	p->losses = loss;
	return BF_OK;
}

static BfStatus
refuse(const BfIceTracked *lost, BfError *err)
{
	(void) bf_error(err, BF_ERR_NOTFOUND,
					"the file is missing, and its commit cannot be taken back");
	err->hint = "Restore the file from a backup. It is from a flush, or the snapshot before its "
				"commit has expired.";
	return bf_error_object(err, lost->path);
}

static void
drop_file(BfIceTracked *f)
{
	f->is_wanted = false;
	for (const BfIceTrackedList *l = f->members; l != NULL; l = l->next)
		l->file->is_wanted = false;
}

/* With `keeps_rows`, the commit's surviving data files stay, because old rows cannot return. */
static BfStatus
undo(BfIceTakeBack *p, const Commit *c, const BfIceTracked *lost, bool keeps_rows, BfError *err)
{
	const BfIceFileHistory *h = &p->history;

	if (!c->only_appends)
		weigh_later_commits(p, c);
	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
	{
		BfIceTracked *f = l->file;

		if (is_removed_by(c, f))
		{
			f->is_wanted = true;
			for (int32_t age = 0; c->has_lost_manifest && age < c->newest; age++)
				p->is_in_doubt |= bf_ice_gap(h->past[age].snapshot).removes_files;
		}
		else if (is_added_by(h, c, f) &&
				 !(keeps_rows && bf_ice_tracked_is_data(f) && !f->is_missing))
		{
			f->is_undone = true;
			drop_file(f);
		}
	}
	for (int32_t age = c->newest; age <= c->oldest; age++)
		BF_TRY(note_loss(p, lost, h->past[age].snapshot, err));
	return BF_OK;
}

/* Finds a commit as find_commit() does, but only if it can be taken back without a loss of rows. */
static BfStatus
find_safe_commit(BfIceFileHistory *h, int32_t age, const BfIceTracked *file, Commit *c, bool *found,
				 BfError *err)
{
	BF_TRY(find_commit(h, age, file, c, found, err));
	*found = *found && (is_added_by(h, c, file) || is_removed_by(c, file));
	return *found ? check_old_files(h, c, found, err) : BF_OK;
}

/* The age of the commit to take back for a lost file. Deletes whose data file has left the table
 * are no reason for that. */
static int32_t
culprit_of(const BfIceFileHistory *h, const BfIceTracked *lost)
{
	return lost->target != NULL && !lost->target->is_wanted ? BF_ICE_NO_AGE : added_at(h, lost);
}

/* Takes back the lost file's commit, or else the newest compaction that is in the way of that. */
static BfStatus
repair_one(BfIceTakeBack *p, BfIceTracked *lost, BfError *err)
{
	BfIceFileHistory *h = &p->history;
	const BfIceTracked *rewritten;
	Commit c, later;
	bool found;

	BF_TRY(find_safe_commit(h, culprit_of(h, lost), lost, &c, &found, err));
	if (!found)
	{
		drop_file(lost);
		return lost->is_manifest ? refuse(lost, err) : note_loss(p, lost, NULL, err);
	}
	while ((rewritten = find_rewritten(h, &c)) != NULL && does(h, removed_at(rewritten), "replace"))
	{
		BF_TRY(find_safe_commit(h, removed_at(rewritten), rewritten, &later, &found, err));
		if (!found)
		{
			mark_files_at(h, c.oldest + 1);
			break;
		}
		c = later;
	}
	p->is_in_doubt |= rewritten != NULL;
	return undo(p, &c, lost, rewritten != NULL && rewritten->was_before, err);
}

static BfStatus
find_newest_loss(BfIceFileHistory *h, BfIceTracked **out, BfError *err)
{
	*out = NULL;
	BF_TRY(bf_check_cancel(bf_arena_host(h->arena), err));
	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
	{
		BfIceTracked *f = l->file;

		if (!f->is_wanted)
			continue;
		BF_TRY(bf_ice_history_check(h, f, err));
		if (f->is_missing && (*out == NULL || culprit_of(h, f) < culprit_of(h, *out)))
			*out = f;
	}
	return BF_OK;
}

/* Nothing can be built on a snapshot without its list, so main goes back to before such a head. */
static BfStatus
find_base(BfIceTakeBack *p, BfError *err)
{
	BfIceFileHistory *h = &p->history;
	BfIceTracked *list, *lost = NULL;

	for (; p->base < h->n_past; p->base++)
	{
		const BfIceSnapshot *s = h->past[p->base].snapshot;

		BF_TRY(bf_ice_history_find(h, s->manifest_list, 0, &list, err));
		BF_TRY(bf_ice_history_check(h, list, err));
		if (list->is_missing)
			lost = list;
		else if (lost == NULL || !is_step(h, p->base))
			break;
		if (!can_undo(h, p->base) || !has_state_before(h, p->base))
			return refuse(lost, err);
		if (!does(h, p->base, "append"))
			p->oldest = p->base;
		BF_TRY(note_loss(p, lost, s, err));
	}
	h->n_read = p->base;
	return bf_ice_history_read(h, p->base, err);
}

BfStatus
bf_ice_plan_take_back(BfArena *a, const BfIceTable *t, BfIceTakeBack *p, BfError *err)
{
	BfIceFileHistory *h = &p->history;
	BfIceTracked *lost;

	*p = (BfIceTakeBack){.oldest = -1};
	BF_TRY(bf_ice_history_begin(a, t, h, err));
	BF_TRY(find_base(p, err));
	mark_files_at(h, p->base);
	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
		l->file->is_wanted = l->file->was_before;
	for (;;)
	{
		BF_TRY(find_newest_loss(h, &lost, err));
		if (lost == NULL)
			return BF_OK;
		BF_TRY(repair_one(p, lost, err));
	}
}
