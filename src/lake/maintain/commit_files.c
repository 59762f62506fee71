/*
 * lake/maintain/commit_files.c: see commit_files.h.
 */
#include "lake/maintain/commit_files.h"

#include <string.h>

#include "base/ascii.h"
#include "base/name_map.h"
#include "iceberg/commit/commit.h"
#include "iceberg/commit/commit_repair.h"
#include "iceberg/commit/commit_thin.h"
#include "iceberg/outside/outside.h"
#include "iceberg/spec/manifest.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"
#include "iceberg/table/private.h"
#include "io/source.h"
#include "lake/write/file_names.h"

#define ARENA_BYTES_MAX ((size_t) 1 << 30)
#define METADATA_BYTES_MAX ((size_t) 512 << 20)
#define NAME_BYTES 256 /* longer ones are not ours */

typedef enum Kind
{
	OTHER,
	METADATA,
	MANIFEST_LIST,
	MANIFEST,
	LEDGER_VECTOR,
	PRIVATE_BRANCH,
	COMMIT_MARKER,
	COPY_MARKER
} Kind;

/* A file of one of these kinds, by its name. */
typedef struct Candidate
{
	const char *name;
	const char *dir;
	const char *former_dir; /* has a file of the same name; NULL = none has */
	Kind kind;
	bool named;
	bool is_of_copy; /* a list that was read for a commit to a copy of the cluster */
} Candidate;

typedef struct Candidates
{
	BfFileSearch *search;
	BfArena *scratch;
	BfMap by_name; /* to indexes of `all` */
	Candidate *all;
	int32_t n;
	bool is_known; /* cleared if a file that may name some of them cannot be read */
} Candidates;

/* Names --------------------------------------------------------------------------------------- */

static bool
ends_in(const char *name, size_t len, const char *suffix)
{
	size_t n = strlen(suffix);

	return len > n && memcmp(name + len - n, suffix, n) == 0;
}

static const char *
without_private_prefix(const char *name)
{
	size_t n = strlen(BF_ICE_PRIVATE_PREFIX);

	return strncmp(name, BF_ICE_PRIVATE_PREFIX, n) == 0 ? name + n : name;
}

static Kind
kind_of(const char *name)
{
	size_t len = bf_name_final_length(name);
	size_t digits;

	if (ends_in(name, len, ".metadata.json") && strspn(name, "0123456789") > 0)
		return METADATA;
	if (ends_in(name, len, BF_ICE_LEDGER_VECTOR_SUFFIX) &&
		strncmp(name, BF_ICE_LEDGER_VECTOR_PREFIX, strlen(BF_ICE_LEDGER_VECTOR_PREFIX)) == 0)
		return LEDGER_VECTOR;
	if (ends_in(name, len, BF_ICE_PRIVATE_SUFFIX) || ends_in(name, len, BF_ICE_LOCAL_BASE_SUFFIX) ||
		ends_in(name, len, BF_ICE_LOCAL_BASE_SUFFIX BF_ICE_ROLLBACK_SUFFIX))
		return PRIVATE_BRANCH;
	if (strcmp(name, BF_COMMIT_MARKER_FILE) == 0)
		return COMMIT_MARKER;
	if (ends_in(name, strlen(name), BF_COPY_MARKER_SUFFIX))
		return COPY_MARKER;
	if (!ends_in(name, len, ".avro"))
		return OTHER;
	if (strncmp(without_private_prefix(name), "snap-", 5) == 0)
		return MANIFEST_LIST;
	len -= 5;
	for (digits = 0;
		 digits < len && name[len - digits - 1] >= '0' && name[len - digits - 1] <= '9';)
		digits++;
	return digits > 0 && len > digits + 2 && memcmp(name + len - digits - 2, "-m", 2) == 0
			   ? MANIFEST
			   : OTHER;
}

int64_t
bf_metadata_version(const char *path)
{
	const char *name = bf_path_name(path);
	int64_t version;

	(void) bf_ascii_number(name, strlen(name), INT64_MAX, &version);
	return version < 0 ? INT64_MAX : version;
}

bool
bf_is_manifest(const char *path)
{
	return kind_of(bf_path_name(path)) == MANIFEST;
}

bool
bf_commit_file_stands_alone(const char *name)
{
	const Kind kind = kind_of(name);

	return kind == MANIFEST ? bf_ice_lists_own_files(name) : kind != OTHER && kind != COPY_MARKER;
}

/* What names them ----------------------------------------------------------------------------- */

