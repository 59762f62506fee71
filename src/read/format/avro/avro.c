/*
 * read/format/avro/avro.c: see avro.h. The reader is read/readers/avro_reader.h.
 */
#include "read/format/avro/avro.h"

#include "read/readers/avro_reader.h"

static BfStoreRange
first_read(const BfFooterCache *footers, BfFileRef ref)
{
	(void) footers;
	return bf_file_end(ref, ref.size);
}

/* The reader opens the file, because the header says nothing that a caller needs. */
static BfStatus
open_file(BfArena *a, BfOpenFile *f, BfError *err)
{
	(void) a;
	(void) f;
	(void) err;
	return BF_OK;
}

static BfStatus
read_file(BfArena *a, const BfOpenFile *f, const BfFileRead *read, BfReader **out, BfError *err)
{
	return bf_exec_avro_reader(a, f->access.ref, read->projection, read->constants, f->access.io,
							   out, err);
}

const BfFileFormat bf_format_avro = {
	.name = "Avro",
	.extensions = {".avro"},
	.in_manifests = BF_ICE_FORMAT_AVRO,
	.first_read = first_read,
	.open = open_file,
	.read = read_file,
};
