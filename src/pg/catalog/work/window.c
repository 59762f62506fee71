/*
 * pg/catalog/work/window.c: see window.h.
 */
#include "pg/catalog/work/window.h"

#include "catalog/pg_authid.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/fmgrprotos.h"

#include "lake/maintain/times.h"
#include "pg/catalog/rows/rows.h"

#define SEQUENCE "recovery_window_seq"

/* The lock keeps a second session from setting an earlier time in between. An error gives the lock
 * and the user back with the transaction's abort. */
void
bifang_recovery_window_advance(TimestampTz time)
{
	const Oid sequence = bifang_rows_find(SEQUENCE);
	const int64 unix_us = time + BF_SERVER_EPOCH_US;
	int context;
	Oid user;

	if (!OidIsValid(sequence))
		return;
	GetUserIdAndSecContext(&user, &context);
	SetUserIdAndSecContext(BOOTSTRAP_SUPERUSERID, context | SECURITY_LOCAL_USERID_CHANGE);
	LockRelationOid(sequence, ShareUpdateExclusiveLock);
	if (unix_us >
		DatumGetInt64(DirectFunctionCall1(pg_sequence_last_value, ObjectIdGetDatum(sequence))))
		(void) DirectFunctionCall2(setval_oid, ObjectIdGetDatum(sequence), Int64GetDatum(unix_us));
	UnlockRelationOid(sequence, ShareUpdateExclusiveLock);
	SetUserIdAndSecContext(user, context);
}