static bool
name_one(Candidates *c, const char *name, size_t len)
{
	const int64_t *at = len > 0 && len < NAME_BYTES
							? bf_map_find(&c->by_name, name, strnlen(name, len),
										  bf_map_hash(&c->by_name, name, strnlen(name, len)))
							: NULL;

	if (at != NULL)
		c->all[*at].named = true;
	return at != NULL;
}

/* Whatever in the text could be the last part of a path: what looks like being named stays. */
static void
name_by_text(Candidates *c, const char *text, size_t len)
{
	size_t start = 0;

	for (size_t i = 0; i < len; i++)
		if (text[i] == '"' || text[i] == '/')
		{
			(void) name_one(c, text + start, i - start);
			start = i + 1;
		}
	(void) name_one(c, text + start, len - start);
}

static BfStatus
unreadable(Candidates *c, BfError *err)
{
	c->is_known = false;
	return bf_search_failed(c->search, false, err);
}

/* Of two files with one number one can have counted: the one that is named. */
static BfStatus
keep_old_metadata(Candidates *c, BfError *err)
{
	const int64_t newest = bf_metadata_version(c->search->metadata_path);
	int64_t *ignored;
	BfMap numbers;

	bf_map_init(&numbers, c->search->arena, c->search->seed);
	for (const Candidate *f = c->all; f < c->all + c->n; f++)
		if (f->kind == METADATA && f->named)
			BF_TRY(bf_map_put_number(&numbers, bf_metadata_version(f->name), 0, &ignored, err));
	for (Candidate *f = c->all; f < c->all + c->n; f++)
		if (f->kind == METADATA && !f->named)
			f->named = bf_metadata_version(f->name) < newest &&
					   bf_map_find_number(&numbers, bf_metadata_version(f->name)) == NULL;
	return BF_OK;
}

/* Manifests of a commit whose list, "snap-<id>-1-<uuid>.avro", is one of the table's:
 * "<uuid>-m0.avro" and so on. */
static BfStatus
name_by_commit(Candidates *c, const char *list, BfError *err)
{
	const char *uuid = without_private_prefix(bf_path_name(list));
	size_t len;
	bool more = strncmp(uuid, "snap-", 5) == 0;

	for (int dashes = 0; more && dashes < 2; dashes++)
	{
		uuid = strchr(uuid + (dashes == 0 ? 5 : 1), '-');
		more = uuid != NULL;
	}
	if (!more || !ends_in(uuid, strlen(uuid), ".avro"))
		return BF_OK;
	len = strlen(++uuid) - strlen(".avro");
	for (int k = 0; more; k++)
	{
		const char *name;
		const char *plain;

		bf_arena_reset(c->scratch);
		BF_TRY_PTR(
			c->scratch, name,
			bf_arena_printf(c->scratch, BF_ICE_PRIVATE_PREFIX "%.*s-m%d.avro", (int) len, uuid, k),
			err);
		plain = without_private_prefix(name);
		more = name_one(c, plain, strlen(plain)) || name_one(c, name, strlen(name));
	}
	return BF_OK;
}

static bool
any_manifest(const Candidates *c)
{
	for (const Candidate *f = c->all; f < c->all + c->n; f++)
		if (f->kind == MANIFEST && !f->named)
			return true;
	return false;
}

static BfStatus
name_by_list(Candidates *c, const BfIceSnapshot *s, BfError *err)
{
	const BfIceTable *t = c->search->t;
	BfIceManifest *list;
	const char *path;
	int32_t n;

	for (int32_t i = 0; i < s->n_manifests; i++)
		name_by_text(c, s->manifests[i], strlen(s->manifests[i]));
	if (s->manifest_list == NULL)
		return BF_OK;
	bf_arena_reset(c->scratch);
	if (bf_location_resolve(c->scratch, &t->location, s->manifest_list, &path, err) != BF_OK ||
		bf_ice_read_list_of(c->scratch, s, bf_ice_file(t, path, 0), NULL, &list, &n, err) != BF_OK)
		return bf_ice_excuse_repaired_loss(t->metadata, s, err) ? BF_OK : unreadable(c, err);
	for (int32_t i = 0; i < n; i++)
		(void) name_one(c, bf_path_name(list[i].path), strlen(bf_path_name(list[i].path)));
	return BF_OK;
}

/* Those of the table and of each snapshot. */
static BfStatus
name_vectors(Candidates *c, BfError *err)
{
	const BfIceTable *t = c->search->t;
	const BfIceMetadata *m = t->metadata;

	for (int32_t i = -1; i < m->snapshots.n; i++)
	{
		BfIceLedgerDeletes d;
		const char *path;

		bf_arena_reset(c->scratch);
		if (bf_ice_ledger_deletes(c->scratch, m, i < 0 ? NULL : &m->snapshots.all[i], &d, err) !=
			BF_OK)
			return unreadable(c, err);
		for (int32_t k = 0; k < d.n; k++)
		{
			BF_TRY(bf_ice_ledger_vector_path(c->scratch, t, d.items[k].number, &path, err));
			name_by_text(c, path, strlen(path));
		}
	}
	return BF_OK;
}

