/*
 * pg/dml/load/csv_input.c: see csv_input.h.
 */
#include "pg/dml/load/csv_input.h"

#include <stdatomic.h>

#include "libpq/pqformat.h"
#include "miscadmin.h"

#include "engine/pipeline/work.h"
#include "pg/server/client.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/threads.h"

/* A longer record ends the blocks. */
#define BLOCK_BYTES (256 << 10)
#define BLOCKS_OF_WORKER 4
#define BLOCKS_MAX 64
#define BLOCK_ARENA_BYTES ((size_t) 64 << 20)
/* For less, setting blocks up costs more than they save. bifang.thread_rows_min can lower it. */
#define INPUT_BYTES_MIN (32 << 10)
#define FIRST_READ_BYTES 4096
/* How long a client may be silent before the rows that it has sent are used. */
#define PAUSE_MS 1

typedef struct Round
{
	const BfCopyFormat *format;
	StringInfoData text; /* its cursor is behind the last block */
	int n_blocks;
	atomic_int next; /* the block that a thread takes next */
	BfCopyBlock blocks[BLOCKS_MAX];
	uint32 taken[BLOCKS_MAX]; /* the results of bf_copy_parse */
} Round;

struct BifangCsvInput
{
	MemoryContext cxt;
	FILE *file;
	StringInfoData message; /* the client's last one */
	bool is_dry;			/* the file or the client has no more data */
	int64 position;

	BfThreadPool *pool;
	int n_threads;
	MemoryContextCallback stop;
	Round rounds[2];
	Round *used;   /* its blocks are handed out */
	Round *ahead;  /* begins with the text behind those */
	int n_given;   /* of the used blocks */
	bool is_stuck; /* a record was not taken */
	bool has_begun;
	bool has_paused; /* the client has sent nothing for a while */
	BfView rest[2];	 /* what is left of both rounds, for bifang_csv_input_bytes */
};

/* ---- the source ---- */

/* Reads some bytes, perhaps none. */
static int
read_source(BifangCsvInput *in, void *to, int bytes_max)
{
	int n;

	CHECK_FOR_INTERRUPTS();
	if (in->file != NULL)
	{
		n = (int) fread(to, 1, (size_t) bytes_max, in->file);
		if (ferror(in->file))
			ereport(ERROR,
					(errcode_for_file_access(), errmsg("could not read from COPY file: %m")));
		in->is_dry = n < bytes_max;
	}
	else
	{
		if (in->message.cursor == in->message.len)
			in->is_dry = !bifang_client_copy_data(&in->message);
		n = Min(bytes_max, in->message.len - in->message.cursor);
		pq_copymsgbytes(&in->message, to, n);
	}
	in->position += n;
	return n;
}

/* Reads until the text has so many bytes. A pause of the client ends that too, if `may_pause` or
 * something was read. */
static void
fill_text(BifangCsvInput *in, StringInfo text, int bytes, bool may_pause)
{
	const int before = text->len;

	in->has_paused = false;
	while (text->len < bytes && !in->is_dry)
	{
		const int piece = Min(bytes - text->len, Max(text->len, FIRST_READ_BYTES));

		if (in->file == NULL && (may_pause || text->len > before) &&
			in->message.cursor == in->message.len &&
			(in->has_paused = !bifang_client_sends_within(PAUSE_MS)))
			break;
		enlargeStringInfo(text, piece + BF_COPY_PADDING);
		text->len += read_source(in, text->data + text->len, piece);
	}
	enlargeStringInfo(text, BF_COPY_PADDING);
	memset(text->data + text->len, '\n', BF_COPY_PADDING);
}

static BfView
behind_cursor(const StringInfoData *text)
{
	return (BfView){(const uint8 *) text->data + text->cursor, (uint32) (text->len - text->cursor)};
}

/* ---- rounds ---- */

static void
parse_blocks(void *round, int32 worker)
{
	Round *r = round;

	for (int i; (i = atomic_fetch_add(&r->next, 1)) < r->n_blocks;)
		r->taken[i] = bf_copy_parse(r->format, &r->blocks[i]);
}

static void
stop_threads(void *pool)
{
	bf_work_cancel(pool);
}

/* The newest callback of a context runs first, so the threads end before the arenas are freed. The
 * blocks' arenas are therefore made beforehand. */
static void
begin_threads(BifangCsvInput *in)
{
	/* The encoder of a load needs threads too. */
	in->n_threads = Min(bifang_workers_max() / 2, BLOCKS_MAX / BLOCKS_OF_WORKER - 1);
	for (int i = 0; i < 2 * BLOCKS_OF_WORKER * (in->n_threads + 1); i++)
		if (in->rounds[i % 2].blocks[i / 2].arena == NULL)
			in->rounds[i % 2].blocks[i / 2].arena =
				bifang_arena(in->cxt, "CSV block", BLOCK_ARENA_BYTES);
	BIFANG_CALL(bf_thread_pool_new, bifang_arena(in->cxt, "CSV threads", BLOCK_ARENA_BYTES),
				&in->pool);
	in->stop = (MemoryContextCallback){.func = stop_threads, .arg = in->pool};
	MemoryContextRegisterResetCallback(in->cxt, &in->stop);
}

/* Returns false at a record that is longer than a block. */
static bool
cut_blocks(const BifangCsvInput *in, Round *r, int n_max)
{
	while (r->n_blocks < n_max && r->text.cursor < r->text.len)
	{
		BfView text = behind_cursor(&r->text);

		if (text.len > BLOCK_BYTES || !in->is_dry)
		{
			const bool is_long = text.len >= BLOCK_BYTES;

			text.len = bf_copy_cut(r->format, (BfView){text.ptr, Min(text.len, BLOCK_BYTES)});
			if (text.len == 0)
				return !is_long;
		}
		r->blocks[r->n_blocks++].text = text;
		r->text.cursor += (int) text.len;
	}
	return true;
}

