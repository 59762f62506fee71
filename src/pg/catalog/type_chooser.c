/*
 * pg/catalog/type_chooser.c: see type_chooser.h.
 */
#include "pg/catalog/type_chooser.h"

#include "access/table.h"
#include "access/transam.h"
#include "miscadmin.h"
#include "utils/fmgroids.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/roles.h"

#define ATT_MIRROR_TARGET 1

static bool
is_single_mirror(Oid relid)
{
	ScanKeyData key;
	BifangRows rows;
	Relation rel;
	bool found;

	if (!bifang_rows_exist("mirror"))
		return false;
	rel = bifang_rows_open("mirror", AccessShareLock);
	ScanKeyInit(&key, ATT_MIRROR_TARGET, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(relid));
	rows = bifang_rows_begin(rel, "mirror_pkey", SnapshotSelf, 1, &key);
	found = HeapTupleIsValid(bifang_rows_next(&rows));
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return found;
}

/* The mirrors of a schema have no domains. */
Oid
bifang_type_chooser(Oid relid, Oid typid)
{
	if (typid < FirstNormalObjectId)
		return InvalidOid;
	if (!OidIsValid(relid))
		return GetUserId();
	return is_single_mirror(relid) ? InvalidOid : bifang_relation_owner(relid);
}
