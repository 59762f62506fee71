/*
 * pg/maintain/optimize/prefetch.c: a compaction fetches its next inputs while it reads one.
 */
#include "pg/maintain/optimize/internal.h"

#include "utils/memutils.h"

#include "lake/maintain/inputs.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"

#define FILES_MAX 32
#define BYTES_MAX (INT64_C(16) << 20)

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
	h->bytes += bf_input_prefetch_bytes(f->file_size);
	bf_input_prefetch(a, p->lake->table, f);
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
		h->bytes -= bf_input_prefetch_bytes(p->inputs.all[h->first].file->file_size);
	}
	while (h->end < p->inputs.n && h->end - h->first < FILES_MAX && h->bytes < BYTES_MAX)
		announce_next(p);
}
