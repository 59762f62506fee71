/*
 * lake/write/file_names.c: see file_names.h.
 */
#include "lake/write/file_names.h"

#include "base/text.h"
#include "iceberg/table/private.h"
#include "log/kafka/segment.h"
#include "store/local/local.h"

#define UUID_CHARACTERS 36
#define TMP_DIGITS 16
/* Each has four bits of the file's uuid as its name. Java has a fourth, with which a path in the
 * embedded warehouse would be too long for a base backup. */
#define SPREAD_DIRS 3

static bool
ends_in(const char *name, size_t len, const char *suffix)
{
	size_t n = strlen(suffix);

	return len > n && memcmp(name + len - n, suffix, n) == 0;
}

const char *
bf_name_unhidden(const char *name)
{
	size_t n = strlen(BF_PUBLISH_HIDDEN);

	return strncmp(name, BF_PUBLISH_HIDDEN, n) == 0 ? name + n : name;
}

size_t
bf_name_final_length(const char *name)
{
	size_t len = strlen(name);
	size_t from = len - TMP_DIGITS;

	if (len <= TMP_DIGITS + 5 || memcmp(name + from - 5, ".tmp.", 5) != 0 ||
		strspn(name + from, "0123456789abcdef") != TMP_DIGITS)
		return len;
	return from - 5;
}

bool
bf_is_data_file(const char *found)
{
	const char *unhidden = bf_name_unhidden(found);
	const char *name = unhidden + (unhidden[0] == '_'); /* as the files of a direct load begin */
	size_t len = bf_name_final_length(name);
	const char *suffix =
		ends_in(name, len, BF_VECTOR_FILE_SUFFIX) ? BF_VECTOR_FILE_SUFFIX : BF_DATA_FILE_SUFFIX;

	return len == strlen(BF_DATA_FILE_PREFIX) + UUID_CHARACTERS + strlen(suffix) &&
		   strncmp(name, BF_DATA_FILE_PREFIX, strlen(BF_DATA_FILE_PREFIX)) == 0 &&
		   ends_in(name, len, suffix);
}

bool
bf_is_owner_marker(const char *name, size_t len)
{
	const char *mark = len == strlen(BF_OWNER_FILE) ? BF_OWNER_FILE : BF_OLD_OWNER_FILE;

	return len == strlen(mark) && memcmp(name, mark, len) == 0;
}

bool
bf_is_ledger_file(const char *name)
{
	const size_t len = bf_name_final_length(name);
	static const char *const segment[] = {".log", ".index", ".timeindex", ".keyindex"};
	const char *suffix;
	int64_t base;

	if (bf_segment_name(name, &base, &suffix))
		for (int i = 0; i < (int) (sizeof segment / sizeof *segment); i++)
			if (suffix + strlen(segment[i]) == name + len &&
				strncmp(suffix, segment[i], strlen(segment[i])) == 0)
				return true;
	return (len == 11 && memcmp(name, "schema.json", 11) == 0) || bf_is_owner_marker(name, len);
}

bool
bf_is_table_file(const char *name)
{
	const size_t len = bf_name_final_length(name);
	static const char *const made[] = {".parquet", ".avro",		   ".orc",			 ".puffin",
									   ".bfo",	   ".stats",	   ".metadata.json", ".json.gz",
									   ".crc",	   ".branch.json", ".catalog.json"};

	for (int i = 0; i < (int) (sizeof made / sizeof *made); i++)
		if (ends_in(name, len, made[i]))
			return true;
	return strcmp(name, "version-hint.text") == 0 || strcmp(name, "_SUCCESS") == 0 ||
		   strcmp(name, BF_COMMIT_MARKER_FILE) == 0 || ends_in(name, len, BF_COPY_MARKER_SUFFIX) ||
		   strcmp(name, BF_NEXT_COMMIT_MARKER_FILE) == 0;
}

BfStatus
bf_new_data_path(BfArena *a, BfDataPlace place, const char *suffix, const char **path, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	uint8_t random[16];
	char uuid[BF_UUID_TEXT_BYTES];
	char dirs[SPREAD_DIRS * sizeof "0101/"];
	char *end = dirs;

	BF_TRY(host->random(host, random, sizeof random, err));
	random[6] = (uint8_t) ((random[6] & 0x0f) | 0x40);
	random[8] = (uint8_t) ((random[8] & 0x3f) | 0x80);
	bf_uuid_text(uuid, random);
	for (int i = 0; place.spread && i < SPREAD_DIRS; i++)
	{
		for (int bit = 0; bit < 4; bit++)
			*end++ = (random[i] >> bit & 1) != 0 ? '1' : '0';
		*end++ = '/';
	}
	*end = '\0';
	BF_TRY_PTR(a, *path,
			   bf_arena_printf(a, "%s/%s%s" BF_DATA_FILE_PREFIX "%s%s", place.dir, dirs,
							   place.hidden ? BF_ICE_PRIVATE_PREFIX : "", uuid, suffix),
			   err);
	return BF_OK;
}

bool
bf_is_load_file(const char *offload_path)
{
	const size_t n = strlen(offload_path);
	const size_t n_suffix = strlen(BF_LOAD_FILE_SUFFIX);

	return n >= n_suffix && strcmp(offload_path + n - n_suffix, BF_LOAD_FILE_SUFFIX) == 0;
}

bool
bf_ledger_is_load(const BfLedgerRow *l)
{
	return l->state == BF_LEDGER_STATE_OFFLOADED && bf_is_load_file(l->offload_path);
}
