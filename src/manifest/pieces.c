/*
 * manifest/pieces.c: units in pieces, for those who share a scan.
 *
 * A file is cut by numbers: piece i of n has row groups from G*i/n up to G*(i+1)/n, whatever number
 * G of row groups the one who opens it finds, so that nobody has to open it to cut it. What a log
 * has to be read of is cut by entries into pieces of as many.
 */
#include "manifest/work.h"

#include "read/format/formats.h"

#include "base/minmax.h"

/* Pieces that keep a process busy for some tenths of a second; logs take longer for a byte. */
#define PIECE_BYTES (INT64_C(32) * 1024 * 1024)
#define PIECE_LOG_BYTES (INT64_C(8) * 1024 * 1024)
#define PIECES_MAX 1024

static int64_t
pieces_of(const BfScanList *l, const BfScanUnit *u)
{
	int64_t n = u->bytes / (l->tiers[u->tier].log ? PIECE_LOG_BYTES : PIECE_BYTES) + 1;

	if (l->piece_rows > 0)
		n = u->rows / l->piece_rows + 1;
	if (u->n_groups > 0 && n > u->n_groups)
		n = u->n_groups;
	return n < PIECES_MAX ? n : PIECES_MAX;
}

int64_t
bf_scan_list_pieces(const BfScanList *l)
{
	int64_t n =
		l->totals.counted == 0 ? 0 : l->totals.counted + l->totals.counted_bytes / PIECE_BYTES;

	for (int32_t i = 0; i < l->n_units; i++)
		n += pieces_of(l, &l->units[i]);
	return n;
}

BfStatus
bf_scan_unit_cut_file(BfScanList *l, BfError *err)
{
	BfScanUnit whole;
	int64_t n;

	BF_ASSERT(l->n_units > 0);
	whole = l->units[l->n_units - 1];
	BF_ASSERT(whole.piece == 0 && whole.pieces == 1);
	n = l->how == BF_SCAN_CUT ? pieces_of(l, &whole) : 1;
	l->units[l->n_units - 1].pieces = (int32_t) n;
	for (int32_t i = 1; i < n; i++)
	{
		BfScanUnit *u;

		BF_TRY(bf_scan_unit_add(l, whole.tier, whole.path, &u, err));
		*u = whole;
		u->piece = i;
		u->pieces = (int32_t) n;
	}
	return BF_OK;
}

/* A cut before `entry` moves to the end of its block, if the range has all of that: only a reader
 * of a whole block can put it into the column cache. */
static int64_t
end_of_block(const BfRange *r, int64_t entry)
{
	const int64_t first = (entry - 1) - (entry - 1) % BF_LEDGER_BLOCK_ENTRIES;

	return first >= r->first && r->last - first >= BF_LEDGER_BLOCK_ENTRIES - 1
			   ? first + BF_LEDGER_BLOCK_ENTRIES
			   : entry;
}

/* Ranges from number *at of `all` on, of which *taken entries are gone already, as far as `most`
 * entries reach. */
static BfStatus
next_piece(BfScanList *l, const BfRangeSet *all, int64_t most, int32_t *at, int64_t *taken,
		   BfRangeSet *out, BfError *err)
{
	int64_t left = most;
	int32_t end = *at;
	int64_t gone = *taken;

	BF_ASSERT(most > 0 && *at < all->n);
	while (end < all->n && left > 0)
	{
		const BfRange *r = &all->ranges[end];
		int64_t there = r->last - r->first + 1 - gone;

		if (there > left)
		{
			left = end_of_block(r, r->first + gone + left) - (r->first + gone);
			if (there > left)
			{
				gone += left;
				break;
			}
		}
		left -= there;
		gone = 0;
		end++;
	}
	out->n = end - *at + (gone > 0);
	BF_NEW_RAW(l->arena, out->ranges, out->n, err);
	memcpy(out->ranges, all->ranges + *at, (size_t) out->n * sizeof *out->ranges);
	out->ranges[0].first += *taken;
	if (gone > 0)
		out->ranges[out->n - 1].last = all->ranges[end].first + gone - 1;
	*at = end;
	*taken = gone;
	return BF_OK;
}

BfStatus
bf_scan_unit_cut_ranges(BfScanList *l, BfError *err)
{
	BfScanUnit whole;
	int64_t entries;
	int64_t pieces;
	int32_t at = 0;
	int64_t taken = 0;

	BF_ASSERT(l->n_units > 0);
	whole = l->units[l->n_units - 1];
	entries = bf_rangeset_count(&whole.ranges);
	BF_ASSERT(entries > 0);
	pieces = l->how == BF_SCAN_CUT ? pieces_of(l, &whole) : 1;
	if (pieces <= 1)
		return BF_OK;
	l->n_units--;
	while (at < whole.ranges.n)
	{
		BfScanUnit *u;
		BfRangeSet ranges;

		BF_TRY(next_piece(l, &whole.ranges, entries / pieces + (entries % pieces != 0), &at, &taken,
						  &ranges, err));
		BF_TRY(bf_scan_unit_add(l, whole.tier, whole.path, &u, err));
		*u = whole;
		u->ranges = ranges;
		u->rows = bf_rangeset_count(&ranges);
	}
	return BF_OK;
}

BfStatus
bf_scan_list_cut(const BfScanList *l, BfArena *a, int32_t n, BfScanList *out, BfError *err)
{
	BF_ASSERT(l->how == BF_SCAN_UNITS && n > 0);
	*out = (BfScanList){
		.tiers = l->tiers, .how = BF_SCAN_CUT, .piece_rows = l->totals.rows / n + 1, .arena = a};
	for (int32_t i = 0; i < l->n_units; i++)
	{
		BfScanUnit *u;

		BF_TRY(bf_scan_unit_add(out, l->units[i].tier, l->units[i].path, &u, err));
		*u = l->units[i];
		if (u->part != NULL)
			continue;
		if (u->ledger_id >= 0)
			BF_TRY(bf_scan_unit_cut_ranges(out, err));
		else if (!l->tiers[u->tier].log && (u->file == NULL || bf_file_format_of(u->file)->splits))
			BF_TRY(bf_scan_unit_cut_file(out, err));
	}
	return BF_OK;
}

BfRangeSet
bf_scan_ranges_slice(const BfRangeSet *set, int64_t first, int64_t end, BfRange *room)
{
	BfRangeSet slice = {0, room};
	int64_t before = 0;

	for (int32_t i = 0; i < set->n && before < end; i++)
	{
		const BfRange r = set->ranges[i];
		const int64_t n = r.last - r.first + 1;

		if (BF_MAX(first, before) < BF_MIN(end, before + n))
			slice.ranges[slice.n++] = (BfRange){r.first + BF_MAX(first - before, 0),
												r.first + BF_MIN(end - before, n) - 1};
		before += n;
	}
	return slice;
}

int32_t
bf_scan_piece_start(const BfScanUnit *u, int64_t groups, int64_t piece, bool tapers)
{
	const int64_t left = u->pieces - piece;

	return u->first_group + (int32_t) (tapers
										   ? groups - groups * left * left / u->pieces / u->pieces
										   : groups * piece / u->pieces);
}
