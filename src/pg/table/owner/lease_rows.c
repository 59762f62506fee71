/*
 * pg/table/owner/lease_rows.c: the table bifang.lease; see internal.h.
 *
 * The table has no unique index, so that no CREATE TABLE waits for another one. Two of them may
 * therefore begin the same lease. The row with the lowest number counts, and the other is unused.
 */
#include "pg/table/owner/internal.h"

#include "access/xlog.h"
#include "storage/lmgr.h"
#include "utils/syscache.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/store/access.h"
#include "pg/server/lists.h"

#define AT(member) BIFANG_MEMBER(BifangLease, member)
static const Size columns[] = {AT(origin),
							   AT(warehouse) | BIFANG_AS_TEXT,
							   AT(name),
							   AT(holder),
							   AT(node),
							   AT(timeline),
							   AT(known.state),
							   AT(known.term),
							   AT(known.first_beat),
							   AT(known.last_beat),
							   AT(known.silent_looks),
							   AT(since),
							   AT(error),
							   AT(number),
							   AT(serverid)};
static const BifangFields fields =
	BIFANG_FIELDS("lease", BifangLease, offsetof(BifangLease, row), columns);

static int
compare_leases(const BifangLease *a, const BifangLease *b)
{
	const int order = strcmp(a->warehouse, b->warehouse);

	return order != 0 ? order : strcmp(a->name, b->name);
}

static int
compare_rows(const ListCell *x, const ListCell *y)
{
	const BifangLease *a = lfirst(x);
	const BifangLease *b = lfirst(y);
	const int order = compare_leases(a, b);

	return order != 0 ? order : (a->number > b->number) - (a->number < b->number);
}

static bool
has_server(const List *rows, const char *name)
{
	bifang_foreach (const BifangLease, l, rows)
		if (OidIsValid(l->serverid) && strcmp(l->name, name) == 0)
			return true;
	return false;
}

static Oid
server_of(const BifangLease *l)
{
	const Oid present = bifang_server_of_warehouse(l->warehouse);

	return OidIsValid(present) ||
				   !SearchSysCacheExists1(FOREIGNSERVEROID, ObjectIdGetDatum(l->serverid))
			   ? present
			   : l->serverid;
}

List *
bifang_lease_rows(void)
{
	List *rows = bifang_fields_read(&fields, NULL, InvalidAttrNumber, InvalidOid, NULL);
	List *distinct = NIL;
	List *result = NIL;

	list_sort(rows, compare_rows);
	bifang_foreach (BifangLease, l, rows)
	{
		if (strcmp(l->origin, bifang_catalog_origin()) != 0 ||
			(distinct != NIL && compare_leases(llast(distinct), l) == 0))
			continue;
		l->serverid = server_of(l);
		distinct = lappend(distinct, l);
	}
	bifang_foreach (BifangLease, l, distinct)
		if (OidIsValid(l->serverid) || !has_server(distinct, l->name))
			result = lappend(result, l);
	return result;
}

bool
bifang_lease_is_own_row(const BifangLease *l)
{
	return strcmp(l->node, bifang_mark_identity()) == 0 && !RecoveryInProgress() &&
		   l->timeline == GetWALInsertionTimeLine();
}

bool
bifang_lease_is_noted_contested(const BifangLease *l)
{
	return l->error != NULL && strcmp(l->error, BIFANG_LEASE_CONTESTED) == 0;
}

void
bifang_lease_update(const BifangLease *l)
{
	bifang_fields_write(&fields, l);
}

void
bifang_lease_store(BifangLease *l)
{
	l->node = bifang_mark_identity();
	l->timeline = GetWALInsertionTimeLine();
	bifang_lease_update(l);
}

void
bifang_lease_delete(const BifangLease *l)
{
	bifang_fields_delete(&fields, l);
}

bool
bifang_leases_lock(bool wait)
{
	const Oid relid = bifang_rows_relid("lease");

	if (!wait)
		return ConditionalLockRelationOid(relid, ShareUpdateExclusiveLock);
	LockRelationOid(relid, ShareUpdateExclusiveLock);
	return true;
}
