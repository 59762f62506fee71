/*
 * pg/server/embedded_rows.c: files as rows of bifang.stored_file; see embedded.h.
 *
 *   path        below the database's directory
 *   stored_at   tells one copy of the file from another
 *   part        counts from 0; an empty file has one empty part
 *   size        of the whole file
 *   bytes       as many as fill a page, so that no value is compressed or needs a TOAST table
 *
 * Readers see the newest committed rows and their own, whatever snapshot they have: a file that an
 * older snapshot names is still there, because garbage removal waits for that snapshot. To a
 * SERIALIZABLE transaction such a scan is no read of data.
 */
#include "pg/server/embedded_internal.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "access/genam.h"
#include "access/heapam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/index.h"
#include "catalog/namespace.h"
#include "catalog/pg_collation.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "base/names.h"
#include "lake/write/file_names.h"
#include "pg/server/cache.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/host_internal.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"

enum
{
	PATH = 1,
	STORED_AT,
	PART,
	SIZE,
	BYTES,
	N_COLUMNS = BYTES
};

/* A row's header, its fixed columns, and the lengths and alignment of the other two. */
#define ROW_OVERHEAD 72
#define FILL_BYTES_MAX ((size_t) 16 << 20)

typedef struct Table
{
	Relation rel;
	Relation index; /* on (path, stored_at, part) */
	LOCKMODE lock;
} Table;

/* ---- the table ---- */

/* Returns InvalidOid if the database lacks the table. */
static Oid
index_id(void)
{
	static uint64 found_at = 0;
	static Oid index = InvalidOid;
	const uint64 version = bifang_cache_version(BIFANG_WATCH_RELATIONS | BIFANG_WATCH_SCHEMAS);

	if (found_at != version)
	{
		const Oid id = get_relname_relid("stored_file_idx", get_namespace_oid("bifang", true));
		const Oid table = OidIsValid(id) ? IndexGetRelation(id, true) : InvalidOid;

		index = OidIsValid(table) && bifang_is_member(RelationRelationId, table) ? id : InvalidOid;
		found_at = version;
	}
	return index;
}

bool
bifang_embedded_is_available(void)
{
	return OidIsValid(index_id());
}

static Table
open_table(LOCKMODE lock)
{
	Relation rel = table_open(IndexGetRelation(index_id(), false), lock);

	return (Table){rel, index_open(index_id(), lock), lock};
}

/* A writer keeps its locks, by which VACUUM FULL and REINDEX know whom to wait for. */
static void
close_table(Table t)
{
	const LOCKMODE released = t.lock == AccessShareLock ? t.lock : NoLock;

	index_close(t.index, released);
	table_close(t.rel, released);
}

/* Returns the column `path` for a path, or NULL if the database's encoding cannot hold it. */
static const char *
key_of(const char *path)
{
	const char *below = path + strlen(bifang_embedded_root());

	return bifang_from_utf8(below[0] == '/' ? below + 1 : below);
}

static SysScanDesc
begin_scan(Table t, StrategyNumber strategy, RegProcedure test, const char *key)
{
	ScanKeyData condition;

	ScanKeyEntryInitialize(&condition, 0, PATH, strategy, InvalidOid, C_COLLATION_OID, test,
						   CStringGetTextDatum(key));
	return systable_beginscan_ordered(t.rel, t.index, SnapshotSelf, 1, &condition);
}

static SysScanDesc
scan_file(Table t, const char *key)
{
	return begin_scan(t, BTEqualStrategyNumber, F_TEXTEQ, key);
}

static HeapTuple
next_row(SysScanDesc scan)
{
	CHECK_FOR_INTERRUPTS();
	return systable_getnext_ordered(scan, ForwardScanDirection);
}

/* ---- names ---- */

/* No reader needs a file that is unfinished, or that tells recovery which commit is durable. */
bool
bifang_embedded_needs_rows(const char *path)
{
	const char *name = bf_path_name(path);

	return bifang_is_embedded(path) && name[bf_name_final_length(name)] == '\0' &&
		   strcmp(name, BF_COMMIT_MARKER_FILE) != 0 &&
		   strcmp(name, BF_NEXT_COMMIT_MARKER_FILE) != 0;
}

