/*
 * codec/decompressor.h: gzip and zstd, a part at a time, for files of any size.
 *
 * Several members or frames may follow each other. Errors have no offset, as in codec.h.
 */
#ifndef BF_CODEC_DECOMPRESSOR_H
#define BF_CODEC_DECOMPRESSOR_H

#include "codec/codec.h"

typedef struct BfDecompressor BfDecompressor;

/* Detects a file's compression from its first four bytes. Returns GZIP, ZSTD or NONE. */
extern BfCodec bf_codec_of_magic(const uint8_t *p, size_t n);

/* Creates a streaming decompressor for gzip or zstd. It is freed with the arena. */
extern BfStatus
bf_decompressor_new(BfArena *a, BfCodec c, BfDecompressor **out, BfError *err) BF_MUST_CHECK;
/* Decompresses one step. Takes bytes of `in` and writes *n <= room bytes. If it does neither, it
 * needs more input. */
extern BfStatus bf_decompressor_step(BfDecompressor *d, BfCursor *in, uint8_t *to, size_t room,
									 size_t *n, BfError *err) BF_MUST_CHECK;
/* Checks, after the last input, that the stream did not end inside a gzip member or zstd frame. */
extern BfStatus bf_decompressor_finish(const BfDecompressor *d, BfError *err) BF_MUST_CHECK;

#endif
