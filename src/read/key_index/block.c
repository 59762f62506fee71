/*
 * read/key_index/block.c: see block.h.
 */
#include "read/key_index/block.h"

#include <string.h>

#include "base/minmax.h"

#define ITEM_BYTES_MAX (2 + BF_PK_BYTES_MAX + 2 * 10)
#define STEPS 0x80
#define STEPS_OF_ONE_ROW 0x40
#define STEPS_COUNT 0x3f
#define STEP_MAX ((UINT64_C(1) << 21) - 1)
#define STEPS_BYTES_MAX (1 + 9 + 3 + 3)

/* The last bytes of a key, which steps add to. */
static inline size_t
head_bytes(const BfPkKey *key)
{
	return key->len - BF_MIN(key->len, sizeof(uint64_t));
}

static inline uint64_t
tail_of(const BfPkKey *key)
{
	return key->len == 0 ? 0
						 : bf_load64be(key->bytes + head_bytes(key)) >>
							   (64 - 8 * (key->len - head_bytes(key)));
}

static inline bool
have_one_head(const BfPkKey *a, const BfPkKey *b)
{
	return a->len == b->len &&
		   (head_bytes(a) == 0 || memcmp(a->bytes, b->bytes, head_bytes(a)) == 0);
}

/* Keys differ early, so this is faster than bf_pk_compare, which calls memcmp. */
static inline bool
is_below(const BfPkKey *a, const BfPkKey *b)
{
	for (int i = 0; i < BF_MIN(a->len, b->len); i++)
		if (a->bytes[i] != b->bytes[i])
			return a->bytes[i] < b->bytes[i];
	return a->len < b->len;
}

static inline void
advance(BfPkItem *item, BfPkSteps steps)
{
	const size_t head = head_bytes(&item->key);
	const uint64_t tail = tail_of(&item->key) + (uint64_t) steps.n * steps.key;

	bf_store64be(item->key.bytes + head, tail << (64 - 8 * (item->key.len - head)) % 64);
	item->row += steps.n * (int64_t) steps.row;
}

/* ---- writing ---- */

static void
close_steps(BfPkBlock *b)
{
	const BfPkSteps s = b->open;

	if (s.n == 0)
		return;
	b->bytes[b->len++] =
		(uint8_t) (STEPS | (s.row == 1 ? STEPS_OF_ONE_ROW : 0) | (s.n <= STEPS_COUNT ? s.n : 0));
	if (s.n > STEPS_COUNT)
		b->len += bf_put_uvarint(b->bytes + b->len, (uint64_t) s.n);
	b->len += bf_put_uvarint(b->bytes + b->len, s.key);
	if (s.row != 1)
		b->len += bf_put_uvarint(b->bytes + b->len, s.row);
	b->open.n = 0;
}

static bool
has_room(const BfPkBlock *b, size_t bytes)
{
	return b->len + (b->open.n > 0 ? STEPS_BYTES_MAX : 0) + bytes <= BF_PK_BLOCK_BYTES;
}

bool
bf_pk_block_add_steps(BfPkBlock *b, BfPkSteps steps)
{
	BF_ASSERT(b->len > 0 && steps.n > 0 && b->last.key.len > 0);
	if (b->open.n == 0 || b->open.key != steps.key || b->open.row != steps.row)
	{
		if (!has_room(b, STEPS_BYTES_MAX))
			return false;
		close_steps(b);
	}
	b->open = (BfPkSteps){b->open.n + steps.n, steps.key, steps.row};
	advance(&b->last, steps);
	return true;
}

bool
bf_pk_block_add(BfPkBlock *b, const BfPkItem *item)
{
	const BfPkKey *key = &item->key;
	const BfPkKey *last = &b->last.key;
	const BfPkSteps step = {1, tail_of(key) - tail_of(last), (uint64_t) (item->row - b->last.row)};
	uint8_t bytes[ITEM_BYTES_MAX];
	uint8_t shared = 0;
	size_t n;

	BF_ASSERT(item->file >= 0 && item->row >= 0);
	BF_ASSERT(b->len == 0 || bf_pk_compare(last, key) <= 0);
	if (b->len > 0 && item->file == b->last.file && step.key - 1 < STEP_MAX &&
		step.row - 1 < STEP_MAX && have_one_head(key, last))
		return bf_pk_block_add_steps(b, step);
	while (b->len > 0 && shared < key->len && shared < last->len &&
		   key->bytes[shared] == last->bytes[shared])
		shared++;
	bytes[0] = shared;
	bytes[1] = (uint8_t) (key->len - shared);
	memcpy(bytes + 2, key->bytes + shared, bytes[1]);
	n = 2 + (size_t) bytes[1];
	n += bf_put_uvarint(bytes + n, (uint64_t) item->file);
	n += bf_put_uvarint(bytes + n, (uint64_t) item->row);
	if (!has_room(b, n))
		return false;
	close_steps(b);
	memcpy(b->bytes + b->len, bytes, n);
	b->len += n;
	b->last = *item;
	return true;
}

