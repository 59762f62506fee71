/*
 * read/format/formats.c: see formats.h.
 */
#include "read/format/formats.h"

#include "read/format/avro/avro.h"
#include "read/format/parquet/parquet.h"
#include "read/format/text/text.h"

static const BfFileFormat *const formats[] = {
	&bf_format_parquet, &bf_format_avro, &bf_format_csv, &bf_format_json, NULL,
};

const BfFileFormat *
bf_file_format_of(const BfIceDataFile *f)
{
	const BfFileFormat *const *format = formats;

	while (*format != NULL && (*format)->in_manifests != f->format)
		format++;
	BF_ASSERT(*format != NULL && f->format != BF_ICE_FORMAT_OTHER);
	return *format;
}

const BfFileFormat *
bf_file_format_written(void)
{
	return &bf_format_parquet;
}

bool
bf_file_peek(const BfFooterCache *footers, BfFileRef ref, BfOpenFile *out)
{
	for (const BfFileFormat *const *format = formats; *format != NULL; format++)
		if ((*format)->row_groups != NULL && (*format)->row_groups->peek(footers, ref, out))
			return true;
	return false;
}
