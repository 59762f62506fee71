/* Coverage of many ledgers: as text and back, looked up in and added to. */
#include "log/rangeset.h"

#include "base/sort.h"
#include "base/text.h"
#include "log/internal.h"

static BfStatus
parse_whole(BfCursor *c, int64_t *out, BfError *err)
{
	*out = 0;
	if (c->pos == c->end || *c->pos != '<')
		return BF_OK;
	c->pos++;
	BF_TRY(bfi_text_number(c, INT64_MAX, out, err));
	BF_DATA(err, *out > 0, 1, "no ledger is below 0");
	if (c->pos == c->end)
		return BF_OK;
	BF_DATA(err, *c->pos == ';' && c->pos + 1 < c->end, bf_cursor_offset(c),
			"a \";\" and a ledger are expected");
	c->pos++;
	return BF_OK;
}

BfStatus
bf_coverage_parse(BfArena *a, const char *text, size_t n, BfCoverage *out, BfError *err)
{
	BfCursor c = bf_cursor(text, n, 0);
	size_t n_max = n > 0 ? 1 : 0;

	for (size_t i = 0; i < n; i++)
		n_max += text[i] == ';';
	if (n_max > BF_RANGESET_RANGES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "more than %d ledgers in one list", BF_RANGESET_RANGES_MAX);
	out->n = 0;
	BF_NEW_RAW(a, out->items, n_max, err);
	BF_TRY(parse_whole(&c, &out->whole_below, err));
	while (c.pos < c.end)
	{
		struct BfCoverageItem *item = &out->items[out->n];
		int64_t start = bf_cursor_offset(&c);
		const uint8_t *semicolon;
		size_t len;
		BfStatus status;

		BF_ASSERT((size_t) out->n < n_max);
		BF_TRY(bfi_text_number(&c, INT64_MAX, &item->ledger_id, err));
		BF_DATA(err,
				out->n == 0 ? item->ledger_id >= out->whole_below
							: item->ledger_id > item[-1].ledger_id,
				start, "ledger %lld is not in ascending order", (long long) item->ledger_id);
		BF_DATA(err, c.pos < c.end && *c.pos == ':', bf_cursor_offset(&c),
				"a \":\" is expected after a ledger id");
		c.pos++;
		semicolon = memchr(c.pos, ';', bf_cursor_left(&c));
		len = semicolon != NULL ? (size_t) (semicolon - c.pos) : bf_cursor_left(&c);
		BF_DATA(err, len > 0, bf_cursor_offset(&c), "ledger %lld has no ranges",
				(long long) item->ledger_id);
		status = bf_rangeset_parse(a, (const char *) c.pos, len, true, &item->ranges, err);
		if (status != BF_OK)
		{
			if (err->offset >= 0)
				err->offset += bf_cursor_offset(&c);
			return status;
		}
		out->n++;
		c.pos += len;
		if (c.pos == c.end)
			break;
		c.pos++;
		BF_DATA(err, c.pos < c.end, bf_cursor_offset(&c), "a ledger is expected after \";\"");
	}
	return BF_OK;
}

BfStatus
bf_coverage_format(const BfCoverage *c, BfBuffer *out, BfError *err)
{
	bool first = c->whole_below == 0;

	if (!first)
		BF_TRY(bf_buffer_printf(out, err, "<%lld", (long long) c->whole_below));
	for (int32_t i = 0; i < c->n; i++)
	{
		BF_ASSERT(i == 0 || c->items[i - 1].ledger_id < c->items[i].ledger_id);
		if (c->items[i].ranges.n == 0)
			continue;
		if (!first)
			BF_TRY(bf_buffer_u8(out, ';', err));
		first = false;
		BF_TRY(bf_text_number(out, c->items[i].ledger_id, err));
		BF_TRY(bf_buffer_u8(out, ':', err));
		BF_TRY(bf_rangeset_format(&c->items[i].ranges, out, err));
	}
	return BF_OK;
}

