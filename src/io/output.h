/*
 * io/output.h: the destination of a format's writer, and a portable copy between files.
 *
 * A BfOutput takes bytes in sequence, so that a writer need not know whether they go to a file
 * (bf_output_publish) or to memory (bf_output_buffer). Its creator is responsible for the file's
 * name, its durability, and the cleanup after a failure.
 *
 * bf_copy_by_hand() copies a range of a file with plain reads and writes.
 */
#ifndef BF_IO_OUTPUT_H
#define BF_IO_OUTPUT_H

#include "base/host.h"
#include "io/publish.h"

typedef struct BfOutput
{
	/* Appends n bytes or fails. */
	BfStatus (*write)(void *arg, const void *bytes, size_t n, BfError *err);
	void *arg; /* borrowed */
} BfOutput;

extern BfOutput bf_output_publish(BfPublish *p);
/* BF_ERR_LIMIT at the buffer's bytes_max. */
extern BfOutput bf_output_buffer(BfBuffer *b);

/* As BfHost.copy_range, by reading and writing. */
extern BfStatus bf_copy_by_hand(const BfHost *h, int from, int64_t from_pos, int to, int64_t to_pos,
								int64_t len, BfError *err) BF_MUST_CHECK;

#endif
