/*
 * read/format/formats.h: the table of file formats.
 */
#ifndef BF_READ_FORMAT_FORMATS_H
#define BF_READ_FORMAT_FORMATS_H

#include "read/format/format.h"

/*
 * Returns the format of an Iceberg data file. The file must come from a scan plan, and must not be
 * a logical file.
 */
extern const BfFileFormat *bf_file_format_of(const BfIceDataFile *f);
/* Returns the format of the data files that we write. */
extern const BfFileFormat *bf_file_format_written(void);
/* Finds the footer of a file with that path and size in the cache, without a look at the file.
 * *out serves for statistics only, and only until the cache changes. */
extern bool bf_file_peek(const BfFooterCache *footers, BfFileRef ref, BfOpenFile *out);

#endif
