/*
 * log/pulsar/messages.h: the messages that a consumer gets of some entries of one ledger.
 *
 * Markers are no messages. A message in chunks belongs to the entry of its last chunk, and is none
 * if one before is missing. With read_committed a message of a transaction counts if a commit
 * marker follows it. Chunks before and markers behind are looked for in the other ledgers of the
 * topic as well, so what an entry gives does not depend on which others are asked for.
 *
 * Counters: segments are files of data, batches are entries, entries_decoded are messages.
 */
#ifndef BF_LOG_PULSAR_MESSAGES_H
#define BF_LOG_PULSAR_MESSAGES_H

#include "log/pulsar/entry.h"
#include "log/pulsar/store.h"
#include "log/kafka/segment.h"

typedef struct BfPulsarPart
{

	const BfPulsarStore *store;	  /* borrowed */
	const BfPulsarLedger *ledger; /* one of the store's */
	/* Borrowed. Any at or past the ledger's end make sure that it ends there. */
	BfRangeSet entries;
	bool read_committed;
	BfStore *files; /* borrowed; may be NULL for local files */
} BfPulsarPart;

typedef struct BfPulsarMessages BfPulsarMessages;

extern BfStatus
bf_pulsar_messages_new(BfArena *a, const BfPulsarPart *part, BfLogCounters *counters,
					   BfPulsarMessages **out, BfError *err) BF_MUST_CHECK;
/* In the order of their ids; valid until the next call. NULL = no more. */
extern BfStatus bf_pulsar_messages_next(BfPulsarMessages *m, const BfPulsarMessage **out,
										BfError *err) BF_MUST_CHECK;
/* Adds to an error about the message that came last which one that is, and where. */
extern BfStatus bf_pulsar_messages_blame(const BfPulsarMessages *m, BfError *err);

#endif
