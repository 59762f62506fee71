/*
 * pg/ingest/capture/decode.h: reads a replication slot of this database into per-table queues of
 * changes (inbox.h).
 *
 * The library is the slot's output plugin. The plugin decodes only for a decoder, so the slot gives
 * nothing to SQL functions or replication clients. A decoder has the slot until it is freed. It may
 * outlive its transaction, and then need not read the WAL of open transactions again.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_DECODE_H
#define BIFANG_PG_INGEST_CAPTURE_DECODE_H

#include "postgres.h"

#include "replication/output_plugin.h"

#include "pg/ingest/capture/upstream.h"

typedef struct BifangDecoder BifangDecoder;

/*
 * Acquires the slot, and creates a logical decoder for the transactions that commit from u->reached
 * on. Sets *out before anything can fail.
 */
extern void
bifang_decoder_new(BifangUpstream *u, const char *slot, const List *leaves, BifangDecoder **out);
/* True if the decoder's filter passes the changes of all these tables, in their current files. */
extern bool bifang_decoder_has(const BifangDecoder *d, const List *leaves);
/*
 * Decodes WAL into the change queues of this process's decoder. The WAL must be flushed up to
 * limit->end. Returns NULL, or the reason why the slot is stuck for good at a change.
 */
extern const char *bifang_decoder_read(const BifangReadLimit *limit);
extern void bifang_decoder_confirm(const BifangDecoder *d);
/* Returns the bytes of WAL that a new decoder would have to read again. */
extern int64 bifang_decoder_backlog(const BifangDecoder *d);
extern void bifang_decoder_free(BifangDecoder *d, bool after_error);

/* Entry point of the logical decoding output plugin. The server looks it up by name. */
extern PGDLLEXPORT void _PG_output_plugin_init(OutputPluginCallbacks *callbacks);

#endif
