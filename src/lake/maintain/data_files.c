/*
 * lake/maintain/data_files.c: see data_files.h.
 */
#include "lake/maintain/data_files.h"

#include <string.h>

#include "base/name_map.h"
#include "iceberg/commit/commit_repair.h"
#include "iceberg/commit/commit_thin.h"
#include "iceberg/outside/outside.h"
#include "iceberg/spec/manifest.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/private.h"
#include "lake/maintain/commit_files.h"
#include "lake/write/file_names.h"

#define ARENA_BYTES_MAX ((size_t) 1 << 30)
#define NAME_BYTES 256 /* longer ones are not ours */

typedef struct Search
{
	const BfIceTable *t;
	BfFileSearch *files;
	BfNames paths; /* of the candidates; writers use one name in several partitions */
	BfMap known;   /* the same paths */
	BfMap is_left; /* by name: nothing was found to name these candidates */
	int64_t n_left;
	BfMap manifests;		 /* by path as recorded: those that were read */
	const char *dir;		 /* data/ */
	const char *private_dir; /* the same for a local copy */
	BfArena *scratch;		 /* of one entry */
	BfBuffer *theirs;		 /* paths that a left-over manifest has; NUL-terminated */
} Search;

static BfStatus
add_candidate(Search *s, const char *path, BfError *err)
{
	BfArena *a = s->files->arena;
	bool is_old = false;

	BF_TRY(bf_check_cancel(bf_arena_host(a), err));
	if (strlen(bf_path_name(path)) < NAME_BYTES)
		BF_TRY(bf_search_is_past_grace(s->files, path, &is_old, err));
	if (!is_old || bf_map_find_name(&s->known, path) != NULL)
		return BF_OK;
	BF_TRY(bf_map_add_name(&s->known, path, 0, err));
	BF_TRY(bf_map_add_name(&s->is_left, bf_path_name(path), true, err));
	s->n_left = s->is_left.n;
	return bf_names_add(a, &s->paths, bf_arena_strdup(a, path), err);
}

/* Sets *has_others if the directory has anything else. */
static BfStatus
find_ours(Search *s, const char *dir, bool *has_others, BfError *err)
{
	const char *path;
	BfNames names;

	*has_others = false;
	BF_TRY(bf_search_names(s->files, dir, &names, err));
	for (int32_t i = 0; i < names.n; i++)
	{
		if (!bf_is_data_file(names.all[i]))
		{
			*has_others = true;
			continue;
		}
		BF_TRY_PTR(s->scratch, path, bf_arena_printf(s->scratch, "%s/%s", dir, names.all[i]), err);
		BF_TRY(add_candidate(s, path, err));
		bf_arena_reset(s->scratch);
	}
	return BF_OK;
}

static BfStatus
note_path(void *arg, const BfIceFile *file, BfError *err)
{
	Search *s = arg;
	const char *path;

	if (!bf_is_logical_path(file->path))
	{
		BF_TRY(bf_location_resolve(s->scratch, &s->t->location, file->path, &path, err));
		if (bf_path_is_below(s->dir, path) || bf_path_is_below(s->private_dir, path))
			BF_TRY(bf_buffer_append(s->theirs, path, strlen(path) + 1, err));
	}
	bf_arena_reset(s->scratch);
	return BF_OK;
}

/* No list tells what it is a manifest of; what can't be read as either names nothing. */
static BfStatus
find_theirs(Search *s, const char *manifest_path, BfError *err)
{
	BfStatus status = BF_ERR_CORRUPT;
	BfError why = {0};

	s->theirs->len = 0;
	for (int deletes = 0; deletes < 2 && status == BF_ERR_CORRUPT; deletes++)
	{
		BfIceManifest m = bf_ice_manifest_unlisted(manifest_path, -1);

		m.deletes = deletes;
		status = bf_ice_read_manifest(s->scratch, bf_ice_file(s->t, manifest_path, 0), &m,
									  s->t->metadata, NULL, note_path, s, &why);
	}
	if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM || status == BF_ERR_IO)
	{
		*err = why;
		BF_TRY(bf_search_failed(s->files, false, err));
	}
	for (size_t at = 0; at < s->theirs->len; at += strlen((char *) s->theirs->data + at) + 1)
		BF_TRY(add_candidate(s, (char *) s->theirs->data + at, err));
	return BF_OK;
}

static BfStatus
find_in_former_dirs(Search *s, BfError *err)
{
	static const char *const parts[] = {"data", BF_ICE_PRIVATE_DIR};
	BfArena *a = s->files->arena;
	const BfNames dirs = s->files->former_dirs;
	const char *dir;
	bool has_others;

	for (int32_t i = 0; i < dirs.n; i++)
		for (size_t k = 0; k < sizeof parts / sizeof parts[0]; k++)
		{
			BF_TRY_PTR(a, dir, bf_arena_printf(a, "%s/%s", dirs.all[i], parts[k]), err);
			BF_TRY(find_ours(s, dir, &has_others, err));
		}
	return BF_OK;
}

