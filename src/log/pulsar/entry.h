/*
 * log/pulsar/entry.h: an entry of a ledger as a Pulsar broker stores it, and its messages.
 *
 *   SIZE  DESCRIPTION                                      numbers are big-endian
 *   2     0e 02                          \
 *   4     n                               > may be absent; outside of the checksum
 *   n     BrokerEntryMetadata            /
 *   2     0e 01                          \  absent where old clients wrote
 *   4     CRC-32C of all that follows    /
 *   4     m
 *   m     MessageMetadata
 *   rest  payload: compressed as a whole, and then perhaps cut into chunks, an entry each
 *
 * The payload of a batch, once decompressed, is for each message: 4 bytes k, k bytes of
 * SingleMessageMetadata, and as many bytes of value as that says. The three are protobuf messages,
 * see PulsarApi.proto and https://pulsar.apache.org/docs/developing-binary-protocol/.
 *
 * In the ledger that topic compaction writes, all that is wrapped: 4 bytes i, i bytes of
 * MessageIdData with the id that the entry had, 4 bytes n, the n bytes.
 *
 * Offsets in errors are of no use: an entry may have been compressed in its file.
 */
#ifndef BF_LOG_PULSAR_ENTRY_H
#define BF_LOG_PULSAR_ENTRY_H

#include "codec/codec.h"

/* Of an entry, and of what it is when it is joined and decompressed. */
#define BF_PULSAR_BYTES_MAX ((size_t) 256 << 20)

typedef struct BfPulsarId
{
	int64_t ledger;
	int64_t entry;
} BfPulsarId;

/* Views are borrowed; one whose ptr is NULL is absent. Times are ms since 1970, 0 = none. */
typedef struct BfPulsarMessage
{
	BfPulsarId id;			/* of chunks that of the last one */
	BfPulsarId first_chunk; /* ledger -1 = it had none */
	BfPulsarId origin;		/* before topic compaction; ledger -1 = it is no copy */
	int32_t batch_index;	/* -1 = of no batch */
	int32_t batch_size;		/* 0 = of no batch */
	uint64_t publish_ms;
	uint64_t event_ms;
	uint64_t deliver_ms;
	uint64_t broker_ms;
	int64_t broker_index; /* negative = none */
	int64_t sequence_id;
	BfView producer;
	BfView replicated_from;
	BfView schema_version;
	BfView key;
	bool key_base64;
	BfView ordering_key;
	BfView value;
	BfView metadata; /* in which the properties are */
} BfPulsarMessage;

typedef struct BfPulsarChunk
{
	BfView uuid;
	uint64_t number;
	uint64_t of;	/* below 2: it is no chunk */
	uint64_t bytes; /* of all of them; 0 = not said */
} BfPulsarChunk;

typedef enum BfPulsarRole
{
	BF_PULSAR_DATA,
	BF_PULSAR_COMMIT,
	BF_PULSAR_ABORT,
	BF_PULSAR_OTHER_MARKER
} BfPulsarRole;

typedef struct BfPulsarEntry
{
	BfPulsarMessage common; /* what its messages have unless they say otherwise */
	BfPulsarRole role;
	bool in_transaction;
	uint64_t transaction[2];
	BfPulsarChunk chunk;
	bool batched;
	bool encrypted;
	bool null_value;
	bool null_key;
	bool lists_kept; /* compaction has said which messages of the batch are left */
	uint64_t compression;
	uint64_t plain_bytes;
	BfView payload;
} BfPulsarEntry;

/* Checks the checksum, if there is one. */
extern BfStatus
bf_pulsar_entry_parse(BfView bytes, BfPulsarId id, BfPulsarEntry *out, BfError *err) BF_MUST_CHECK;

/* The messages of one entry after the other. */
typedef struct BfPulsarUnpacker BfPulsarUnpacker;

extern BfStatus
bf_pulsar_unpacker_new(BfArena *a, BfPulsarUnpacker **out, BfError *err) BF_MUST_CHECK;
/* The entry is borrowed until its last message; of chunks it has the payload of all.
 * BF_ERR_UNSUPPORTED: it is encrypted. */
extern BfStatus
bf_pulsar_unpack(BfPulsarUnpacker *u, const BfPulsarEntry *e, BfError *err) BF_MUST_CHECK;
/* Valid until the next call; NULL = no more. What compaction has taken out does not come. */
extern BfStatus
bf_pulsar_unpack_next(BfPulsarUnpacker *u, const BfPulsarMessage **out, BfError *err) BF_MUST_CHECK;

/* Appends an object of texts; a name may come twice, and then the last one counts. */
extern BfStatus
bf_pulsar_properties_json(const BfPulsarMessage *m, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