/* Index of the first item whose id is >= ledger_id. */
static int32_t
seek(const BfCoverage *c, int64_t ledger_id)
{
	int32_t at;

	BF_SEARCH(int32_t, at, c->n, i, c->items[i].ledger_id < ledger_id);
	return at;
}

const BfRangeSet *
bf_coverage_of(const BfCoverage *c, int64_t ledger_id)
{
	static const BfRangeSet empty = {0, NULL};
	static const BfRange numbers = {0, BF_ENTRY_MAX};
	static const BfRangeSet all = {1, (BfRange *) (uintptr_t) &numbers};
	int32_t i = seek(c, ledger_id);

	if (ledger_id >= 0 && ledger_id < c->whole_below)
		return &all;
	return i < c->n && c->items[i].ledger_id == ledger_id ? &c->items[i].ranges : &empty;
}

BfStatus
bf_coverage_add(BfArena *a, const BfCoverage *c, int64_t ledger_id, const BfRangeSet *more,
				BfCoverage *out, BfError *err)
{
	int32_t at = seek(c, ledger_id);
	bool known = at < c->n && c->items[at].ledger_id == ledger_id;
	struct BfCoverageItem *items;
	BfCoverage result = {.n = 0};

	BF_ASSERT(ledger_id >= 0);
	if (c->n >= BF_RANGESET_RANGES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "more than %d ledgers in one list", BF_RANGESET_RANGES_MAX);
	result.n = c->n + (known ? 0 : 1);
	BF_NEW_RAW(a, items, result.n, err);
	if (at > 0)
		memcpy(items, c->items, (size_t) at * sizeof *items);
	items[at].ledger_id = ledger_id;
	BF_TRY(bf_rangeset_union(a, bf_coverage_of(c, ledger_id), more, &items[at].ranges, err));
	if (at + 1 < result.n)
		memcpy(items + at + 1, c->items + at + (known ? 1 : 0),
			   (size_t) (result.n - at - 1) * sizeof *items);
	BF_ASSERT(at == 0 || items[at - 1].ledger_id < ledger_id);
	BF_ASSERT(at + 1 == result.n || items[at + 1].ledger_id > ledger_id);
	result.items = items;
	bf_coverage_raise(&result, c->whole_below);
	*out = result;
	return BF_OK;
}

void
bf_coverage_raise(BfCoverage *c, int64_t whole_below)
{
	int32_t n = seek(c, whole_below);

	BF_ASSERT(whole_below >= 0 && n <= c->n);
	if (whole_below > c->whole_below)
		c->whole_below = whole_below;
	if (n > 0)
		c->items += n;
	c->n -= n;
}

static bool
has_all(const BfRangeSet *set, const BfRangeSet *part)
{
	for (int32_t k = 0; k < part->n; k++)
	{
		int32_t at;

		BF_SEARCH(int32_t, at, set->n, i, set->ranges[i].last < part->ranges[k].last);
		if (at == set->n || set->ranges[at].first > part->ranges[k].first)
			return false;
	}
	return true;
}

void
bf_coverage_cut(BfCoverage *ended, const BfCoverage *c)
{
	int32_t n = seek(ended, c->whole_below);

	BF_ASSERT(ended->whole_below == 0);
	while (n < ended->n &&
		   has_all(bf_coverage_of(c, ended->items[n].ledger_id), &ended->items[n].ranges))
		n++;
	ended->n = n;
}

BfStatus
bf_coverage_has_all(BfArena *a, const BfCoverage *c, const char *text, bool *out, BfError *err)
{
	BfCoverage other;
	BfRangeSet rest = {0};

	BF_TRY(bf_coverage_parse(a, text, strlen(text), &other, err));
	for (int32_t i = 0; i < other.n && rest.n == 0; i++)
		BF_TRY(bf_rangeset_subtract(a, &other.items[i].ranges,
									bf_coverage_of(c, other.items[i].ledger_id), &rest, err));
	*out = rest.n == 0 && other.whole_below <= c->whole_below;
	return BF_OK;
}
