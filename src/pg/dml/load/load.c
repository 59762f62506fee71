/*
 * pg/dml/load/load.c: large writes that go straight to Parquet. README.md has the design.
 *
 *   taking rows --seal--> files are complete --seal--> recorded --free--> gone
 *                                 ^----- the subtransaction that has sealed it aborts
 *
 * Threads work on a load's memory while the backend does anything else, so that memory belongs to
 * the transaction and not to the statement, and goes only after the threads are joined.
 */
#include "pg/dml/writes.h"

#include "access/xact.h"
#include "foreign/foreign.h"
#include "lib/ilist.h"
#include "utils/memutils.h"

#include "iceberg/commit/load_file.h"
#include "iceberg/spec/shared.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/rows/rows.h"
#include "pg/dml/hooks.h"
#include "pg/dml/keys/load.h"
#include "pg/dml/load/files.h"
#include "pg/server/embedded.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/remove.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/owner.h"
#include "pg/table/owner/witness.h"

/* Each load holds a row group in memory, and a statement may route its rows to many partitions. */
#define OPEN_LOADS_MAX 4

typedef struct Load
{
	BifangLoad load;
	dlist_node node;
	MemoryContext cxt;
	BifangLoadSpec spec; /* points into the statement's memory, which only the backend uses */
	BifangTable table;
	BifangLoadFiles *writing;
	const BfIceNewFile *files; /* NULL while the load takes rows */
	int32 n_files;
	SubTransactionId subid;
	SubTransactionId recorded_in; /* invalid while the load has no ledger */
	bool busy; /* files are being written; if a later call finds it set, an error ended that */
} Load;

static dlist_head loads = DLIST_STATIC_INIT(loads);

/* ---- which tables ---- */

/* Does an option, and not only the default of the setting, ask for rows in WAL? */
static bool
asks_for_wal(const BifangOptions *o)
{
	bifang_foreach_node (DefElem, option,
						 list_concat_copy(GetForeignTable(o->relid)->options,
										  GetForeignServer(o->serverid)->options))
		if (strcmp(option->defname, "log_storage") == 0)
			return o->log_storage == BF_LOG_WAL;
	return false;
}

/* The directory of the table's data files. NULL: its catalog has not created it yet. */
static const char *
location_of(const BfIceTable *t)
{
	return bf_ice_is_local_copy(t->metadata) ? t->location.shared : t->location.found;
}

/* The directory's owner removes the data files that it does not know, and it knows no load of a
 * copy of its database. Another engine's table has no such owner. */
static bool
keeps_loaded_files(const BfIceTable *t)
{
	return bifang_table_is_own(t) ||
		   (bf_ice_property(t->metadata, BIFANG_ORIGIN_PROPERTY) == NULL &&
			bifang_owner_of(t->location.store, t->location.found, t->metadata->uuid) ==
				BIFANG_OWNER_NONE);
}

/* A load's files lie in the table's own directory, also for an outside catalog. WAL has them only
 * if that is embedded. Any other in the data directory is about to move (maintain/gc/embed.h). */
static bool
takes_loads(const BifangTable *t)
{
	const BifangOptions *o = &t->options;
	const char *dir = t->ice->location.found;

	if (o->direct_load == BF_DIRECT_OFF || location_of(t->ice) == NULL)
		return false;
	if (!bifang_is_embedded(dir) &&
		(bifang_in_data_directory(dir) || (o->direct_load != BF_DIRECT_ON && asks_for_wal(o))))
		return false;
	return keeps_loaded_files(t->ice);
}

static int
count_open(void)
{
	dlist_iter it;
	int n = 0;

	dlist_foreach(it, &loads) n += dlist_container(Load, node, it.cur)->files == NULL;
	return n;
}

/* ---- rows ---- */

static MemoryContext
enter(Load *l)
{
	if (l->busy)
		ereport(ERROR, (errcode(ERRCODE_IO_ERROR),
						errmsg("could not write the data files of lake table %s.%s",
							   l->table.row.ns, l->table.row.name),
						errdetail("A function of the statement has caught the original error."),
						errhint("Run the statement again.")));
	l->busy = true;
	return MemoryContextSwitchTo(l->cxt);
}

/* The files must outlive a subtransaction of a function that the statement calls. */
static void
leave(Load *l, MemoryContext caller)
{
	if (GetCurrentSubTransactionId() == l->subid)
		bifang_load_files_watch(l->writing);
	l->busy = false;
	MemoryContextSwitchTo(caller);
}

static void
put(BifangLoad *load, const BfBatch *batch)
{
	Load *l = (Load *) load;
	MemoryContext caller = enter(l);

	Assert(l->files == NULL);
	bifang_load_files_put(l->writing, batch);
	load->n_rows += bf_batch_n(batch);
	leave(l, caller);
}

