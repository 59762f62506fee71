/*
 * pg/catalog/type_chooser.c: see type_chooser.h.
 */
#include "pg/catalog/type_chooser.h"

#include "access/transam.h"
#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/roles.h"

static bool
is_single_mirror(Oid relid)
{
	static const BifangFields mirrors = {"mirror"};

	return bifang_fields_find(
		&mirrors, &(BifangLookup){"mirror_pkey", {BIFANG_IS_OID(relid)}, SnapshotSelf}, NULL);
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
