/*
 * scan/data_file.c: see data_file.h.
 */
#include "scan/data_file.h"

#include "exec/read/avro_reader.h"
#include "exec/read/counted.h"
#include "exec/read/parquet_reader.h"

BfStatus
bf_scan_data_file(BfArena *a, const BfIceTable *t, const BfIceDataFile *f,
				  const BfProjection *columns, BfReader **out, BfError *err)
{
	const BfRowClaim says = {.n = f->record_count};
	BfConstants *constants;
	BfParquetFile *file;

	BF_NEW(a, constants, 1, err);
	*constants = (BfConstants){f->n_constants, f->constant_ids, f->constants};
	if (f->format == BF_ICE_FORMAT_AVRO)
	{
		BF_TRY(bf_exec_avro_reader(a, bf_ice_file(t, f->path, f->file_size), columns, constants,
								   NULL, out, err));
		return bf_counted_reader(a, *out, says, out, err);
	}
	BF_ASSERT(f->format == BF_ICE_FORMAT_PARQUET);
	BF_TRY(bf_exec_parquet_open(a, bf_ice_file(t, f->path, f->file_size), NULL, &file, err));
	BF_TRY(bf_counted_check("file", f->path, bf_parquet_n_rows(file), says, err));
	bf_parquet_verify_checksums(file, true);
	return bf_exec_parquet_reader_over(a, file, columns, constants, 0, -1, NULL, out, err);
}
