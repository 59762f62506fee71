/*
 * scan/change_row.c: see change_row.h.
 */
#include "scan/change_row.h"

#include "base/map.h"

BfChangeRow
bf_change_copy(const BfChangeRow *c, BfRowSource file)
{
	const BfChangeRow *origin = bf_change_origin(c);

	BF_ASSERT(!bf_change_lane_has_copies(origin->lane));
	return (BfChangeRow){
		.table_id = c->table_id,
		.lane = bf_change_lane_of_copies(origin->lane),
		.statement_id = origin->id,
		.kind = (char) (c->kind == BF_CHANGE_KIND_TRUNCATE ? BF_CHANGE_KIND_DELETE : c->kind),
		.source = file,
		.first_ordinal = c->id,
		.origin = origin};
}

static bool
has_replaced(BfView order, int64_t i)
{
	return i >= (int64_t) (order.len / sizeof(int32_t)) ||
		   (int32_t) bf_load32le(order.ptr + (size_t) i * sizeof(int32_t)) != BF_NO_SUCCESSOR;
}

bool
bf_change_next_successors(const BfChangeRow *c, BfView order, int64_t *at, BfRange *out)
{
	const int64_t n = c->end_entry - c->first_entry;

	while (*at < n && !has_replaced(order, *at))
		++*at;
	if (*at >= n)
		return false;
	out->first = c->first_entry + *at;
	while (*at < n && has_replaced(order, *at))
		*at = *at < (int64_t) (order.len / sizeof(int32_t)) ? *at + 1 : n;
	out->last = c->first_entry + *at - 1;
	return true;
}

uint64_t
bf_change_digest(uint64_t digest, const BfChangeRow *c)
{
	const int64_t numbers[] = {c->id, c->made_at, c->copied};

	return digest + bf_hash(0, numbers, sizeof numbers);
}

int
bf_row_source_compare(BfRowSource a, BfRowSource b)
{
	if (a.key != b.key)
		return a.key < b.key ? -1 : 1;
	BF_ASSERT((a.file == NULL) == (b.file == NULL));
	return a.file == NULL ? 0 : strcmp(a.file, b.file);
}
