/*
 * pg/admin/recovery/private_files.c: see private_files.h.
 */
#include "pg/admin/recovery/private_files.h"

#include "access/xact.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit_repair.h"
#include "iceberg/table/private.h"
#include "lake/inspect/lake.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/publish.h"
#include "pg/scan/read/taken.h"
#include "pg/server/error.h"

static const char *
write_without_branch(void *arg, BfArena *a, const BifangTable *t)
{
	const char *path;
	BfError lost = {0};

	if (!bf_ice_is_private(t->ice->metadata) ||
		bf_inspect_head(a, t->ice, true, &lost) != BF_ERR_NOTFOUND ||
		bf_inspect_head(a, t->ice, false, &(BfError){0}) == BF_ERR_NOTFOUND)
		return NULL;
	BIFANG_CALL(bf_inspect_head, a, t->ice, false);
	BIFANG_CALL(bf_ice_drop_private_branch, a, t->ice, &path);
	ereport(NOTICE,
			(errmsg("the private branch of lake table %s.%s begins anew", t->row.ns, t->row.name),
			 errdetail("Its file \"%s\" is missing. No row is lost.", lost.object)));
	return path;
}

static void
report_vector(const BfIceLedgerVector *was, int64 known)
{
	if (known >= was->rows)
		ereport(NOTICE, (errmsg("the deleted rows of ledger " INT64_FORMAT " are restored",
								(int64) was->ledger_id)));
	else
		ereport(WARNING, (errcode(ERRCODE_DATA_CORRUPTED),
						  errmsg("deleted rows of ledger " INT64_FORMAT
								 " that are not known any more: " INT64_FORMAT,
								 (int64) was->ledger_id, (int64) (was->rows - known)),
						  errdetail("Those that were not flushed are rows of the table again."),
						  errhint("Delete them again.")));
}

static const char *
write_vectors(void *arg, BfArena *a, const BifangTable *t)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
	const char *path = NULL;
	bool is_changed = false;
	int32 n_left = 0;
	BfIceLedgerDeletes d;

	BIFANG_CALL(bf_ice_ledger_deletes, a, t->ice->metadata, NULL, &d);
	for (int32 i = 0; i < d.n; i++)
	{
		const BfIceLedgerVector was = d.items[i];
		const BfRows *known =
			bifang_recover_ledger_vector(a, t->ice, t->row.id, was.ledger_id, snap);

		if (known == NULL)
		{
			d.items[n_left++] = was;
			continue;
		}
		if (known->n > 0)
			d.items[n_left++] = bifang_write_ledger_vector(a, t->ice, was.ledger_id, known);
		report_vector(&was, (int64) bf_rows_cardinality(known));
		is_changed = true;
	}
	d.n = n_left;
	UnregisterSnapshot(snap);
	if (is_changed)
		BIFANG_CALL(bf_ice_set_ledger_deletes, a, t->ice, &d, &path);
	return path;
}

void
bifang_repair_private_files(Oid relid)
{
	(void) bifang_amend(relid, &(BifangAmendment){write_without_branch, NULL, NULL});
	(void) bifang_amend(relid, &(BifangAmendment){write_vectors, NULL, NULL});
	CommandCounterIncrement();
}
