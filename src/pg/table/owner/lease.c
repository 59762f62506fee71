/*
 * pg/table/owner/lease.c: which leases this server holds; see lease.h.
 */
#include "pg/table/owner/lease.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "nodes/value.h"
#include "utils/builtins.h"
#include "utils/timestamp.h"

#include "base/names.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/show.h"
#include "pg/catalog/store/access.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/remove.h"
#include "pg/server/settings.h"
#include "pg/table/owner/internal.h"

PG_FUNCTION_INFO_V1(bifang_show_leases);

/* The directories of the leases that a store has confirmed. */
static struct
{
	MemoryContext cxt; /* NULL: nothing is remembered */
	List *dirs;
} confirmed;

static BfLeaseState
state_of(const BifangLease *l)
{
	if (bifang_lease_is_own_row(l))
		return l->known.state;
	return bf_lease_is_given_up(&l->known) || !OidIsValid(l->serverid) ? BF_LEASE_COPY
																	   : BF_LEASE_WAITING;
}

/* Names ---------------------------------------------------------------------------------------- */

/* Does this server hold every lease of that name, by its own knowledge? */
static bool
is_usable(const List *rows, const char *name)
{
	bifang_foreach (const BifangLease, l, rows)
		if (strcmp(l->name, name) == 0 && state_of(l) != BF_LEASE_HELD)
			return false;
	return true;
}

/* A node that has lost the lease of its own name adds a number to the name. */
const char *
bifang_lease_name(void)
{
	const List *rows = bifang_lease_rows();
	const char *name = bifang_mark_identity();

	bifang_foreach (const BifangLease, l, rows)
		if (is_usable(rows, l->name))
			return l->name;
	for (int n = 1; !is_usable(rows, name); n++)
		name = psprintf("%s+%d", bifang_mark_identity(), n);
	return name;
}

static bool
is_own_name(const char *name)
{
	return strcmp(pnstrdup(name, strcspn(name, "+")), bifang_mark_identity()) == 0;
}

/* The question --------------------------------------------------------------------------------- */

/* Is the place in the lease's warehouse, which may have become a link? */
static bool
covers(const BifangLease *l, const char *place)
{
	return place == NULL || bf_path_is_within(l->warehouse, place) ||
		   (!bf_is_uri(l->warehouse) && bf_path_is_within(bifang_real_path(l->warehouse), place));
}

/* Returns the lease that decides a place. A place outside of all warehouses, such as an
 * offload_location, goes with the first lease of its name. */
static const BifangLease *
find(const char *name, const char *place)
{
	const BifangLease *found = NULL;

	bifang_foreach (const BifangLease, l, bifang_lease_rows())
		if (strcmp(l->name, name) == 0 && (found == NULL || covers(l, place)))
			found = l;
	return found;
}

static void
forget_confirmed(void *arg)
{
	confirmed.cxt = NULL;
	confirmed.dirs = NIL;
}

void
bifang_leases_remember(MemoryContext cxt)
{
	MemoryContextCallback *end = MemoryContextAllocZero(cxt, sizeof *end);

	end->func = forget_confirmed;
	MemoryContextRegisterResetCallback(cxt, end);
	confirmed.cxt = cxt;
	confirmed.dirs = NIL;
}

static bool
is_confirmed(const BifangLease *l)
{
	const BifangLeaseFiles files = bifang_lease_files(l);
	MemoryContext caller;

	if (list_member(confirmed.dirs, makeString(pstrdup(files.dir))))
		return true;
	if (bifang_lease_has_later_term(&files))
		return false;
	if (confirmed.cxt == NULL)
		return true;
	caller = MemoryContextSwitchTo(confirmed.cxt);
	confirmed.dirs = lappend(confirmed.dirs, makeString(pstrdup(files.dir)));
	MemoryContextSwitchTo(caller);
	return true;
}

bool
bifang_lease_is_held(const char *name, const char *place)
{
	const BifangLease *l = find(name, place);

	if (l == NULL)
		return is_own_name(name);
	return state_of(l) == BF_LEASE_HELD && (!OidIsValid(l->serverid) || is_confirmed(l));
}

/* This server's knowledge ---------------------------------------------------------------------- */

bool
bifang_lease_has_state(const char *place, BfLeaseState state)
{
	bifang_foreach (const BifangLease, l, bifang_lease_rows())
		if (covers(l, place) && state_of(l) == state && (place != NULL || l->error == NULL))
			return true;
	return false;
}

bool
bifang_lease_is_recent(const char *place)
{
	bifang_foreach (const BifangLease, l, bifang_lease_rows())
		if (covers(l, place) && l->known.term > 0 &&
			GetCurrentTimestamp() - l->since < bifang_garbage_grace_s * USECS_PER_SEC)
			return true;
	return false;
}

bool
bifang_lease_exists(const char *place)
{
	bifang_foreach (const BifangLease, l, bifang_lease_rows())
		if (covers(l, place))
			return true;
	return false;
}

bool
bifang_lease_is_known(const char *name)
{
	return find(name, NULL) != NULL;
}

void
bifang_lease_begin(const char *warehouse)
{
	BifangLease fresh = {.origin = bifang_catalog_origin(),
						 .warehouse = warehouse,
						 .holder = bifang_mark_identity(),
						 .known = {BF_LEASE_HELD},
						 .since = GetCurrentTimestamp()};

	if (!OidIsValid(bifang_rows_find("lease")) ||
		(!bf_is_uri(warehouse) &&
		 (bifang_real_path(warehouse) == NULL || bifang_in_data_directory(warehouse))))
		return;
	fresh.name = bifang_lease_name();
	bifang_foreach (const BifangLease, l, bifang_lease_rows())
		if (strcmp(l->name, fresh.name) == 0 && bifang_same_file(l->warehouse, warehouse))
			return;
	fresh.serverid = bifang_server_of_warehouse(warehouse);
	fresh.number = (int64) U64FromFullTransactionId(GetTopFullTransactionId());
	bifang_lease_store(&fresh);
	bifang_changed_note(BIFANG_CHANGED_LEASES);
}

/* The view ------------------------------------------------------------------------------------- */

static const char *
shown_state(const BifangLease *l)
{
	if (RecoveryInProgress())
		return "standby";
	switch (state_of(l))
	{
		case BF_LEASE_HELD: return "held";
		case BF_LEASE_WAITING: return "waiting";
		case BF_LEASE_LOST: return "lost";
		case BF_LEASE_COPY: break;
	}
	return "copy";
}

Datum
bifang_show_leases(PG_FUNCTION_ARGS)
{
	BifangShow r = bifang_show_begin(fcinfo);

	bifang_foreach (const BifangLease, l, bifang_lease_rows())
	{
		const char *error = l->error != NULL && superuser() ? l->error : "<insufficient privilege>";

		if (!OidIsValid(l->serverid))
			continue;
		bifang_show_text(&r, l->warehouse);
		bifang_show_text(&r, shown_state(l));
		bifang_show(&r, TimestampTzGetDatum(l->since));
		bifang_show_count(&r, l->known.term);
		bifang_show_or_null(&r, CStringGetTextDatum(error), l->error == NULL);
		bifang_show_end_row(&r);
	}
	return (Datum) 0;
}
