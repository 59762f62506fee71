/*
 * pg/facade/bytes.c: the size of one of our tables, without a request to a store or a catalog.
 *
 * A lake table has the bytes of its Iceberg files, as its last commit has recorded them, and those
 * of the log's rows that are in no such file yet. Any other table has the bytes that its last
 * ANALYZE found, and so has a lake table whose files' size is unknown.
 *
 * Tools ask for all tables at once, so a damaged one must raise no error. A parallel query could
 * not catch it.
 */
#include "pg/facade/internal.h"

#include "foreign/foreign.h"
#include "utils/snapmgr.h"

#include "manifest/pins.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/tables/sizes.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* Single files have no recorded size, so a pending TRUNCATE or DELETE counts if it took all. */
static int64
file_bytes(const BifangRecordedSize *size, const List *pending)
{
	int64 left = size->data_files;

	bifang_foreach (const BifangChange, c, pending)
		left -= c->kind == BIFANG_CHANGE_TRUNCATE && c->source.file != NULL && !c->copied;
	return size->data_files > 0 && left <= 0 ? 0 : size->bytes;
}

static int64
ledger_bytes(const BifangLedger *l, const BfCoverage *in_files, const List *pending)
{
	int64 gone = bf_rangeset_count(bf_coverage_of(in_files, l->id));

	bifang_foreach (const BifangChange, c, pending)
		if (c->kind == BIFANG_CHANGE_TRUNCATE && c->source.key == l->id)
			gone = Max(gone, c->end_entry);
	return bf_ledger_has_rows(l) ? Max(l->end_entry - gone, 0) * bf_scan_ledger_of(l).entry_bytes
								 : 0;
}

static int64
lake_bytes(const BifangRecordedSize *size, int64 analyzed_bytes)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "coverage", BIFANG_ARENA_MAX_METADATA);
	const List *pending = bifang_changes_pending(size->table_id, GetActiveSnapshot(), false);
	BfCoverage in_files;
	int64 log_bytes = 0;

	BIFANG_CALL(bf_coverage_parse, arena, size->coverage, strlen(size->coverage), &in_files);
	bifang_foreach (
		const BifangLedger, l,
		bifang_catalog_ledgers_from(size->table_id, in_files.whole_below, GetActiveSnapshot()))
		log_bytes += ledger_bytes(l, &in_files, pending);
	/* A table of unknown size must not seem empty. */
	if (size->bytes < 0)
		return Max(Max(analyzed_bytes, log_bytes), 1);
	return file_bytes(size, pending) + log_bytes;
}

/* The options are taken unchecked, because they may contradict each other. */
static int64
table_bytes(Relation rel)
{
	const int64 analyzed_bytes = (int64) (BlockNumber) rel->rd_rel->relpages * BLCKSZ;
	const ForeignTable *table = GetForeignTable(RelationGetRelid(rel));
	BifangRecordedSize size;
	BifangCatalog catalog;
	BifangOptions o;

	bifang_server_options_get(table->serverid, &o);
	bifang_option_take(table->options, BF_ON_TABLE, &o);
	if (!bifang_options_own(&o) || o.ns == NULL || o.table == NULL)
		return analyzed_bytes;
	catalog = bifang_catalog_of(&o);
	if (catalog.standing == BIFANG_CATALOG_OTHERS || catalog.standing == BIFANG_CATALOG_LEFT ||
		!bifang_size_find(catalog.name, o.ns, o.table, GetActiveSnapshot(), &size))
		return 0;
	return lake_bytes(&size, analyzed_bytes);
}

/* Clients divide the size by that of a page, and read no range of a table without pages. */
int64
bifang_facade_bytes(Relation table)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang size");
	const int64 bytes = table_bytes(table);

	bifang_scratch_end(scratch);
	return bytes == 0 ? 0 : Max(bytes, BLCKSZ);
}
