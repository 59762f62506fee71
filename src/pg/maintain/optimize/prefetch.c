/*
 * pg/maintain/optimize/prefetch.c: a compaction fetches its next inputs while it reads one.
 *
 * Most inputs are small, so each would cost a round trip. They are announced whole, with their own
 * delete files. Of a large one only the end is announced, and its reader fetches ahead by itself.
 */
#include "pg/maintain/optimize/internal.h"

#include "utils/memutils.h"

#include "pg/scan/read/stored_rows.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"

#define FILES_MAX 32
#define BYTES_MAX (INT64_C(16) << 20)
#define WHOLE_BYTES_MAX (INT64_C(2) << 20)
#define FOOTER_BYTES (INT64_C(64) << 10)

static int64
wanted_of(int64 file_size)
{
	return file_size <= WHOLE_BYTES_MAX ? Max(file_size, 0) : FOOTER_BYTES;
}

static void
announce(BfArena *a, const BfIceTable *t, const char *path, int64 size)
{
	bf_store_prefetch_end(a, bf_ice_file(t, path, size), wanted_of(size));
}

/* A path that the table's owner may not read is refused before any request. */
static void
announce_next(BifangPass *p)
{
	BifangInputPrefetch *h = &p->ahead;
	const BfIceDataFile *f = p->inputs.all[h->end].file;
	BfArena *a;

	bifang_check_file_access(p->relid, p->lake->table, f);
	a = bifang_arena(GetMemoryChunkContext(h->arenas), "announced", BIFANG_ARENA_MAX_SCAN);
	h->arenas[h->end++] = a;
	h->bytes += wanted_of(f->file_size);
	announce(a, p->lake->table, f->path, f->file_size);
	for (int32 i = 0; i < f->own.n; i++)
		announce(a, p->lake->table, f->own.files[i]->path, f->own.files[i]->file_size);
}

void
bifang_pass_prefetch(BifangPass *p, int next)
{
	BifangInputPrefetch *h = &p->ahead;

	if (!bifang_enable_background_uploads || p->inputs.all[0].ledger != NULL ||
		!bf_is_uri(p->lake->table->location.found))
		return;
	if (h->arenas == NULL)
		h->arenas = MemoryContextAlloc(GetMemoryChunkContext(p->done),
									   sizeof *h->arenas * (Size) p->inputs.n);
	for (; h->first < next; h->first++)
	{
		bifang_arena_free(h->arenas[h->first]);
		h->bytes -= wanted_of(p->inputs.all[h->first].file->file_size);
	}
	while (h->end < p->inputs.n && h->end - h->first < FILES_MAX && h->bytes < BYTES_MAX)
		announce_next(p);
}
