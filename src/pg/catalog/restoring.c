/*
 * pg/catalog/restoring.c: see restoring.h.
 */
#include "pg/catalog/restoring.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "storage/lock.h"
#include "utils/inval.h"
#include "utils/memutils.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/lists.h"

#define LOCK_RESTORE 0xBF40 /* with a loader's number, or with 0 for taking turns */
#define PID_BITS 22

#define AT(member) BIFANG_MEMBER(BifangRestoring, member)
static const Size columns[] = {AT(relid),		  AT(state),   AT(table_id),
							   AT(takes_catalog), AT(creator), AT(loader)};
static const BifangFields fields =
	BIFANG_FIELDS("restoring_table", BifangRestoring, offsetof(BifangRestoring, row), columns);

static bool is_loading; /* this session has loaded a catalog, and has not set its sequences */

static LOCKTAG
tag_of(int64 number)
{
	LOCKTAG tag;

	SET_LOCKTAG_ADVISORY(tag, MyDatabaseId, (uint32) (number >> 32), (uint32) number, LOCK_RESTORE);
	return tag;
}

int64
bifang_restoring_session(void)
{
	return ((int64) MyStartTime << PID_BITS) + MyProcPid;
}

static bool
lasts(const BifangRestoring *r)
{
	const LOCKTAG tag = tag_of(r->loader);

	if (r->state == BIFANG_RESTORING_UNLOADED)
		return false;
	if (r->loader == bifang_restoring_session())
		return is_loading;
	return r->loader == 0 || LockWaiterCount(&tag) > 0;
}

static List *
read_rows(const BifangLookup *lookup)
{
	List *rows = bifang_fields_list(&fields, lookup);

	bifang_foreach (BifangRestoring, r, rows)
	{
		const char state = (char) pg_ascii_tolower((unsigned char) r->state);

		r->has_rows = state != r->state;
		r->state = state;
	}
	return rows;
}

/* Also returns a row whose state has ended. */
static BifangRestoring *
row_of(Oid relid)
{
	const List *rows = read_rows(&(BifangLookup){"restoring_table_pkey", {BIFANG_IS_OID(relid)}});

	return rows != NIL ? linitial(rows) : NULL;
}

BifangRestoring *
bifang_restoring_find(Oid relid)
{
	BifangRestoring *r = row_of(relid);

	return r != NULL && lasts(r) ? r : NULL;
}

const char *
bifang_restoring_hint(Oid relid)
{
	if (IsInParallelMode() || bifang_restoring_find(relid) == NULL)
		return NULL;
	return "Restore the dump's data, or call bifang.create_missing_tables() for empty tables.";
}

List *
bifang_restoring_all(void)
{
	const List *rows = read_rows(&(BifangLookup){0});
	List *all = NIL;

	bifang_foreach (BifangRestoring, r, rows)
		if (lasts(r))
			all = lappend(all, r);
	return all;
}

const BifangRestoring *
bifang_restoring_unloaded(Oid relid)
{
	const BifangRestoring *r = row_of(relid);

	if (r == NULL || lasts(r))
		return NULL;
	return r->state == BIFANG_RESTORING_UNLOADED || r->state == BIFANG_RESTORING_AWAITING ? r
																						  : NULL;
}

bool
bifang_restoring_loads(const BifangRestoring *r)
{
	return r->state == BIFANG_RESTORING_DEFINED || r->state == BIFANG_RESTORING_LOADING ||
		   r->state == BIFANG_RESTORING_TWIN;
}

bool
bifang_restoring_made(int64 table_id)
{
	List *all = bifang_restoring_all();
	bool made = false;

	bifang_foreach (const BifangRestoring, r, all)
		made |= bifang_restoring_loads(r) && r->takes_catalog && r->table_id == table_id;
	list_free_deep(all);
	return made;
}

void
bifang_restoring_write(const BifangRestoring *r)
{
	BifangRestoring stored = *r;

	if (r->has_rows)
		stored.state = (char) pg_ascii_toupper((unsigned char) r->state);
	bifang_fields_write(&fields, &stored);
}

bool
bifang_restoring_end(Oid relid)
{
	BifangRestoring *r = row_of(relid);

	if (r == NULL || !bifang_fields_take(&fields, r, false))
		return false;
	CommandCounterIncrement();
	return true;
}

int64
bifang_restoring_begin_data(void)
{
	const LOCKTAG tag = tag_of(bifang_restoring_session());

	(void) LockAcquire(&tag, ShareLock, true, false);
	is_loading = true;
	return bifang_restoring_session();
}

static void
end_data_of(BifangRestoring r)
{
	if (!bifang_restoring_end(r.relid) || r.state != BIFANG_RESTORING_AWAITING)
		return;
	r.state = BIFANG_RESTORING_UNLOADED;
	ItemPointerSetInvalid(&r.row);
	bifang_restoring_write(&r);
}

/* A loader that has also created the tables has no other jobs beside it. */
void
bifang_restoring_end_data(void)
{
	bifang_foreach (const BifangRestoring, r, is_loading ? bifang_restoring_all() : NIL)
		if (r->loader == bifang_restoring_session() && r->creator == r->loader)
			end_data_of(*r);
	is_loading = false;
}

void
bifang_restoring_lock(void)
{
	const LOCKTAG tag = tag_of(0);

	(void) LockAcquire(&tag, ExclusiveLock, false, false);
	AcceptInvalidationMessages();
}

void
bifang_restoring_unlock(void)
{
	const LOCKTAG tag = tag_of(0);

	(void) LockRelease(&tag, ExclusiveLock, false);
}
