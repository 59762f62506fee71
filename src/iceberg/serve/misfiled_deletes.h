/*
 * iceberg/serve/misfiled_deletes.h: position deletes that a commit files under the wrong partition
 * spec.
 *
 * DuckDB 1.5 writes every delete file under the table's current spec, also for a data file of an
 * earlier one. A delete applies only within its own spec, so all other readers would keep the row,
 * and an UPDATE would double it.
 */
#ifndef BF_ICEBERG_SERVE_MISFILED_DELETES_H
#define BF_ICEBERG_SERVE_MISFILED_DELETES_H

#include "iceberg/table/table.h"

/*
 * Returns BF_ERR_VALUE if main has such a delete file with a sequence number above `since`. `plan`
 * has all data files of main.
 */
extern BfStatus bf_ice_check_delete_specs(BfArena *a, const BfIceTable *t, const BfIcePlan *plan,
										  int64_t since, BfError *err) BF_MUST_CHECK;

#endif
