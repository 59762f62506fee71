/*
 * pg/ddl/tables/restore_begin.c: see restore_begin.h.
 */
#include "pg/ddl/tables/restore_begin.h"

#include "pg/catalog/replaced.h"
#include "pg/catalog/restoring.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/dump_script.h"

static bool
note_table(void *is_empty, const BifangLakeTable *row)
{
	*(bool *) is_empty = false;
	return false;
}

bool
bifang_restore_creates(Oid relid)
{
	const BifangDumpForm form = bifang_dump_form();
	BifangOptions o;

	if (form != BIFANG_DUMP_CREATE_FILES)
		return form == BIFANG_DUMP_CREATE_LAKE;
	bifang_options_get(relid, &o);
	return !o.format->lake || o.location != NULL;
}

void
bifang_restore_begin(Oid relid)
{
	BifangRestoring r = {relid, BIFANG_RESTORING_AWAITING, 0, true, bifang_restoring_session()};
	BifangLakeTable row;
	BifangOptions o;

	(void) bifang_restoring_end(relid); /* of a former table with this oid */
	if (bifang_find_bound(relid, &o, &row))
	{
		r.state = BIFANG_RESTORING_KEPT;
		r.table_id = row.id;
	}
	bifang_catalog_visit_tables(note_table, &r.takes_catalog);
	if (r.takes_catalog)
		bifang_replaced_reset();
	bifang_restoring_write(&r);
}
