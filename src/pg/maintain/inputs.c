/*
 * pg/maintain/inputs.c: see inputs.h.
 */
#include "pg/maintain/inputs.h"

#include "utils/timestamp.h"

#include "pg/maintain/portion.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/table/table.h"

BfInputs
bifang_inputs_of_log(BfArena *a, const BifangLake *lake, const List *ledgers, bool whole)
{
	BfInputLedger *all = palloc((Size) list_length(ledgers) * sizeof *all);
	const BfLogChoice choice = {all, list_length(ledgers), whole ? 0 : bifang_portion_bytes()};
	const BfIceDataFile *stray;
	BfInputs inputs;

	for (int i = 0; i < list_length(ledgers); i++)
	{
		const BifangLedger *l = list_nth(ledgers, i);

		all[i] = (BfInputLedger){l->id, l->lost, l};
	}
	BIFANG_CALL(bf_inputs_of_log, a, lake->plan, &choice, &inputs, &stray);
	if (stray != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_DATA_CORRUPTED),
				 errmsg("logical file \"%s\" is of a ledger that this database does not have",
						bifang_shown(stray->path)),
				 errhint("Call bifang.check() to find other problems of the table.")));
	return inputs;
}

BfInputs
bifang_inputs_of_files(BfArena *a, const BifangLake *lake, BfRewrite rewrite, bool is_routine,
					   int64 target_bytes, int64 fresh)
{
	const BfIceMetadata *m = lake->table->metadata;
	const BfFileChoice choice = {
		{rewrite, target_bytes,
		 GetCurrentTimestamp() - bifang_worker_compact_age_s * USECS_PER_SEC},
		.only_ours = is_routine && bf_ice_property(m, BIFANG_ORIGIN_PROPERTY) == NULL,
		.fresh = fresh};

	return BIFANG_RESULT(BfInputs, bf_inputs_of_files, a, m, lake->plan, &choice);
}