/* ---- the ledger ---- */

static void
record(Load *l)
{
	const BfIceTable *t = l->table.ice;
	BfArena *a = bifang_arena(CurrentMemoryContext, "load file", BIFANG_ARENA_MAX_METADATA);
	const BifangLedger *ledger;
	int64 rows = 0;
	int64 bytes = 0;

	for (int32 i = 0; i < l->n_files; i++)
	{
		rows += l->files[i].record_count;
		bytes += l->files[i].file_size;
	}
	ledger = bifang_ledger_of_load(&l->spec.to->target, bifang_table_offload_dir(t), rows, bytes,
								   l->spec.cid);
	bifang_witness_doubt(t->location.store, ledger->offload_path);
	bifang_remove_on_abort(ledger->offload_path, 0);
	BIFANG_CALL(bf_ice_loaded_write, a, t, ledger->offload_path, l->files, l->n_files,
				bifang_host()->now_us(bifang_host()) / 1000);
	bifang_arena_free(a);
	l->load.ledger_id = ledger->id;
	if (l->spec.keys != BIFANG_KEYS_NONE)
		bifang_keys_load(&l->spec, ledger);
}

static void
complete(BifangLoad *load)
{
	Load *l = (Load *) load;
	MemoryContext caller = enter(l);

	if (l->files == NULL)
		l->files = bifang_load_files_end(l->writing, &l->n_files, &load->order);
	leave(l, caller);
}

/* Checking the keys reads the table's ledgers, which comes here again. */
static void
seal(BifangLoad *load)
{
	Load *l = (Load *) load;
	MemoryContext caller = CurrentMemoryContext;

	complete(load);
	if (l->recorded_in != InvalidSubTransactionId || l->n_files == 0)
		return;
	l->recorded_in = GetCurrentSubTransactionId();
	MemoryContextSwitchTo(AllocSetContextCreate(l->cxt, "bifang seal", ALLOCSET_DEFAULT_SIZES));
	record(l);
	MemoryContextDelete(MemoryContextSwitchTo(caller));
}

/* ---- its life ---- */

/* Runs during an abort too, and so raises nothing. */
static void
free_load(BifangLoad *load)
{
	Load *l = (Load *) load;

	dlist_delete(&l->node);
	MemoryContextDelete(l->cxt);
}

/* A file that cannot be removed stays as garbage. */
static void
discard(BifangLoad *load)
{
	const Load *l = (const Load *) load;

	for (int32 i = 0; l->recorded_in == InvalidSubTransactionId && i < l->n_files; i++)
		if (!bf_is_uri(l->files[i].path) &&
			bifang_remove(l->files[i].path, BIFANG_REMOVE_FILE, NULL, NULL, &(BifangRemoved){0},
						  &(BfError){0}) != BF_OK)
			break;
	free_load(load);
}

BifangLoad *
bifang_load_new(const BifangLoadSpec *spec)
{
	const BifangTable *t = &spec->to->table;
	MemoryContext cxt;
	MemoryContext caller;
	Load *l;

	if (!takes_loads(t) || count_open() >= OPEN_LOADS_MAX)
		return NULL;
	cxt = AllocSetContextCreate(TopTransactionContext, "bifang load", ALLOCSET_DEFAULT_SIZES);
	caller = MemoryContextSwitchTo(cxt);
	l = BIFANG_NEW(Load, .cxt = cxt, .spec = *spec, .table = *t,
				   .subid = GetCurrentSubTransactionId());
	l->table.ice = bifang_lake_table(cxt, t->ice->location.store, t->ice->metadata_path);
	l->writing = bifang_load_files_new(&l->table, spec->wants_order);
	l->load = (BifangLoad){put, complete, seal, discard};
	MemoryContextSwitchTo(caller);
	if (l->writing == NULL)
	{
		MemoryContextDelete(cxt);
		return NULL;
	}
	dlist_push_tail(&loads, &l->node);
	/* Garbage waits for transactions that had their id when it was found. */
	(void) GetTopTransactionId();
	bifang_lock_staging(t->row.id);
	return &l->load;
}

void
bifang_loads_free(void)
{
	dlist_mutable_iter it;

	dlist_foreach_modify(it, &loads) free_load(&dlist_container(Load, node, it.cur)->load);
}

void
bifang_loads_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort)
{
	dlist_mutable_iter it;

	dlist_foreach_modify(it, &loads)
	{
		Load *l = dlist_container(Load, node, it.cur);

		if (l->recorded_in == subid)
			l->recorded_in = abort ? InvalidSubTransactionId : parent;
		if (l->subid == subid && abort)
			free_load(&l->load);
		else if (l->subid == subid)
			l->subid = parent;
	}
}
