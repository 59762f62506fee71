/*
 * pg/maintain/gc/commits.c: files of commits that don't count; see commits.h.
 *
 * A commit writes manifests, a manifest list and a metadata file, and counts when the catalog's
 * pointer moves. One that is rolled back, lost in a crash, or comes second leaves them behind:
 *
 *   00007-<uuid>.metadata.json   when the catalog or the metadata's log names another file of its
 *                                number, or none that is as high. Older ones than the log goes back
 *                                may have counted once: they stay unless the table's property
 *                                write.metadata.delete-after-commit.enabled says that they go
 *   snap-<id>-1-<uuid>.avro      when no snapshot names it
 *   <uuid>-m0.avro               when no manifest list of any snapshot names it
 *   _deleted-<number>.puffin     when neither the table nor a snapshot has it as a ledger's vector
 *   _<number>.branch.json        when the table has another one as its private branch, whose lists
 *                                and manifests have an underscore before their names, too
 *   _<number>.catalog.json       when a local copy has another base; so does its note of a
 *                                rollback
 *   any of these, unfinished     with the ".tmp.<digits>" of io/publish.h
 *
 * The same goes for lists and manifests of snapshots that have expired. A ledger's vector or the
 * commit marker in `metadata` is release 0.4's, and goes once the private directory has its name.
 *
 * Only names as we make them are looked at. A manifest list is read only if there is a manifest
 * whose own commit is not among the snapshots: where nothing failed, none is.
 */
#include "pg/maintain/gc/commits.h"

#include "miscadmin.h"
#include "utils/hsearch.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "iceberg/commit/commit.h"
#include "iceberg/commit/commit_thin.h"
#include "iceberg/outside/outside.h"
#include "iceberg/spec/manifest.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"
#include "iceberg/table/pace.h"
#include "iceberg/table/private.h"
#include "io/source.h"
#include "pg/maintain/gc/busy_time.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/remove.h"
#include "pg/server/settings.h"
#include "pg/table/table.h"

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
	COMMIT_MARKER
} Kind;

/* A file of one of these kinds, by its name. */
typedef struct Candidate
{
	char name[NAME_BYTES];
	const char *dir;
	const char *former_dir; /* has a file of the same name; NULL = none has */
	Kind kind;
	bool named;
} Candidate;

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
		ends_in(name, len, BF_ICE_LOCAL_BASE_SUFFIX BF_ICE_LOCAL_NOTE_SUFFIX))
		return PRIVATE_BRANCH;
	if (strcmp(name, BF_COMMIT_MARKER_FILE) == 0)
		return COMMIT_MARKER;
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

static const char *
base_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? slash + 1 : path;
}

bool
bifang_is_manifest(const char *path)
{
	return kind_of(base_name(path)) == MANIFEST;
}

BifangFileSearch
bifang_file_search(BifangGarbageRun *run, const BifangLakeTable *row, const BfIceTable *t)
{
	BifangFileSearch search = {.run = run,
							   .row = row,
							   .t = t,
							   .listing = bifang_listing(t->location.store),
							   .is_ours = bifang_table_may_remove(t, row->metadata_location),
							   .is_busy = bf_ice_has_short_history(t->metadata) &&
										  bf_ice_is_busy(t->metadata),
							   .busy_since_us = PG_INT64_MAX,
							   .complete = true,
							   .young_since = DT_NOEND};
	List *dirs = search.is_ours ? list_make1(bifang_table_offload_dir(t)) : NIL;
	ListCell *lc;

	if (search.is_ours && !bf_is_uri(t->location.found)) /* release 0.1 had no stores */
		dirs = lappend(dirs, psprintf("%s/" BF_OLD_OFFLOAD_DIR, t->location.found));
	foreach (lc, dirs)
		if (bifang_is_reached_directly(bifang_parent_of(lfirst(lc)), lfirst(lc)))
			search.offload_dirs = lappend(search.offload_dirs, lfirst(lc));
	return search;
}

void
bifang_file_search_failed(BifangFileSearch *search, const BfError *err)
{
	bifang_garbage_failed(search->run, DEBUG1, err);
	search->complete = false;
}

BfPathInfo
bifang_file_search_stat(BifangFileSearch *search, const char *path)
{
	const BfHost *host = bifang_host();
	BfPathInfo info;
	BfError err = {0};

	if (bf_is_uri(path))
		return bifang_listing_stat(search->listing, path);
	if (host->stat(host, path, &info, &err) == BF_OK)
		return info;
	return (BfPathInfo){.kind = BF_PATH_MISSING};
}

