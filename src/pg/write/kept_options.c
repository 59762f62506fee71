/*
 * pg/write/kept_options.c: see kept_options.h.
 */
#include "pg/write/kept_options.h"

#include "miscadmin.h"
#include "utils/inval.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#include "pg/server/settings.h"

/* With a memory context of its own. */
typedef struct Kept
{
	BifangKeptOptions options;
	const char *log_storage; /* the setting, when they were read */
	uint64 changes;			 /* before that */
	int holds;
} Kept;

static Kept *last = NULL;
static uint64 changes = 0; /* of any server, foreign table or column; 0 = nobody tells yet */

static void
count_change(Datum arg, int cache, uint32 hash)
{
	changes++;
}

static void
let_go(void *arg)
{
	Kept *k = arg;

	Assert(k->holds > 0);
	if (--k->holds == 0)
		MemoryContextDelete(GetMemoryChunkContext(k));
}

static void
read_anew(Relation rel)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang options", ALLOCSET_SMALL_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	TupleDesc desc = RelationGetDescr(rel);
	Kept *k = palloc(sizeof *k);

	*k = (Kept){.log_storage = pstrdup(bifang_log_storage), .changes = changes, .holds = 1};
	bifang_options_get(RelationGetRelid(rel), &k->options.table);
	k->options.columns = palloc0(sizeof *k->options.columns * (Size) desc->natts);
	for (int i = 0; i < desc->natts; i++)
		if (!TupleDescAttr(desc, i)->attisdropped)
			bifang_column_options_get(RelationGetRelid(rel), (AttrNumber) (i + 1),
									  &k->options.columns[i]);
	MemoryContextSwitchTo(old);
	MemoryContextSetParent(cxt, TopMemoryContext);
	if (last != NULL)
		let_go(last);
	last = k;
}

const BifangKeptOptions *
bifang_kept_options(Relation rel)
{
	MemoryContextCallback *callback = palloc(sizeof *callback);

	if (changes == 0)
	{
		CacheRegisterSyscacheCallback(FOREIGNSERVEROID, count_change, (Datum) 0);
		CacheRegisterSyscacheCallback(FOREIGNTABLEREL, count_change, (Datum) 0);
		CacheRegisterSyscacheCallback(ATTNUM, count_change, (Datum) 0);
		changes++;
	}
	if (last == NULL || last->changes != changes ||
		last->options.table.relid != RelationGetRelid(rel) ||
		last->options.table.userid != GetUserId() ||
		strcmp(last->log_storage, bifang_log_storage) != 0)
		read_anew(rel);
	*callback = (MemoryContextCallback){.func = let_go, .arg = last};
	MemoryContextRegisterResetCallback(CurrentMemoryContext, callback);
	last->holds++;
	return &last->options;
}
