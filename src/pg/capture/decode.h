/*
 * pg/capture/decode.h: reads the changes of one table from a replication slot.
 *
 * The library is the slot's output plugin. The plugin decodes only for bifang_decode, so the slot
 * gives nothing to SQL functions or replication clients.
 *
 * Nothing may be written to the database while WAL is decoded, and the catalogs are those of the
 * past. So changes are collected in tuple stores, which spill to disk, and are applied afterwards.
 */
#ifndef BIFANG_PG_CAPTURE_DECODE_H
#define BIFANG_PG_CAPTURE_DECODE_H

#include "postgres.h"

#include "replication/output_plugin.h"
#include "utils/snapshot.h"
#include "utils/tuplestore.h"

#include "pg/capture/registry.h"

/* A stored change has the shape's columns, then its kind ("char"), then a bytea with one byte for
 * each column, which is 1 if the value is unchanged and left out. NULL: none is left out. */
typedef enum BifangDecodedKind
{
	BIFANG_DECODED_ROW = 'r',
	BIFANG_DECODED_OLD_KEY = 'k', /* of the row that follows */
	BIFANG_DECODED_DELETE = 'd'
} BifangDecodedKind;

typedef struct BifangDecoding
{
	const BifangCapture *capture; /* with the current shape */
	const Bitmapset *key;		  /* positions in the shape; NULL: the mirror has no key */
	XLogRecPtr end;				  /* flushed */
	int64 at_most;				  /* changes, after which the next commit ends the decoding */
	/* The leaves that are copied under `copy_snap`, without the changes that it sees. */
	List *copied;
	Snapshot copy_snap;

	/* Results. */
	TupleDesc desc;
	Tuplestorestate *before_copy; /* of the transactions that copy_snap sees */
	Tuplestorestate *after_copy;  /* of all others */
	int64 n_changes;
	XLogRecPtr reached;		 /* all transactions that committed before it are decoded */
	TimestampTz last_commit; /* of those; 0: there was none */
	bool needs_copy;		 /* a change has not all that is needed to apply it */
} BifangDecoding;

/* Confirms capture->applied_lsn to the slot if that is committed, and decodes from there. */
extern void bifang_decode(BifangDecoding *d);
extern void bifang_decode_end(BifangDecoding *d);

/* The server looks it up by name. */
extern PGDLLEXPORT void _PG_output_plugin_init(OutputPluginCallbacks *callbacks);

#endif