bool
bifang_is_past_grace(BifangFileSearch *search, const char *path)
{
	const BfPathInfo info = bifang_file_search_stat(search, path);
	const int64 age_us = bifang_host()->now_us(bifang_host()) - info.mtime_us;

	if (info.kind != BF_PATH_FILE)
		return false;
	if (age_us >= (int64) bifang_garbage_grace_s * USECS_PER_SEC)
		return true;
	search->young_since = Min(search->young_since, GetCurrentTimestamp() - age_us);
	return false;
}

/* What names them ----------------------------------------------------------------------------- */

static bool
name_one(HTAB *candidates, const char *name, size_t len)
{
	char key[NAME_BYTES];
	Candidate *c;

	if (len == 0 || len >= sizeof key)
		return false;
	memcpy(key, name, len);
	key[len] = '\0';
	c = hash_search(candidates, key, HASH_FIND, NULL);
	if (c != NULL)
		c->named = true;
	return c != NULL;
}

/* Whatever in the text could be the last part of a path: what looks like being named stays. */
static void
name_by_text(HTAB *candidates, const char *text, size_t len)
{
	size_t start = 0;

	for (size_t i = 0; i < len; i++)
		if (text[i] == '"' || text[i] == '/')
		{
			(void) name_one(candidates, text + start, i - start);
			start = i + 1;
		}
	(void) name_one(candidates, text + start, len - start);
}

/* Of two files with one number one can have counted: the one that is named. */
static void
keep_old_metadata(HTAB *candidates, const char *current)
{
	int64 newest = strtoi64(current, NULL, 10);
	HASHCTL ctl = {
		.keysize = sizeof(int64), .entrysize = sizeof(int64), .hcxt = CurrentMemoryContext};
	HTAB *numbers =
		hash_create("metadata that is named", 256, &ctl, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	HASH_SEQ_STATUS seq;
	Candidate *c;

	for (int pass = 0; pass < 2; pass++)
	{
		hash_seq_init(&seq, candidates);
		while ((c = hash_seq_search(&seq)) != NULL)
		{
			int64 number = strtoi64(c->name, NULL, 10);

			if (c->kind != METADATA)
				continue;
			if (pass == 0 && c->named)
				(void) hash_search(numbers, &number, HASH_ENTER, NULL);
			else if (pass == 1 && !c->named)
				c->named =
					number < newest && hash_search(numbers, &number, HASH_FIND, NULL) == NULL;
		}
	}
	hash_destroy(numbers);
}

/* Manifests of a commit whose list, "snap-<id>-1-<uuid>.avro", is one of the table's:
 * "<uuid>-m0.avro" and so on. */
static void
name_by_commit(HTAB *candidates, const char *list)
{
	const char *uuid = without_private_prefix(base_name(list));
	size_t len;
	bool more = strncmp(uuid, "snap-", 5) == 0;

	for (int dashes = 0; more && dashes < 2; dashes++)
	{
		uuid = strchr(uuid + (dashes == 0 ? 5 : 1), '-');
		more = uuid != NULL;
	}
	if (!more || !ends_in(uuid, strlen(uuid), ".avro"))
		return;
	len = strlen(++uuid) - strlen(".avro");
	for (int k = 0; more; k++)
	{
		char *name = psprintf(BF_ICE_PRIVATE_PREFIX "%.*s-m%d.avro", (int) len, uuid, k);
		const char *plain = without_private_prefix(name);

		more =
			name_one(candidates, plain, strlen(plain)) || name_one(candidates, name, strlen(name));
		pfree(name);
	}
}

static bool
any_manifest(HTAB *candidates)
{
	HASH_SEQ_STATUS seq;
	Candidate *c;

	hash_seq_init(&seq, candidates);
	while ((c = hash_seq_search(&seq)) != NULL)
		if (c->kind == MANIFEST && !c->named)
		{
			hash_seq_term(&seq);
			return true;
		}
	return false;
}

/* False: a list can't be read, so nothing is known to be left over. */
static bool
name_by_list(HTAB *candidates, BifangFileSearch *search, const BfIceSnapshot *s)
{
	const BfIceTable *t = search->t;
	BfArena *a = bifang_arena(CurrentMemoryContext, "manifests", BIFANG_ARENA_MAX_METADATA);
	BfIceManifest *list = NULL;
	const char *path;
	int32 n = 0;
	BfError err = {0};
	BfStatus status = BF_OK;

	for (int32_t i = 0; i < s->n_manifests; i++)
		name_by_text(candidates, s->manifests[i], strlen(s->manifests[i]));
	if (s->manifest_list != NULL)
	{
		status = bf_location_resolve(a, &t->location, s->manifest_list, &path, &err);
		if (status == BF_OK)
			status = bf_ice_read_list_of(a, s, bf_ice_file(t, path, 0), NULL, &list, &n, &err);
	}
	if (status != BF_OK)
		bifang_file_search_failed(search, &err);
	for (int32 i = 0; i < n; i++)
		(void) name_one(candidates, base_name(list[i].path), strlen(base_name(list[i].path)));
	bifang_arena_free(a);
	return status == BF_OK;
}

/* Those of the table and of each snapshot. False: a list of them can't be read. */
static bool
name_vectors(HTAB *candidates, BifangFileSearch *search)
{
	const BfIceTable *t = search->t;
	const BfIceMetadata *m = t->metadata;
	BfArena *a = bifang_arena(CurrentMemoryContext, "vectors", BIFANG_ARENA_MAX_METADATA);
	BfError err = {0};
	bool all = true;

	for (int32_t i = -1; all && i < m->snapshots.n; i++)
	{
		BfIceLedgerDeletes d;
		const char *path;

		all = bf_ice_ledger_deletes(a, m, i < 0 ? NULL : &m->snapshots.all[i], &d, &err) == BF_OK;
		for (int32_t k = 0; all && k < d.n; k++)
		{
			BIFANG_CHECK(bf_ice_ledger_vector_path(a, t, d.items[k].number, &path, &err), &err);
			name_by_text(candidates, path, strlen(path));
		}
	}
	if (!all)
		bifang_file_search_failed(search, &err);
	bifang_arena_free(a);
	return all;
}

/* The file of a private branch, the lists that only that file names, and a local copy's note. */
static void
name_private(HTAB *candidates, BfArena *a, const BfIceTable *t)
{
	const BfIceSnapshots *snapshots = &t->metadata->snapshots;
	int64 number = bf_ice_private_number(t->metadata);
	const char *path;
	BfError err = {0};

	if (bf_ice_is_local_copy(t->metadata))
	{
		path = psprintf("%s" BF_ICE_LOCAL_NOTE_SUFFIX,
						bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE));
		name_by_text(candidates, path, strlen(path));
	}
	if (number == 0)
		return;
	BIFANG_CHECK(bf_ice_private_path(a, t, number, &path, &err), &err);
	name_by_text(candidates, path, strlen(path));
	for (int32_t i = 0; i < snapshots->n; i++)
		if ((path = snapshots->all[i].manifest_list) != NULL)
			name_by_text(candidates, path, strlen(path));
}

