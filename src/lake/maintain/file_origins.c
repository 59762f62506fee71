/*
 * lake/maintain/file_origins.c: see file_origins.h.
 */
#include "lake/maintain/file_origins.h"

#include <string.h>

#include "base/minmax.h"
#include "log/ledger/row.h"
#include "scan/cache_key.h"
#include "scan/sections.h"

struct BfFileOrigins
{
	const BfInputs *inputs;
	int64_t rows_min;
	BfBuffer *ended; /* of BfFileOrigin */
	size_t n_assigned;
	int64_t rows_assigned;
	const BfInput *input; /* that the open origin began with; NULL: none is open */
	BfFileOrigin open;
	int64_t rows_noted;
	BfSectionEntries entries; /* of the open origin */
	BfBuffer *scratch;
};

BfStatus
bf_file_origins_new(BfArena *a, const BfInputs *inputs, int64_t rows_min, BfFileOrigins **out,
					BfError *err)
{
	BF_NEW(a, *out, 1, err);
	(*out)->inputs = inputs;
	(*out)->rows_min = rows_min;
	BF_TRY(bf_buffer_new(a, INT32_MAX, &(*out)->scratch, err));
	return bf_buffer_new(a, INT32_MAX, &(*out)->ended, err);
}

static int64_t
word_of(int64_t entry)
{
	return entry % BF_LEDGER_SECTION_ENTRIES / 64;
}

static BfStatus
end_origin(BfFileOrigins *o, BfError *err)
{
	const BfInput *input = o->input;
	BfFileOrigin *open = &o->open;
	const int64_t rows = o->rows_noted - open->rows.first;
	const int64_t first = word_of(open->entries.first);

	if (input == NULL)
		return BF_OK;
	o->input = NULL;
	open->rows.last = o->rows_noted - 1;
	if (rows >= o->rows_min && (input->ledger != NULL || rows == input->file->record_count))
	{
		if (input->ledger != NULL)
			bf_section_digest(&o->entries, open->entries.first, open->digest);
		else
			BF_TRY(bf_scan_digest_of_unit(&(BfScanUnit){.file = input->file}, o->scratch,
										  open->digest, err));
		BF_TRY(bf_buffer_append(o->ended, open, sizeof *open, err));
	}
	memset(&o->entries.bits[first], 0,
		   (size_t) (word_of(open->entries.last) - first + 1) * sizeof(uint64_t));
	return BF_OK;
}

static BfStatus
add_entry(BfFileOrigins *o, const BfInput *input, int64_t entry, BfError *err)
{
	const BfLedgerRow *ledger = input->ledger;
	BfFileOrigin *open = &o->open;

	if (o->input == NULL || ledger->id != open->ledger_id ||
		entry / BF_LEDGER_SECTION_ENTRIES != open->entries.first / BF_LEDGER_SECTION_ENTRIES)
	{
		BF_TRY(end_origin(o, err));
		o->input = input;
		*open = (BfFileOrigin){
			ledger->id, ledger->created_at, {entry, entry}, .rows.first = o->rows_noted};
	}
	open->entries.first = BF_MIN(open->entries.first, entry);
	open->entries.last = BF_MAX(open->entries.last, entry);
	o->entries.bits[word_of(entry)] |= UINT64_C(1) << entry % 64;
	return BF_OK;
}

BfStatus
bf_file_origins_add(BfFileOrigins *o, const BfBatch *batch, const BfInputRow *places, BfError *err)
{
	for (int32_t row = -1; (row = bf_batch_next(batch, row + 1)) >= 0; o->rows_noted++)
	{
		const BfInput *input = &o->inputs->all[places[row].input];

		if (input->ledger != NULL)
			BF_TRY(add_entry(o, input, places[row].row, err));
		else if (input != o->input)
		{
			BF_TRY(end_origin(o, err));
			o->input = input;
			o->open = (BfFileOrigin){-1, .rows.first = o->rows_noted};
		}
	}
	return BF_OK;
}

BfStatus
bf_file_origins_of_file(BfFileOrigins *o, int64_t rows, const BfFileOrigin **out, int32_t *n,
						BfError *err)
{
	const int64_t start = o->rows_assigned;
	BfFileOrigin *all;
	size_t n_all;

	BF_TRY(end_origin(o, err));
	all = (BfFileOrigin *) o->ended->data;
	n_all = o->ended->len / sizeof *all;
	o->rows_assigned += rows;
	while (o->n_assigned < n_all && all[o->n_assigned].rows.first < start)
		o->n_assigned++;
	*out = o->n_assigned < n_all ? &all[o->n_assigned] : NULL;
	for (*n = 0; o->n_assigned < n_all && all[o->n_assigned].rows.last < o->rows_assigned; ++*n)
	{
		BfRange *in_file = &all[o->n_assigned++].rows;

		*in_file = (BfRange){in_file->first - start, in_file->last - start};
	}
	return BF_OK;
}
