/*
 * read/readers/ledger_schema.h: the schema that a ledger's rows are written with: in a file of a
 * live ledger's directory or with its tail, in a block of an offload file.
 */
#ifndef BF_READ_READERS_LEDGER_SCHEMA_H
#define BF_READ_READERS_LEDGER_SCHEMA_H

#include "base/lru.h"
#include "log/ledger/row.h"
#include "log/offload/offload.h"
#include "vec/type.h"

/* In a ledger's directory: an Avro schema with field ids. */
#define BF_LEDGER_SCHEMA_FILE "schema.json"

typedef enum BfLedgerPlace
{
	BF_LEDGER_LIVE,	  /* the reference names the ledger's directory */
	BF_LEDGER_OFFLOAD /* it names the .bfo file */
} BfLedgerPlace;

extern BfStatus
bf_exec_ledger_schema(BfArena *a, BfLedgerPlace place, BfFileRef ref, const BfLogTail *tail,
					  BfSchema **out, BfError *err) BF_MUST_CHECK;
/* That of a live ledger as it is stored. */
extern BfStatus bf_exec_ledger_live_json(BfArena *a, const char *dir, const BfLogTail *tail,
										 BfView *out, BfError *err) BF_MUST_CHECK;

/* Schemas that one process has parsed, found by their text, so that none can become stale. Parsing
 * takes longer than reading one row. Not for several threads at once. */
typedef struct BfLedgerSchemas
{
	BfLru lru;
} BfLedgerSchemas;

/* The host must outlive the cache. */
extern void bf_ledger_schemas_init(BfLedgerSchemas *known, const BfHost *host, size_t bytes_max);
extern void bf_ledger_schemas_clear(BfLedgerSchemas *known);

/* For readers, which have the offload file open. `known` may be NULL. The schema lives as long as
 * the arena. */
extern BfStatus
bfi_ledger_live_schema(BfArena *a, const char *dir, const BfLogTail *tail, BfLedgerSchemas *known,
					   const BfSchema **out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_ledger_offload_schema(BfArena *a, const BfOffloadFile *f, BfLedgerSchemas *known,
						  const BfSchema **out, BfError *err) BF_MUST_CHECK;

static inline BfLedgerPlace
bf_ledger_place(const BfLedgerRow *l)
{
	return l->state == BF_LEDGER_STATE_OFFLOADED ? BF_LEDGER_OFFLOAD : BF_LEDGER_LIVE;
}

#endif