/* False: not all of it could be read. */
static bool
find_named(HTAB *candidates, BifangFileSearch *search)
{
	const char *metadata_path = search->row->metadata_location;
	const BfIceTable *t = search->t;
	const BfIceSnapshots *snapshots = &t->metadata->snapshots;
	BfArena *a = bifang_arena(CurrentMemoryContext, "metadata", BIFANG_ARENA_MAX_METADATA);
	BfError err = {0};
	BfFileRef file;
	BfView bytes;
	bool all = bf_ice_metadata_file(a, t->location.store, metadata_path, &file, &err) == BF_OK &&
			   bf_source_read_file(a, file, METADATA_BYTES_MAX, NULL, &bytes, &err) == BF_OK;

	if (!all)
		bifang_file_search_failed(search, &err);
	all = all && name_vectors(candidates, search);
	/* The file itself, its log, lists of snapshots, statistics. */
	if (all)
		name_by_text(candidates, (const char *) bytes.ptr, bytes.len);
	name_private(candidates, a, t);
	bifang_arena_free(a);
	name_by_text(candidates, metadata_path, strlen(metadata_path));
	/* Version 0.1 did not give its tables the property. */
	if (!bf_ice_is_local_copy(t->metadata) &&
		!bf_ice_property_bool(t->metadata, BF_ICE_DELETE_OLD_METADATA,
							  bf_ice_property(t->metadata, BIFANG_ORIGIN_PROPERTY) != NULL))
		keep_old_metadata(candidates, base_name(metadata_path));
	for (int32_t i = 0; i < snapshots->n; i++)
		if (snapshots->all[i].manifest_list != NULL)
			name_by_commit(candidates, snapshots->all[i].manifest_list);
	for (int32_t i = 0; all && i < snapshots->n && any_manifest(candidates); i++)
	{
		CHECK_FOR_INTERRUPTS();
		if (!bf_ice_is_local_copy(t->metadata) || bf_ice_is_of_bifang(&snapshots->all[i]))
			all = name_by_list(candidates, search, &snapshots->all[i]);
	}
	return all;
}

