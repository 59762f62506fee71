/*
 * read/delete/delete_bitmap.c: see delete_bitmap.h.
 */
#include "read/delete/delete_bitmap.h"

#define FORM_BITS 'b'
#define FORM_RUNS 'r'
#define BITS_HEAD 3
#define RUN_BYTES 8
#define RUNS_MAX ((BF_DELETE_BITMAP_BYTES_MAX - 1) / RUN_BYTES)

static void
put_number(uint8_t *to, uint32_t number, int bytes)
{
	for (int i = 0; i < bytes; i++)
		to[i] = (uint8_t) (number >> 8 * i);
}

static uint32_t
place_of(const BfRowAndSuccessor *r)
{
	return (uint32_t) (r->row % BF_DELETE_RANGE_ROWS);
}

static bool
succeeds(const BfRowAndSuccessor *r)
{
	return r->ordinal < 0 || r->ordinal == r[-1].ordinal + 1;
}

/* Returns the number of rows that it took. */
static int
write_runs(const BfRowAndSuccessor *rows, int n, uint8_t *room, uint32_t *len)
{
	int done = 0;

	room[0] = FORM_RUNS;
	*len = 1;
	for (int n_runs = 0; done < n && n_runs < RUNS_MAX; n_runs++)
	{
		const int64_t successor = rows[done].ordinal - rows[0].ordinal;
		int end = done + 1;

		if (successor != (int32_t) successor)
			break;
		while (end < n && rows[end].row == rows[end - 1].row + 1 && succeeds(&rows[end]))
			end++;
		put_number(room + *len, place_of(&rows[done]), 2);
		put_number(room + *len + 2, (uint32_t) (end - done), 2);
		put_number(room + *len + 4, (uint32_t) successor, 4);
		*len += RUN_BYTES;
		done = end;
	}
	return done;
}

static uint32_t
bytes_of_bits(const BfRowAndSuccessor *rows, int n)
{
	return BITS_HEAD + place_of(&rows[n - 1]) / 8 - place_of(rows) / 8 + 1;
}

static void
write_bits(const BfRowAndSuccessor *rows, int n, uint8_t *room)
{
	const uint32_t first_byte = place_of(rows) / 8;

	memset(room, 0, bytes_of_bits(rows, n));
	room[0] = FORM_BITS;
	put_number(room + 1, first_byte, 2);
	for (int i = 0; i < n; i++)
		room[BITS_HEAD + place_of(&rows[i]) / 8 - first_byte] |=
			(uint8_t) (1 << place_of(&rows[i]) % 8);
}

int
bf_delete_bitmap_write(const BfRowAndSuccessor *rows, int n, uint8_t *room, BfView *out)
{
	int in_runs = write_runs(rows, n, room, &out->len);
	int in_order = 1;

	BF_ASSERT(n > 0 &&
			  rows[0].row / BF_DELETE_RANGE_ROWS == rows[n - 1].row / BF_DELETE_RANGE_ROWS);
	out->ptr = room;
	while (in_order < n && succeeds(&rows[in_order]))
		in_order++;
	if (in_order < in_runs || (in_order == in_runs && out->len <= bytes_of_bits(rows, in_order)))
		return in_runs;
	write_bits(rows, in_order, room);
	out->len = bytes_of_bits(rows, in_order);
	return in_order;
}

static int64_t
count_bits(const uint8_t *bytes, int64_t n)
{
	int64_t count = 0;
	int64_t i = 0;

	for (; i + 8 <= n; i += 8)
		count += __builtin_popcountll(bf_load64le(bytes + i));
	for (; i < n; i++)
		count += __builtin_popcount(bytes[i]);
	return count;
}

/* Skips the bytes below the first wanted row. */
static void
seek_bits(BfDeleteBitmapReader *r)
{
	const int64_t first = r->base.row + 8 * bf_load16le(r->bitmap.ptr + 1);
	const int64_t n_bytes = r->bitmap.len - BITS_HEAD;
	int64_t skipped = r->low > first ? (r->low - first) / 8 : 0;

	skipped = skipped < n_bytes ? skipped : n_bytes;
	r->at = BITS_HEAD + (uint32_t) skipped;
	r->row = first + 8 * (skipped - 1);
	if (r->base.ordinal >= 0)
		r->successor = r->base.ordinal + count_bits(r->bitmap.ptr + BITS_HEAD, skipped);
}

bool
bf_delete_bitmap_open(BfDeleteBitmapReader *r, BfView bitmap, BfRowAndSuccessor base, int64_t low,
					  int64_t high)
{
	*r = (BfDeleteBitmapReader){bitmap, base, low, high, .at = 1};
	if (bitmap.len <= BITS_HEAD || bitmap.ptr[0] != FORM_BITS)
		return bitmap.len % RUN_BYTES == 1 && bitmap.ptr[0] == FORM_RUNS;
	seek_bits(r);
	return true;
}

static bool
next_bit(BfDeleteBitmapReader *r, BfRowAndSuccessor *out)
{
	do
	{
		while (r->bits == 0)
		{
			if (r->at == r->bitmap.len || r->row + 8 > r->high)
				return false;
			r->bits = r->bitmap.ptr[r->at++];
			r->row += 8;
		}
		*out = (BfRowAndSuccessor){r->row + __builtin_ctz(r->bits), r->successor++};
		r->bits &= r->bits - 1;
	} while (out->row < r->low || out->row > r->high);
	return true;
}

static bool
next_of_run(BfDeleteBitmapReader *r, BfRowAndSuccessor *out)
{
	for (; r->row >= r->run_end; r->at += RUN_BYTES)
	{
		const uint8_t *run = r->bitmap.ptr + r->at;
		int64_t first, last;

		if (r->at == r->bitmap.len)
			return false;
		first = r->base.row + bf_load16le(run);
		last = first + bf_load16le(run + 2) - 1;
		r->row = first > r->low ? first : r->low;
		r->run_end = (last < r->high ? last : r->high) + 1;
		r->successor = r->base.ordinal + (int32_t) bf_load32le(run + 4) + r->row - first;
	}
	*out = (BfRowAndSuccessor){r->row++, r->successor++};
	return true;
}

bool
bf_delete_bitmap_next(BfDeleteBitmapReader *r, BfRowAndSuccessor *out)
{
	const bool found = r->bitmap.ptr[0] == FORM_BITS ? next_bit(r, out) : next_of_run(r, out);

	if (r->base.ordinal < 0)
		out->ordinal = -1;
	return found;
}
