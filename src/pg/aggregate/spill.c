/*
 * pg/aggregate/spill.c: groups that outgrow their memory go to temporary files; see internal.h.
 *
 * The hash of its keys sends a group to one of several files, so each file can be aggregated by
 * itself. One that is still too large is divided again, with another seed.
 */
#include "pg/aggregate/internal.h"

#include "commands/tablespace.h"
#include "miscadmin.h"
#include "storage/buffile.h"

#include "pg/server/error.h"

/* Beyond this, a few huge keys fill the memory, and dividing them does not help. */
#define DEPTH_MAX 6

typedef struct Part
{
	BufFile *file;
	int64 n_chunks;
	int depth;
} Part;

struct BifangSpill
{
	MemoryContext cxt;
	BfAggregateSink sink;
	int depth;
	Part open[BF_AGGREGATE_PARTS];
	bool has_open;
	List *waiting; /* Part * */
	StringInfoData chunk;
	int64 bytes;
};

static void
append_chunk(BifangSpill *s, Part *part, const uint8_t *chunk, size_t n)
{
	MemoryContext old = MemoryContextSwitchTo(s->cxt);

	if (part->file == NULL)
	{
		PrepareTempTablespaces();
		*part = (Part){BufFileCreateTemp(false), 0, s->depth};
	}
	BufFileWrite(part->file, &n, sizeof n);
	BufFileWrite(part->file, unconstify(uint8_t *, chunk), n);
	part->n_chunks++;
	s->bytes += (int64) n;
	s->has_open = true;
	MemoryContextSwitchTo(old);
}

static BfStatus
write_chunk(void *arg, int32_t part, const uint8_t *chunk, size_t n, BfError *err)
{
	BifangSpill *s = arg;
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status, append_chunk(s, &s->open[part], chunk, n), err);
	return status;
}

BifangSpill *
bifang_spill_new(void)
{
	BifangSpill *s = palloc0(sizeof *s);

	s->cxt = CurrentMemoryContext;
	s->sink = (BfAggregateSink){.write = write_chunk, .arg = s};
	initStringInfo(&s->chunk);
	return s;
}

void
bifang_spill_write(BifangSpill *s, BfAggregate *g)
{
	BfError err = {0};

	s->sink.seed = ((uint64) s->depth + 1) * UINT64CONST(0xd6e8feb86659fd93);
	BIFANG_CHECK(bf_aggregate_pack(g, &s->sink, &err), &err);
}

/* The groups in memory join those in the open files, which then wait for their turn. */
static void
close_level(BifangSpill *s, BfAggregate *g)
{
	MemoryContext old;

	bifang_spill_write(s, g);
	old = MemoryContextSwitchTo(s->cxt);
	for (Part *p = s->open; p < s->open + BF_AGGREGATE_PARTS; p++)
		if (p->file != NULL)
			s->waiting = lappend(s->waiting, memcpy(palloc(sizeof *p), p, sizeof *p));
	MemoryContextSwitchTo(old);
	memset(s->open, 0, sizeof s->open);
	s->has_open = false;
}

static void
read_exactly(BufFile *file, void *to, size_t n)
{
	if (BufFileRead(file, to, n) != n)
		ereport(ERROR,
				(errcode_for_file_access(), errmsg("could not read groups from a temporary file")));
}

static void
read_part(BifangSpill *s, const Part *part, BfAggregate *g)
{
	BfError err = {0};

	s->depth = part->depth + 1;
	if (BufFileSeek(part->file, 0, 0, SEEK_SET) != 0)
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not rewind a temporary file")));
	for (int64 i = 0; i < part->n_chunks; i++)
	{
		size_t n;

		CHECK_FOR_INTERRUPTS();
		if (s->depth < DEPTH_MAX && bf_aggregate_full(g))
			bifang_spill_write(s, g);
		read_exactly(part->file, &n, sizeof n);
		enlargeStringInfo(&s->chunk, (int) Min(n, PG_INT32_MAX));
		read_exactly(part->file, s->chunk.data, n);
		BIFANG_CHECK(bf_aggregate_unpack(g, (const uint8_t *) s->chunk.data, &err), &err);
	}
	BufFileClose(part->file);
}

bool
bifang_spill_read(BifangSpill *s, BfAggregate *g)
{
	do
	{
		Part *part;

		if (s->has_open)
			close_level(s, g);
		if (s->waiting == NIL)
			return false;
		part = llast(s->waiting);
		s->waiting = list_delete_last(s->waiting);
		read_part(s, part, g);
		pfree(part);
	} while (s->has_open);
	return s->waiting != NIL;
}

int64
bifang_spill_bytes(const BifangSpill *s)
{
	return s->bytes;
}

void
bifang_spill_reset(BifangSpill *s)
{
	ListCell *lc;

	for (Part *p = s->open; p < s->open + BF_AGGREGATE_PARTS; p++)
		if (p->file != NULL)
			BufFileClose(p->file);
	foreach (lc, s->waiting)
		BufFileClose(((Part *) lfirst(lc))->file);
	list_free_deep(s->waiting);
	memset(s->open, 0, sizeof s->open);
	s->waiting = NIL;
	s->has_open = false;
	s->depth = 0;
}
