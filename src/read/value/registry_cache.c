/*
 * read/value/registry_cache.c: see registry_cache.h.
 */
#include "read/value/registry_cache.h"

#include <stdio.h>

#include "base/map.h"

#define CACHE_BYTES_MAX ((size_t) 16 << 20)
#define AGE_US_MAX ((int64_t) 5 * 60 * 1000 * 1000)
#define KEY_BYTES_MAX 1024

static BfArena *arena; /* NULL: nothing is cached */
static BfMap answers;  /* identity and path -> BfView * */
static int64_t begun_at;

static void
forget_all(void)
{
	if (arena != NULL)
		bf_arena_free(arena);
	arena = NULL;
}

/* Returns the key's length, or 0 if the path is too long to be cached. */
static size_t
make_key(const BfRegistryUser *who, const char *path, char *key)
{
	int n = snprintf(key, KEY_BYTES_MAX, "%u %u %llu %s", who->server, who->role,
					 (unsigned long long) who->version, path);

	return n < KEY_BYTES_MAX ? (size_t) n : 0;
}

static bool
find(void *arg, const char *path, BfView *answer)
{
	char key[KEY_BYTES_MAX];
	size_t n = make_key(arg, path, key);
	const BfHost *host = ((const BfRegistryUser *) arg)->host;
	const int64_t now = host->now_us(host);
	const int64_t *found;

	if (now < begun_at || now - begun_at >= AGE_US_MAX)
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
	const BfHost *host = ((const BfRegistryUser *) arg)->host;
	BfError err = {0};

	if (arena == NULL)
	{
		arena = bf_arena_new(host, "registry's answers", CACHE_BYTES_MAX);
		if (arena == NULL)
			return;
		bf_map_init(&answers, arena, 0);
		begun_at = host->now_us(host);
	}
	if (n > 0 && put(key, n, answer, &err) != BF_OK)
		forget_all();
}

BfRegistryCache
bf_registry_cache(BfRegistryUser *who)
{
	return (BfRegistryCache){who, find, store};
}
