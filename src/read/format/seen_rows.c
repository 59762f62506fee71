/*
 * read/format/seen_rows.c: see seen_rows.h.
 */
#include "read/format/seen_rows.h"

#include <string.h>

#define SEEN_MAX 20000

static int64_t
seen_key(const BfFileKey *key)
{
	const BfPathInfo *info = &key->info;
	uint64_t h = bf_hash((uint64_t) info->size, key->name, strlen(key->name));

	h = bf_hash(h, &info->mtime_us, sizeof info->mtime_us);
	return (int64_t) bf_hash(h, &info->inode, sizeof info->inode);
}

BfStatus
bf_seen_rows_put(BfMap *seen, const BfFileKey *key, int64_t rows, BfError *err)
{
	int64_t *known;

	if (seen->n >= SEEN_MAX)
		bf_map_clear(seen);
	BF_TRY(bf_map_put_number(seen, seen_key(key), rows, &known, err));
	*known = rows;
	return BF_OK;
}

bool
bf_seen_rows_get(const BfMap *seen, const BfFileKey *key, int64_t *rows)
{
	const int64_t *known = bf_map_find_number(seen, seen_key(key));

	if (known != NULL)
		*rows = *known;
	return known != NULL;
}
