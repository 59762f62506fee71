/*
 * io/stream.h: a file from its beginning to its end, decompressed if it is gzip or zstd.
 *
 * The first bytes tell the compression, not the name. Memory does not grow with the file.
 */
#ifndef BF_IO_STREAM_H
#define BF_IO_STREAM_H

#include "io/source.h"

/* Number of bytes that are read when a stream is opened. */
#define BF_STREAM_HEAD_BYTES ((size_t) 64 << 10)

typedef struct BfFileStream BfFileStream;

/* Opens a stream over a whole file, and detects its compression. The source is borrowed. Several
 * streams may read one source, on one thread. */
extern BfStatus
bf_file_stream_open(BfArena *a, BfSource *source, BfFileStream **out, BfError *err) BF_MUST_CHECK;
/* Opens a stream over a range of a file that is not compressed. Reads nothing yet. */
extern BfStatus bf_file_stream_open_range(BfArena *a, BfSource *source, BfStoreRange range,
										  BfFileStream **out, BfError *err) BF_MUST_CHECK;
extern bool bf_file_stream_is_compressed(const BfFileStream *s);
/* Reads up to `room` decompressed bytes. *n is less than `room` only at the end. A compressed file
 * that is cut short is BF_ERR_CORRUPT. */
extern BfStatus bf_file_stream_read(BfFileStream *s, uint8_t *to, size_t room, size_t *n,
									BfError *err) BF_MUST_CHECK;

#endif
