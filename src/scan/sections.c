/*
 * scan/sections.c: see sections.h.
 */
#include "scan/sections.h"

#include "base/map.h"
#include "base/minmax.h"
#include "manifest/pred.h"

#define BLOCK_ROWS 16384

/* For each row group, sets the bits of the conditions that all its rows fulfil. */
static BfStatus
find_matches(BfArena *a, const BfOpenFile *file, const BfIceDataFile *f, const BfSectionRule *rule,
			 uint32_t *matches, BfError *err)
{
	const BfConstants constants = {f->n_constants, f->constant_ids, f->constants};
	const BfProjection none = {.schema = rule->schema};
	BfRowFilter misses;
	const BfFileRead read = {.projection = &none, .constants = &constants, .filter = &misses};
	bool *may_miss;

	BF_NEW(a, may_miss, file->n_groups, err);
	for (int i = 0; i < BF_ICE_MISSES_MAX; i++)
	{
		if ((rule->conditions >> i & 1) == 0)
			continue;
		misses = rule->member_misses[i];
		misses.prune = rule->prune;
		if (misses.member_pred == NULL)
			BF_TRY(bf_scan_pred_below(a, rule->misses[i], rule->n_fields, &misses.pred, err));
		BF_TRY(file->format->row_groups->may_match(a, file, &read, may_miss, err));
		for (int32_t g = 0; g < file->n_groups; g++)
			matches[g] |= (uint32_t) !may_miss[g] << i;
	}
	return BF_OK;
}

uint32_t
bf_scan_member_windows(const BfRowFilter *member_misses)
{
	uint32_t windows = 0;

	for (int i = 0; i < BF_ICE_MISSES_MAX; i++)
		windows |= (uint32_t) (member_misses[i].member_pred != NULL) << i;
	return windows;
}

static uint32_t
settled_by_members(const BfSectionRule *rule, const uint32_t *matches, int32_t n_groups)
{
	uint32_t settled = bf_scan_member_windows(rule->member_misses);

	for (int32_t g = 0; g < n_groups; g++)
		settled &= matches[g];
	return settled;
}

/* Neighbours that gain nothing by being apart stay together. */
static void
add_section(BfScanUnit *all, int32_t *n, const BfScanUnit *next, const BfScanUnit *whole,
			bool is_changing)
{
	if (*n == 0 || is_changing || all[*n - 1].matches != whole->matches ||
		next->matches != whole->matches)
		all[(*n)++] = *next;
	else
	{
		all[*n - 1].n_groups += next->n_groups;
		all[*n - 1].rows += next->rows;
	}
}

BfStatus
bf_scan_sections(BfArena *a, const BfOpenFile *file, BfScanUnit *whole, const BfSectionRule *rule,
				 BfScanUnit **out, int32_t *n, BfError *err)
{
	BfScanUnit next = *whole;
	int64_t left = file->n_rows;
	uint32_t *matches;

	*n = 0;
	BF_NEW_RAW(a, *out, file->n_groups, err);
	BF_NEW(a, matches, file->n_groups, err);
	BF_TRY(find_matches(a, file, whole->file, rule, matches, err));
	whole->matches |= settled_by_members(rule, matches, file->n_groups);
	for (int32_t g = 0; g < file->n_groups; g++)
	{
		const int64_t rows = file->format->row_groups->rows(file, g);

		if (next.n_groups++ == 0)
		{
			next.first_group = g;
			next.rows = 0;
			next.matches = UINT32_MAX;
		}
		next.matches &= whole->matches | matches[g];
		next.rows += rows;
		left -= rows;
		if (g + 1 < file->n_groups && (next.rows < rule->rows_min || left < rule->rows_min))
			continue;
		add_section(*out, n, &next, whole, rule->is_changing);
		next.n_groups = 0;
	}
	*n = *n > 1 ? *n : 0;
	for (int32_t i = 0; i < *n; i++)
		(*out)[i].bytes =
			(int64_t) ((double) whole->bytes * (double) (*out)[i].rows / (double) whole->rows);
	return BF_OK;
}

