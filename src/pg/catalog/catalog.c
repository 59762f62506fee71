/*
 * pg/catalog/catalog.c: see catalog.h.
 */
#include "pg/catalog/catalog.h"

#include "access/htup_details.h"
#include "access/xact.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/catalog/remote/remote.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"

static void
refuse_newer(const BifangLakeTable *row)
{
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("lake table %s.%s is newer than the snapshot", row->ns, row->name),
					errdetail("Another transaction has created, renamed or moved it meanwhile."),
					errhint("Run the transaction again.")));
}

static bool
is_newer_in(int cache, Oid relid, Snapshot snap)
{
	HeapTuple tuple = SearchSysCache1(cache, ObjectIdGetDatum(relid));
	TransactionId xmin;

	if (tuple == NULL)
		return false;
	xmin = HeapTupleHeaderGetXmin(tuple->t_data);
	ReleaseSysCache(tuple);
	return XidInMVCCSnapshot(xmin, snap) && !TransactionIdIsCurrentTransactionId(xmin);
}

/* The options are the newest ones, whatever the snapshot is. If they are newer than it, their name
 * may have been another lake table's, as after a swap of names. */
static void
check_name_is_as_old(const BifangOptions *o, Snapshot snap, const BifangLakeTable *then)
{
	BifangLakeTable now;

	if (snap->snapshot_type == SNAPSHOT_MVCC &&
		(is_newer_in(FOREIGNTABLEREL, o->relid, snap) || is_newer_in(RELOID, o->relid, snap)) &&
		bifang_catalog_find_table(then->catalog, o, SnapshotSelf, &now) && now.id != then->id)
		refuse_newer(&now);
}

bool
bifang_catalog_lookup(const BifangOptions *o, Snapshot snap, BifangLakeTable *out)
{
	bifang_options_check_named(o);
	if (o->remote_catalog)
	{
		bifang_remote_lookup(o, snap, out);
		return true;
	}
	if (!bifang_catalog_find_table(bifang_catalog_enter(o).name, o, snap, out))
		return false;
	check_name_is_as_old(o, snap, out);
	bifang_check_binding(o, out);
	return true;
}

void
bifang_refuse_if_newer(const BifangOptions *o)
{
	BifangLakeTable row;

	if (bifang_options_own(o) && o->ns != NULL && o->table != NULL &&
		bifang_catalog_lookup(o, SnapshotSelf, &row))
		refuse_newer(&row);
}

void
bifang_catalog_check_kind(const BifangOptions *o, const BifangLakeTable *row,
						  const BfIceMetadata *m)
{
	if (bifang_options_outside(o) == bf_ice_is_local_copy(m))
		return;
	ereport(
		ERROR,
		(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
		 bf_ice_is_local_copy(m)
			 ? errmsg(
				   "lake table %s.%s belongs to an outside catalog, which its server does not name",
				   row->ns, row->name)
			 : errmsg("lake table %s.%s belongs to this database's catalog, but its server names "
					  "an outside one",
					  row->ns, row->name),
		 errhint("Set option \"catalog\" of the server as it was when the table was created.")));
}
