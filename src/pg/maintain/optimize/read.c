/*
 * pg/maintain/optimize/read.c: from an input to the reader of its rows that count.
 *
 * Checksums and counts are looked at whatever the table's options say: what is written would hide
 * the damage under new ones.
 */
#include "pg/maintain/optimize/internal.h"

#include "read/readers/lineage.h"
#include "pg/scan/read/stored_rows.h"
#include "scan/data_file.h"

static BfStatus
open_ledger(const BifangPass *p, const BfInput *input, BfArena *a, const BfProjection *columns,
			BfReader **out, BfError *err)
{
	Assert(input->ranges.n > 0 && !p->layout.lineage);
	return bifang_ledger_rows(a, p->relid, p->lake->table, input->ledger, p->snap, &input->ranges,
							  columns, out, err);
}

BfStatus
bifang_pass_read(const BifangPass *p, const BfInput *input, BfArena *a, BfReader **out,
				 BfError *err)
{
	const BfIceDataFile *f = input->file;
	BfRowFilter *counting;
	BfFilter *filter;

	if (!f->logical)
		bifang_check_file_access(p->relid, p->lake->table, f);
	BF_NEW(a, counting, 1, err);
	counting->deletes = f->logical ? bifang_taken_of_ledger(p->taken, f->log.ledger_id)
								   : bifang_delete_set_of(p->deletes, a, f, false);
	BF_TRY(bf_filter_new(a, &p->layout.columns, counting, &filter, err));
	if (f->logical)
		BF_TRY(open_ledger(p, input, a, bf_filter_projection(filter), out, err));
	else
		BF_TRY(bf_scan_data_file(a, p->lake->table, f, bf_filter_projection(filter), out, err));
	BF_TRY(bf_filter_reader(a, filter, *out, out, err));
	if (!p->layout.lineage || f->first_row_id < 0)
		return BF_OK;
	return bf_lineage_reader(a, *out, p->layout.columns.n_fields, f->first_row_id,
							 f->sequence_number, out, err);
}
