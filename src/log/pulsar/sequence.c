/*
 * log/pulsar/sequence.c: see sequence.h.
 */
#include "log/pulsar/sequence.h"

#include "log/pulsar/internal.h"

#define PACKAGE "org.apache.hadoop.io."
#define HEADER_BYTES_MAX 1024
#define SYNC_ESCAPE 0xffffffff
#define SYNC_BYTES 16
#define KEY_BYTES 8
#define RECORD_HEADER_BYTES (8 + KEY_BYTES)
#define VINT_BYTES_MAX 5

enum
{
	KEY_LENGTHS,
	KEYS,
	VALUE_LENGTHS,
	VALUES,
	PARTS
};

static const struct
{
	const char *name;
	BfCodec codec;
} codecs[] = {{"compress.DefaultCodec", BF_CODEC_GZIP},
			  {"compress.DeflateCodec", BF_CODEC_GZIP},
			  {"compress.GzipCodec", BF_CODEC_GZIP},
			  {"compress.ZStandardCodec", BF_CODEC_ZSTD}};

struct BfiSequence
{
	BfSource *source;
	BfCodecContext *context;
	BfCodec codec;
	bool in_blocks;
	uint8_t sync[SYNC_BYTES];
	int64_t start;
	int64_t pos;
	int64_t record_pos; /* or the block's */
	uint32_t n_left;	/* records of the block */
	BfBuffer *parts[PARTS];
	BfCursor left[PARTS];
	BfView value;	   /* of a record that is in no block only its length: it ends at pos */
	bool value_unread; /* of such a record */
};

static BfStatus
take_vint(BfCursor *c, uint32_t *out, BfError *err)
{
	int64_t at = bf_cursor_offset(c);
	const uint8_t *p;
	uint8_t first;

	BF_TRY(bf_cursor_u8(c, &first, err));
	*out = first;
	if (first < 0x80)
		return BF_OK;
	BF_DATA(err, first >= 0x8c && first < 0x90, at, "a length is negative or too large");
	BF_TRY(bf_cursor_take(c, 0x90u - first, &p, err));
	for (*out = 0; p < c->pos; p++)
		*out = *out << 8 | *p;
	return BF_OK;
}

static BfStatus
take_text(BfCursor *c, BfView *out, BfError *err)
{
	BF_TRY(take_vint(c, &out->len, err));
	return bf_cursor_take(c, out->len, &out->ptr, err);
}

/* At most n bytes from pos on. */
static BfStatus
look(BfiSequence *s, size_t n, BfCursor *c, BfError *err)
{
	uint64_t left = (uint64_t) (bf_source_size(s->source) - s->pos);
	const uint8_t *p;

	BF_ASSERT(s->pos <= bf_source_size(s->source));
	n = n < left ? n : (size_t) left;
	BF_TRY(bf_source_peek(s->source, s->pos, n, &p, err));
	*c = bf_cursor(p, n, s->pos);
	return BF_OK;
}

/* ---- the header ---- */

static bool
is_class(BfView v, const char *name)
{
	return v.len == strlen(PACKAGE) + strlen(name) &&
		   memcmp(v.ptr, PACKAGE, strlen(PACKAGE)) == 0 &&
		   memcmp(v.ptr + strlen(PACKAGE), name, strlen(name)) == 0;
}

static BfStatus
take_codec(BfiSequence *s, BfCursor *c, BfError *err)
{
	int64_t at = bf_cursor_offset(c);
	BfView name;

	BF_TRY(take_text(c, &name, err));
	for (size_t i = 0; i < sizeof codecs / sizeof *codecs; i++)
		if (is_class(name, codecs[i].name))
			s->codec = codecs[i].codec;
	if (s->codec == BF_CODEC_NONE)
		BF_FAIL_AT(err, BF_ERR_UNSUPPORTED, at, "codec %.*s is not supported", (int) name.len,
				   (const char *) name.ptr);
	return BF_OK;
}

