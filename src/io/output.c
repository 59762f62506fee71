/* The outputs that there are; see output.h. */
#include "io/output.h"

#include "base/minmax.h"

static BfStatus
write_publish(void *arg, const void *bytes, size_t n, BfError *err)
{
	return bf_publish_write(arg, bytes, n, err);
}

static BfStatus
write_buffer(void *arg, const void *bytes, size_t n, BfError *err)
{
	return bf_buffer_append(arg, bytes, n, err);
}

BfOutput
bf_output_publish(BfPublish *p)
{
	BF_ASSERT(p != NULL);
	return (BfOutput){.write = write_publish, .arg = p};
}

BfOutput
bf_output_buffer(BfBuffer *b)
{
	BF_ASSERT(b != NULL && b->len <= b->bytes_max);
	return (BfOutput){.write = write_buffer, .arg = b};
}

#define COPY_BYTES (INT64_C(1) << 20)

BfStatus
bf_copy_by_hand(const BfHost *h, int from, int64_t from_pos, int to, int64_t to_pos, int64_t len,
				BfError *err)
{
	size_t room = (size_t) BF_MIN(len, COPY_BYTES);
	char *buf = h->mem_alloc(h, room + 1);
	BfStatus st = BF_OK;

	if (buf == NULL)
		return bf_error(err, BF_ERR_NOMEM, "out of memory");
	while (len > 0 && st == BF_OK)
	{
		size_t n = (size_t) BF_MIN(len, (int64_t) room);

		st = bf_check_cancel(h, err);
		if (st == BF_OK)
			st = h->read_at(h, from, from_pos, buf, n, err);
		if (st == BF_OK)
			st = h->write_at(h, to, to_pos, buf, n, err);
		from_pos += (int64_t) n;
		to_pos += (int64_t) n;
		len -= (int64_t) n;
	}
	h->mem_free(h, buf, room + 1);
	return st;
}
