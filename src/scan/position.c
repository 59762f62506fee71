/*
 * scan/position.c: see position.h.
 */
#include "scan/position.h"

#include "base/minmax.h"
#include "base/sort.h"
#include "codec/codec.h"
#include "iceberg/table/history.h"

#define VERSION 3
#define BYTES_MAX ((size_t) 1 << 28)
#define CRC_BYTES 4
#define TABLE_BYTES_MIN 8
#define END_BYTES_MIN 3

static const char digits[] = "0123456789abcdef";

int64_t
bf_position_end(const BfPositionEnds *ends, int64_t id)
{
	int32_t at;

	BF_SEARCH(int32_t, at, ends->n, i, ends->items[i].id < id);
	return at < ends->n && ends->items[at].id == id ? ends->items[at].end : 0;
}

bool
bf_position_counts(const BfPosition *p, const BfChangeRow *c)
{
	return bf_change_origin(c)->id <= bf_position_end(&p->lanes, bf_change_origin(c)->lane);
}

static BfStatus
put_ends(BfBuffer *b, int64_t version, const BfPositionEnds *ends, BfError *err)
{
	BF_TRY(bf_buffer_varint(b, ends->n, err));
	for (int32_t i = 0; i < ends->n; i++)
	{
		BF_ASSERT(i == 0 || ends->items[i - 1].id < ends->items[i].id);
		BF_ASSERT(ends->items[i].end >= 0);
		BF_TRY(bf_buffer_varint(b, ends->items[i].id, err));
		BF_TRY(bf_buffer_varint(b, ends->items[i].end, err));
		BF_TRY(bf_buffer_varint(b, ends->items[i].made_at, err));
		if (version >= 3)
			BF_TRY(bf_buffer_varint(b, ends->items[i].is_pending, err));
	}
	return BF_OK;
}

BfStatus
bf_position_format(BfArena *a, const BfPosition *tables, int32_t n, const char **out, BfError *err)
{
	int64_t version = 2;
	BfBuffer *b;
	char *text;

	BF_ASSERT(n >= 0);
	for (int32_t i = 0; i < n; i++)
		if (tables[i].heads_ms != 0)
			version = 3;
	BF_TRY(bf_buffer_new(a, BYTES_MAX, &b, err));
	BF_TRY(bf_buffer_varint(b, version, err));
	BF_TRY(bf_buffer_varint(b, n, err));
	for (const BfPosition *p = tables; p < tables + n; p++)
	{
		BF_TRY(bf_buffer_varint(b, p->uuid, err));
		BF_TRY(bf_buffer_varint(b, p->name, err));
		BF_TRY(bf_buffer_varint(b, p->main_id, err));
		BF_TRY(bf_buffer_varint(b, p->branch_id, err));
		BF_TRY(put_ends(b, version, &p->ledgers, err));
		BF_TRY(put_ends(b, version, &p->lanes, err));
		BF_TRY(bf_buffer_varint(b, p->cluster, err));
		BF_TRY(bf_buffer_varint(b, p->xid, err));
		BF_TRY(bf_buffer_varint(b, p->main_sequence, err));
		BF_TRY(bf_buffer_varint(b, p->branch_sequence, err));
		if (version == 2)
			continue;
		BF_TRY(bf_buffer_varint(b, p->heads_ms, err));
		BF_TRY(bf_buffer_varint(b, p->foreign_sequence, err));
	}
	BF_TRY(bf_buffer_u32be(b, bf_crc32c(b->data, b->len), err));
	BF_NEW(a, text, 2 * b->len + 1, err);
	for (size_t i = 0; i < b->len; i++)
	{
		text[2 * i] = digits[b->data[i] >> 4];
		text[2 * i + 1] = digits[b->data[i] & 15];
	}
	*out = text;
	return BF_OK;
}

/* The bytes before the checksum. */
static BfStatus
open_text(BfArena *a, const char *text, BfCursor *out, BfError *err)
{
	size_t len = strspn(text, digits), n = len / 2;
	uint8_t *bytes;

	BF_DATA(err, text[len] == '\0' && len % 2 == 0 && n > CRC_BYTES && n <= BYTES_MAX,
			(int64_t) len, "it is not made of pairs of hexadecimal digits");
	BF_NEW(a, bytes, n, err);
	for (size_t i = 0; i < len; i++)
		bytes[i / 2] = (uint8_t) (bytes[i / 2] << 4 | (strchr(digits, text[i]) - digits));
	n -= CRC_BYTES;
	BF_DATA(err, bf_crc32c(bytes, n) == bf_load32be(bytes + n), (int64_t) (2 * n),
			"it is cut off or changed");
	*out = bf_cursor(bytes, n, 0);
	return BF_OK;
}

static BfStatus
get_count(BfCursor *c, size_t bytes_min, int32_t *out, BfError *err)
{
	int64_t n;

	BF_TRY(bf_cursor_varint(c, &n, err));
	BF_DATA(err, (uint64_t) n <= bf_cursor_left(c) / bytes_min, bf_cursor_offset(c),
			"it counts more than it has");
	BF_ASSERT(n >= 0 && n <= INT32_MAX);
	*out = (int32_t) n;
	return BF_OK;
}

