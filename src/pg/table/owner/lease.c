/*
 * pg/table/owner/lease.c: which leases this server holds; see lease.h.
 */
#include "pg/table/owner/lease.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "nodes/value.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/timestamp.h"

#include "base/names.h"
#include "iceberg/commit/relocate.h"
#include "iceberg/spec/location.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/show.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/attempt.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/remove.h"
#include "pg/server/settings.h"
#include "pg/server/storage/listing.h"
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

static bool
covers_any(const BifangLease *l, const List *paths)
{
	bifang_foreach (const char, path, paths)
		if (covers(l, path))
			return true;
	return false;
}

/* The twin has this whole disk, so a contest that a row knows of counts for every path. */
bool
bifang_lease_is_contested(const List *paths)
{
	bifang_foreach (const BifangLease, l, bifang_lease_rows())
		if (state_of(l) == BF_LEASE_HELD &&
			(covers_any(l, paths) ? bifang_lease_is_found_contested(l)
								  : bifang_lease_is_noted_contested(l)))
			return true;
	return false;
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

const char *
bifang_lease_problem(const char *place)
{
	bifang_foreach (const BifangLease, l, bifang_lease_rows())
	{
		if (!covers(l, place) || state_of(l) != BF_LEASE_HELD || !OidIsValid(l->serverid))
			continue;
		if (bifang_lease_is_noted_contested(l))
			return BIFANG_LEASE_CONTESTED ", so no file is deleted; stop the copy, and call "
										  "bifang.adopt() on the server that is to stay";
		if (bifang_worker && l->error != NULL)
			return "this server cannot keep the lease of its warehouse; see bifang.leases";
		if (bifang_worker && !bifang_keeper_works())
			return "no process keeps the lease of its warehouse; check max_worker_processes";
	}
	return NULL;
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

	if (!bf_is_uri(warehouse) &&
		(bifang_real_path(warehouse) == NULL || bifang_in_data_directory(warehouse)))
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

static bool
note_catalog(void *arg, const BifangLakeTable *row)
{
	List **catalogs = arg;

	*catalogs = list_append_unique(*catalogs, makeString(pstrdup(row->catalog)));
	return true;
}

List *
bifang_leases_begin_missing(void)
{
	List *catalogs = NIL, *warehouses = NIL;

	bifang_catalog_visit_tables(note_catalog, &catalogs);
	bifang_foreach (String, catalog, catalogs)
	{
		BifangOptions o = {.serverid = bifang_catalog_server(strVal(catalog))};

		if (!OidIsValid(o.serverid))
			continue;
		bifang_server_options_get(o.serverid, &o);
		if (!bifang_lease_exists(o.warehouse) && bifang_catalog_is_adopted())
			bifang_lease_begin(o.warehouse);
		warehouses = lappend(warehouses, pstrdup(o.warehouse));
	}
	return warehouses;
}

/* Copies --------------------------------------------------------------------------------------- */

typedef struct Relocated
{
	const BifangLakeTable *row;
	bool was_empty;
} Relocated;

static void
find_relocation(void *arg)
{
	Relocated *r = arg;
	const BfIceTable *t = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(r->row),
											r->row->metadata_location);
	const char *value = bf_ice_property(t->metadata, BF_ICE_RELOCATED);

	r->was_empty = value != NULL && strcmp(value, BF_ICE_RELOCATED_EMPTY) == 0;
}

bool
bifang_table_reads_original(const BifangLakeTable *row)
{
	Relocated r = {row, false};

	if (bf_location_original_length(bifang_table_directory(row->metadata_location)) == 0)
		return false;
	(void) bifang_attempt(find_relocation, &r);
	return !r.was_empty;
}

/* The view ------------------------------------------------------------------------------------- */

/* A warehouse shows the state of its lease that comes last here. */
static const struct
{
	BfLeaseState state;
	const char *name;
} shown_states[] = {{BF_LEASE_HELD, "held"},
					{BF_LEASE_WAITING, "waiting"},
					{BF_LEASE_COPY, "copy"},
					{BF_LEASE_LOST, "lost"}};

typedef struct Shown
{
	const BifangLease *lease;
	int rank; /* in shown_states */
} Shown;

static int
rank_of(BfLeaseState state)
{
	int rank = 0;

	while (shown_states[rank].state != state)
		rank++;
	return rank;
}

/* A copy of a database holds the only lease that it knows, so its tables must tell what it is. */
static bool
note_copied_table(void *shown, const BifangLakeTable *row)
{
	Shown *s = shown;
	const char *dir = bifang_table_directory(row->metadata_location);

	if (covers(s->lease, dir) && bifang_table_reads_original(row))
		s->rank = rank_of(BF_LEASE_COPY);
	return s->rank == 0;
}

/* A server that has written as a copy has a second lease of the warehouse. */
static Shown
worst_lease(const List *rows, const char *warehouse)
{
	Shown worst = {NULL, -1};

	bifang_foreach (const BifangLease, l, rows)
	{
		const int rank = rank_of(state_of(l));

		if (OidIsValid(l->serverid) && strcmp(l->warehouse, warehouse) == 0 &&
			(worst.lease == NULL || rank > worst.rank ||
			 (rank == worst.rank && l->known.term > worst.lease->known.term)))
			worst = (Shown){l, rank};
	}
	return worst;
}

Datum
bifang_show_leases(PG_FUNCTION_ARGS)
{
	const bool sees_paths = is_member_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES);
	BifangShow r = bifang_show_begin(fcinfo);
	const List *rows = bifang_lease_rows();

	bifang_foreach (const BifangLease, l, rows)
	{
		const char *error = l->error != NULL && superuser() ? l->error : "<insufficient privilege>";
		Shown s = worst_lease(rows, l->warehouse);

		if (s.lease != l)
			continue;
		if (s.rank == 0)
			bifang_catalog_visit_tables(note_copied_table, &s);
		bifang_show_text(&r, sees_paths ? l->warehouse : "(hidden)");
		bifang_show_text(&r, RecoveryInProgress() ? "standby" : shown_states[s.rank].name);
		bifang_show(&r, TimestampTzGetDatum(l->since));
		bifang_show_count(&r, l->known.term);
		bifang_show_or_null(&r, CStringGetTextDatum(error), l->error == NULL);
		bifang_show_end_row(&r);
	}
	return (Datum) 0;
}
