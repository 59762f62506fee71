/*
 * pg/scan/read/stored_rows.c: see stored_rows.h.
 */
#include "pg/scan/read/stored_rows.h"

#include "catalog/pg_authid.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/snapmgr.h"

#include "base/sort.h"
#include "read/readers/ledger_reader.h"
#include "log/offload/gone.h"
#include "pg/catalog/store/access.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "scan/ledger_entries.h"
#include "lake/write/file_names.h"

/* Metadata comes from outside and may name any file of the machine. An owner who may read all
 * files could read it anyway. For other owners, only files in the table's directory are opened. */
static void
check_path(Oid relid, const BfLocation *location, const char *path)
{
	Oid owner;

	/* A URI outside the table was resolved only because the server allows it. */
	if (bf_is_uri(path) || bf_location_inside(location, path))
		return;
	owner = bifang_relation_owner(relid);
	if (has_privs_of_role(owner, ROLE_PG_READ_SERVER_FILES))
		return;
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("\"%s\" is outside of the table's directory \"%s\"", path, location->found),
			 errdetail("Role \"%s\" does not have the privileges of role \"%s\".",
					   GetUserNameFromId(owner, false),
					   GetUserNameFromId(ROLE_PG_READ_SERVER_FILES, false))));
}

void
bifang_check_file_access(Oid relid, const BfIceTable *t, const BfIceDataFile *f)
{
	check_path(relid, &t->location, f->path);
	for (int32 i = 0; i < bf_ice_n_deletes(f); i++)
		check_path(relid, &t->location, bf_ice_delete(f, i)->path);
}

/* ---- ledgers ---- */

BfRangeSet
bifang_ledger_entries(BfArena *a, const BifangLedger *l, const BfRangeSet *except)
{
	const BfRangeSet lost = bifang_ledger_lost(a, l);

	return BIFANG_RESULT(BfRangeSet, bf_entries_left, a, l->end_entry, &lost, except);
}

BfCoverage
bifang_ledgers_entries(BfArena *a, const List *ledgers)
{
	BfCoverage entries = {.n = list_length(ledgers)};

	entries.items = palloc(sizeof *entries.items * (Size) entries.n);
	for (int i = 0; i < entries.n; i++)
	{
		const BifangLedger *l = list_nth(ledgers, i);

		entries.items[i] = (struct BfCoverageItem){l->id, bifang_ledger_entries(a, l, NULL)};
	}
	return entries;
}

BfStatus
bifang_load_file_read(BfArena *a, Oid relid, const BfIceTable *t, const char *path,
					  BfIceLoaded **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	BF_TRY(bf_ice_loaded_read(a, t, bf_ice_file(t, path, 0), *out, err));
	for (int32 i = 0; OidIsValid(relid) && i < (*out)->n_files; i++)
		bifang_check_file_access(relid, t, &(BfIceDataFile){.path = (*out)->files[i].is.path});
	return BF_OK;
}

BfStatus
bifang_ledger_rows(BfArena *a, Oid relid, const BfIceTable *t, const BifangLedger *l, Snapshot snap,
				   const BfRangeSet *entries, const BfProjection *columns, BfReader **out,
				   BfError *err)
{
	BfIceLoaded *load;

	if (!bf_ledger_is_load(l))
		return bf_exec_ledger_reader(a, bf_ledger_place(l), bf_ledger_file(t->location.store, l),
									 bifang_ledger_tail(l, snap), entries, columns, NULL, out, err);
	BF_TRY(bifang_load_file_read(a, relid, t, l->offload_path, &load, err));
	return bf_scan_loaded(a, t, load, entries, columns, NULL, out, err);
}

/* ---- damage ---- */

void
bifang_load_gone(BfArena *a, Oid relid, const BfIceTable *t, const BifangLedger *l,
				 const BfRangeSet *entries, BfGoneList *out)
{
	BfIceLoaded *load;
	BfError err = {0};

	*out = (BfGoneList){0};
	if (entries->n == 0)
		return;
	if (bifang_load_file_read(a, relid, t, l->offload_path, &load, &err) != BF_OK)
		load = NULL;
	/* Without a load, the call reads the failure from `err`. BIFANG_CALL would clear it. */
	BIFANG_CHECK(
		bf_scan_loaded_damage(a, t, load, l->offload_path, l->end_entry, entries, out, &err), &err);
}

/* ---- garbage ---- */

static BfStatus
add_paths(const BfIceTable *t, const char *load_file, bool may_be_gone, List **paths, BfError *err)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "load file", BIFANG_ARENA_MAX_METADATA);
	BfIceLoaded *load;
	BfStatus status = bifang_load_file_read(a, InvalidOid, t, load_file, &load, err);

	CHECK_FOR_INTERRUPTS();
	for (int32 i = 0; status == BF_OK && i < load->n_files; i++)
		*paths = lappend(*paths, pstrdup(load->files[i].is.path));
	bifang_arena_free(a);
	if (!may_be_gone || (status != BF_ERR_NOTFOUND && status != BF_ERR_CORRUPT))
		return status;
	bf_error_clear(err);
	return BF_OK;
}

static bool
has_ledger(const List *ledgers, int64 id)
{
	int at;

	BF_SEARCH(int, at, list_length(ledgers), i, ((BifangLedger *) list_nth(ledgers, i))->id < id);
	return at < list_length(ledgers) && ((BifangLedger *) list_nth(ledgers, at))->id == id;
}

/* A load that has not committed writes its load file after its row, and an abort removes the file.
 * Until the commit, its lock keeps the data files. */
BfStatus
bifang_loaded_paths(int64 table_id, const BfIceTable *t, const List *others, List **paths,
					BfError *err)
{
	const List *committed = bifang_catalog_ledgers(table_id, SnapshotSelf);

	*paths = NIL;
	bifang_foreach (const BifangLedger, l, bifang_catalog_there_or_coming(table_id))
	{
		/* bifang.repair() has given up the rows of a load file that is gone. */
		if (bf_ledger_is_load(l))
			BF_TRY(add_paths(t, l->offload_path, l->lost != NULL || !has_ledger(committed, l->id),
							 paths, err));
	}
	bifang_foreach (const char, other, others)
		BF_TRY(add_paths(t, other, true, paths, err));
	return BF_OK;
}