/* The file of a private branch, the lists that only that file names, and a local copy's note. */
static BfStatus
name_private(Candidates *c, BfError *err)
{
	const BfIceTable *t = c->search->t;
	const BfIceSnapshots *snapshots = &t->metadata->snapshots;
	const int64_t number = bf_ice_private_number(t->metadata);
	const char *path;

	if (bf_ice_is_local_copy(t->metadata))
	{
		BF_TRY_PTR(c->scratch, path,
				   bf_arena_printf(c->scratch, "%s" BF_ICE_ROLLBACK_SUFFIX,
								   bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE)),
				   err);
		name_by_text(c, path, strlen(path));
	}
	if (number == 0)
		return BF_OK;
	BF_TRY(bf_ice_private_path(c->scratch, t, number, &path, err));
	name_by_text(c, path, strlen(path));
	for (int32_t i = 0; i < snapshots->n; i++)
		if ((path = snapshots->all[i].manifest_list) != NULL)
			name_by_text(c, path, strlen(path));
	return BF_OK;
}

/* The current file names itself, its log, the lists of snapshots, and statistics. */
static BfStatus
name_by_metadata(Candidates *c, BfError *err)
{
	const char *path = c->search->metadata_path;
	BfFileRef file;
	BfView bytes;

	if (bf_ice_metadata_file(c->scratch, c->search->t->location.store, path, &file, err) != BF_OK ||
		bf_source_read_file(c->scratch, file, METADATA_BYTES_MAX, NULL, &bytes, err) != BF_OK)
		return unreadable(c, err);
	name_by_text(c, (const char *) bytes.ptr, bytes.len);
	name_by_text(c, path, strlen(path));
	return name_vectors(c, err);
}

/* Returns NULL if the directories have no such file. */
static Candidate *
find_candidate(Candidates *c, const char *name)
{
	const int64_t *at = bf_map_find_name(&c->by_name, name);

	return at != NULL ? &c->all[*at] : NULL;
}

/* A commit that a copy of the cluster has accepted. The lists that it shares with this table may
 * have expired and gone. */
static BfStatus
name_by_copy(Candidates *c, BfArena *a, const char *marker, BfError *err)
{
	const char *path, *name;
	BfIceMetadata *m;
	Candidate *f;
	BfFileRef file;
	BfView bytes;

	BF_TRY_PTR(a, name, bf_arena_strndup(a, marker, strlen(marker) - strlen(BF_COPY_MARKER_SUFFIX)),
			   err);
	if ((f = find_candidate(c, name)) == NULL)
		return BF_OK;
	f->named = true;
	BF_TRY_PTR(a, path, bf_arena_printf(a, "%s/%s", f->dir, f->name), err);
	if (bf_ice_metadata_file(a, c->search->t->location.store, path, &file, err) != BF_OK ||
		bf_source_read_file(a, file, METADATA_BYTES_MAX, NULL, &bytes, err) != BF_OK ||
		bf_ice_metadata_parse(a, bytes.ptr, bytes.len, &m, err) != BF_OK)
		return unreadable(c, err);
	for (const BfIceSnapshot *s = m->snapshots.all; s < m->snapshots.all + m->snapshots.n; s++)
	{
		f = s->manifest_list != NULL ? find_candidate(c, bf_path_name(s->manifest_list)) : NULL;
		if (s->manifest_list != NULL && (f == NULL || f->is_of_copy))
			continue;
		if (f != NULL)
			f->named = f->is_of_copy = true;
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(name_by_list(c, s, err));
	}
	return BF_OK;
}

static BfStatus
name_by_copies(Candidates *c, BfError *err)
{
	BfArena *a;

	BF_TRY(bf_arena_child(c->search->arena, "commit to a copy", ARENA_BYTES_MAX, &a, err));
	for (const Candidate *f = c->all; c->is_known && f < c->all + c->n; f++)
		if (f->kind == COPY_MARKER)
		{
			BF_TRY(name_by_copy(c, a, f->name, err));
			bf_arena_reset(a);
		}
	return BF_OK;
}

