/*
 * lake/maintain/row_moves.c: see row_moves.h.
 */
#include "lake/maintain/row_moves.h"

#include "base/minmax.h"

BfStatus
bf_moved_trace(BfMovedWalk *w, BfMovedRun run, const BfRows *by_input, BfRows *by_file,
			   BfError *err)
{
	const BfRows *wanted = &by_input[run.input];

	for (int64_t done = 0; wanted->n > 0 && done < run.n; done += 64)
	{
		uint64_t others = UINT64_MAX;

		bf_rows_clear(wanted, (uint64_t) (run.first + done), (int32_t) BF_MIN(64, run.n - done),
					  &others);
		for (uint64_t bits = ~others; bits != 0; bits &= bits - 1)
		{
			const int64_t offset = done + __builtin_ctzll(bits);

			while (w->position + offset >= w->file_rows[w->file])
				w->position -= w->file_rows[w->file++];
			BF_TRY(bf_rows_add(&by_file[w->file], (uint64_t) (w->position + offset), err));
		}
	}
	w->position += run.n;
	return BF_OK;
}