/* Makes the round ahead of the text behind the used blocks and of new text, and starts parsing.
 * Returns false if no block can follow. */
static bool
read_ahead(BifangCsvInput *in, bool waits)
{
	const BfView tail = behind_cursor(&in->used->text);
	Round *r = in->ahead;
	bool goes_on;
	int n_max;

	if (in->pool == NULL && in->position > BLOCK_BYTES)
		begin_threads(in);
	n_max = in->pool != NULL ? BLOCKS_OF_WORKER * (in->n_threads + 1) : 1;
	resetStringInfo(&r->text);
	appendBinaryStringInfo(&r->text, (const char *) tail.ptr, (int) tail.len);
	in->used->text.len = in->used->text.cursor;
	r->n_blocks = 0;
	if (waits || !in->has_paused)
		fill_text(in, &r->text, n_max * BLOCK_BYTES, !waits);
	else
		fill_text(in, &r->text, 0, true);
	goes_on = cut_blocks(in, r, n_max) && !in->is_dry;
	atomic_store(&r->next, 0);
	if (r->n_blocks > 1 && in->n_threads > 0)
		(void) bf_work_start(in->pool, in->n_threads, parse_blocks, r);
	return goes_on || r->n_blocks > 0;
}

/* Makes the round ahead the used one. Returns false if it has no block. */
static bool
next_round(BifangCsvInput *in)
{
	Round *r = in->ahead;
	const bool is_first = !in->has_begun; /* its records may have arrived already */

	in->has_begun = true;
	parse_blocks(r, 0);
	if (in->pool != NULL)
		bf_work_wait(in->pool);
	in->ahead = in->used;
	in->used = r;
	in->n_given = 0;
	if (r->n_blocks > 0)
		(void) read_ahead(in, false);
	return r->n_blocks > 0 || read_ahead(in, !is_first);
}

/* ---- the caller's side ---- */

BifangCsvInput *
bifang_csv_input_new(FILE *file)
{
	BifangCsvInput *in = palloc0(sizeof *in);

	in->cxt = CurrentMemoryContext;
	in->file = file;
	in->used = &in->rounds[0];
	in->ahead = &in->rounds[1];
	initStringInfo(&in->message);
	initStringInfo(&in->used->text);
	initStringInfo(&in->ahead->text);
	return in;
}

BfView
bifang_csv_input_first(BifangCsvInput *in, BfCopyFormat *format)
{
	StringInfo text = &in->ahead->text;
	BfView first;

	fill_text(in, text, BLOCK_BYTES, false);
	first = in->rest[0] = behind_cursor(text);
	if (in->is_dry && (int) first.len < Min(INPUT_BYTES_MIN, bifang_thread_rows_min))
		return (BfView){0};
	for (Round *r = in->rounds; r < in->rounds + 2; r++)
	{
		r->format = format;
		r->blocks[0].arena = bifang_arena(in->cxt, "CSV block", BLOCK_ARENA_BYTES);
	}
	first.len = bf_copy_first_record(in->used->blocks[0].arena, format, first);
	return (BfView){bifang_copy_bytes(first.ptr, first.len), first.len};
}

void
bifang_csv_input_skip(BifangCsvInput *in, uint32 first_bytes)
{
	in->ahead->text.cursor = (int) first_bytes;
}

/* No block follows. The bytes go on at `from`, which is in the used round. */
static void
stop_at(BifangCsvInput *in, const uint8 *from)
{
	const StringInfoData *used = &in->used->text;

	if (in->pool != NULL)
		bf_work_cancel(in->pool);
	in->is_stuck = true;
	in->ahead->text.cursor = 0;
	in->rest[0] = (BfView){from, (uint32) ((const uint8 *) used->data + used->len - from)};
	in->rest[1] = behind_cursor(&in->ahead->text);
}

BfCopyBlock *
bifang_csv_input_block(BifangCsvInput *in)
{
	BfCopyBlock *b;
	uint32 taken;

	while (!in->is_stuck && in->n_given == in->used->n_blocks)
		if (!next_round(in))
			stop_at(in, behind_cursor(&in->used->text).ptr);
	if (in->is_stuck)
		return NULL;
	b = &in->used->blocks[in->n_given];
	taken = in->used->taken[in->n_given++];
	if (taken < b->text.len)
		stop_at(in, b->text.ptr + taken);
	return b->n_rows > 0 ? b : NULL;
}

bool
bifang_csv_input_has_ended(const BifangCsvInput *in)
{
	return in->is_dry && in->rest[0].len + in->rest[1].len == 0;
}

int
bifang_csv_input_bytes(BifangCsvInput *in, void *to, int bytes_max)
{
	BfView *rest = &in->rest[in->rest[0].len == 0];
	int n = Min(bytes_max, (int) rest->len);

	if (n > 0)
	{
		memcpy(to, rest->ptr, (size_t) n);
		*rest = (BfView){rest->ptr + n, rest->len - (uint32) n};
	}
	while (n == 0 && !in->is_dry)
		n = read_source(in, to, bytes_max);
	return n;
}

int64
bifang_csv_input_position(const BifangCsvInput *in)
{
	return in->position;
}

void
bifang_csv_input_end(BifangCsvInput *in)
{
	while (in->file == NULL && !in->is_dry)
	{
		CHECK_FOR_INTERRUPTS();
		in->is_dry = !bifang_client_copy_data(&in->message);
	}
}
