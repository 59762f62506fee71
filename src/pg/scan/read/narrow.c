/*
 * pg/scan/read/narrow.c: see narrow.h.
 */
#include "pg/scan/read/narrow.h"

#include "port/pg_bitutils.h"

#include "pg/scan/read/state.h"

void
bifang_scan_want_places(BifangScan *s)
{
	s->cols.want_entry = true;
}

void
bifang_scan_keep_rows(BifangScan *s, const uint64 rows[BF_VALIDITY_WORDS])
{
	BfBatch b = *s->open.batch;

	Assert(s->cut.at == 0);
	b.n_selected = 0;
	for (int i = 0; i < BF_VALIDITY_WORDS; i++)
	{
		s->cut.wanted[i] = b.selected != NULL ? rows[i] & b.selected[i] : rows[i];
		b.n_selected += pg_popcount64(s->cut.wanted[i]);
	}
	b.selected = s->cut.wanted;
	s->cut.narrowed = b;
	s->open.batch = &s->cut.narrowed;
}
