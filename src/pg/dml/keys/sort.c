/*
 * pg/dml/keys/sort.c: sorts the items of a run by key, within maintenance_work_mem.
 */
#include "pg/dml/keys/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/server/host.h"
#include "pg/server/spool.h"
#include "lake/write/key_sort.h"

struct BifangKeySort
{
	BfSpool *spool;
	BfKeySort *core;
	BfError err;
};

BifangKeySort *
bifang_key_sort_begin(int shares)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang sorted keys", ALLOCSET_SMALL_SIZES);
	BifangKeySort *s = MemoryContextAllocZero(cxt, sizeof *s);

	s->spool = bifang_spool_new(cxt, 1);
	BIFANG_CHECK(bf_key_sort_new(bifang_arena(cxt, "sorted keys", SIZE_MAX), s->spool,
								 (size_t) maintenance_work_mem * 1024 / (size_t) shares, &s->core,
								 &s->err),
				 &s->err);
	return s;
}

void
bifang_key_sort_put(BifangKeySort *s, const BfPkItem *item)
{
	BIFANG_CHECK(bf_key_sort_put(s->core, item, &s->err), &s->err);
}

void
bifang_key_sort_rewind(BifangKeySort *s)
{
	BIFANG_CHECK(bf_key_sort_rewind(s->core, &s->err), &s->err);
	BIFANG_CHECK(bifang_spool_report_size(s->spool, &s->err), &s->err);
}

bool
bifang_key_sort_next(BifangKeySort *s, BfPkItem *out)
{
	bool found;

	CHECK_FOR_INTERRUPTS();
	BIFANG_CHECK(bf_key_sort_next(s->core, out, &found, &s->err), &s->err);
	return found;
}

void
bifang_key_sort_end(BifangKeySort *s)
{
	bifang_spool_end(s->spool);
	MemoryContextDelete(GetMemoryChunkContext(s));
}
