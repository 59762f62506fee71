/*
 * pg/admin/inspect/check_lake.c: the part of bifang.check() that looks at the lake's metadata
 * (lake/inspect/lake.h), and at the properties that keep the table from being written here.
 */
#include "pg/admin/inspect/check.h"

#include "utils/builtins.h"

#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/table/write/choices.h"

/* Turns the findings of a step into rows, or raises its error. */
static void
report(BifangCheck *c, BfStatus status, const BfError *err)
{
	BIFANG_CHECK(status, err);
	for (const BfFinding *f = c->lake.findings.first; f != NULL; f = f->next)
		bifang_check_found(c, f->severity, f->subject, "%s", f->text);
	c->lake.findings.first = NULL;
}

static void
check_choices(BifangCheck *c)
{
	ListCell *lc;

	foreach (lc, bifang_choices_refused(&c->t))
		bifang_check_found(c, "warning", "table",
						   "refuses %s; bifang.set_property() changes the property",
						   bifang_to_utf8(lfirst(lc)));
}

void
bifang_check_lake(BifangCheck *c)
{
	const char *table = quote_literal_cstr(
		DatumGetCString(DirectFunctionCall1(regclassout, ObjectIdGetDatum(c->relid))));
	BfLedgerExtent *extents = palloc(sizeof *extents * (Size) c->n_ledgers);
	BfError err = {0};

	for (int32 i = 0; i < c->n_ledgers; i++)
		extents[i] = (BfLedgerExtent){c->ledgers[i]->id, c->ledgers[i]->end_entry};
	c->lake = (BfLakeCheck){c->t.ice, extents, c->n_ledgers, c->scratch, {c->arena}};
	if (c->n_ledgers > 0 && c->ledgers[0]->released &&
		c->ledgers[0]->id >= bf_ice_released(c->t.ice->metadata))
		bifang_check_found(c, "error", bf_ledger_subject(c->ledgers[0]->id).text,
						   "lost: the table was set back to before it was released");
	report(c, bf_inspect_lake(&c->lake, &err), &err);
	check_choices(c);
	report(c, bf_inspect_encodings(&c->lake, bf_is_data_file, table, &err), &err);
	report(c, bf_inspect_private_branch(&c->lake, &err), &err);
}
