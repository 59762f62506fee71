/*
 * store/internal.h: the functions of outbox.c that only store.c calls.
 */
#ifndef BF_STORE_INTERNAL_H
#define BF_STORE_INTERNAL_H

#include "store/driver.h"
#include "store/outbox.h"

/* The callbacks with which the outbox (the background upload queue) uploads its files. */
typedef struct BfiUploader
{
	/* Starts the upload of a whole file. *running is NULL if the file is durable already. The bytes
	 * live as long as the arena. */
	BfStatus (*send)(BfArena *a, BfStore *store, const char *uri, BfView bytes,
					 BfStoreWriter **running, BfError *err);
	/* Advances an upload that `send` started, without blocking. */
	BfStatus (*step)(BfStoreWriter *w, bool *done, BfError *err);
} BfiUploader;

extern BfStatus bfi_outbox_open(BfArena *a, BfStoreHost *host, BfiUploader uploader, bool holds,
								BfOutbox **out, BfError *err) BF_MUST_CHECK;
/*
 * Copies the bytes into the background upload queue, and starts to upload them as the file `uri`.
 */
extern BfStatus
bfi_outbox_send(BfStore *store, const char *uri, BfView bytes, BfError *err) BF_MUST_CHECK;
/*
 * Opens an in-memory copy of a file in the outbox, to be read through bfi_outbox_driver. *file is
 * NULL if the outbox lacks the file. Any thread may open a file whose upload is not deferred.
 */
extern BfStatus bfi_outbox_open_file(BfArena *a, const BfFileRef *ref, void **file, int64_t *size,
									 BfError *err) BF_MUST_CHECK;
/* Drops the outbox's copy of a file that is being deleted. Call bf_outbox_wait first. */
extern void bfi_outbox_forget(const BfStore *store, const char *uri);

extern const BfStoreDriver bfi_outbox_driver;

#endif
