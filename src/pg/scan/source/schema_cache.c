/*
 * pg/scan/source/schema_cache.c: see schema_cache.h.
 */
#include "pg/scan/source/schema_cache.h"

#include "utils/timestamp.h"

#include "base/map.h"
#include "pg/server/cache.h"
#include "pg/server/host.h"

#define CACHE_BYTES_MAX ((size_t) 16 << 20)
#define AGE_MS_MAX (5 * 60 * 1000)
#define KEY_BYTES_MAX 1024

typedef struct Identity
{
	Oid serverid;
	Oid userid;
	uint64 version; /* of servers and user mappings, when the scan read its options */
} Identity;

static BfArena *arena; /* NULL: nothing is cached */
static BfMap answers;  /* identity and path -> BfView * */
static TimestampTz begun_at;

static void
forget_all(void)
{
	if (arena != NULL)
		bf_arena_free(arena);
	arena = NULL;
}

/* Returns the key's length, or 0 if the path is too long to be cached. */
static size_t
make_key(const Identity *who, const char *path, char *key)
{
	int n = snprintf(key, KEY_BYTES_MAX, "%u %u " UINT64_FORMAT " %s", who->serverid, who->userid,
					 who->version, path);

	return n < KEY_BYTES_MAX ? (size_t) n : 0;
}

static bool
find(void *arg, const char *path, BfView *answer)
{
	char key[KEY_BYTES_MAX];
	size_t n = make_key(arg, path, key);
	TimestampTz now = GetCurrentTimestamp();
	const int64_t *found;

	if (now < begun_at || TimestampDifferenceExceeds(begun_at, now, AGE_MS_MAX))
		forget_all();
	found = arena == NULL || n == 0 ? NULL
									: bf_map_find(&answers, key, n, bf_map_hash(&answers, key, n));
	if (found != NULL)
		*answer = *(const BfView *) (intptr_t) *found;
	return found != NULL;
}

static BfStatus
put(const char *key, size_t n, BfView answer, BfError *err)
{
	BfView *copy;
	int64_t *value;

	BF_NEW(arena, copy, 1, err);
	copy->len = answer.len;
	BF_TRY_PTR(arena, copy->ptr, bf_arena_memdup(arena, answer.ptr, answer.len), err);
	return bf_map_put(&answers, key, n, bf_map_hash(&answers, key, n), (intptr_t) copy, &value,
					  err);
}

/* A cache that is full starts over. */
static void
store(void *arg, const char *path, BfView answer)
{
	char key[KEY_BYTES_MAX];
	size_t n = make_key(arg, path, key);
	BfError err = {0};

	if (arena == NULL)
	{
		arena = bf_arena_new(bifang_host(), "registry's answers", CACHE_BYTES_MAX);
		if (arena == NULL)
			return;
		bf_map_init(&answers, arena, 0);
		begun_at = GetCurrentTimestamp();
	}
	if (n > 0 && put(key, n, answer, &err) != BF_OK)
		forget_all();
}

BfRegistryCache
bifang_schema_cache(Oid serverid, Oid userid)
{
	Identity *who = palloc(sizeof *who);

	*who = (Identity){serverid, userid,
					  bifang_cache_version(BIFANG_WATCH_SERVERS | BIFANG_WATCH_MAPPINGS)};
	return (BfRegistryCache){who, find, store};
}
