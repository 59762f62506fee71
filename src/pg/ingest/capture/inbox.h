/*
 * pg/ingest/capture/inbox.h: per-table queues of decoded changes (mirror/inbox.h) that spill to a
 * temporary file.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_INBOX_H
#define BIFANG_PG_INGEST_CAPTURE_INBOX_H

#include "postgres.h"

#include "lib/stringinfo.h"

typedef struct BifangInbox BifangInbox;
typedef void (*BifangChunkFn)(void *arg, const char *data, int length);

/* Creates empty queues for decoded changes, which live as long as the current memory context. */
extern BifangInbox *bifang_inbox_new(void);
/*
 * Queues a message of mirror/pgoutput.h. A Relation message applies to its table's later changes.
 */
extern void bifang_inbox_put(BifangInbox *in, TransactionId xid, const char *message, int length);
extern int64 bifang_inbox_bytes(const BifangInbox *in);
extern bool bifang_inbox_has(BifangInbox *in, Oid leaf);
extern void bifang_inbox_visit(BifangInbox *in, Oid leaf, BifangChunkFn visit, void *arg);
/* Discards all queued changes, and the temporary file. */
extern void bifang_inbox_clear(BifangInbox *in);

/* Copies the chunk's message at *offset, and advances *offset. Returns false at the chunk's end. */
extern bool bifang_chunk_next(const char *data, int length, int *offset, TransactionId *xid,
							  StringInfo message);

#endif
