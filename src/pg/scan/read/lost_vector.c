/*
 * pg/scan/read/lost_vector.c: see lost_vector.h.
 */
#include "pg/scan/read/lost_vector.h"

#include "pg/server/error.h"

static bool
is_lost(BfArena *a, const BfIceTable *t, int64 ledger_id)
{
	const BfIceLedgerVector *vector;
	BfIceLedgerDeletes all;
	BfRows rows;
	BfError err = {0};
	BfStatus status;

	BIFANG_CHECK(bf_ice_ledger_deletes(a, t->metadata, NULL, &all, &err), &err);
	vector = bf_ice_ledger_vector(&all, ledger_id);
	status = vector == NULL ? BF_OK : bifang_read_ledger_vector(a, t, vector, &rows, &err);
	if (status != BF_OK && status != BF_ERR_NOTFOUND && status != BF_ERR_CORRUPT)
		bifang_report(&err);
	return status != BF_OK;
}

BfRows *
bifang_lost_vector_rows(BfArena *a, const BfIceTable *t, int64 table_id, int64 ledger_id,
						Snapshot snap)
{
	const BifangTouched none = {.source = {ledger_id, NULL}};
	const BifangTouched *known;

	if (!is_lost(a, t, ledger_id))
		return NULL;
	known = bifang_touched_find(bifang_touched(bifang_changes_published(table_id, 1, snap)),
								none.source);
	return bifang_touched_rows(a, known != NULL ? known : &none, snap);
}