static BfStatus
read_header(BfiSequence *s, const char *value_class, BfError *err)
{
	BfCursor c;
	BfView keys, values, text;
	const uint8_t *p;
	uint32_t n;

	BF_TRY(look(s, HEADER_BYTES_MAX, &c, err));
	BF_TRY(bf_cursor_take(&c, 4, &p, err));
	BF_DATA(err, memcmp(p, "SEQ\6", 4) == 0, 0, "it is no SequenceFile of version 6");
	BF_TRY(take_text(&c, &keys, err));
	BF_TRY(take_text(&c, &values, err));
	BF_DATA(err, is_class(keys, "LongWritable") && is_class(values, value_class), 4,
			"its records are not of LongWritable and %s", value_class);
	BF_TRY(bf_cursor_take(&c, 2, &p, err));
	s->in_blocks = p[1] != 0;
	if (p[0] != 0)
		BF_TRY(take_codec(s, &c, err));
	BF_TRY(bf_cursor_u32be(&c, &n, err));
	for (uint64_t i = 0; i < 2 * (uint64_t) n; i++)
		BF_TRY(take_text(&c, &text, err));
	BF_TRY(bf_cursor_take(&c, SYNC_BYTES, &p, err));
	memcpy(s->sync, p, SYNC_BYTES);
	s->start = s->pos = bf_cursor_offset(&c);
	return BF_OK;
}

BfStatus
bfi_sequence_open(BfArena *a, BfStore *files, const char *path, const char *value_class,
				  BfIoCounters *io, BfiSequence **out, BfError *err)
{
	BfiSequence *s;

	BF_NEW(a, s, 1, err);
	BF_TRY(bf_codec_context_new(a, &s->context, err));
	for (int i = 0; i < PARTS; i++)
		BF_TRY(bf_buffer_new(a, BF_PULSAR_BYTES_MAX, &s->parts[i], err));
	BF_TRY(bf_source_open_file(a, bf_file_ref(files, path), io, &s->source, err));
	if (read_header(s, value_class, err) != BF_OK)
		return bf_error_object(err, path);
	*out = s;
	return BF_OK;
}

int64_t
bfi_sequence_bytes(const BfiSequence *s)
{
	return bf_source_size(s->source);
}

/* ---- records ---- */

void
bfi_sequence_seek(BfiSequence *s, int64_t position)
{
	int64_t end = bf_source_size(s->source);

	s->pos = position < s->start ? s->start : position > end ? end : position;
	s->n_left = 0;
	s->value_unread = false;
}

static BfStatus
advance(BfiSequence *s, uint32_t n, BfError *err)
{
	BF_DATA(err, n <= bf_source_size(s->source) - s->pos && n <= BF_PULSAR_BYTES_MAX, s->record_pos,
			"a record of %u bytes does not fit into the file", n);
	BF_ASSERT(s->pos >= s->record_pos);
	s->pos += n;
	return BF_OK;
}

/* Of the n bytes before pos. */
static BfStatus
decompress(BfiSequence *s, uint32_t n, int part, BfError *err)
{
	BfBuffer *b = s->parts[part];
	const uint8_t *p;

	BF_ASSERT(n <= s->pos - s->start);
	BF_TRY(bf_source_peek(s->source, s->pos - n, n, &p, err));
	b->len = 0;
	if (bf_decompress_append(s->context, s->codec, p, n, b, err) != BF_OK)
	{
		err->offset = s->record_pos;
		return err->code;
	}
	s->left[part] = bf_cursor(b->data, b->len, s->record_pos);
	return BF_OK;
}

