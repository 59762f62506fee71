/*
 * pg/ddl/columns/sibling.c: see sibling.h.
 */
#include "pg/ddl/columns/sibling.h"

#include "storage/lmgr.h"

#include "pg/ddl/columns/follow.h"
#include "pg/ddl/columns/noted.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/probe.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

struct BifangSibling
{
	Oid altered;
	Oid automatic;
	const BfIceMetadata *before; /* NULL: the fields get new ids, so columns match by name */
};

BifangSibling *
bifang_sibling_note(Oid altered, bool is_rewritten)
{
	BifangTable t;
	Oid automatic;

	if (!bifang_columns_reach_lake(altered) || bifang_owns_lake_table(altered) ||
		!bifang_find_bound(altered, &t.options, &t.row) || t.row.creator == NULL)
		return NULL;
	automatic = bifang_managing_table(&t.row);
	if (!bifang_is_automatic(automatic))
		return NULL;
	LockRelationOid(automatic, AccessExclusiveLock);
	bifang_open_newest(altered, &t);
	return BIFANG_NEW(BifangSibling, altered, automatic, is_rewritten ? NULL : t.ice->metadata);
}

void
bifang_sibling_follow(const BifangSibling *sibling)
{
	BifangIdentitySwitch caller;
	BifangTable t;

	if (sibling == NULL || !bifang_is_automatic(sibling->automatic))
		return;
	bifang_open_newest(sibling->altered, &t);
	caller = bifang_become_owner(sibling->automatic);
	if (sibling->before == NULL)
		bifang_bind_by_names_that_exist(sibling->automatic, t.ice->schema);
	bifang_follow_columns(sibling->automatic, sibling->before, t.ice->metadata);
	bifang_become_again(caller);
}
