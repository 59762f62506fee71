/*
 * log/pulsar/store.h: the ledgers that a Pulsar cluster has left in files, as one moment sees them.
 *
 *   <uuid>-ledger-<id>, and the same with -index      offloaded to an object store   objects.c
 *   <id>-<uuid>/data and index                        offloaded to a file system     map_file.c
 *   <hex>.log                                         a bookie's entry log           entry_log.c
 *
 * A ledger may be there several times; one copy counts. A finished offload is preferred to entry
 * logs, and those to an offload that did not finish.
 *
 * A store is one piece of memory without pointers: a copy of its bytes is the same store, in
 * another process too.
 */
#ifndef BF_LOG_PULSAR_STORE_H
#define BF_LOG_PULSAR_STORE_H

#include "base/bytes.h"
#include "base/lru.h"
#include "base/rangeset.h"
#include "store/store.h"

#define BF_PULSAR_UNPARTITIONED (-1)
#define BF_PULSAR_PARTITION_UNKNOWN (-2)

typedef enum BfPulsarForm
{
	BF_PULSAR_OBJECTS,
	BF_PULSAR_MAP_FILE,
	BF_PULSAR_ENTRY_LOGS,
	BF_PULSAR_FORMS
} BfPulsarForm;

typedef struct BfPulsarLedger
{
	int64_t id;
	int64_t first; /* entry; 0, unless a single entry log was asked for */
	int64_t end;   /* one past the last entry */
	int64_t bytes;
	BfPulsarForm form;
	int32_t partition;
	uint32_t topic;		/* a text of the store: persistent://tenant/namespace/name, "" = unknown */
	uint32_t path;		/* likewise: of its data, or of the first entry log that has some */
	uint32_t first_run; /* entry logs: where its entries are */
	uint32_t n_runs;
} BfPulsarLedger;

typedef struct BfPulsarStore
{
	uint32_t bytes; /* of all of it */
	int32_t n_ledgers;
	uint32_t runs_at; /* distances from its start */
	uint32_t texts_at;
	BfPulsarLedger ledgers[]; /* ascending ids, which is the order of a topic's */
} BfPulsarStore;

typedef struct BfPulsarWanted
{

	const char *const *paths; /* files, and directories that are searched through */
	int32_t n_paths;
	/* NULL = all. A name alone is of public/default; with -partition-<n> it means that one. Where a
	 * ledger does not say whose it is, it must be listed, or it is BF_ERR_VALUE. */
	const char *topic;
	/* NULL = all that hold messages, but for the copies that topic compaction makes. One that is
	 * not there is BF_ERR_NOTFOUND. */
	const BfRangeSet *ledgers;
	BfLru *scanned; /* keeps what was found in entry logs; may be NULL */
	BfStore *files; /* reaches the paths; may be NULL for local ones */
} BfPulsarWanted;

/* Reads what offloaded ledgers say of themselves, and entry logs as a whole. */
extern BfStatus bf_pulsar_store_open(BfArena *a, const BfPulsarWanted *wanted,
									 const BfPulsarStore **out, BfError *err) BF_MUST_CHECK;

static inline const char *
bf_pulsar_text(const BfPulsarStore *s, uint32_t text)
{
	BF_ASSERT(text < s->bytes - s->texts_at);
	return (const char *) s + s->texts_at + text;
}

static inline const char *
bf_pulsar_topic_of(const BfPulsarStore *s, int32_t ledger)
{
	BF_ASSERT(ledger >= 0 && ledger < s->n_ledgers);
	return bf_pulsar_text(s, s->ledgers[ledger].topic);
}

/* Ids with commas between them, in any order. BF_ERR_VALUE: it is no such list. */
extern BfStatus
bf_pulsar_ledger_list(BfArena *a, const char *text, BfRangeSet *out, BfError *err) BF_MUST_CHECK;

/* Appends the ids of a topic's ledgers, with commas between them. */
extern BfStatus bf_pulsar_ledgers_of(const BfPulsarStore *s, const char *topic, BfBuffer *out,
									 BfError *err) BF_MUST_CHECK;

#endif