static BfStatus
get_ends(BfArena *a, BfCursor *c, int64_t version, BfPositionEnds *ends, BfError *err)
{
	BF_TRY(get_count(c, END_BYTES_MIN, &ends->n, err));
	BF_NEW(a, ends->items, ends->n, err);
	for (int32_t i = 0; i < ends->n; i++)
	{
		BfPositionEnd *e = &ends->items[i];
		int64_t is_pending = 0;

		BF_TRY(bf_cursor_varint(c, &e->id, err));
		BF_TRY(bf_cursor_varint(c, &e->end, err));
		BF_TRY(bf_cursor_varint(c, &e->made_at, err));
		if (version >= 3)
			BF_TRY(bf_cursor_varint(c, &is_pending, err));
		e->is_pending = is_pending != 0;
		BF_DATA(err, e->end >= 0 && (i == 0 || e[-1].id < e->id), bf_cursor_offset(c),
				"its ends are out of order");
	}
	return BF_OK;
}

BfStatus
bf_position_parse(BfArena *a, const char *text, BfPosition **tables, int32_t *n, BfError *err)
{
	BfCursor c = {0};
	int64_t version;

	BF_TRY(open_text(a, text, &c, err));
	BF_ASSERT(bf_cursor_left(&c) > 0);
	BF_TRY(bf_cursor_varint(&c, &version, err));
	BF_DATA(err, version >= 1 && version <= VERSION, 0, "it is of another version");
	BF_TRY(get_count(&c, TABLE_BYTES_MIN, n, err));
	BF_NEW(a, *tables, *n, err);
	for (BfPosition *p = *tables; p < *tables + *n; p++)
	{
		BF_TRY(bf_cursor_varint(&c, &p->uuid, err));
		BF_TRY(bf_cursor_varint(&c, &p->name, err));
		BF_TRY(bf_cursor_varint(&c, &p->main_id, err));
		BF_TRY(bf_cursor_varint(&c, &p->branch_id, err));
		BF_TRY(get_ends(a, &c, version, &p->ledgers, err));
		BF_TRY(get_ends(a, &c, version, &p->lanes, err));
		BF_TRY(bf_cursor_varint(&c, &p->cluster, err));
		BF_TRY(bf_cursor_varint(&c, &p->xid, err));
		p->main_sequence = p->branch_sequence = -1;
		if (version == 1)
			continue;
		BF_TRY(bf_cursor_varint(&c, &p->main_sequence, err));
		BF_TRY(bf_cursor_varint(&c, &p->branch_sequence, err));
		if (version == 2)
			continue;
		BF_TRY(bf_cursor_varint(&c, &p->heads_ms, err));
		BF_TRY(bf_cursor_varint(&c, &p->foreign_sequence, err));
	}
	BF_DATA(err, bf_cursor_left(&c) == 0, bf_cursor_offset(&c), "something follows its last table");
	return BF_OK;
}

static int64_t
sequence_of(const BfIceMetadata *m, const char *branch)
{
	const BfIceSnapshot *head = bf_ice_ref(m, branch);

	return head != NULL ? head->sequence_number : -1;
}

BfPosition
bf_position_of_heads(const BfIceMetadata *m, int64_t uuid, int64_t name)
{
	return (BfPosition){.uuid = uuid,
						.name = name,
						.main_id = bf_ice_head_id(m, BF_ICE_BRANCH_MAIN),
						.branch_id = bf_ice_head_id(m, BF_ICE_BRANCH_BIFANG),
						.main_sequence = sequence_of(m, BF_ICE_BRANCH_MAIN),
						.branch_sequence = sequence_of(m, BF_ICE_BRANCH_BIFANG)};
}

/* Searches `s` and its ancestors. Returns 0 if there is no such snapshot, or if it has expired. */
static int64_t
foreign_sequence(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	for (int32_t i = 0; s != NULL && i < m->snapshots.n; i++, s = bf_ice_ancestor(m, s))
		if ((bf_ice_effect(s) & (BF_ICE_APPENDS | BF_ICE_OVERWRITES)) != 0)
			return s->sequence_number;
	return 0;
}

/* The latest time at which a gap with that head can begin. The head's own time may be earlier,
 * because a commit of another engine can set the table's clock back. */
static int64_t
latest_ms(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	int64_t ms = s != NULL ? s->timestamp_ms : 1;

	for (int32_t i = 0;
		 s != NULL && i < m->snapshots.n && bf_ice_summary(s, BF_ICE_ROUTINE) != NULL;
		 i++, s = bf_ice_ancestor(m, s))
	{
		const BfIceGap gap = bf_ice_gap(s);

		ms = BF_MAX(ms, s->timestamp_ms);
		ms = BF_MAX(ms, gap.first_ms);
	}
	return ms;
}

void
bf_position_describe_history(BfPosition *p, const BfIceMetadata *m)
{
	const BfIceSnapshot *main = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const int64_t main_ms = latest_ms(m, main);
	const int64_t branch_ms = latest_ms(m, bf_ice_ref(m, BF_ICE_BRANCH_BIFANG));

	p->heads_ms = BF_MAX(main_ms, branch_ms);
	p->foreign_sequence = foreign_sequence(m, main);
}

/* A gap that begins after a failover is later than all lost snapshots. One that spans the failover
 * has only our own snapshots, whose rows and deletes the ledgers and lanes account for. Commits of
 * other engines are never thinned, so the position must know the last one before the gap. */
bool
bf_position_fits_gap(const BfPosition *p, const BfIceMetadata *m, const BfIceSnapshot *s)
{
	const BfIceGap gap = bf_ice_gap(s);
	int64_t foreign;

	if (p->heads_ms == 0)
		return true;
	if (gap.first_ms > p->heads_ms)
		return false;
	if (bf_ice_is_of_bifang(s))
		return true;
	foreign = foreign_sequence(m, bf_ice_ancestor(m, s));
	return foreign != 0 ? foreign == p->foreign_sequence : p->foreign_sequence < gap.first_sequence;
}
