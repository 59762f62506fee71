/*
 * pg/scan/read/ctid.c: see ctid.h.
 */
#include "pg/scan/read/ctid.h"

#include "utils/hsearch.h"
#include "utils/memutils.h"

#define STRETCH_ROWS 32768

typedef struct StretchKey
{
	int64 source;
	int64 first_row;
} StretchKey;

typedef struct Stretch
{
	StretchKey key;
	const char *file;
	BlockNumber block;
} Stretch;

/* In the transaction's memory. */
static struct
{
	HTAB *by_key;
	List *by_block;
	const Stretch *last;
	MemoryContextCallback at_end;
} stretches;

static void
forget(void *arg)
{
	memset(&stretches, 0, sizeof stretches);
}

static const Stretch *
stretch_of(StretchKey key, const char *file)
{
	MemoryContext old = MemoryContextSwitchTo(TopTransactionContext);
	Stretch *s;

	if (stretches.by_key == NULL)
	{
		HASHCTL ctl = {
			.keysize = sizeof key, .entrysize = sizeof *s, .hcxt = TopTransactionContext};

		stretches.by_key =
			hash_create("bifang ctids", 16, &ctl, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
		stretches.at_end.func = forget;
		MemoryContextRegisterResetCallback(TopTransactionContext, &stretches.at_end);
	}
	s = hash_search(stretches.by_key, &key, HASH_FIND, NULL);
	if (s == NULL)
	{
		Stretch fresh = {key, file == NULL ? NULL : pstrdup(file),
						 (BlockNumber) list_length(stretches.by_block)};

		/* Whichever fails, no half-made entry is found later. */
		stretches.by_block = lappend(stretches.by_block, NULL);
		llast(stretches.by_block) = s = hash_search(stretches.by_key, &key, HASH_ENTER, NULL);
		*s = fresh;
	}
	else if (file != NULL && strcmp(s->file, file) != 0)
		elog(ERROR, "paths of two data files have the same hash");
	MemoryContextSwitchTo(old);
	return s;
}

ItemPointerData
bifang_ctid_of(BifangSource source, int64 row)
{
	StretchKey key = {source.key, row - row % STRETCH_ROWS};
	ItemPointerData ctid;

	Assert(row >= 0 && (source.key < 0) == (source.file != NULL));
	if (stretches.last == NULL || memcmp(&stretches.last->key, &key, sizeof key) != 0)
		stretches.last = stretch_of(key, source.file);
	ItemPointerSet(&ctid, stretches.last->block,
				   (OffsetNumber) (row % STRETCH_ROWS + FirstOffsetNumber));
	return ctid;
}

bool
bifang_ctid_row(ItemPointer ctid, BifangSource *source, int64 *row)
{
	const Stretch *s;

	if (!ItemPointerIsValid(ctid))
		return false;
	Assert(ItemPointerGetBlockNumber(ctid) < (BlockNumber) list_length(stretches.by_block));
	s = list_nth(stretches.by_block, (int) ItemPointerGetBlockNumber(ctid));
	*source = (BifangSource){s->key.source, s->file};
	*row = s->key.first_row + ItemPointerGetOffsetNumber(ctid) - FirstOffsetNumber;
	return true;
}
