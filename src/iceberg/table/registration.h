/*
 * iceberg/table/registration.h: a metadata file that enters a catalog, compared with the log that
 * the database still has of its table.
 *
 * Each `log` has an item for each of those ledgers, with all its entries. Each `plan` is the file's
 * current state.
 */
#ifndef BF_ICEBERG_REGISTRATION_H
#define BF_ICEBERG_REGISTRATION_H

#include "iceberg/table/table.h"

/*
 * Finds the metadata file to register, like bf_ice_find_metadata(), but ignores a version hint that
 * a catalog's later commits have made stale.
 */
extern BfStatus bf_ice_find_to_register(BfArena *a, BfStore *store, const char *dir_or_file,
										const char **out, BfError *err) BF_MUST_CHECK;

/* Returns the greatest id of a ledger that the plan has entries of and the log lacks, or 0. */
extern int64_t bf_ice_last_unknown_ledger(const BfIcePlan *plan, const BfCoverage *log);
/* Returns a logical file of the plan whose ledger the log lacks, or NULL. */
extern const BfIceDataFile *
bf_ice_file_of_unknown_ledger(const BfIcePlan *plan, const BfCoverage *log);

/*
 * True if the table's metadata file differs from `last`, its file when it was dropped. Two files
 * named v1, v2 and so on never count as different, since their writer commits each file by its
 * name.
 */
extern bool bf_ice_is_other_file(const BfIceTable *t, const char *last);

/*
 * Detects whether registering an older metadata file of a dropped table may duplicate updated rows.
 * The file lacks later deletes, while the log keeps later rows. If both exist, *last is the path of
 * the table's last metadata file. Otherwise, or if that file is lost or damaged, *last is NULL.
 * `last_name` is that file's name, or NULL for the newest file of the directory.
 */
extern BfStatus
bf_ice_find_later_deletes(BfArena *a, const BfIceTable *t, const BfIcePlan *plan,
						  const BfCoverage *log, const char *last_name, const char **last,
						  bool *has_later_rows, BfError *err) BF_MUST_CHECK;

#endif
