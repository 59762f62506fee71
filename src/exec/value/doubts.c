/*
 * exec/value/doubts.c: see doubts.h.
 */
#include "exec/value/doubts.h"

static void
note_assumed_id(BfValueSeen *seen, bool of_key, int64_t id)
{
	for (int i = 0; i < 2; i++)
	{
		_Atomic int64_t *kept = &((BfValueDoubts *) seen)->ids[of_key][i];
		int64_t other = atomic_load(kept);

		if ((other < 0 && atomic_compare_exchange_strong(kept, &other, id)) || other == id)
			return;
	}
}

static void
note_doubt(BfValueSeen *seen, BfValueDoubt doubt, const char *column)
{
	if (atomic_load(&((BfValueDoubts *) seen)->doubted[doubt]) == NULL)
		atomic_store(&((BfValueDoubts *) seen)->doubted[doubt], column);
}

void
bf_value_doubts_init(BfValueDoubts *d)
{
	*d = (BfValueDoubts){{note_assumed_id, note_doubt}, {{-1, -1}, {-1, -1}}, {NULL}};
}

void
bf_value_doubts_continue(BfValueDoubts *d, int64_t last[2])
{
	for (int of_key = 0; of_key < 2; of_key++)
	{
		int64_t first = atomic_load(&d->ids[of_key][0]);
		int64_t second = atomic_load(&d->ids[of_key][1]);

		if (first >= 0 && last[of_key] >= 0)
			note_assumed_id(&d->calls, of_key, last[of_key]);
		if (first >= 0)
			last[of_key] = second >= 0 ? second : first;
	}
}
