/*
 * store/outbox.h: a queue that uploads new files in the background.
 *
 * While a process has an outbox open, a small file of BF_STORE_UNIQUE is uploaded in the
 * background, and bf_store_finish returns before it is durable. An outbox opened with `holds` also
 * accepts drafts: files whose upload is deferred, because a later step may make them unnecessary.
 *
 *   draft   --bf_outbox_sweep-->  gone
 *     |  bf_outbox_wait, or the drafts have become too large
 *     v
 *   running --> durable --> forgotten, when the room is needed
 *
 * Until it is forgotten, a file is read from memory. Except for reads, every other use of a store
 * calls bf_outbox_wait first. So the delay is invisible within this process.
 *
 * Drafts are uploaded together and in order, so an uploaded file never refers to a draft. After one
 * failure, every call fails with that error, because a file is missing.
 */
#ifndef BF_STORE_OUTBOX_H
#define BF_STORE_OUTBOX_H

#include "store/store.h"

/* The largest file that is uploaded in the background. Larger files are uploaded in parts, which
 * their writer waits for. */
#define BF_OUTBOX_FILE_BYTES_MAX ((size_t) 8 << 20)

/* The in-memory form of a file whose upload is deferred. `render` serializes it only if the bytes
 * are needed. */
typedef struct BfDraft
{
	void *object;
	int64_t bytes; /* serialized size; an estimate until the draft is rendered */
	BfStatus (*render)(BfArena *a, const void *object, BfView *out, BfError *err);
	BfCleanup release;
} BfDraft;

/*
 * Opens the process's background upload queue; none may be open yet. With `holds`, it accepts
 * drafts (deferred uploads). Freeing the arena closes it without waiting, and drops the files that
 * are not durable yet. The files' stores must live as long as the arena.
 */
extern BfStatus bf_outbox_open(BfArena *a, BfStoreHost *host, bool holds, BfOutbox **out,
							   BfError *err) BF_MUST_CHECK;
/* Uploads all files of the outbox and waits until they are durable. `o` may be NULL. */
extern BfStatus bf_outbox_wait(BfOutbox *o, BfError *err) BF_MUST_CHECK;

/* Returns the process's background upload queue, or NULL if there is none or `store` is NULL. */
static inline BfOutbox *
bf_outbox_of(const BfStore *store)
{
	return store != NULL && store->host != NULL ? atomic_load(&store->host->outbox) : NULL;
}

/* True if an outbox is open and accepts drafts (deferred uploads). */
extern bool bf_outbox_holds(const BfStore *store);
/* Adds a copy of the bytes as a draft, whose upload is deferred. Requires bf_outbox_holds. */
extern BfStatus
bf_outbox_hold_bytes(BfStore *store, const char *uri, BfView bytes, BfError *err) BF_MUST_CHECK;
/*
 * Adds an unserialized file as a draft, whose upload is deferred. It is uploaded only after all
 * earlier files are durable, since readers may find it by listing. The outbox owns draft.object,
 * even on failure. Requires bf_outbox_holds.
 */
extern BfStatus
bf_outbox_hold(BfStore *store, const char *uri, BfDraft draft, BfError *err) BF_MUST_CHECK;
/* True if the file's upload is deferred and has not started. */
extern bool bf_outbox_is_held(const BfStore *store, const char *uri);
/*
 * Returns the in-memory form of a file that was added unserialized (bf_outbox_hold), or NULL. The
 * result is valid until another file is added to the outbox.
 */
extern const BfDraft *bf_outbox_draft(const BfStore *store, const char *uri);

/* Marks a deferred upload as still needed, so that the next bf_outbox_sweep does not discard it. */
extern void bf_outbox_keep(const BfStore *store, const char *uri);
/*
 * Discards the deferred uploads whose URIs begin with the prefix, unless bf_outbox_keep marked
 * them. Clears all marks.
 */
extern void bf_outbox_sweep(const BfStore *store, const char *prefix);

#endif
