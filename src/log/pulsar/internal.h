/*
 * log/pulsar/internal.h: the forms in which a ledger is kept, and what they share.
 */
#ifndef BF_LOG_PULSAR_INTERNAL_H
#define BF_LOG_PULSAR_INTERNAL_H

#include "log/pulsar/entry.h"
#include "log/pulsar/store.h"
#include "log/kafka/segment.h"

#define BFI_PULSAR_ENTRIES_MAX (INT64_C(1) << 40)

/* ---- names.c ---- */

typedef struct BfiPulsarTopic
{
	const char *name; /* NULL = unknown */
	int32_t partition;
} BfiPulsarTopic;

/* Of a name as people write it, or of that of a managed ledger. */
extern BfStatus
bfi_pulsar_topic(BfArena *a, BfView name, BfiPulsarTopic *out, BfError *err) BF_MUST_CHECK;

typedef enum BfiPulsarName
{
	BFI_PULSAR_OTHER,
	BFI_PULSAR_DATA_OBJECT,
	BFI_PULSAR_INDEX_OBJECT,
	BFI_PULSAR_STREAMED_INDEX,
	BFI_PULSAR_MAP_DIRECTORY,
	BFI_PULSAR_ENTRY_LOG
} BfiPulsarName;

/* What a file or directory of that name is, and of which ledger where the name tells. */
extern BfiPulsarName bfi_pulsar_name(const char *name, int64_t *ledger);

/* ---- what is there ---- */

/* What an offloaded ledger says of itself. */
typedef struct BfiPulsarAbout
{
	BfiPulsarTopic topic;
	int64_t end;
	int64_t bytes;
	bool finished; /* nothing says that the offload has stopped halfway */
} BfiPulsarAbout;

/* Fills topic and end from BookKeeper's LedgerMetadataFormat. */
extern BfStatus
bfi_pulsar_metadata(BfArena *a, BfView bytes, BfiPulsarAbout *out, BfError *err) BF_MUST_CHECK;
/* `path` is that of the data. */
extern BfStatus bfi_pulsar_objects_about(BfArena *a, BfStore *files, const char *path,
										 BfiPulsarAbout *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_pulsar_map_file_about(BfArena *a, BfStore *files, const char *path,
										  BfiPulsarAbout *out, BfError *err) BF_MUST_CHECK;

/* Entries of a ledger that follow each other in an entry log. */
typedef struct BfiPulsarRun
{
	int64_t ledger;
	int64_t first;
	int64_t position;
	int64_t bytes;
	uint32_t path; /* a text of the store */
	int16_t n;
	bool messages;	/* its first entry is one of Pulsar's, not a cursor's or a schema's */
	bool compacted; /* and a copy that topic compaction has made */
} BfiPulsarRun;

/* Appends the runs of a log, without their path. */
extern BfStatus
bfi_pulsar_entry_log_scan(BfArena *a, const char *path, BfBuffer *runs, BfError *err) BF_MUST_CHECK;

/* ---- find.c ---- */

typedef struct BfiPulsarCopy
{
	int64_t ledger;
	BfPulsarForm form;
	const char *path;
} BfiPulsarCopy;

typedef struct BfiPulsarFound
{
	BfBuffer *copies; /* BfiPulsarCopy: offloaded ledgers, some of them twice */
	BfBuffer *logs;	  /* const char *: paths of entry logs */
} BfiPulsarFound;

/* Adds what the path is, or has below it. Opens no file. */
extern BfStatus bfi_pulsar_find(BfArena *a, BfStore *files, const char *path, BfiPulsarFound *found,
								BfError *err) BF_MUST_CHECK;

/* ---- reading ---- */

typedef struct BfiPulsarFile BfiPulsarFile;

/* An open ledger; each form's own struct begins with it. After a failure it is of no more use. */
struct BfiPulsarFile
{
	/* Any entry from first to end - 1; the next one is the cheapest. Valid until the next call. */
	BfStatus (*entry)(BfiPulsarFile *f, int64_t id, BfView *out, BfError *err);
	/* Fails unless the ledger ends where it is said to. NULL: its end was seen. */
	BfStatus (*check_end)(BfiPulsarFile *f, BfError *err);
	const BfPulsarLedger *ledger; /* borrowed */
	BfLogCounters *counters;	  /* borrowed */
	const char *path;			  /* where the last entry came from, */
	int64_t position;			  /* and where its record begins */
};

typedef BfStatus
BfiPulsarOpen(BfArena *a, BfStore *files, const BfPulsarStore *s, const BfPulsarLedger *l,
			  BfLogCounters *counters, BfiPulsarFile **out, BfError *err);

extern BfStatus
bfi_pulsar_objects_open(BfArena *a, BfStore *files, const BfPulsarStore *s, const BfPulsarLedger *l,
						BfLogCounters *counters, BfiPulsarFile **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_pulsar_map_file_open(BfArena *a, BfStore *files, const BfPulsarStore *s,
										 const BfPulsarLedger *l, BfLogCounters *counters,
										 BfiPulsarFile **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_pulsar_entry_logs_open(BfArena *a, BfStore *files, const BfPulsarStore *s,
										   const BfPulsarLedger *l, BfLogCounters *counters,
										   BfiPulsarFile **out, BfError *err) BF_MUST_CHECK;

/* Is it the file's fault? Then what was read as a hint, or as one of several copies, is let be. */
static inline bool
bfi_pulsar_unusable(BfStatus status)
{
	return status == BF_ERR_CORRUPT || status == BF_ERR_NOTFOUND || status == BF_ERR_UNSUPPORTED ||
		   status == BF_ERR_LIMIT;
}

/* Passes by bytes. Few are looked at all the same, so that the source goes on reading ahead. */
static inline BfStatus
bfi_pulsar_pass(BfSource *s, int64_t pos, size_t len, BfError *err)
{
	const uint8_t *p;

	return len < 4096 ? bf_source_peek(s, pos, len, &p, err) : BF_OK;
}

#endif