BfView
bf_pk_block_finish(BfPkBlock *b)
{
	BfView bytes;

	close_steps(b);
	bytes = (BfView){b->bytes, (uint32_t) b->len};
	b->len = 0;
	return bytes;
}

/* ---- reading ---- */

/* False: the number is cut or too long. */
static inline bool
read_number(BfCursor *c, uint64_t *out)
{
	*out = 0;
	for (int shift = 0; shift < 63 && c->pos < c->end; shift += 7)
	{
		uint8_t byte = *c->pos++;

		*out |= (uint64_t) (byte & 0x7f) << shift;
		if (byte < 0x80)
			return true;
	}
	return false;
}

static inline BfStatus
read_item(BfCursor *c, BfPkItem *item, BfError *err)
{
	uint64_t file, row;
	uint8_t shared, n;

	BF_DATA(err, bf_cursor_left(c) >= 2, bf_cursor_offset(c), "an index block ends in an item");
	shared = c->pos[0];
	n = c->pos[1];
	BF_DATA(err,
			shared <= item->key.len && shared + n <= BF_PK_BYTES_MAX && n <= bf_cursor_left(c) - 2,
			bf_cursor_offset(c), "a key of an index block has a wrong length");
	for (uint8_t i = 0; i < n; i++)
		item->key.bytes[shared + i] = c->pos[2 + i];
	item->key.len = (uint8_t) (shared + n);
	c->pos += 2 + n;
	BF_DATA(err, read_number(c, &file) && file <= INT32_MAX && read_number(c, &row),
			bf_cursor_offset(c), "a key of an index block has no valid place");
	item->file = (int32_t) file;
	item->row = (int64_t) row;
	return BF_OK;
}

/* The last of the steps must have a key of the same length, and a position. */
static BfStatus
read_steps(BfPkCursor *c, BfError *err)
{
	const uint8_t first = *c->bytes.pos++;
	const size_t bits = 8 * (c->item.key.len - head_bytes(&c->item.key));
	BfPkSteps s = {.row = 1};
	uint64_t n = first & STEPS_COUNT;

	BF_DATA(err,
			(n > 0 || read_number(&c->bytes, &n)) && read_number(&c->bytes, &s.key) &&
				((first & STEPS_OF_ONE_ROW) != 0 || read_number(&c->bytes, &s.row)) && n > 0 &&
				s.key > 0 && (tail_of(&c->item.key) + (bf_u128) n * s.key) >> bits == 0 &&
				(uint64_t) c->item.row + (bf_u128) n * s.row <= INT64_MAX,
			bf_cursor_offset(&c->bytes), "an index block has invalid steps");
	s.n = (int64_t) n;
	c->left = s;
	return BF_OK;
}

BfStatus
bf_pk_block_next(BfPkCursor *c, BfError *err)
{
	if (c->left.n == 0 && (c->bytes.pos == c->bytes.end || *c->bytes.pos < STEPS))
		return read_item(&c->bytes, &c->item, err);
	if (c->left.n == 0)
		BF_TRY(read_steps(c, err));
	advance(&c->item, (BfPkSteps){1, c->left.key, c->left.row});
	c->left.n--;
	return BF_OK;
}

BfPkSteps
bf_pk_block_skip(BfPkCursor *c, const BfPkKey *key)
{
	BfPkSteps passed = c->left;
	BfPkItem last = c->item;

	if (passed.n == 0)
		return passed;
	advance(&last, passed);
	if (key != NULL && !is_below(&last.key, key))
	{
		passed.n = have_one_head(key, &last.key) && tail_of(key) > tail_of(&c->item.key)
					   ? (int64_t) ((tail_of(key) - tail_of(&c->item.key) - 1) / passed.key)
					   : 0;
		last = c->item;
		advance(&last, passed);
	}
	c->item = last;
	c->left.n -= passed.n;
	return passed;
}

BfStatus
bf_pk_block_seek(BfPkCursor *c, const BfPkKey *key, bool *found, BfError *err)
{
	for (*found = false; !*found; *found = !is_below(&c->item.key, key))
	{
		if (c->left.n > 0)
			(void) bf_pk_block_skip(c, key);
		if (!bf_pk_block_has_more(c))
			return BF_OK;
		BF_TRY(bf_pk_block_next(c, err));
	}
	return BF_OK;
}
