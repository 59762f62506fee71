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

/* Caches keep a ledger's entries in blocks, which begin at multiples of this number. */
#define BF_LEDGER_BLOCK_ENTRIES 16384

typedef struct BfLedgerRow
{
	int64_t id;
	int64_t table_id;
	char state;
	int32_t schema_id;
	/* The WAL timeline of the ledger's creation; 0 if it was made in another catalog. */
	uint32_t timeline;
	/* The table's UUID when the ledger was made; the three names below are from then too. */
	const char *table_uuid;
	const char *catalog;
	const char *ns;
	const char *table;
	const char *live_dir; /* the ledger's own directory */
	/* All entries are in the tail (catalog rows), and live_dir does not exist. */
	bool in_wal;
	const char *offload_path; /* the offload file; NULL unless offloaded */
	/* Database that may write the ledger: "<system identifier>/<database oid>". */
	const char *origin;
	int64_t end_entry; /* number of visible entries */
	/* The transaction that reads this row has written the end itself, and may take it back. */
	bool has_own_end;
	/* Entries below this are in the ledger's files, the others in its tail (catalog rows). */
	int64_t files_entry;
	int64_t end_segment;  /* base entry of the segment that holds the files' end */
	int64_t end_position; /* byte position of the files' end in end_segment */
	int64_t tail_bytes;	  /* size of the entries kept in catalog rows (pg/catalog/log/tail.h) */
	int64_t created_at;	  /* creation time, as a TimestampTz */
	int64_t closed_at;	  /* closing time; 0 while the ledger is open */
	const char *lost;	  /* entries that are gone for good, as ranges; NULL = none */
	/*
	 * True for the last ledger that was removed because every snapshot has its rows as Parquet. Its
	 * row is trimmed, has no end, and stands for all older ledgers too (pg/maintain/release.h).
	 */
	bool released;
} BfLedgerRow;

/* True if a ledger may go from state `from` to state `to`. No transition leads back. */
extern bool bf_ledger_may_become(char from, char to);
extern bool bf_ledger_has_rows(const BfLedgerRow *l);
/* Returns the offload file of a ledger, or else its directory. */
extern BfFileRef bf_ledger_file(BfStore *store, const BfLedgerRow *l);
/* Returns the ledger's offload file or directory without caching, for checks that its bytes are
 * still there. */
extern BfFileRef bf_ledger_file_uncached(BfStore *store, const BfLedgerRow *l);
/* Estimates the size in bytes of this many of the ledger's rows. */
extern int64_t bf_ledger_bytes_of(const BfLedgerRow *l, int64_t rows);
/* Returns the average size of a row in the ledger's last segment and tail. */
extern double bf_ledger_row_bytes(const BfLedgerRow *l);
/* Returns the path of a ledger's offload file, or else of its directory. */
extern const char *bf_ledger_path(const BfLedgerRow *l);
/* Copies the end positions from a later version of the ledger's catalog row. */
extern void bf_ledger_take_ends(BfLedgerRow *l, const BfLedgerRow *latest);

#endif
