/*
 * pg/scan/source/kafka/outbox.c: records that are not sent yet.
 *
 * Nothing can be taken back from a topic, so records wait, in memory or in a temporary file, until
 * as little as possible can still go wrong. The transaction's outbox is sent when it is about to
 * commit, without what was rolled back to a savepoint; a failure to deliver is one to commit.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "access/xact.h"
#include "catalog/pg_type.h"
#include "executor/tuptable.h"
#include "miscadmin.h"
#include "nodes/bitmapset.h"
#include "utils/memutils.h"
#include "utils/resowner.h"
#include "utils/tuplestore.h"

#include "net/kafka_headers.h"
#include "net/kafka_produce.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* Sending less than this is not worth a request for the topic's limit of a batch. */
#define SMALL_BYTES 4096
/* What a record takes in a batch besides its key, value and headers, about. */
#define RECORD_BYTES 16

/* What is stored behind the fields of a record. */
enum
{
	ADDRESS = BIFANG_OUTBOX_FIELDS,
	SUBTRANSACTION,
	COLUMNS
};

typedef struct Address
{
	BfKafkaSettings settings;
	const char *topic;
	int64 bytes;		   /* that were put for it, about */
	BfKafkaClient *client; /* while sending; NULL: nothing went there yet */
} Address;

struct BifangOutbox
{
	MemoryContext cxt;
	TupleDesc desc;
	Tuplestorestate *records;
	List *addresses;
	bool torn;				 /* a record could not be stored, and the store is of no use any more */
	SubTransactionId newest; /* that has put something */
	Bitmapset *aborted;		 /* subtransactions */
};

static BifangOutbox *of_transaction;

BifangOutbox *
bifang_outbox_new(void)
{
	static const Oid types[] = {INT4OID, INT8OID, BYTEAOID, BYTEAOID, BYTEAOID, INT4OID, INT4OID};
	BifangOutbox *box = palloc0(sizeof *box);

	StaticAssertStmt(lengthof(types) == COLUMNS, "a type for each column");
	box->cxt = CurrentMemoryContext;
	box->desc = CreateTemplateTupleDesc(COLUMNS);
	for (int i = 0; i < COLUMNS; i++)
		TupleDescInitEntry(box->desc, (AttrNumber) (i + 1), NULL, types[i], -1, 0);
	bifang_finish_descriptor(box->desc);
	box->records = tuplestore_begin_heap(false, false, work_mem);
	return box;
}

int32
bifang_outbox_address(BifangOutbox *box, const BfKafkaSettings *settings, const char *topic)
{
	MemoryContext old;
	ListCell *lc;
	Address *to;

	Assert(settings->produces);
	foreach (lc, box->addresses)
	{
		to = lfirst(lc);
		if (strcmp(to->topic, topic) == 0 && bf_kafka_settings_equal(&to->settings, settings))
			return foreach_current_index(lc);
	}
	old = MemoryContextSwitchTo(box->cxt);
	to = palloc0(sizeof *to);
	to->topic = pstrdup(topic);
	BIFANG_CALL_OF(topic, bf_kafka_settings_copy,
				   bifang_arena(box->cxt, "address", BIFANG_ARENA_MAX_METADATA), settings,
				   &to->settings);
	box->addresses = lappend(box->addresses, to);
	MemoryContextSwitchTo(old);
	return list_length(box->addresses) - 1;
}

static void
check_whole(const BifangOutbox *box)
{
	if (box->torn)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("records for Kafka could not be buffered earlier in this transaction")));
}

static void
count_bytes(Address *to, const Datum *values, const bool *isnull)
{
	static const BifangOutboxField fields[] = {BIFANG_OUTBOX_KEY, BIFANG_OUTBOX_VALUE,
											   BIFANG_OUTBOX_HEADERS};

	to->bytes += RECORD_BYTES;
	for (size_t i = 0; i < lengthof(fields); i++)
		if (!isnull[fields[i]])
			to->bytes += VARSIZE_ANY_EXHDR(DatumGetPointer(values[fields[i]]));
}

void
bifang_outbox_put(BifangOutbox *box, int32 address, const Datum *values, const bool *isnull)
{
	Datum all[COLUMNS];
	bool nulls[COLUMNS] = {false};

	Assert(address >= 0 && address < list_length(box->addresses));
	check_whole(box);
	memcpy(all, values, BIFANG_OUTBOX_FIELDS * sizeof *values);
	memcpy(nulls, isnull, BIFANG_OUTBOX_FIELDS * sizeof *isnull);
	count_bytes(list_nth(box->addresses, address), values, isnull);
	all[ADDRESS] = Int32GetDatum(address);
	all[SUBTRANSACTION] = Int32GetDatum((int32) GetCurrentSubTransactionId());
	box->newest = Max(box->newest, GetCurrentSubTransactionId());
	box->torn = true;
	tuplestore_putvalues(box->records, box->desc, all, nulls);
	box->torn = false;
}

/* ---- sending ---- */

static BfView
bytes_of(const TupleTableSlot *slot, BifangOutboxField field)
{
	const bytea *b = (const bytea *) DatumGetPointer(slot->tts_values[field]);

	return slot->tts_isnull[field] ? (BfView){NULL, 0}
								   : (BfView){(const uint8 *) VARDATA_ANY(b), VARSIZE_ANY_EXHDR(b)};
}