/* No commit that still runs can make such a metadata file current, however young it is. */
static bool
is_superseded(const char *name, const BifangLakeTable *row)
{
	return kind_of(name) == METADATA &&
		   strtoi64(name, NULL, 10) < strtoi64(base_name(row->metadata_location), NULL, 10) - 1;
}

static bool
may_be_disposable(const BifangFileSearch *search, const char *path)
{
	const char *name = base_name(path);
	const Kind kind = search->is_busy || search->was_busy ? kind_of(name) : OTHER;

	if (kind == MANIFEST_LIST || kind == MANIFEST)
		return bf_ice_is_disposable(name);
	return kind == LEDGER_VECTOR || kind == PRIVATE_BRANCH ||
		   (kind == METADATA && is_superseded(name, search->row));
}

/* The file is not named. */
static bool
is_left_over(BifangFileSearch *search, const char *path)
{
	return !search->only_disposable &&
		   (is_superseded(base_name(path), search->row) || bifang_is_past_grace(search, path));
}

bool
bifang_is_disposable(BifangFileSearch *search, const char *path)
{
	return search->is_busy && may_be_disposable(search, path) &&
		   bifang_file_search_stat(search, path).mtime_us > search->busy_since_us;
}

bool
bifang_is_found_early(BifangFileSearch *search, const char *path)
{
	return may_be_disposable(search, path) && !is_left_over(search, path);
}

List *
bifang_names_to_sweep(BifangFileSearch *search, const char *dir)
{
	BfError err = {0};
	List *names;

	if (bifang_listing_read(search->listing, dir, false, &names, &err) == BF_OK)
		return names;
	bifang_garbage_failed(search->run, WARNING, &err);
	search->complete = false;
	return NIL;
}

static void
add_candidates(HTAB *candidates, BifangFileSearch *search, const char *dir)
{
	ListCell *lc;

	if (!bifang_is_reached_directly(bifang_parent_of(dir), dir))
		return;
	foreach (lc, bifang_names_to_sweep(search, dir))
	{
		const char *name = lfirst(lc);
		Kind kind = strlen(name) < NAME_BYTES ? kind_of(bf_name_unhidden(name)) : OTHER;
		Candidate *c;
		bool found;

		if (kind == OTHER)
			continue;
		c = hash_search(candidates, name, HASH_ENTER, &found);
		c->former_dir = found && (kind == LEDGER_VECTOR || kind == COMMIT_MARKER) ? c->dir : NULL;
		c->dir = dir;
		c->kind = kind;
		c->named = kind == COMMIT_MARKER;
	}
}

static List *
metadata_files(HTAB *candidates)
{
	List *paths = NIL;
	HASH_SEQ_STATUS seq;
	const Candidate *c;

	hash_seq_init(&seq, candidates);
	while ((c = hash_seq_search(&seq)) != NULL)
		if (c->kind == METADATA)
			paths = lappend(paths, psprintf("%s/%s", c->dir, c->name));
	return paths;
}

List *
bifang_files_of_failed_commits(BifangFileSearch *search)
{
	const BifangLakeTable *row = search->row;
	HASHCTL ctl = {
		.keysize = NAME_BYTES, .entrysize = sizeof(Candidate), .hcxt = CurrentMemoryContext};
	char *dir = bifang_parent_of(row->metadata_location);
	HTAB *candidates;
	List *result = NIL;
	HASH_SEQ_STATUS seq;
	Candidate *c;

	if (!search->is_ours || !bifang_is_reached_directly(bifang_parent_of(dir), dir) ||
		kind_of(base_name(row->metadata_location)) != METADATA)
		return NIL;
	candidates =
		hash_create("files of commits", 256, &ctl, HASH_ELEM | HASH_STRINGS | HASH_CONTEXT);
	add_candidates(candidates, search, dir);
	if (!bf_ice_is_local_copy(search->t->metadata))
		add_candidates(candidates, search,
					   psprintf("%s/" BF_ICE_PRIVATE_DIR, search->t->location.found));
	if (search->is_busy)
		search->busy_since_us = bifang_busy_since(search->listing, metadata_files(candidates),
												  row->metadata_location, search->was_busy);
	if (find_named(candidates, search))
	{
		hash_seq_init(&seq, candidates);
		while ((c = hash_seq_search(&seq)) != NULL)
		{
			char *path = psprintf("%s/%s", c->dir, c->name);

			Assert(c->kind != OTHER);
			if (!c->named && (may_be_disposable(search, path) || is_left_over(search, path)))
				result = lappend(result, path);
			if (c->former_dir != NULL && bifang_is_past_grace(search, path))
				result = lappend(result, psprintf("%s/%s", c->former_dir, c->name));
		}
	}
	hash_destroy(candidates);
	return result;
}
