/*
 * mirror/inbox.h: changes that were read from a source and are not applied yet.
 *
 * Nothing may be written to the database while WAL is decoded, and one table's failure must not
 * undo the others. So the messages of pgoutput.h are sorted into a queue for each table.
 *
 * A queue is a series of chunks, and a chunk is a series of { length:4 xid:4 message }, in the
 * machine's byte order. A queue begins with the layout of its changes, so it can be stored and read
 * by itself. Beyond `memory_bytes`, full chunks go to a file, which the caller writes and reads.
 */
#ifndef BF_MIRROR_INBOX_H
#define BF_MIRROR_INBOX_H

#include "base/bytes.h"

typedef struct BfInbox BfInbox;

typedef struct BfInboxChunk
{
	BfView bytes; /* the chunk's data; the pointer is NULL if the chunk was spilled to the file */
	int64_t position; /* the offset of a spilled chunk in the file */
} BfInboxChunk;

extern BfStatus
bf_inbox_new(BfArena *a, int64_t memory_bytes, BfInbox **out, BfError *err) BF_MUST_CHECK;
/*
 * Adds a message to its table's queue. A Relation ('R') message applies to all later changes of its
 * table. If spill->bytes is not empty, the caller must write those bytes to the spill file. They
 * stay valid until the inbox is changed again.
 */
extern BfStatus bf_inbox_put(BfInbox *in, uint32_t xid, BfView message, BfInboxChunk *spill,
							 BfError *err) BF_MUST_CHECK;
/* The size of all messages in the queues. */
extern int64_t bf_inbox_bytes(const BfInbox *in);
/* Gets a chunk of the table's queue by its number, from 0. Returns false past the last chunk. */
extern bool bf_inbox_chunk(const BfInbox *in, uint32_t relid, size_t number, BfInboxChunk *out);
/* Empties the queues. Later chunks overwrite the spill file from its start. */
extern void bf_inbox_clear(BfInbox *in);

/* Takes the first message off *chunk. At the chunk's end, message->ptr is NULL. */
extern BfStatus
bf_inbox_next(BfView *chunk, uint32_t *xid, BfView *message, BfError *err) BF_MUST_CHECK;

#endif
