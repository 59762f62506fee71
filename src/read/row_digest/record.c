/*
 * read/row_digest/record.c: see record.h.
 */
#include "read/row_digest/record.h"

#include "base/sort.h"

#define VERSION 1

static size_t
digest_bytes(const BfDigestRecord *r)
{
	return sizeof(BfRowDigest) * (r->has_values && r->scheme.kind != BF_DIGEST_VALUES ? 2 : 1);
}

BfStatus
bf_digest_record_write(const BfDigestRecord *r, BfBuffer *out, BfError *err)
{
	const int64_t head[] = {VERSION, r->scheme.kind, r->has_values, r->scheme.last_id,
							r->scheme.n_key};
	int64_t row = -1;

	for (size_t i = 0; i < sizeof head / sizeof *head; i++)
		BF_TRY(bf_buffer_varint(out, head[i], err));
	for (int32_t i = 0; i < r->scheme.n_key; i++)
		BF_TRY(bf_buffer_varint(out, r->scheme.key_ids[i], err));
	BF_TRY(bf_buffer_varint(out, r->seen, err));
	BF_TRY(bf_buffer_varint(out, r->file_sequence, err));
	BF_TRY(bf_buffer_append(out, &r->shape, sizeof r->shape, err));
	BF_TRY(bf_buffer_uvarint(out, strlen(r->covered), err));
	BF_TRY(bf_buffer_append(out, r->covered, strlen(r->covered), err));
	BF_TRY(bf_buffer_uvarint(out, (uint64_t) r->digests.n, err));
	for (int64_t i = 0; i < r->digests.n; i++)
	{
		const BfDigestedRow *m = &r->digests.all[i];
		const BfRowDigest digests[] = {m->identity, m->values};

		BF_NEVER(err, m->row <= row);
		BF_TRY(bf_buffer_uvarint(out, (uint64_t) m->row - (uint64_t) row, err));
		BF_TRY(bf_buffer_append(out, digests, digest_bytes(r), err));
		row = m->row;
	}
	return BF_OK;
}

static BfStatus
read_scheme(BfCursor *c, BfDigestRecord *out, BfError *err)
{
	BfDigestScheme *s = &out->scheme;
	int32_t version, has_values;

	BF_TRY(bf_cursor_varint32(c, &version, err));
	BF_DATA(err, version == VERSION, 0, "marks of version %d, expected %d", version, VERSION);
	BF_TRY(bf_cursor_varint32(c, &s->kind, err));
	BF_TRY(bf_cursor_varint32(c, &has_values, err));
	BF_TRY(bf_cursor_varint32(c, &s->last_id, err));
	BF_TRY(bf_cursor_varint32(c, &s->n_key, err));
	BF_DATA(err,
			s->kind >= BF_DIGEST_KEY && s->kind <= BF_DIGEST_VALUES && s->n_key >= 0 &&
				s->n_key <= BF_DIGEST_KEY_MAX && (s->n_key > 0) == (s->kind == BF_DIGEST_KEY),
			bf_cursor_offset(c), "marks of kind %d with %d key columns", s->kind, s->n_key);
	for (int32_t i = 0; i < s->n_key; i++)
		BF_TRY(bf_cursor_varint32(c, &s->key_ids[i], err));
	out->has_values = has_values != 0;
	return BF_OK;
}

static BfStatus
read_marks(BfArena *a, BfCursor *c, BfDigestRecord *out, BfError *err)
{
	const size_t size = digest_bytes(out);
	int64_t row = -1;
	uint64_t n;

	BF_TRY(bf_cursor_uvarint(c, &n, err));
	BF_DATA(err, n <= bf_cursor_left(c) / size, bf_cursor_offset(c), "too few bytes for the marks");
	BF_NEW(a, out->digests.all, n, err);
	for (BfDigestedRow *m = out->digests.all; (uint64_t) out->digests.n < n; m++, out->digests.n++)
	{
		const uint8_t *digests;
		uint64_t distance;

		BF_TRY(bf_cursor_uvarint(c, &distance, err));
		BF_DATA(err, distance > 0 && !__builtin_add_overflow(row, distance, &row),
				bf_cursor_offset(c), "the rows of marks do not ascend");
		BF_TRY(bf_cursor_take(c, size, &digests, err));
		m->row = row;
		memcpy(&m->identity, digests, sizeof m->identity);
		if (out->has_values)
			memcpy(&m->values, digests + size - sizeof m->values, sizeof m->values);
	}
	return BF_OK;
}

BfStatus
bf_digest_record_read(BfArena *a, BfView bytes, BfDigestRecord *out, BfError *err)
{
	BfCursor c = bf_cursor(bytes.ptr, bytes.len, 0);
	const uint8_t *covered;
	uint64_t length;

	*out = (BfDigestRecord){0};
	BF_TRY(read_scheme(&c, out, err));
	BF_TRY(bf_cursor_varint(&c, &out->seen, err));
	BF_TRY(bf_cursor_varint(&c, &out->file_sequence, err));
	BF_TRY(bf_cursor_u64le(&c, &out->shape, err));
	BF_TRY(bf_cursor_uvarint(&c, &length, err));
	BF_TRY(bf_cursor_take(&c, length, &covered, err));
	BF_TRY_PTR(a, out->covered, bf_arena_strndup(a, (const char *) covered, length), err);
	return read_marks(a, &c, out, err);
}

const BfDigestedRow *
bf_digests_find(BfDigestedRows digests, int64_t row)
{
	int64_t at;

	BF_SEARCH(int64_t, at, digests.n, i, digests.all[i].row < row);
	return at < digests.n && digests.all[at].row == row ? &digests.all[at] : NULL;
}

void
bf_digests_remove(BfDigestedRows *digests, const BfRows *rows)
{
	int64_t n = 0;

	for (int64_t i = 0; i < digests->n; i++)
		if (!bf_rows_has(rows, (uint64_t) digests->all[i].row))
			digests->all[n++] = digests->all[i];
	digests->n = n;
}

typedef struct Picking
{
	BfDigestedRows from;
	BfDigestedRows *to;
} Picking;

static BfStatus
pick_row(void *arg, uint64_t row, BfError *err)
{
	const Picking *p = arg;
	const BfDigestedRow *found = bf_digests_find(p->from, (int64_t) row);

	(void) err;
	if (found != NULL)
		p->to->all[p->to->n++] = *found;
	return BF_OK;
}

BfStatus
bf_digests_pick(BfDigestedRows digests, const BfRows *rows, BfDigestedRows *out, BfError *err)
{
	return bf_rows_visit(rows, pick_row, &(Picking){digests, out}, err);
}

bool
bf_digest_record_adopt(BfDigestRecord *r, BfDigestedRows digests, bool has_values)
{
	r->has_values = has_values;
	r->digests = digests;
	if (r->scheme.kind == BF_DIGEST_KEY)
		return true;
	r->scheme.kind = BF_DIGEST_VALUES;
	for (int64_t i = 0; i < digests.n; i++)
		digests.all[i].identity = digests.all[i].values;
	return has_values;
}
