/*
 * scan/read_point.c: see read_point.h.
 */
#include "scan/read_point.h"

#include <string.h>

#include "base/ascii.h"
#include "scan/ledger_entries.h"

static bool
take_last_number(char *text, int64_t *out)
{
	char *dot = strrchr(text, '.');

	if (dot == NULL || dot[1] == '\0' ||
		bf_ascii_number(dot + 1, strlen(dot + 1), INT64_MAX / 4, out) != strlen(dot + 1))
		return false;
	*dot = '\0';
	return true;
}

bool
bf_read_point_parse(BfArena *a, char *text, BfReadPointToken *out)
{
	BfPosition *tables;
	BfError err = {0};
	int32_t n = 0;

	if (!take_last_number(text, &out->n_pending) || !take_last_number(text, &out->n_entries) ||
		bf_position_parse(a, text, &tables, &n, &err) != BF_OK || n != 1)
		return false;
	out->position = tables[0];
	return true;
}

BfStatus
bf_read_point_count_entries(BfArena *a, const BfScanPins *pins, const BfCoverage *covered,
							BfReadPointToken *token, BfError *err)
{
	BfPositionEnds *ledgers = &token->position.ledgers;
	int32_t n_kept = 0;

	for (int32_t i = 0; i < ledgers->n; i++)
	{
		const BfPositionEnd end = ledgers->items[i];
		const BfScanLedger *l = bf_scan_pins_ledger(pins, end.id);
		BfRangeSet left;

		BF_TRY(bf_entries_left(a, end.end, &l->lost, bf_coverage_of(covered, l->id), &left, err));
		token->n_entries += bf_rangeset_count(&left);
		if (left.n > 0)
			ledgers->items[n_kept++] = end;
	}
	ledgers->n = n_kept;
	return BF_OK;
}
