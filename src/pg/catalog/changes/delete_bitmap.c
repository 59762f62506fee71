/*
 * pg/catalog/changes/delete_bitmap.c: see delete_bitmap.h.
 */
#include "pg/catalog/changes/delete_bitmap.h"

#include "port/pg_bitutils.h"

#define FORM_BITS 'b'
#define FORM_RUNS 'r'
#define BITS_HEAD 3
#define RUN_BYTES 8
#define RUNS_MAX ((BIFANG_STRETCH_BYTES_MAX - 1) / RUN_BYTES)

static void
put_number(uint8 *to, uint32 number, int bytes)
{
	for (int i = 0; i < bytes; i++)
		to[i] = (uint8) (number >> 8 * i);
}

static uint32
place_of(const BifangTakenRow *r)
{
	return (uint32) (r->row % BIFANG_STRETCH_ROWS);
}

static bool
succeeds(const BifangTakenRow *r)
{
	return r->ordinal < 0 || r->ordinal == r[-1].ordinal + 1;
}

/* Returns the number of rows that it took. */
static int
write_runs(const BifangTakenRow *rows, int n, uint8 *room, uint32 *len)
{
	int done = 0;

	room[0] = FORM_RUNS;
	*len = 1;
	for (int n_runs = 0; done < n && n_runs < RUNS_MAX; n_runs++)
	{
		const int64 successor = rows[done].ordinal - rows[0].ordinal;
		int end = done + 1;

		if (successor != (int32) successor)
			break;
		while (end < n && rows[end].row == rows[end - 1].row + 1 && succeeds(&rows[end]))
			end++;
		put_number(room + *len, place_of(&rows[done]), 2);
		put_number(room + *len + 2, (uint32) (end - done), 2);
		put_number(room + *len + 4, (uint32) successor, 4);
		*len += RUN_BYTES;
		done = end;
	}
	return done;
}

static uint32
bytes_of_bits(const BifangTakenRow *rows, int n)
{
	return BITS_HEAD + place_of(&rows[n - 1]) / 8 - place_of(rows) / 8 + 1;
}

static void
write_bits(const BifangTakenRow *rows, int n, uint8 *room)
{
	const uint32 first_byte = place_of(rows) / 8;

	memset(room, 0, bytes_of_bits(rows, n));
	room[0] = FORM_BITS;
	put_number(room + 1, first_byte, 2);
	for (int i = 0; i < n; i++)
		room[BITS_HEAD + place_of(&rows[i]) / 8 - first_byte] |= 1 << place_of(&rows[i]) % 8;
}

int
bifang_stretch_write(const BifangTakenRow *rows, int n, uint8 *room, BfView *out)
{
	int in_runs = write_runs(rows, n, room, &out->len);
	int in_order = 1;

	Assert(n > 0 && rows[0].row / BIFANG_STRETCH_ROWS == rows[n - 1].row / BIFANG_STRETCH_ROWS);
	out->ptr = room;
	while (in_order < n && succeeds(&rows[in_order]))
		in_order++;
	if (in_order < in_runs || (in_order == in_runs && out->len <= bytes_of_bits(rows, in_order)))
		return in_runs;
	write_bits(rows, in_order, room);
	out->len = bytes_of_bits(rows, in_order);
	return in_order;
}

static void
visit_bits(BfView bitmap, BifangTakenRow base, int64 low, int64 high, BifangStretchVisit visit,
		   void *arg)
{
	const uint8 *bits = bitmap.ptr + BITS_HEAD;
	const int64 first = base.row + 8 * bf_load16le(bitmap.ptr + 1);
	const int64 n_bytes = bitmap.len - BITS_HEAD;
	int64 at = Min((Max(low, first) - first) / 8, n_bytes);
	int64 before = base.ordinal < 0 ? 0 : (int64) pg_popcount((const char *) bits, (int) at);

	for (; at < n_bytes && first + 8 * at <= high; at++)
		for (uint32 left = bits[at]; left != 0; left &= left - 1, before++)
		{
			const int64 row = first + 8 * at + pg_rightmost_one_pos32(left);

			if (row >= low && row <= high)
				visit(arg, row, base.ordinal < 0 ? -1 : base.ordinal + before);
		}
}

static void
visit_runs(BfView bitmap, BifangTakenRow base, int64 low, int64 high, BifangStretchVisit visit,
		   void *arg)
{
	for (const uint8 *run = bitmap.ptr + 1; run < bitmap.ptr + bitmap.len; run += RUN_BYTES)
	{
		const int64 first = base.row + bf_load16le(run);
		const int64 last = first + bf_load16le(run + 2) - 1;
		const int64 successor = base.ordinal + (int32) bf_load32le(run + 4);

		for (int64 row = Max(first, low); row <= Min(last, high); row++)
			visit(arg, row, base.ordinal < 0 ? -1 : successor + row - first);
	}
}

void
bifang_stretch_visit(BfView bitmap, BifangTakenRow base, int64 low, int64 high,
					 BifangStretchVisit visit, void *arg)
{
	if (bitmap.len > BITS_HEAD && bitmap.ptr[0] == FORM_BITS)
		visit_bits(bitmap, base, low, high, visit, arg);
	else if (bitmap.len % RUN_BYTES == 1 && bitmap.ptr[0] == FORM_RUNS)
		visit_runs(bitmap, base, low, high, visit, arg);
	else
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("a bitmap in \"bifang.deleted\" is damaged"),
						errhint("Restore the database from a backup.")));
}
