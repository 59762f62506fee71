/*
 * pg/catalog/identity.c: see identity.h.
 */
#include "pg/catalog/identity.h"

#include "access/htup_details.h"
#include "access/table.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/changed.h"
#include "pg/server/embedded.h"
#include "pg/server/lists.h"

typedef struct Row
{
	const char *catalog_id;
	const char *system;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(catalog_id), AT(system)};
static const BifangFields fields = BIFANG_FIELDS("identity", Row, BIFANG_NO_MEMBER, columns);

/* Neither changes behind a backend's back but by another CREATE EXTENSION, which makes another
 * table, or towards "adopted". */
static struct
{
	Oid relid;
	char *catalog_id; /* in TopMemoryContext */
	char *system;
	bool adopted;
} known;

static char *
system_text(void)
{
	return psprintf(UINT64_FORMAT, GetSystemIdentifier());
}

static void
keep(char **where, const char *text)
{
	char *copy = MemoryContextStrdup(TopMemoryContext, text);

	if (*where != NULL)
		pfree(*where);
	*where = copy;
}

static void
read_identity(void)
{
	Oid relid = bifang_rows_relid("identity");
	BifangCursor c;
	Row row;
	bool own;

	if (known.relid == relid && known.adopted)
		return;
	known.relid = InvalidOid;
	bifang_cursor_open(&c, &fields, &(BifangLookup){0});
	if (!bifang_cursor_next(&c, &row))
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("the row of \"bifang.identity\" is missing"),
						errdetail("It identifies the directories that this database owns.")));
	keep(&known.catalog_id, row.catalog_id);
	keep(&known.system, row.system);
	/* What this transaction wrote may never have been. */
	own = bifang_cursor_is_own(&c);
	bifang_cursor_close(&c);
	known.adopted = strcmp(known.system, system_text()) == 0;
	if (!own)
		known.relid = relid;
}

const char *
bifang_catalog_id(void)
{
	read_identity();
	return known.catalog_id;
}

static bool
note_outside_table(void *has_one, const BifangLakeTable *row)
{
	*(bool *) has_one = !bifang_is_embedded(row->metadata_location);
	return !*(bool *) has_one;
}

static bool
has_rows(const char *table)
{
	Relation rel = bifang_rows_open(table, AccessShareLock);
	BifangRows rows = bifang_rows_begin(rel, NULL, SnapshotSelf, 0, NULL);
	const bool has = bifang_rows_next(&rows) != NULL;

	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return has;
}

/* Does the catalog name anything that another cluster may use too? */
static bool
reaches_outside(void)
{
	bool has_table = false;

	if (!bifang_embedded_is_available() || has_rows("lease") || has_rows("schema_mirror"))
		return true;
	bifang_foreach (const BifangLedger, l, bifang_catalog_all_ledgers(NULL))
		if (!l->in_wal && (l->state == BIFANG_LEDGER_OPEN || l->state == BIFANG_LEDGER_CLOSED))
			return true;
	bifang_catalog_visit_tables(note_outside_table, &has_table);
	return has_table;
}

bool
bifang_catalog_is_adopted(void)
{
	read_identity();
	return known.adopted || !reaches_outside();
}

char *
bifang_catalog_former_origin(void)
{
	read_identity();
	return psprintf("%s/%u", known.system, MyDatabaseId);
}

const char *
bifang_catalog_not_adopted_text(void)
{
	read_identity();
	return psprintf("The catalog is of cluster %s, this one is %s, as after pg_upgrade.",
					known.system, system_text());
}

const char *
bifang_catalog_adoption_hint(void)
{
	return psprintf("If the old data directory has a directory \"bifang\", copy it to "
					"\"%s/bifang\". Then call bifang.adopt() in each database.",
					DataDir);
}

/* Returns false if another transaction has changed the row. */
static bool
record_adoption(bool (*lock)(Relation rel, HeapTuple tuple))
{
	const Row row = {.system = system_text()};
	BifangCursor c;
	bool is_locked;

	bifang_cursor_open(&c, &fields, &(BifangLookup){.lock = RowExclusiveLock});
	is_locked = bifang_cursor_next(&c, NULL) && lock(c.rel, c.tuple);
	if (is_locked)
		bifang_cursor_update(&c, &row, &row.system, NULL);
	bifang_cursor_close(&c);
	bifang_changed_note(BIFANG_CHANGED_LIST);
	return is_locked;
}

void
bifang_catalog_check_adopted(void)
{
	if (!bifang_catalog_is_adopted())
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("lake tables of this database belong to another cluster"),
						errdetail("%s", bifang_catalog_not_adopted_text()),
						errhint("%s", bifang_catalog_adoption_hint())));
	if (!known.adopted && !XactReadOnly && !IsInParallelMode())
		(void) record_adoption(bifang_rows_try_lock);
}

void
bifang_catalog_set_adopted(void)
{
	if (!record_adoption(bifang_rows_lock))
		bifang_rows_refuse();
}

uint64
bifang_catalog_adoption_version(void)
{
	BifangCursor c;
	uint64 version;

	bifang_cursor_open(&c, &fields, &(BifangLookup){0});
	version = bifang_cursor_next(&c, NULL) ? HeapTupleHeaderGetRawXmin(c.tuple->t_data) : 0;
	bifang_cursor_close(&c);
	return version;
}
