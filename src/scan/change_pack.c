/*
 * scan/change_pack.c: see change_pack.h.
 */
#include "scan/change_pack.h"

#include <string.h>

/* The kind, the numbers and both lengths. */
#define HEAD_BYTES_MAX (1 + BF_CHANGE_PACK_NUMBERS * 10 + 2 * 5)

static void
put_bytes(BfChangePack *p, const void *bytes, size_t n)
{
	p->len += bf_put_uvarint(p->bytes + p->len, n);
	if (n > 0)
		memcpy(p->bytes + p->len, bytes, n);
	p->len += n;
}

bool
bf_change_pack_add(BfChangePack *p, const BfChangeRow *c)
{
	const size_t file_bytes = c->source.file != NULL ? strlen(c->source.file) + 1 : 0;
	const int64_t numbers[BF_CHANGE_PACK_NUMBERS] = {
		c->id,			c->statement_id, file_bytes > 0 ? -1 : c->source.key,
		c->first_entry, c->end_entry,	 c->first_ordinal,
		c->made_at};

	if (p->len + HEAD_BYTES_MAX + file_bytes + c->detail.len > BF_CHANGE_PACK_BYTES)
		return false;
	if (p->len == 0)
		memset(p->last, 0, sizeof p->last);
	p->bytes[p->len++] = (uint8_t) c->kind;
	for (int i = 0; i < BF_CHANGE_PACK_NUMBERS; i++)
	{
		p->len += bf_put_uvarint(p->bytes + p->len,
								 bf_zigzag((int64_t) ((uint64_t) numbers[i] - p->last[i])));
		p->last[i] = (uint64_t) numbers[i];
	}
	put_bytes(p, c->source.file, file_bytes);
	put_bytes(p, c->detail.ptr, c->detail.len);
	return true;
}

/* An empty view has no pointer. */
static BfStatus
take_bytes(BfCursor *c, BfView *out, BfError *err)
{
	uint64_t n;

	BF_TRY(bf_cursor_uvarint(c, &n, err));
	BF_DATA(err, n <= bf_cursor_left(c), bf_cursor_offset(c), "a pack of changes is cut off");
	*out = (BfView){NULL, (uint32_t) n};
	return n == 0 ? BF_OK : bf_cursor_take(c, n, &out->ptr, err);
}

BfStatus
bf_change_unpack(BfChangeUnpacker *u, BfChangeRow *c, BfError *err)
{
	int64_t *const numbers[BF_CHANGE_PACK_NUMBERS] = {
		&c->id,		   &c->statement_id,  &c->source.key, &c->first_entry,
		&c->end_entry, &c->first_ordinal, &c->made_at};
	uint8_t kind;
	BfView file;

	BF_TRY(bf_cursor_u8(&u->bytes, &kind, err));
	for (int i = 0; i < BF_CHANGE_PACK_NUMBERS; i++)
	{
		BF_TRY(bf_cursor_varint(&u->bytes, numbers[i], err));
		u->last[i] += (uint64_t) *numbers[i];
		*numbers[i] = (int64_t) u->last[i];
	}
	BF_TRY(take_bytes(&u->bytes, &file, err));
	BF_DATA(err, file.len == 0 || file.ptr[file.len - 1] == 0, bf_cursor_offset(&u->bytes),
			"a file's name in a pack of changes has no end");
	c->kind = (char) kind;
	c->source.file = (const char *) file.ptr;
	return take_bytes(&u->bytes, &c->detail, err);
}
