/*
 * unit/lib/page_file.c: see page_file.h.
 */
#include "unit/lib/page_file.h"

#include <sched.h>
#include <stdatomic.h>
#include <sys/mman.h>

#include "unit/lib/runner.h"

#define LOCK_BYTES 64

static bool
take_lock(BfPageCache *c)
{
	while (atomic_exchange(((TestPageFile *) c)->lock, true))
		sched_yield();
	return true;
}

static void
release_lock(BfPageCache *c)
{
	atomic_store(((TestPageFile *) c)->lock, false);
}

static bool
write_parts(BfPageCache *c, int64_t at, const BfView *parts, int32_t n_parts)
{
	TestPageFile *f = (TestPageFile *) c;

	f->n_writes++;
	for (int32_t i = 0; i < (f->is_full ? n_parts / 2 : n_parts); at += parts[i++].len)
	{
		BF_ASSERT(at + parts[i].len <= f->size);
		if (parts[i].ptr == NULL)
			memset(f->bytes + at, 0, parts[i].len);
		else
			memcpy(f->bytes + at, parts[i].ptr, parts[i].len);
	}
	return !f->is_full;
}

static bool
discard(BfPageCache *c, int64_t at, int64_t bytes)
{
	memset(((TestPageFile *) c)->bytes + at, 0, (size_t) bytes);
	return true;
}

static size_t
mapped_bytes(const TestPageFile *f)
{
	return (size_t) f->size + LOCK_BYTES + bf_page_index_bytes(f->size);
}

static void
unmap(void *arg)
{
	munmap(((TestPageFile *) arg)->bytes, mapped_bytes(arg));
}

TestPageFile *
test_page_file(int32_t n_shelves)
{
	TestPageFile *f = memset(bf_arena_alloc(test_arena(), sizeof *f), 0, sizeof *f);

	f->size = (int64_t) n_shelves * TEST_SHELF_BYTES;
	f->bytes =
		mmap(NULL, mapped_bytes(f), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	EXPECT(f->bytes != MAP_FAILED && bf_arena_on_cleanup(test_arena(), unmap, f));
	f->lock = (void *) (f->bytes + f->size);
	f->cache.index = bf_page_index_init(f->bytes + f->size + LOCK_BYTES,
										bf_page_index_bytes(f->size), TEST_EXTENT_BYTES, 1);
	f->cache.mapping = f->bytes;
	f->cache.lock = take_lock;
	f->cache.unlock = release_lock;
	f->cache.write = write_parts;
	f->cache.discard = discard;
	return f;
}

BfPageAccess
test_page_access(TestPageFile *f)
{
	return (BfPageAccess){&f->cache, f->size, bf_page_cache_next_scan(&f->cache)};
}