static BfStatus
find_candidates(Search *s, BfNames of_commits, BfError *err)
{
	bool has_others;
	bool has_private_others = false;

	BF_TRY(find_ours(s, s->dir, &has_others, err));
	if (s->private_dir != s->dir)
		BF_TRY(find_ours(s, s->private_dir, &has_private_others, err));
	has_others |= has_private_others &&
				  bf_ice_property_bool(s->t->metadata, "write.object-storage.enabled", false);
	for (int32_t i = 0; has_others && i < of_commits.n; i++)
		if (bf_is_manifest(of_commits.all[i]) &&
			!bf_ice_lists_own_files(bf_path_name(of_commits.all[i])))
			BF_TRY(find_theirs(s, of_commits.all[i], err));
	return BF_OK;
}

static BfStatus
visit_file(void *arg, const BfIceFile *file, BfError *err)
{
	Search *s = arg;
	int64_t *is_left = bf_map_find_name(&s->is_left, bf_path_name(file->path));

	(void) err;
	if (file->status != BF_ICE_DELETED && is_left != NULL && *is_left)
	{
		*is_left = false;
		s->n_left--;
	}
	bf_arena_reset(s->scratch);
	return BF_OK;
}

static BfStatus
read_manifests(Search *s, BfArena *a, const BfIceSnapshot *snapshot, BfError *err)
{
	BfIceManifest *list;
	const char *path;
	int32_t n;

	if (snapshot->manifest_list == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "a snapshot has no manifest list");
	BF_TRY(bf_location_resolve(a, &s->t->location, snapshot->manifest_list, &path, err));
	BF_TRY(bf_ice_read_list_of(a, snapshot, bf_ice_file(s->t, path, 0), NULL, &list, &n, err));
	for (int32_t i = 0; i < n && s->n_left > 0; i++)
	{
		if (bf_map_find_name(&s->manifests, list[i].path) != NULL)
			continue;
		BF_TRY(bf_map_add_name(&s->manifests, list[i].path, 0, err));
		list[i].spec_id = BF_ICE_NO_SPEC;
		BF_TRY(bf_location_resolve(a, &s->t->location, list[i].path, &path, err));
		if (bf_ice_read_manifest(s->scratch, bf_ice_file(s->t, path, list[i].length), &list[i],
								 s->t->metadata, NULL, visit_file, s, err) != BF_OK &&
			!bf_ice_excuse_repaired_loss(s->t->metadata, snapshot, err))
			return err->code;
	}
	return BF_OK;
}

/* If a manifest cannot be read, nothing is known to be left over. */
static BfStatus
leave_what_is_named(Search *s, BfError *err)
{
	const BfIceSnapshots *snapshots = &s->t->metadata->snapshots;
	BfArena *a;

	BF_TRY(bf_arena_child(s->files->arena, "manifests", ARENA_BYTES_MAX, &a, err));
	for (int32_t i = snapshots->n; i-- > 0 && s->n_left > 0;)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		if (read_manifests(s, a, &snapshots->all[i], err) != BF_OK &&
			!bf_ice_excuse_repaired_loss(s->t->metadata, &snapshots->all[i], err))
		{
			s->paths.n = 0;
			return bf_search_failed(s->files, false, err);
		}
		bf_arena_reset(a);
	}
	return BF_OK;
}

BfStatus
bf_search_data_files(BfFileSearch *s, BfNames of_commits, BfNames *out, BfError *err)
{
	BfArena *a = s->arena;
	Search search = {.t = s->t, .files = s};

	*out = (BfNames){0};
	bf_map_init(&search.known, a, s->seed);
	bf_map_init(&search.is_left, a, s->seed);
	bf_map_init(&search.manifests, a, s->seed);
	BF_TRY(bf_arena_child(a, "manifest entry", ARENA_BYTES_MAX, &search.scratch, err));
	BF_TRY(bf_buffer_new(a, ARENA_BYTES_MAX, &search.theirs, err));
	BF_TRY_PTR(a, search.dir, bf_arena_printf(a, "%s/data", s->t->location.found), err);
	search.private_dir = search.dir;
	if (!bf_ice_is_local_copy(s->t->metadata))
		BF_TRY_PTR(a, search.private_dir,
				   bf_arena_printf(a, "%s/" BF_ICE_PRIVATE_DIR, s->t->location.found), err);
	BF_TRY(find_candidates(&search, of_commits, err));
	BF_TRY(find_in_former_dirs(&search, err));
	BF_TRY(leave_what_is_named(&search, err));
	for (int32_t i = 0; i < search.paths.n; i++)
		if (*bf_map_find_name(&search.is_left, bf_path_name(search.paths.all[i])))
			BF_TRY(bf_names_add(a, out, search.paths.all[i], err));
	return BF_OK;
}

BfStatus
bf_search_exclude_needed(BfFileSearch *s, BfNames needed, BfNames *found, BfError *err)
{
	int32_t n = 0;
	BfMap names;

	bf_map_init(&names, s->arena, s->seed);
	for (int32_t i = 0; i < needed.n; i++)
		BF_TRY(bf_map_add_name(&names, bf_path_name(needed.all[i]), 0, err));
	for (int32_t i = 0; i < found->n; i++)
		if (bf_map_find_name(&names, bf_path_name(found->all[i])) == NULL)
			found->all[n++] = found->all[i];
	found->n = n;
	return BF_OK;
}
