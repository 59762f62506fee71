/*
 * pg/table/uploads.c: see table.h.
 */
#include "pg/table/table.h"

#include "utils/memutils.h"

#include "pg/server/embedded.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/storage/storage.h"
#include "store/outbox.h"

struct BifangUploads
{
	MemoryContext cxt; /* owned: all of it is in there */
	BfOutbox *outbox;
};

BifangUploads *
bifang_uploads_begin(bool holds)
{
	BfStoreHost *host = bifang_store_host();
	MemoryContext cxt;
	BifangUploads *u;

	if (!bifang_enable_background_uploads || atomic_load(&host->outbox) != NULL)
		return NULL;
	cxt = AllocSetContextCreate(CurTransactionContext, "bifang uploads", ALLOCSET_SMALL_SIZES);
	u = MemoryContextAlloc(cxt, sizeof *u);
	u->cxt = cxt;
	BIFANG_CALL(bf_outbox_open, bifang_arena(cxt, "outbox", BIFANG_ARENA_MAX_METADATA), host, holds,
				&u->outbox);
	bifang_marks_remember(cxt);
	return u;
}

void
bifang_uploads_wait(const BifangUploads *u)
{
	if (u != NULL)
		BIFANG_CALL(bf_outbox_wait, u->outbox);
	bifang_embedded_store_changes();
}

void
bifang_uploads_end(BifangUploads *u)
{
	bifang_uploads_wait(u);
	if (u != NULL)
		MemoryContextDelete(u->cxt);
}
