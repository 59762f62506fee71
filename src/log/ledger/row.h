/*
 * log/ledger/row.h: a ledger as its catalog describes it: its state, its places and its ends.
 *
 *   open --> closed --> offloaded or trimmed
 */
#ifndef BF_LOG_LEDGER_ROW_H
#define BF_LOG_LEDGER_ROW_H

#include "store/store.h"

#define BF_LEDGER_STATE_OPEN 'o'
#define BF_LEDGER_STATE_CLOSED 'c'
#define BF_LEDGER_STATE_OFFLOADED 'f'
#define BF_LEDGER_STATE_TRIMMED 't'

typedef struct BfLedgerRow
{
	int64_t id;
	int64_t table_id;
	char state;
	int32_t schema_id;
	uint32_t timeline;		/* on which it was made; 0 = in another catalog */
	const char *table_uuid; /* of the table when the ledger was made, as all of its name */
	const char *catalog;
	const char *ns;
	const char *table;
	const char *live_dir;	  /* the ledger's own directory */
	bool in_wal;			  /* all of it is in the tail, and there is no such directory */
	const char *offload_path; /* NULL unless offloaded */
	const char *origin;		  /* database that may write it: "<system identifier>/<database oid>" */
	int64_t end_entry;		  /* visible end: entries 0 .. end_entry-1 count */
	int64_t files_entry;  /* entries 0 .. files_entry-1 are in its files, the others in the tail */
	int64_t end_segment;  /* base entry of the segment that holds the files' end */
	int64_t end_position; /* byte position in that segment */
	int64_t tail_bytes;	  /* what the tail takes (pg/catalog/log/tail.h) */
	int64_t created_at;	  /* TimestampTz */
	int64_t closed_at;	  /* 0 = it is open */
	const char *lost;	  /* entries that are gone for good, as ranges; NULL = none */
	bool released; /* trimmed, without an end; stands for all older ones (pg/maintain/release.h) */
} BfLedgerRow;

/* The edges of a ledger's states; nothing leads back. */
extern bool bf_ledger_may_become(char from, char to);
extern bool bf_ledger_has_rows(const BfLedgerRow *l);
/* The offload file of a ledger, or else its directory. */
extern BfFileRef bf_ledger_file(BfStore *store, const BfLedgerRow *l);
/* The same file without caching, for checks that its bytes are still there. */
extern BfFileRef bf_ledger_file_uncached(BfStore *store, const BfLedgerRow *l);
/* Bytes of so many of its rows, on average. */
extern int64_t bf_ledger_bytes_of(const BfLedgerRow *l, int64_t rows);
/* What a row takes in the ledger's last segment and tail, on average. */
extern double bf_ledger_row_bytes(const BfLedgerRow *l);
/* The offload file of a ledger, or else its directory, by name. */
extern const char *bf_ledger_path(const BfLedgerRow *l);
/* Gives a ledger the ends that a later snapshot shows. */
extern void bf_ledger_take_ends(BfLedgerRow *l, const BfLedgerRow *latest);

#endif