static BfStatus
find_named(Candidates *c, BfError *err)
{
	const BfIceMetadata *m = c->search->t->metadata;
	const BfIceSnapshots *snapshots = &m->snapshots;

	BF_TRY(name_by_metadata(c, err));
	BF_TRY(name_private(c, err));
	/* Our own tables lack the property, so that no other engine deletes these files. */
	if (!bf_ice_is_local_copy(m) &&
		!bf_ice_property_bool(m, BF_ICE_DELETE_OLD_METADATA, c->search->has_origin))
		BF_TRY(keep_old_metadata(c, err));
	for (int32_t i = 0; i < snapshots->n; i++)
		if (snapshots->all[i].manifest_list != NULL)
			BF_TRY(name_by_commit(c, snapshots->all[i].manifest_list, err));
	for (int32_t i = 0; c->is_known && i < snapshots->n && any_manifest(c); i++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(c->scratch), err));
		if (!bf_ice_is_local_copy(m) || bf_ice_is_of_bifang(&snapshots->all[i]))
			BF_TRY(name_by_list(c, &snapshots->all[i], err));
	}
	return name_by_copies(c, err);
}

/* The search ---------------------------------------------------------------------------------- */

/* No commit that still runs can make such a metadata file current, however young it is. */
static bool
is_superseded(const BfFileSearch *s, const char *name)
{
	return kind_of(name) == METADATA &&
		   bf_metadata_version(name) < bf_metadata_version(s->metadata_path) - 1;
}

static BfStatus
add_candidates(Candidates *c, const char *dir, BfNames names, BfError *err)
{
	for (int32_t i = 0; i < names.n; i++)
	{
		const char *name = names.all[i];
		const Kind kind = strlen(name) < NAME_BYTES ? kind_of(bf_name_unhidden(name)) : OTHER;
		Candidate *f;

		if (kind == OTHER)
			continue;
		BF_TRY(bf_map_add_name(&c->by_name, name, c->n, err));
		f = &c->all[*bf_map_find_name(&c->by_name, name)];
		c->n += f->name == NULL;
		*f = (Candidate){name,
						 dir,
						 kind == LEDGER_VECTOR || kind == COMMIT_MARKER ? f->dir : NULL,
						 kind,
						 kind == COMMIT_MARKER || kind == COPY_MARKER,
						 false};
	}
	return BF_OK;
}

static BfStatus
list_candidates(Candidates *c, const char *dir, const char *private_dir, BfError *err)
{
	BfFileSearch *s = c->search;
	BfNames private_names = {0};
	BfNames names;

	BF_TRY(bf_search_names(s, dir, &names, err));
	if (private_dir != NULL)
		BF_TRY(bf_search_names(s, private_dir, &private_names, err));
	BF_NEW(s->arena, c->all, (size_t) names.n + (size_t) private_names.n, err);
	bf_map_init(&c->by_name, s->arena, s->seed);
	BF_TRY(add_candidates(c, dir, names, err));
	return add_candidates(c, private_dir, private_names, err);
}

static BfStatus
add_path(BfArena *a, BfNames *paths, const char *dir, const char *name, BfError *err)
{
	return bf_names_add(a, paths, bf_arena_printf(a, "%s/%s", dir, name), err);
}

static BfStatus
add_if_left(const Candidates *c, const Candidate *f, BfNames *out, BfError *err)
{
	BfFileSearch *s = c->search;
	const char *path;
	bool goes;

	bf_arena_reset(c->scratch);
	BF_TRY_PTR(c->scratch, path, bf_arena_printf(c->scratch, "%s/%s", f->dir, f->name), err);
	goes = !f->named;
	if (goes && !is_superseded(s, f->name))
		BF_TRY(bf_search_is_past_grace(s, path, &goes, err));
	if (goes)
		BF_TRY(add_path(s->arena, out, f->dir, f->name, err));
	if (f->former_dir == NULL)
		return BF_OK;
	BF_TRY(bf_search_is_past_grace(s, path, &goes, err));
	return goes ? add_path(s->arena, out, f->former_dir, f->name, err) : BF_OK;
}

BfStatus
bf_search_commit_files(BfFileSearch *s, const char *dir, const char *private_dir, BfNames *out,
					   BfError *err)
{
	Candidates c = {.search = s, .is_known = true};

	*out = (BfNames){0};
	if (kind_of(bf_path_name(s->metadata_path)) != METADATA)
		return BF_OK;
	BF_TRY(bf_arena_child(s->arena, "metadata", ARENA_BYTES_MAX, &c.scratch, err));
	BF_TRY(list_candidates(&c, dir, private_dir, err));
	BF_TRY(find_named(&c, err));
	for (int32_t i = 0; c.is_known && i < c.n; i++)
		BF_TRY(add_if_left(&c, &c.all[i], out, err));
	return BF_OK;
}
