/*
 * pg/table/linked_copy.c: see linked_copy.h.
 */
#include "pg/table/linked_copy.h"

#include <unistd.h>

#include "common/pg_prng.h"
#include "common/string.h"
#include "miscadmin.h"

#include "base/names.h"
#include "iceberg/table/private.h"
#include "lake/maintain/directories.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/storage/listing.h"
#include "pg/server/storage/storage.h"
#include "pg/table/owner/owner.h"

typedef struct Linking
{
	const char *from;
	const char *to;
	int64 version; /* of the current metadata file */
} Linking;

static char *
new_path(const Linking *l, const char *path)
{
	return psprintf("%s%s", l->to, path + strlen(l->from));
}

/* Links a file, unless the original has just removed it as garbage. */
static void
link_file(const Linking *l, const char *path)
{
	const char *to = new_path(l, path);

	CHECK_FOR_INTERRUPTS();
	if (link(path, to) == 0)
		bifang_remove_on_abort(to, 0);
	else if (errno != ENOENT)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not link file \"%s\" to \"%s\": %m", path, to)));
}

/* The original's later metadata and its commit marker would mislead bifang.recover(). */
static bool
is_left_out(const Linking *l, const char *name)
{
	return strcmp(name, BF_COMMIT_MARKER_FILE) == 0 ||
		   strcmp(name, BF_NEXT_COMMIT_MARKER_FILE) == 0 ||
		   (pg_str_endswith(name, ".metadata.json") && strtoi64(name, NULL, 10) > l->version);
}

static void
link_directory(const Linking *l, const char *dir)
{
	const BfHost *host = bifang_host();
	List *names;

	check_stack_depth();
	BIFANG_CALL(bifang_listing_read, NULL, dir, true, &names);
	if (names == NIL)
		return;
	BIFANG_CALL(host->mkdirs, host, new_path(l, dir));
	bifang_foreach (const char, name, names)
	{
		const char *path = psprintf("%s/%s", dir, name);

		if (bifang_store_stat(NULL, path).file.kind == BF_PATH_DIR)
			link_directory(l, path);
		else if (!is_left_out(l, name))
			link_file(l, path);
	}
	BIFANG_CALL(host->sync_dir, host, new_path(l, dir));
}

/* Links only the files that this database's ledgers name, since both databases use the later
 * numbers. */
static void
link_ledgers(const Linking *l, int64 table_id)
{
	const BfHost *host = bifang_host();

	bifang_foreach (const BifangLedger, ledger, bifang_catalog_ledgers(table_id, NULL))
	{
		const char *path = ledger->offload_path;
		char *dir;

		if (path == NULL || !bf_path_is_below(l->from, path))
			continue;
		dir = new_path(l, path);
		get_parent_directory(dir);
		BIFANG_CALL(host->mkdirs, host, dir);
		link_file(l, path);
		BIFANG_CALL(host->sync_dir, host, dir);
		bifang_catalog_set_offload_path(ledger->id, new_path(l, path));
	}
}

const char *
bifang_link_table(const BifangLakeTable *row, const BfOwnerMarker *ours)
{
	static const char *const parts[] = {"data", "metadata", BF_ICE_PRIVATE_DIR};
	Linking l = {.from = bifang_table_directory(row->metadata_location),
				 .version = strtoi64(bf_path_name(row->metadata_location), NULL, 10)};
	const char *marker;

	do
	{
		l.to = psprintf("%.*s" BF_LINKED_COPY_PREFIX "%07x", (int) (bf_path_name(l.from) - l.from),
						l.from, pg_prng_uint32(&pg_global_prng_state) >> 4);
		marker = psprintf("%s/" BF_OWNER_FILE, l.to);
	} while (!bifang_store_put(NULL, marker, bifang_mark_text(ours), BF_STORE_IF_ABSENT));
	bifang_remove_on_abort(marker, 0);
	for (int i = 0; i < (int) lengthof(parts); i++)
		link_directory(&l, psprintf("%s/%s", l.from, parts[i]));
	link_ledgers(&l, row->id);
	return new_path(&l, row->metadata_location);
}