/* Returns the path of the first row that passes the test, or NULL. */
static char *
first_path(StrategyNumber strategy, RegProcedure test, const char *key)
{
	char *path = NULL;
	SysScanDesc scan;
	HeapTuple row;
	bool is_null;
	Table t;

	if (key == NULL || !bifang_embedded_is_available())
		return NULL;
	t = open_table(AccessShareLock);
	scan = begin_scan(t, strategy, test, key);
	row = next_row(scan);
	if (row != NULL)
		path = psprintf("%s/%s", bifang_embedded_root(),
						bifang_to_utf8(TextDatumGetCString(
							heap_getattr(row, PATH, RelationGetDescr(t.rel), &is_null))));
	systable_endscan_ordered(scan);
	close_table(t);
	return path;
}

bool
bifang_embedded_is_stored(const char *path)
{
	return first_path(BTEqualStrategyNumber, F_TEXTEQ, key_of(path)) != NULL;
}

char *
bifang_embedded_next_stored(const char *dir, const char *after)
{
	char *path = first_path(BTGreaterStrategyNumber, F_TEXT_GT,
							key_of(after != NULL ? after : psprintf("%s/", dir)));

	return path != NULL && bf_path_is_below(dir, path) ? path : NULL;
}

/* ---- from rows to a file ---- */

typedef struct Copy
{
	BfArena *arena; /* owned; freeing it discards the unfinished file */
	BfPublish *file;
	TimestampTz stored_at;
	int32 n_parts;
} Copy;

/* Returns true once the copy is whole. One whose rows are being deleted never is. */
static bool
add_part(Copy *copy, const char *path, const Datum *values)
{
	const TimestampTz stored_at = DatumGetTimestampTz(values[STORED_AT - 1]);
	const int32 part = DatumGetInt32(values[PART - 1]);
	const bytea *bytes = DatumGetByteaPP(values[BYTES - 1]);

	if (part == 0)
	{
		bifang_arena_free(copy->arena);
		*copy = (Copy){bifang_arena(CurrentMemoryContext, "embedded file", FILL_BYTES_MAX),
					   .stored_at = stored_at};
		BIFANG_CALL(bf_publish_open, copy->arena, NULL, path, BF_STORE_IF_ABSENT, &copy->file);
	}
	if (copy->file == NULL || stored_at != copy->stored_at || part != copy->n_parts)
		return false;
	copy->n_parts++;
	BIFANG_CALL(bf_publish_write, copy->file, VARDATA_ANY(bytes), VARSIZE_ANY_EXHDR(bytes));
	return bf_publish_position(copy->file) == DatumGetInt64(values[SIZE - 1]);
}

/* Returns false if garbage removal has taken the unfinished file for a crashed writer's. */
static bool
try_write_file(const char *path, const char *key)
{
	const Table t = open_table(AccessShareLock);
	SysScanDesc scan = scan_file(t, key);
	BfStatus status = BF_OK;
	bool is_whole = false;
	BfError err = {0};
	Copy copy = {0};
	HeapTuple row;

	while (!is_whole && (row = next_row(scan)) != NULL)
	{
		Datum values[N_COLUMNS];
		bool nulls[N_COLUMNS];

		heap_deform_tuple(row, RelationGetDescr(t.rel), values, nulls);
		is_whole = add_part(&copy, path, values);
		if (is_whole && TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(row->t_data)))
			bifang_remove_on_abort(path, 0);
	}
	systable_endscan_ordered(scan);
	close_table(t);
	if (is_whole)
		status = bf_publish_finish(copy.file, &err);
	if (status != BF_OK && status != BF_ERR_CONFLICT && status != BF_ERR_NOTFOUND)
		bifang_report(&err);
	bifang_arena_free(copy.arena);
	return status != BF_ERR_NOTFOUND;
}

