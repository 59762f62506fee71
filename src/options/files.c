/*
 * options/files.c: see files.h.
 */
#include "options/files.h"

#include "base/ascii.h"

BfStatus
bf_options_codec(const char *name, BfCodec *out, BfRefusal *r)
{
	static const struct
	{
		const char *name;
		BfCodec codec;
	} codecs[] = {{"zstd", BF_CODEC_ZSTD},
				  {"snappy", BF_CODEC_SNAPPY},
				  {"gzip", BF_CODEC_GZIP},
				  {"lz4", BF_CODEC_LZ4_RAW},
				  {"uncompressed", BF_CODEC_NONE}};

	for (size_t i = 0; i < sizeof codecs / sizeof *codecs; i++)
		if (bf_ascii_same(codecs[i].name, name))
		{
			*out = codecs[i].codec;
			return BF_OK;
		}
	return bf_refuse(r, BF_REFUSED_ARGUMENT, NULL, "Use zstd, snappy, gzip, lz4 or uncompressed.",
					 "unknown compression \"%s\"", name);
}

BfStatus
bf_options_flat(const BfTableOptions *o, BfFlatOptions *out, BfRefusal *r)
{
	const uint8_t escape = (uint8_t) (o->escape != 0 ? o->escape : o->quote);

	if (o->delimiter != 0 && (o->delimiter == o->quote || o->delimiter == escape))
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL,
						 "option \"delimiter\" must differ from \"quote\" and \"escape\"");
	*out = (BfFlatOptions){.header = o->header,
						   .delimiter = o->delimiter,
						   .quote = o->quote,
						   .escape = escape,
						   .decimal_separator = (uint8_t) o->decimal_separator,
						   .date_order = o->date_order,
						   .checks_text = o->invalid_text == BF_INVALID_TEXT_ERROR,
						   .allows_missing = o->missing_columns == BF_MISSING_NULL,
						   .allows_narrow = o->missing_columns != BF_MISSING_ERROR,
						   .record_bytes_max = BF_FLAT_RECORD_BYTES_MAX,
						   .chunk_bytes = BF_FLAT_CHUNK_BYTES};
	return BF_OK;
}
