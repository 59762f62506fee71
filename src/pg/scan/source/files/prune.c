/*
 * pg/scan/source/files/prune.c: ruling out files by the keys of their directories.
 *
 * The conditions are translated with each column in the type that a key would have. A key then is
 * the lower and the upper bound of its column in all files below the directory.
 *
 * Where a file's own column takes precedence over the key (read/format/hive.h), the key bounds
 * nothing. One file is opened to see whether the files have such a column, a matching file if there
 * is one.
 */
#include "pg/scan/source/files/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "read/format/hive_prune.h"
#include "pg/scan/read/unit.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

typedef struct Pruner
{
	const BifangScan *scan;
	BifangFilesWork *work;
	const BfPred *pred; /* its fields are positions in the scan's list of columns */
	bool *in_files;		/* by column: the files have it themselves */
	bool assumed;		/* a key was used that a file's column would override */

	/* The directory that is being tested. */
	MemoryContext cxt;
	BfArena *arena;
	BfHiveKeys keys;
} Pruner;

static bool
may_be_key(const BifangColumn *c)
{
	return c != NULL && c->kind == BIFANG_FROM_NAME && c->occurrence == 1;
}

static bool
column_of(void *arg, AttrNumber attnum, BifangPushColumn *out)
{
	const BifangScan *s = ((const Pruner *) arg)->scan;
	const BifangColumn *c = bifang_scan_column(s, attnum);

	if (!may_be_key(c))
		return false;
	*out = bifang_scan_push_policy(s, c);
	out->field = (int32) (c - s->cols.list);
	out->type = bifang_hive_type(c->typid, c->typmod);
	return true;
}

/* An invalid value rules out nothing, so that the scan reports it. */
static bool
stats_of(void *arg, int32_t field, BfColumnStats *stats)
{
	Pruner *p = arg;
	const BifangFileColumn c = bifang_files_column_of(p->scan, &p->scan->cols.list[field]);
	const BfHiveKey *key = bf_hive_find(p->keys, c.is.name);
	BfValue value;

	if (key == NULL || (!key->wins && p->in_files[field]) ||
		!bifang_hive_value(p->arena, key, &c, &p->scan->options, &value) ||
		!bf_hive_key_stats(key, &value, stats))
		return false;
	p->assumed |= !key->wins;
	return true;
}

static bool
directory_may_match(Pruner *p, const char *path)
{
	MemoryContext old = MemoryContextSwitchTo(p->cxt);
	bool may;

	CHECK_FOR_INTERRUPTS();
	BIFANG_CALL(bf_hive_keys, p->arena, &p->work->set.layout, path, &p->keys);
	may = p->keys.n == 0 || bf_pred_may_match(p->pred, stats_of, p);
	MemoryContextSwitchTo(old);
	MemoryContextReset(p->cxt);
	bf_arena_reset(p->arena);
	return may;
}

/* Returns whether a file is ruled out. */
static bool
prune_files(Pruner *p)
{
	const BfScanPins *pins = p->scan->work->pins;
	bool *pruned = p->work->pruned;
	bool any = false;

	for (int32 i = 0; i < pins->n_sources; i++)
	{
		const char *path = pins->sources[i].path;

		pruned[i] = i > 0 && bf_path_same_directory(pins->sources[i - 1].path, path)
						? pruned[i - 1]
						: !directory_may_match(p, path);
		any |= pruned[i];
	}
	return any;
}

/* Returns false if the file cannot be opened. */
static bool
look_at_file(Pruner *p, const BfScanSource *source)
{
	const BifangScanColumns *cols = &p->scan->cols;
	BfError err = {0};
	BfOpenFile *file;

	if (bifang_unit_open(p->scan->work, p->arena, &(BfScanUnit){.source = source}, NULL, &file,
						 &err) != BF_OK)
		return false;
	for (int32 i = 0; i < cols->n; i++)
		if (p->in_files[i])
		{
			const BifangFileColumn c = bifang_files_column_of(p->scan, &cols->list[i]);

			BIFANG_CHECK(
				file->format->column(p->arena, file, &c.is, &(BfField){0}, &p->in_files[i], &err),
				&err);
		}
	return true;
}

/* Returns false if none of the pruned files, or none of the others, can be opened. */
static bool
look_at_one(Pruner *p, bool pruned)
{
	const BfScanPins *pins = p->scan->work->pins;
	bool opened = false;

	for (int32 i = 0; !opened && i < pins->n_sources; i++)
	{
		CHECK_FOR_INTERRUPTS();
		if (p->work->pruned[i] != pruned)
			continue;
		opened = look_at_file(p, &pins->sources[i]);
		bf_arena_reset(p->arena);
	}
	return opened;
}

static void
find_columns_in_files(Pruner *p)
{
	for (int32 i = 0; i < p->scan->cols.n; i++)
		p->in_files[i] = may_be_key(&p->scan->cols.list[i]);
	if (!look_at_one(p, false))
		(void) look_at_one(p, true);
}

void
bifang_files_prune(BifangScan *s)
{
	Pruner p = {.scan = s, .work = bifang_files_work(s->work)};
	BifangScratch scratch;

	memset(p.work->pruned, 0, (size_t) s->work->pins->n_sources * sizeof *p.work->pruned);
	if (s->pred.push == NULL || (s->pred.prune & BF_PRUNE_PARTITION) == 0 ||
		!bf_scan_pins_have_keys(s->work->pins))
		return;
	scratch = bifang_scratch_begin_small("bifang pruning");
	p.cxt = AllocSetContextCreate(scratch.cxt, "bifang directory", ALLOCSET_DEFAULT_SIZES);
	p.arena = bifang_arena(scratch.cxt, "directory keys", BIFANG_ARENA_MAX_METADATA);
	p.in_files = palloc0((Size) s->cols.n * sizeof *p.in_files);
	p.pred = bifang_pushdown_pred(s->pred.push, s->pred.arena, column_of, &p);
	if (p.pred != NULL && prune_files(&p) && p.assumed)
	{
		find_columns_in_files(&p);
		(void) prune_files(&p);
	}
	bifang_scratch_end(scratch);
}
