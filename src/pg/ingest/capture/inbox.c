/*
 * pg/ingest/capture/inbox.c: see inbox.h.
 */
#include "pg/ingest/capture/inbox.h"

#include "access/transam.h"
#include "nodes/pg_list.h"
#include "storage/fd.h"
#include "utils/hsearch.h"
#include "utils/memutils.h"
#include "utils/wait_event.h"

#include "pg/ingest/capture/message.h"

#define CHUNK_BYTES (64 << 10)
#define MEMORY_BYTES (16 << 20)

typedef struct Head
{
	int32 length;
	TransactionId xid;
} Head;

typedef struct Chunk
{
	char *data; /* NULL: it is in the file */
	off_t position;
	int length;
} Chunk;

typedef struct Queue
{
	Oid leaf;
	StringInfoData layout; /* its data is NULL if none has come */
	bool has_layout;	   /* the queue has that one */
	List *chunks;		   /* Chunk * */
	StringInfoData last;   /* its data is NULL while the queue is empty */
} Queue;

struct BifangInbox
{
	MemoryContext cxt;
	MemoryContext queue_cxt;
	HTAB *queues;
	int64 bytes;
	File file; /* negative: there is none */
	off_t file_bytes;
	MemoryContextCallback at_end;
};

static void
close_file(void *arg)
{
	BifangInbox *in = arg;

	if (in->file >= 0)
		FileClose(in->file);
	in->file = -1;
	in->file_bytes = 0;
}

BifangInbox *
bifang_inbox_new(void)
{
	HASHCTL how = {
		.keysize = sizeof(Oid), .entrysize = sizeof(Queue), .hcxt = CurrentMemoryContext};
	BifangInbox *in = palloc0(sizeof *in);

	in->cxt = CurrentMemoryContext;
	in->queue_cxt = AllocSetContextCreate(in->cxt, "bifang inbox", ALLOCSET_DEFAULT_SIZES);
	in->queues = hash_create("bifang queues", 16, &how, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	in->file = -1;
	in->at_end = (MemoryContextCallback){.func = close_file, .arg = in};
	MemoryContextRegisterResetCallback(in->cxt, &in->at_end);
	return in;
}

/* The file belongs to the memory context, because decoding aborts its subtransactions. */
static void
end_chunk(BifangInbox *in, Queue *q)
{
	Chunk *c = palloc(sizeof *c);

	*c = (Chunk){NULL, in->file_bytes, q->last.len};
	q->chunks = lappend(q->chunks, c);
	if (in->bytes <= MEMORY_BYTES)
		c->data = memcpy(palloc((Size) c->length), q->last.data, (Size) c->length);
	else
	{
		if (in->file < 0)
			in->file = OpenTemporaryFile(true);
		if (FileWrite(in->file, q->last.data, c->length, c->position, WAIT_EVENT_BUFFILE_WRITE) !=
			c->length)
			ereport(ERROR, (errcode_for_file_access(),
							errmsg("could not write to file \"%s\": %m", FilePathName(in->file))));
		in->file_bytes += c->length;
	}
	pfree(q->last.data);
	initStringInfo(&q->last);
}

static void
append(BifangInbox *in, Queue *q, TransactionId xid, const char *message, int length)
{
	const Head head = {length, xid};

	if (q->last.data == NULL)
		initStringInfo(&q->last);
	appendBinaryStringInfoNT(&q->last, (const char *) &head, sizeof head);
	appendBinaryStringInfoNT(&q->last, message, length);
	in->bytes += length;
	if (q->last.len >= CHUNK_BYTES)
		end_chunk(in, q);
}

void
bifang_inbox_put(BifangInbox *in, TransactionId xid, const char *message, int length)
{
	const Oid leaf = bifang_message_relid(message, length);
	MemoryContext caller = MemoryContextSwitchTo(in->cxt);
	bool found;
	Queue *q = hash_search(in->queues, &leaf, HASH_ENTER, &found);

	if (!found)
		*q = (Queue){.leaf = leaf};
	if (message[0] == 'R')
	{
		if (q->layout.data == NULL)
			initStringInfo(&q->layout);
		resetStringInfo(&q->layout);
		appendBinaryStringInfo(&q->layout, message, length);
		q->has_layout = false;
	}
	else
	{
		MemoryContextSwitchTo(in->queue_cxt);
		if (!q->has_layout && q->layout.data != NULL)
			append(in, q, InvalidTransactionId, q->layout.data, q->layout.len);
		q->has_layout = true;
		append(in, q, xid, message, length);
	}
	MemoryContextSwitchTo(caller);
}

int64
bifang_inbox_bytes(const BifangInbox *in)
{
	return in->bytes;
}

bool
bifang_inbox_has(BifangInbox *in, Oid leaf)
{
	const Queue *q = hash_search(in->queues, &leaf, HASH_FIND, NULL);

	return q != NULL && q->last.data != NULL;
}

void
bifang_inbox_visit(BifangInbox *in, Oid leaf, BifangChunkFn visit, void *arg)
{
	const Queue *q = hash_search(in->queues, &leaf, HASH_FIND, NULL);
	ListCell *lc;

	foreach (lc, q != NULL ? q->chunks : NIL)
	{
		const Chunk *c = lfirst(lc);
		char *data = c->data != NULL ? c->data : palloc((Size) c->length);

		if (c->data == NULL &&
			FileRead(in->file, data, c->length, c->position, WAIT_EVENT_BUFFILE_READ) != c->length)
			ereport(ERROR, (errcode_for_file_access(),
							errmsg("could not read file \"%s\": %m", FilePathName(in->file))));
		visit(arg, data, c->length);
		if (c->data == NULL)
			pfree(data);
	}
	if (q != NULL && q->last.len > 0)
		visit(arg, q->last.data, q->last.len);
}

void
bifang_inbox_clear(BifangInbox *in)
{
	HASH_SEQ_STATUS each;
	Queue *q;

	hash_seq_init(&each, in->queues);
	while ((q = hash_seq_search(&each)) != NULL)
		*q = (Queue){.leaf = q->leaf, .layout = q->layout};
	MemoryContextReset(in->queue_cxt);
	close_file(in);
	in->bytes = 0;
}

bool
bifang_chunk_next(const char *data, int length, int *offset, TransactionId *xid, StringInfo message)
{
	Head head;

	if (length - *offset < (int) sizeof head)
		return false;
	memcpy(&head, data + *offset, sizeof head);
	*offset += (int) sizeof head;
	if (head.length < 0 || head.length > length - *offset)
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("a stored change of a mirror is longer than its chunk")));
	resetStringInfo(message);
	appendBinaryStringInfo(message, data + *offset, head.length);
	*offset += head.length;
	*xid = head.xid;
	return true;
}
