/*
 * pg/facade/function.c: finds the functions that this folder puts into plans; see internal.h.
 */
#include "pg/facade/internal.h"

#include "access/htup_details.h"
#include "catalog/pg_proc.h"
#include "utils/acl.h"
#include "utils/catcache.h"
#include "utils/syscache.h"

#include "pg/server/roles.h"
#include "pg/server/version.h"

/* The parser's look-up would fail for a role that lacks USAGE on the extension's schema. */
Oid
bifang_facade_function(const char *name)
{
	CatCList *named = SearchSysCacheList1(PROCNAMEARGSNSP, CStringGetDatum(name));
	Oid found = InvalidOid;

	for (int i = 0; i < named->n_members; i++)
	{
		const Oid function = ((Form_pg_proc) GETSTRUCT(&named->members[i]->tuple))->oid;

		if (bifang_is_member(ProcedureRelationId, function) && bifang_may_execute(function))
			found = function;
	}
	ReleaseSysCacheList(named);
	return found;
}