static void
send_record(Address *to, BfArena *scratch, const TupleTableSlot *slot)
{
	BfView packed = bytes_of(slot, BIFANG_OUTBOX_HEADERS);
	BfKafkaNewRecord r = {.topic = to->topic,
						  .partition = -1,
						  .key = bytes_of(slot, BIFANG_OUTBOX_KEY),
						  .value = bytes_of(slot, BIFANG_OUTBOX_VALUE),
						  .n_headers = bf_kafka_headers_unpack(packed, NULL)};
	BfKafkaHeader *headers = palloc((Size) r.n_headers * sizeof *headers);

	if (!slot->tts_isnull[BIFANG_OUTBOX_PARTITION])
		r.partition = DatumGetInt32(slot->tts_values[BIFANG_OUTBOX_PARTITION]);
	if (!slot->tts_isnull[BIFANG_OUTBOX_TIME])
		r.timestamp_ms = DatumGetInt64(slot->tts_values[BIFANG_OUTBOX_TIME]);
	bf_kafka_headers_unpack(packed, headers);
	r.headers = headers;
	BIFANG_CALL_OF(to->topic, bf_kafka_produce, to->client, scratch, &r);
	pfree(headers);
}

/* Topics of the same brokers share a client. */
static BfKafkaClient *
client_for(const BifangOutbox *box, MemoryContext cxt, const Address *to)
{
	bifang_foreach (const Address, other, box->addresses)
		if (other->client != NULL && bf_kafka_settings_equal(&other->settings, &to->settings))
			return other->client;
	return bifang_kafka_client(cxt, &to->settings);
}

/* The size of batches is a setting of the client, so a topic with a low limit gets its own. */
static BfKafkaClient *
client_within_limit(const BifangOutbox *box, MemoryContext cxt, Address *to)
{
	BfKafkaClient *usual = client_for(box, cxt, to);

	if (to->settings.batch_bytes > 0 || to->bytes < SMALL_BYTES)
		return usual;
	BIFANG_CALL_OF(to->topic, bf_kafka_batch_limit, usual, to->topic, &to->settings.batch_bytes);
	return to->settings.batch_bytes == 0 ? usual : client_for(box, cxt, to);
}

static void
while_sending(void *arg)
{
	errcontext("sending records to Kafka, of which some may have arrived");
}

void
bifang_outbox_send(BifangOutbox *box)
{
	MemoryContext cxt = AllocSetContextCreate(box->cxt, "bifang sending", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	TupleTableSlot *slot = MakeSingleTupleTableSlot(box->desc, &TTSOpsMinimalTuple);
	BfArena *scratch = bifang_arena(cxt, "a record", BIFANG_ARENA_MAX_METADATA);
	ErrorContextCallback context = {error_context_stack, while_sending};

	check_whole(box);
	error_context_stack = &context;
	while (tuplestore_gettupleslot(box->records, true, false, slot))
	{
		Address *to;

		CHECK_FOR_INTERRUPTS();
		slot_getallattrs(slot);
		if (bms_is_member(DatumGetInt32(slot->tts_values[SUBTRANSACTION]), box->aborted))
			continue;
		to = list_nth(box->addresses, DatumGetInt32(slot->tts_values[ADDRESS]));
		if (to->client == NULL)
			to->client = client_within_limit(box, cxt, to);
		send_record(to, scratch, slot);
	}
	bifang_foreach (const Address, to, box->addresses)
		if (to->client != NULL)
			BIFANG_CALL_OF(to->topic, bf_kafka_flush, to->client);
	error_context_stack = context.previous;
	ExecDropSingleTupleTableSlot(slot);
	tuplestore_end(box->records);
	MemoryContextSwitchTo(old);
	MemoryContextDelete(cxt);
}

/* ---- the transaction's ---- */

/* Subtransactions with greater numbers were its own. */
static void
abort_sub(BifangOutbox *box, SubTransactionId subid)
{
	MemoryContext old = MemoryContextSwitchTo(box->cxt);

	if (subid <= box->newest)
		box->aborted = bms_add_range(box->aborted, (int) subid, (int) box->newest);
	MemoryContextSwitchTo(old);
}

void
bifang_outbox_step(BifangOutboxStep step, SubTransactionId subid)
{
	BifangOutbox *box = of_transaction;

	if (box == NULL)
		return;
	if (step == BIFANG_OUTBOX_ABORT_SUB)
	{
		abort_sub(box, subid);
		return;
	}
	of_transaction = NULL;
	if (step == BIFANG_OUTBOX_SEND)
		bifang_outbox_send(box);
	else if (step == BIFANG_OUTBOX_REFUSE_PREPARE)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot PREPARE a transaction that has records for Kafka"),
						errhint("Set option \"deliver\" to \"statement\" to send records at the "
								"end of each statement, even if the transaction fails later.")));
}

BifangOutbox *
bifang_outbox_of_transaction(void)
{
	ResourceOwner owner = CurrentResourceOwner;
	MemoryContext old;

	if (of_transaction != NULL)
		return of_transaction;
	old = MemoryContextSwitchTo(TopTransactionContext);
	CurrentResourceOwner = TopTransactionResourceOwner;
	of_transaction = bifang_outbox_new();
	CurrentResourceOwner = owner;
	MemoryContextSwitchTo(old);
	return of_transaction;
}
