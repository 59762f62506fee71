/*
 * pg/ingest/capture/upstream.c: see upstream.h.
 */
#include "pg/ingest/capture/upstream.h"

#include "access/xlog.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/standbys.h"

/* A commit's record is an important one. Without a worker there is no lease that a standby could
 * inherit, and nobody would confirm a position later. */
void
bifang_upstream_confirm(BifangUpstream *u, BifangSetPosition stored)
{
	if (stored.lsn > u->confirmed)
	{
		XLogFlush(GetLastImportantRecPtr() + 1);
		if (u->publication != NULL && (MyBackendType == B_BG_WORKER ||
									   bifang_set_is_locked(stored.schema, BIFANG_SET_FOLLOWER)))
			stored.lsn = bifang_standbys_position(stored);
		u->confirmed = Max(u->confirmed, stored.lsn);
	}
	u->calls->confirm(u);
}

void
bifang_upstream_give_way(const BifangUpstream *u)
{
	if (OidIsValid(u->gives_way) && (bifang_set_is_locked(u->gives_way, BIFANG_SET_ALTER) ||
									 bifang_set_is_locked(u->gives_way, BIFANG_SET_RENEWAL)))
		ereport(ERROR, (errcode(ERRCODE_LOCK_NOT_AVAILABLE),
						errmsg("the mirrors of the schema are being changed")));
}

void
bifang_upstream_refuse_changed(const BfSourceShape *shape)
{
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("table \"%s\" was altered while it was read", shape->name),
					errhint("Try again.")));
}

void
bifang_source_check_rights(Oid relid, Oid role)
{
	if (get_rel_name(relid) == NULL)
		return;
	if (pg_class_aclcheck(relid, role, ACL_SELECT) != ACLCHECK_OK)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to mirror table \"%s\"", get_rel_name(relid)),
						errhint("Grant SELECT on the table to \"%s\", who owns the mirror.",
								GetUserNameFromId(role, false))));
	if (check_enable_rls(relid, role, true) == RLS_ENABLED)
		ereport(ERROR,
				(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
				 errmsg("permission denied to mirror table \"%s\"", get_rel_name(relid)),
				 errdetail("Row-level security applies to \"%s\", but a mirror has all rows.",
						   GetUserNameFromId(role, false)),
				 errhint("The mirror needs an owner who bypasses the table's policies.")));
}
