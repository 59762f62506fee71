/*
 * lake/maintain/directories.c: see directories.h.
 */
#include "lake/maintain/directories.h"

#include <stdio.h>
#include <string.h>

#include "base/ascii.h"
#include "base/names.h"
#include "iceberg/table/private.h"
#include "lake/write/file_names.h"

#define PATH_BYTES 4096

const char *const bf_table_parts[BF_TABLE_PARTS] = {"data", BF_OFFLOAD_DIR, BF_OLD_OFFLOAD_DIR,
													"metadata", BF_ICE_PRIVATE_DIR};

bool
bf_is_table_part(const char *path)
{
	const char *slash = strrchr(path, '/');

	for (int i = 0; slash != NULL && i < BF_TABLE_PARTS; i++)
		if (strcmp(slash + 1, bf_table_parts[i]) == 0)
			return true;
	return false;
}

bool
bf_path_part(const char *name, char out[BF_PATH_PART_BYTES])
{
	size_t n = 0;

	for (; name[n] != '\0' && n < BF_PATH_PART_BYTES - 1; n++)
	{
		const char c = name[n];

		out[n] = '_';
		if (bf_ascii_letter(c) || bf_ascii_digit(c) || c == '-' || (c == '.' && n > 0))
			out[n] = c;
	}
	out[n] = '\0';
	return strcmp(name, out) != 0;
}

int64_t
bf_ledger_of_name(const char *name, const char *suffix)
{
	int64_t id;
	const char *end = name + bf_ascii_number(name, strlen(name), INT64_MAX, &id);
	size_t n;

	if (name[0] < '1' || name[0] > '9' || id < 0)
		return -1;
	if (*end == '-')
		end += 1 + strspn(end + 1, "0123456789");
	n = bf_name_final_length(name) - (size_t) (end - name);
	/* A load file stands where an offload file would. */
	if (strcmp(suffix, ".bfo") == 0 && n == strlen(BF_LOAD_FILE_SUFFIX))
		suffix = BF_LOAD_FILE_SUFFIX;
	return n == strlen(suffix) && memcmp(end, suffix, n) == 0 ? id : -1;
}

static int64_t
attempt_of(const char *name)
{
	const char *dash = strchr(name, '-');
	int64_t attempt = 0;

	if (dash != NULL)
		(void) bf_ascii_number(dash + 1, strlen(dash + 1), INT64_MAX, &attempt);
	return attempt < 0 ? INT64_MAX : attempt;
}

bool
bf_offload_is_earlier(const char *path, const char *other)
{
	return bf_path_same_directory(path, other) &&
		   attempt_of(bf_path_name(path)) < attempt_of(bf_path_name(other));
}

static BfStatus
no_log(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	bool *none = arg;
	size_t n = strlen(name);

	(void) kind;
	(void) err;
	*none &= n < 4 || strcmp(name + n - 4, ".log") != 0;
	return BF_OK;
}

bool
bf_directory_lacks_log(const BfHost *host, const char *dir)
{
	BfError err = {0};
	bool none = true;

	return host->list(host, dir, no_log, &none, &err) == BF_OK && none;
}

static BfStatus
only_owner(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	bool *only = arg;

	(void) kind;
	(void) err;
	*only &= strcmp(name, BF_OWNER_FILE) == 0 || strcmp(name, BF_OLD_OWNER_FILE) == 0;
	return BF_OK;
}

bool
bf_directory_has_only_marker(const BfHost *host, const char *dir)
{
	bool only = true;
	BfError err = {0};

	return host->list(host, dir, only_owner, &only, &err) == BF_OK && only;
}

void
bf_directory_remove_parents(const BfHost *host, char *path, int n)
{
	BfError err = {0};

	for (; n > 0; n--)
	{
		char *slash = strrchr(path, '/');

		if (slash == NULL)
			return;
		*slash = '\0';
		if (host->rmdir(host, path, &err) != BF_OK) /* something else is in it */
			return;
	}
}

static bool
unlink_in(const BfHost *host, const char *dir, const char *name, BfError *err)
{
	char path[PATH_BYTES];

	return snprintf(path, sizeof path, "%s/%s", dir, name) < (int) sizeof path &&
		   host->unlink(host, path, err) == BF_OK;
}

void
bf_directory_remove_with_marker(const BfHost *host, const char *dir)
{
	char parent[PATH_BYTES];
	BfError err = {0};

	BF_ASSERT(dir[0] == '/' && dir[1] != '\0');
	if (!bf_directory_has_only_marker(host, dir) ||
		!unlink_in(host, dir, BF_OLD_OWNER_FILE, &err) ||
		!unlink_in(host, dir, BF_OWNER_FILE, &err) || host->rmdir(host, dir, &err) != BF_OK)
		return;
	snprintf(parent, sizeof parent, "%.*s", (int) bf_path_length_above(dir, 1), dir);
	(void) host->sync_dir(host, parent[0] != '\0' ? parent : "/", &err);
}

uint32_t
bf_database_of_name(const char *name)
{
	int64_t oid;
	size_t n = bf_ascii_number(name, strlen(name), UINT32_MAX, &oid);

	/* Another spelling of the number is not our name for it. */
	if (n == 0 || name[n] != '\0' || name[0] == '0' || oid < 0)
		return 0;
	return (uint32_t) oid;
}

BfStatus
bf_directory_rename_marker(const BfHost *host, const char *old, const char *now, BfError *err)
{
	BfPathInfo info;
	BfStatus status;

	BF_TRY(host->stat(host, old, &info, err));
	if (info.kind != BF_PATH_FILE)
		return BF_OK;
	status = host->rename(host, old, now, err);
	return status == BF_ERR_NOTFOUND ? BF_OK : status; /* another was quicker */
}