static void
digest_deletes(const BfRows *deleted, int64_t first, int64_t n, BfScanUnit *section)
{
	uint64_t bits[BLOCK_ROWS / 64];

	section->digest[0] = 0;
	section->digest[1] = 1;
	if (bf_rows_from(deleted, (uint64_t) first) == bf_rows_from(deleted, (uint64_t) (first + n)))
		return;
	for (int64_t at = 0; at < n; at += BLOCK_ROWS)
	{
		memset(bits, 0xff, sizeof bits);
		bf_rows_clear(deleted, (uint64_t) (first + at), (int32_t) BF_MIN(BLOCK_ROWS, n - at), bits);
		for (int i = 0; i < 2; i++)
			section->digest[i] = bf_hash(section->digest[i], bits, sizeof bits);
	}
}

void
bf_scan_sections_digest(BfScanUnit *sections, int32_t n, const BfRows *deleted)
{
	int64_t first = 0;

	for (int32_t i = 0; i < n; first += sections[i++].rows)
		digest_deletes(deleted, first, sections[i].rows, &sections[i]);
}

/* Sets `part` to the task's entries in the window. */
static BfStatus
take_entries(BfArena *a, const BfScanUnit *whole, BfRange window, BfScanUnit *part, BfError *err)
{
	*part = *whole;
	BF_TRY(bf_rangeset_intersect(a, &whole->ranges, &(BfRangeSet){1, &window}, &part->ranges, err));
	part->rows = bf_rangeset_count(&part->ranges);
	part->bytes = whole->bytes / whole->rows * part->rows;
	return BF_OK;
}

void
bf_section_digest(const BfSectionEntries *entries, int64_t any_entry, uint64_t digest[2])
{
	for (uint64_t i = 0; i < 2; i++)
		digest[i] = bf_hash((uint64_t) (any_entry / BF_LEDGER_SECTION_ENTRIES) * 2 + i, entries,
							sizeof *entries);
}

/* Sets the bits from `first` to `last`. */
static void
add_entries(BfSectionEntries *entries, int64_t first, int64_t last)
{
	for (int64_t word = first / 64; word <= last / 64; word++)
		entries->bits[word] |= UINT64_MAX << BF_MAX(first - word * 64, 0) &
							   UINT64_MAX >> BF_MAX(word * 64 + 63 - last, 0);
}

static void
digest_entries(const BfRows *deleted, int64_t first, BfScanUnit *section)
{
	BfSectionEntries entries = {};

	for (int32_t i = 0; i < section->ranges.n; i++)
		add_entries(&entries, section->ranges.ranges[i].first - first,
					section->ranges.ranges[i].last - first);
	section->has_deleted_entries =
		bf_rows_from(deleted, (uint64_t) first) !=
		bf_rows_from(deleted, (uint64_t) (first + BF_LEDGER_SECTION_ENTRIES));
	for (int64_t at = 0; section->has_deleted_entries && at < BF_LEDGER_SECTION_ENTRIES;
		 at += BLOCK_ROWS)
		bf_rows_clear(deleted, (uint64_t) (first + at), BLOCK_ROWS, &entries.bits[at / 64]);
	bf_section_digest(&entries, first, section->digest);
}

BfStatus
bf_scan_ledger_sections(BfArena *a, const BfScanUnit *whole, int64_t final, bool is_closed,
						const BfRows *deleted, BfScanUnit **out, int32_t *n, BfError *err)
{
	const int64_t step = BF_LEDGER_SECTION_ENTRIES;
	const int64_t last = whole->ranges.ranges[whole->ranges.n - 1].last;
	const int64_t end = BF_MIN(is_closed ? final : final - final % step, last + 1);
	int64_t first = whole->ranges.ranges[0].first - whole->ranges.ranges[0].first % step;

	*n = 0;
	if (first >= end)
		return BF_OK;
	BF_NEW_RAW(a, *out, (end - first) / step + 2, err);
	for (; first <= last; first += step)
	{
		BfScanUnit *part = &(*out)[*n];

		BF_TRY(take_entries(a, whole, (BfRange){first, first < end ? first + step - 1 : last}, part,
							err));
		*n += part->rows > 0;
		if (first >= end)
			break;
		part->is_ledger_section = true;
		digest_entries(deleted, first, part);
	}
	return BF_OK;
}
