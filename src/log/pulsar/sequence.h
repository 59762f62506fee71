/*
 * log/pulsar/sequence.h: Hadoop's SequenceFile, version 6, with keys of class LongWritable.
 *
 *   header   "SEQ" 6, text class of keys, text class of values, byte compressed, byte in blocks,
 *            text class of the codec if compressed, int32 n, 2 n texts, 16 bytes sync
 *   record   int32 bytes of key and value, int32 bytes of the key, key, value (compressed alone);
 *            between two there may be int32 -1 and the sync
 *   block    int32 -1, the sync, vint records, and four times vint n and n compressed bytes:
 *            the keys' lengths as vints, the keys, the values' lengths, the values
 *   text     vint n, n bytes
 *   vint     a byte of -112 or more is itself; -112 - k says that k big-endian bytes follow
 *
 * https://hadoop.apache.org/docs/stable/api/org/apache/hadoop/io/SequenceFile.html
 */
#ifndef BF_LOG_PULSAR_SEQUENCE_H
#define BF_LOG_PULSAR_SEQUENCE_H

#include "io/source.h"

typedef struct BfiSequence BfiSequence;

typedef struct BfiSequenceRecord
{
	bool found; /* else the file has ended */
	bool in_block;
	int64_t key;
	int64_t position; /* of the record, or of its block */
} BfiSequenceRecord;

/* Of org.apache.hadoop.io.<value_class>. Errors of the others don't name the file. */
extern BfStatus
bfi_sequence_open(BfArena *a, BfStore *files, const char *path, const char *value_class,
				  BfIoCounters *io, BfiSequence **out, BfError *err) BF_MUST_CHECK;
extern int64_t bfi_sequence_bytes(const BfiSequence *s);
/* To where a record or a block begins; a position in the header means the first one. It can go on
 * from there after a failure, too. */
extern void bfi_sequence_seek(BfiSequence *s, int64_t position);
extern BfStatus
bfi_sequence_next(BfiSequence *s, BfiSequenceRecord *out, BfError *err) BF_MUST_CHECK;
/* Of the record that came last; valid until the next one. */
extern BfStatus bfi_sequence_value(BfiSequence *s, BfView *out, BfError *err) BF_MUST_CHECK;

#endif