static BfStatus
pass_syncs(BfiSequence *s, BfCursor *c, BfError *err)
{
	while (true)
	{
		BF_TRY(look(s, 4 + SYNC_BYTES, c, err));
		if (bf_cursor_left(c) < 4 + SYNC_BYTES || bf_load32be(c->pos) != SYNC_ESCAPE)
			return BF_OK;
		BF_DATA(err, memcmp(c->pos + 4, s->sync, SYNC_BYTES) == 0, s->pos,
				"the sync mark is not that of the file");
		s->pos += 4 + SYNC_BYTES;
	}
}

static BfStatus
read_vint(BfiSequence *s, uint32_t *out, BfError *err)
{
	BfCursor c;

	BF_TRY(look(s, VINT_BYTES_MAX, &c, err));
	BF_TRY(take_vint(&c, out, err));
	s->pos = bf_cursor_offset(&c);
	return BF_OK;
}

static BfStatus
read_block(BfiSequence *s, BfError *err)
{
	uint32_t records, n;

	BF_ASSERT(s->in_blocks && s->n_left == 0);
	BF_TRY(read_vint(s, &records, err));
	for (int part = 0; part < PARTS; part++)
	{
		BF_TRY(read_vint(s, &n, err));
		BF_TRY(advance(s, n, err));
		BF_TRY(decompress(s, n, part, err));
	}
	BF_DATA(err, records > 0 && s->parts[KEYS]->len == (size_t) records * KEY_BYTES, s->record_pos,
			"the block does not have %u records", records);
	s->n_left = records;
	return BF_OK;
}

static BfStatus
next_of_block(BfiSequence *s, int64_t *key, BfError *err)
{
	BF_ASSERT(s->n_left > 0 && bf_cursor_left(&s->left[KEYS]) >= KEY_BYTES);
	*key = (int64_t) bf_load64be(s->left[KEYS].pos);
	s->left[KEYS].pos += KEY_BYTES;
	s->n_left--;
	BF_TRY(take_vint(&s->left[VALUE_LENGTHS], &s->value.len, err));
	return bf_cursor_take(&s->left[VALUES], s->value.len, &s->value.ptr, err);
}

static BfStatus
next_record(BfiSequence *s, const BfCursor *c, int64_t *key, BfError *err)
{
	BF_DATA(err,
			bf_cursor_left(c) >= RECORD_HEADER_BYTES && bf_load32be(c->pos) >= KEY_BYTES &&
				bf_load32be(c->pos + 4) == KEY_BYTES,
			s->pos, "no record begins here");
	*key = (int64_t) bf_load64be(c->pos + 8);
	s->value.len = bf_load32be(c->pos) - KEY_BYTES;
	s->pos += RECORD_HEADER_BYTES;
	BF_TRY(advance(s, s->value.len, err));
	s->value_unread = true;
	return BF_OK;
}

BfStatus
bfi_sequence_next(BfiSequence *s, BfiSequenceRecord *out, BfError *err)
{
	BfCursor c;

	*out = (BfiSequenceRecord){true, s->in_blocks, 0, s->record_pos};
	if (s->n_left > 0)
		return next_of_block(s, &out->key, err);
	if (s->value_unread)
		BF_TRY(bfi_pulsar_pass(s->source, s->pos - s->value.len, s->value.len, err));
	s->value_unread = false;
	BF_TRY(pass_syncs(s, &c, err));
	out->position = s->record_pos = s->pos;
	out->found = bf_cursor_left(&c) > 0;
	if (!out->found)
		return BF_OK;
	if (!s->in_blocks)
		return next_record(s, &c, &out->key, err);
	BF_TRY(read_block(s, err));
	return next_of_block(s, &out->key, err);
}

BfStatus
bfi_sequence_value(BfiSequence *s, BfView *out, BfError *err)
{
	*out = s->value;
	if (s->in_blocks)
		return BF_OK;
	BF_ASSERT(s->value_unread);
	s->value_unread = false;
	BF_TRY(decompress(s, s->value.len, VALUES, err));
	*out = (BfView){s->parts[VALUES]->data, (uint32_t) s->parts[VALUES]->len};
	return BF_OK;
}
