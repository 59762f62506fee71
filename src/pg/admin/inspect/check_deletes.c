/*
 * pg/admin/inspect/check_deletes.c: vectors of ledgers can be read, and pending deletes have their
 * files.
 */
#include "pg/admin/inspect/check.h"

#include "pg/scan/read/taken.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "scan/ledger_entries.h"

/* Tells of what can't be read; raises what is not the table's fault. */
static bool
was_read(BifangCheck *c, BfStatus status, const char *subject, const BfError *err)
{
	if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM)
		bifang_report(err);
	if (status != BF_OK)
		bifang_check_found(c, "error", subject, "deleted rows are not known: %s",
						   bifang_shown(err->text));
	return status == BF_OK;
}

static void
check_vectors(BifangCheck *c)
{
	BfIceLedgerDeletes d;
	BfError err = {0};

	if (!was_read(c, bf_ice_ledger_deletes(c->arena, c->t.ice->metadata, NULL, &d, &err),
				  c->t.row.metadata_location, &err))
		return;
	for (int32 i = 0; i < d.n; i++)
	{
		const BifangLedger *l = bifang_check_ledger(c, d.items[i].ledger_id);
		BfRows rows;

		bf_arena_reset(c->scratch);
		bf_error_clear(&err);
		if (l != NULL && l->state != BIFANG_LEDGER_TRIMMED)
			(void) was_read(c,
							bf_ledger_vector_read(c->scratch, c->t.ice, &d.items[i], &rows, &err),
							bf_ledger_subject(l->id).text, &err);
	}
}

static void
check_pending(BifangCheck *c)
{
	List *touched = bifang_touched(bifang_changes_pending(c->t.row.id, c->snap, false));
	BfIceScan scan = {.point = {.main = bf_ice_ref(c->t.ice->metadata, BF_ICE_BRANCH_MAIN),
								.schema = c->t.ice->schema}};
	BfIcePlan *plan;
	BfError err = {0};

	bf_arena_reset(c->scratch);
	/* The view of a local copy has followed the rows. */
	if (touched == NIL || bf_ice_is_local_copy(c->t.ice->metadata) ||
		!was_read(c, bf_ice_plan_scan(c->scratch, c->t.ice, &scan, &plan, &err),
				  c->t.row.metadata_location, &err))
		return;
	Assert(plan->n_counted == 0);
	for (int32 i = 0; i < plan->n_files; i++)
	{
		BifangTouched *t =
			bifang_touched_find(touched, bifang_source_of_file(c->t.ice, plan->files[i].path));

		if (t != NULL)
			t->changes = NIL; /* accounted for */
	}
	bifang_foreach (const BifangTouched, t, touched)
		if (t->source.file != NULL && t->changes != NIL)
			bifang_check_found(c, "error", t->source.file,
							   "has pending deletes but is not in the table: if it was rewritten, "
							   "those rows are back");
}

void
bifang_check_deletes(BifangCheck *c)
{
	check_vectors(c);
	check_pending(c);
}
