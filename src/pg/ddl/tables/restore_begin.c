/*
 * pg/ddl/tables/restore_begin.c: see restore_begin.h.
 */
#include "pg/ddl/tables/restore_begin.h"

#include "pg/catalog/replaced.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/tables/ownership.h"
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

	if (form != BIFANG_DUMP_CREATE_FILES && form != BIFANG_DUMP_CREATE_TABLE)
		return form == BIFANG_DUMP_CREATE_LAKE;
	bifang_options_get(relid, &o);
	if (form == BIFANG_DUMP_CREATE_TABLE)
		return bifang_options_outside(&o);
	return !o.format->lake || o.location != NULL;
}

bool
bifang_restore_takes_catalog(Oid relid)
{
	static Oid first; /* the table that this session has restored into an empty catalog */
	const BifangRestoring *r = bifang_restoring_find(first);
	bool is_empty = true;

	if (r != NULL && r->state == BIFANG_RESTORING_DEFINED && r->takes_catalog)
		return true;
	bifang_catalog_visit_tables(note_table, &is_empty);
	if (is_empty)
	{
		first = relid;
		bifang_replaced_reset();
	}
	return is_empty;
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
		const BifangRestoring *writer = bifang_restoring_find(bifang_lake_writer(&row));

		/* The dump has no rows for a second name of a table that it has defined. */
		if (writer != NULL && writer->state == BIFANG_RESTORING_DEFINED)
			return;
		r.state = BIFANG_RESTORING_KEPT;
		r.table_id = row.id;
	}
	r.has_rows = bifang_dump_form() == BIFANG_DUMP_CREATE_TABLE;
	r.takes_catalog = bifang_restore_takes_catalog(relid);
	bifang_restoring_write(&r);
}
