/*
 * pg/maintain/damage.c: see damage.h.
 */
#include "pg/maintain/damage.h"

#include "lake/maintain/damage.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"

void
bifang_ledger_report(int elevel, const BifangLedger *l, const BfError *err, const char *what)
{
	if (l == NULL || !bf_ledger_row_is_damaged(l, err))
		bifang_report(err);
	ereport(elevel, (errcode(ERRCODE_DATA_CORRUPTED),
					 errmsg("ledger " INT64_FORMAT " of table \"%s\" is damaged and %s", l->id,
							bifang_shown(l->table), what),
					 errdetail("\"%s\": %s", bifang_shown(err->object), bifang_shown(err->text)),
					 errhint("Call bifang.repair() to end the ledger at its last intact entry and "
							 "list the lost entries.")));
}
