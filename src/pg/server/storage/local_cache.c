/*
 * pg/server/storage/local_cache.c: see local_cache.h.
 */
#include "pg/server/storage/local_cache.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "common/file_utils.h"
#include "miscadmin.h"
#include "storage/fd.h"

#include "base/map.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/shared.h"
#include "pg/server/storage/cache_file.h"

#define PARENT "base/" PG_TEMP_FILES_DIR
#define ROOT PARENT "/" PG_TEMP_FILE_PREFIX ".bifang_cache"
#define SWEEP_INTERVAL_S 2

bool
bifang_local_cache_is_on(void)
{
	return bifang_log_cache && bifang_shared(BIFANG_SHARED_EPOCH) != NULL;
}

/* The first process that asks for a half of the number draws it. */
static uint32
epoch_half(int i)
{
	pg_atomic_uint32 *half = (pg_atomic_uint32 *) bifang_shared(BIFANG_SHARED_EPOCH) + i;

	while (pg_atomic_read_u32(half) == 0)
	{
		uint32 unset = 0, drawn;

		if (!pg_strong_random(&drawn, sizeof drawn))
			ereport(ERROR, (errcode(ERRCODE_INTERNAL_ERROR),
							errmsg("could not generate a random number")));
		(void) pg_atomic_compare_exchange_u32(half, &unset, drawn);
	}
	return pg_atomic_read_u32(half);
}

/* The counters behind the epoch have the period of each database's last sweep. Databases
 * that share a counter write different numbers, so neither keeps the other from its sweep. */
bool
bifang_local_cache_sweep_is_due(void)
{
	const Size n = bifang_shared_bytes(BIFANG_SHARED_EPOCH) / sizeof(pg_atomic_uint32) - 2;
	const uint32 period = (uint32) (time(NULL) / SWEEP_INTERVAL_S) + MyDatabaseId;
	pg_atomic_uint32 *last = bifang_shared(BIFANG_SHARED_EPOCH);

	if (last == NULL)
		return false;
	last += 2 + MyDatabaseId % n;
	return pg_atomic_read_u32(last) != period && pg_atomic_exchange_u32(last, period) != period;
}

BifangCacheKey
bifang_local_cache_key(const void *name, size_t bytes)
{
	const uint64 epoch = (uint64) epoch_half(0) << 32 | epoch_half(1);
	const uint64 seed = bf_hash(epoch, &MyDatabaseId, sizeof MyDatabaseId);

	return (BifangCacheKey){{bf_hash(seed, name, bytes), bf_hash(~seed, name, bytes)}};
}

const char *
bifang_local_cache_root(void)
{
	static char root[MAXPGPATH];

	if (root[0] == '\0')
		snprintf(root, sizeof root, "%s/" ROOT, DataDir);
	return root;
}

List *
bifang_local_cache_list(void)
{
	DIR *dir = AllocateDir(ROOT);
	const struct dirent *entry;
	List *names = NIL;

	if (dir == NULL)
		return NIL;
	while ((entry = ReadDirExtended(dir, ROOT, LOG)) != NULL)
		if (entry->d_name[0] != '.')
			names = lappend(names, pstrdup(entry->d_name));
	FreeDir(dir);
	return names;
}

/* Another session may be removing or filling it. That is no reason for a message. */
bool
bifang_local_cache_remove(const char *name)
{
	const struct dirent *entry;
	char path[MAXPGPATH];
	DIR *dir;

	snprintf(path, sizeof path, ROOT "/%s", name);
	dir = AllocateDir(path);
	if (dir == NULL)
		return unlink(path) == 0 || errno == ENOENT;
	while ((entry = readdir(dir)) != NULL)
		(void) unlinkat(dirfd(dir), entry->d_name, 0);
	FreeDir(dir);
	return rmdir(path) == 0 || errno == ENOENT;
}

static void
remove_all(int elevel)
{
	bifang_foreach (const char, name, bifang_local_cache_list())
		if (!bifang_local_cache_remove(name) && errno != ENOTEMPTY)
			ereport(elevel, (errcode_for_file_access(),
							 errmsg("could not remove directory \"%s/%s\": %m", ROOT, name)));
}

void
bifang_local_cache_empty(void)
{
	remove_all(ERROR);
}

/* The disk may be that of the database, which needs the room more. */
bool
bifang_local_cache_prepare(void)
{
	int fd = open(ROOT, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	bool has_room;

	if (fd < 0)
	{
		(void) MakePGDirectory(PARENT);
		(void) MakePGDirectory(ROOT);
		fd = open(ROOT, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	}
	if (fd < 0)
		return false;
	has_room = bifang_disk_has_room(fd);
	close(fd);
	if (!has_room)
		remove_all(DEBUG1);
	return has_room;
}
