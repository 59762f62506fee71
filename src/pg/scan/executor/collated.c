/*
 * pg/scan/executor/collated.c: see collated.h.
 *
 * An entry of a dictionary that is out stays out, so it is compared only once.
 */
#include "pg/scan/executor/collated.h"

#include "lib/binaryheap.h"
#include "lib/stringinfo.h"
#include "utils/memutils.h"
#include "utils/varlena.h"

/* Longer texts pass unseen, so that the best ones take little memory. */
#define TEXT_BYTES_MAX 1024

struct BifangCollated
{
	BfTop order;
	Oid collation;
	MemoryContext cxt;	/* of the texts */
	binaryheap *best;	/* BfCell *, the worst first */
	StringInfoData out; /* a byte by entry of the dictionary ... */
	uint64 epoch;		/* ... that has this epoch */
};

static int
compare(const BifangCollated *c, const BfCell *a, const BfCell *b)
{
	int order;

	if (a->is_null || b->is_null)
		return (a->is_null - b->is_null) * (c->order.nulls_first ? -1 : 1);
	order = varstr_cmp((const char *) a->v.view.ptr, (int) a->v.view.len,
					   (const char *) b->v.view.ptr, (int) b->v.view.len, c->collation);
	return c->order.descending ? (order < 0) - (order > 0) : order;
}

static int
compare_kept(Datum a, Datum b, void *arg)
{
	return compare(arg, (const BfCell *) DatumGetPointer(a), (const BfCell *) DatumGetPointer(b));
}

BifangCollated *
bifang_collated_new(const BfTop *order, Oid collation)
{
	BifangCollated *c = palloc(sizeof *c);

	*c = (BifangCollated){
		*order, collation,
		AllocSetContextCreate(CurrentMemoryContext, "bifang best texts", ALLOCSET_SMALL_SIZES),
		binaryheap_allocate(order->limit, compare_kept, c)};
	initStringInfo(&c->out);
	return c;
}

void
bifang_collated_forget(BifangCollated *c)
{
	binaryheap_reset(c->best);
	MemoryContextReset(c->cxt);
	resetStringInfo(&c->out);
}

static Datum
kept_copy(const BifangCollated *c, BfCell cell)
{
	const uint32 len = cell.is_null ? 0 : cell.v.view.len;
	BfCell *copy = MemoryContextAlloc(c->cxt, sizeof *copy + len);

	*copy = (BfCell){cell.is_null, .v.view = {(const uint8 *) (copy + 1), len}};
	if (len > 0)
		memcpy(copy + 1, cell.v.view.ptr, len);
	return PointerGetDatum(copy);
}

/* Returns whether the text is as good as the worst of the best so far. */
static bool
offer(BifangCollated *c, BfCell cell)
{
	void *worst;
	int order;

	if (!cell.is_null && cell.v.view.len > TEXT_BYTES_MAX)
		return true;
	if (!cell.is_null && cell.v.view.len == 0)
		cell.v.view.ptr = (const uint8 *) "";
	if (c->best->bh_size < c->order.limit)
	{
		binaryheap_add(c->best, kept_copy(c, cell));
		return true;
	}
	worst = DatumGetPointer(binaryheap_first(c->best));
	order = compare(c, &cell, worst);
	if (order < 0)
	{
		binaryheap_replace_first(c->best, kept_copy(c, cell));
		pfree(worst);
	}
	return order <= 0;
}

static bool
is_out(BifangCollated *c, const BfLane *key, int32 row)
{
	const BfCell cell = bf_lane_cell(key, row);
	char *known = key->codes == NULL || cell.is_null ? NULL : &c->out.data[key->codes[row]];

	if (known == NULL)
		return !offer(c, cell);
	if (!*known)
		*known = (char) !offer(c, cell);
	return *known;
}

void
bifang_collated_narrow(BifangCollated *c, const BfLane *key, int32 n, uint64 *rows)
{
	if (key->codes != NULL && key->epoch != c->epoch)
		resetStringInfo(&c->out);
	while (key->codes != NULL && c->out.len < key->n_entries)
		appendStringInfoCharMacro(&c->out, false);
	c->epoch = key->codes != NULL ? key->epoch : c->epoch;
	for (int32 row = bf_bits_next(rows, n, 0); row >= 0; row = bf_bits_next(rows, n, row + 1))
		if (is_out(c, key, row))
			bf_validity_set(rows, row, false);
}