void
bifang_embedded_write_file(const char *path)
{
	const char *key = key_of(path);

	while (key != NULL && bifang_embedded_is_available() && !try_write_file(path, key))
		CHECK_FOR_INTERRUPTS();
}

/* ---- from a file to rows ---- */

/* Logical decoding skips the rows, so a mirror of this database does not read its own files. */
static void
insert_row(Table t, BulkInsertState bulk, IndexInfo *info, Datum *values)
{
	bool nulls[N_COLUMNS] = {0};
	HeapTuple row = heap_form_tuple(RelationGetDescr(t.rel), values, nulls);

	heap_insert(t.rel, row, GetCurrentCommandId(true), HEAP_INSERT_NO_LOGICAL, bulk);
	(void) index_insert(t.index, values, nulls, &row->t_self, t.rel, UNIQUE_CHECK_NO, false, info);
	heap_freetuple(row);
}

static ssize_t
read_some(int fd, void *buf, size_t len, off_t pos)
{
	return pread(fd, buf, len, pos);
}

static void
insert_parts(int fd, int64 size, const char *from, const char *key)
{
	const Table t = open_table(RowExclusiveLock);
	const int64 part_bytes = (int64) (MaxHeapTupleSize - ROW_OVERHEAD - strlen(key));
	BulkInsertState bulk = GetBulkInsertState();
	IndexInfo *info = BuildIndexInfo(t.index);
	bytea *bytes = palloc(VARHDRSZ + (Size) part_bytes);
	Datum values[N_COLUMNS] = {[PATH - 1] = CStringGetTextDatum(key),
							   [STORED_AT - 1] = TimestampTzGetDatum(GetCurrentTimestamp()),
							   [SIZE - 1] = Int64GetDatum(size),
							   [BYTES - 1] = PointerGetDatum(bytes)};

	for (int32 part = 0; part == 0 || part * part_bytes < size; part++)
	{
		const size_t n = (size_t) Min(part_bytes, size - part * part_bytes);

		CHECK_FOR_INTERRUPTS();
		BIFANG_CALL_OF(from, bifang_host_read_with, read_some, fd, part * part_bytes,
					   VARDATA(bytes), n);
		SET_VARSIZE(bytes, VARHDRSZ + n);
		values[PART - 1] = Int32GetDatum(part);
		insert_row(t, bulk, info, values);
	}
	FreeBulkInsertState(bulk);
	close_table(t);
}

bool
bifang_embedded_store_as(const char *from, const char *path)
{
	const char *key = key_of(path);
	BifangScratch scratch;
	struct stat st;
	int fd;

	if (!bifang_embedded_needs_rows(path))
		return true;
	fd = OpenTransientFile(from, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0 && errno == ENOENT)
		return false;
	if (fd < 0 || fstat(fd, &st) != 0)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not open file \"%s\": %m", bifang_shown(from))));
	if (key == NULL)
		ereport(ERROR, (errcode(ERRCODE_UNTRANSLATABLE_CHARACTER),
						errmsg("path \"%s\" has a character that encoding \"%s\" lacks",
							   bifang_shown(path), GetDatabaseEncodingName())));
	scratch = bifang_scratch_begin("bifang stored file");
	bifang_embedded_delete_rows(path);
	insert_parts(fd, st.st_size, from, key);
	bifang_scratch_end(scratch);
	(void) CloseTransientFile(fd);
	return true;
}

/* A row that another transaction is deleting is left to it. If that one rolls back, garbage
 * removal finds the file again. The next command deletes, because this one may have inserted. */
void
bifang_embedded_delete_rows(const char *path)
{
	const char *key = key_of(path);
	SysScanDesc scan;
	HeapTuple row;
	Table t;

	if (!bifang_embedded_is_stored(path))
		return;
	t = open_table(RowExclusiveLock);
	scan = scan_file(t, key);
	while ((row = next_row(scan)) != NULL)
		(void) bifang_heap_delete(t.rel, &row->t_self, GetCurrentCommandId(true) + 1, false);
	systable_endscan_ordered(scan);
	close_table(t);
}
