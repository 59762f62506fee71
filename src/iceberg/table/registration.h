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

/* As bf_ice_find_metadata(), but passes a version hint that a catalog has left behind. */
extern BfStatus bf_ice_find_to_register(BfArena *a, BfStore *store, const char *dir_or_file,
										const char **out, BfError *err) BF_MUST_CHECK;

/* The greatest id of a ledger that the plan covers and the log lacks; 0 = there is none. */
extern int64_t bf_ice_last_unknown_ledger(const BfIcePlan *plan, const BfCoverage *log);
/* A logical file whose ledger the log lacks; NULL = there is none. */
extern const BfIceDataFile *
bf_ice_file_of_unknown_ledger(const BfIcePlan *plan, const BfCoverage *log);

/* Is the table's file another one than `last`, with which it was dropped? A writer that numbers
 * its files v1, v2 and so on commits each of them by its name, so among those none is. */
extern bool bf_ice_is_other_file(const BfIceTable *t, const char *last);

/* A dropped table's file lacks the deletes that came after it, but the log keeps the rows that came
 * after it. If there are both, an updated row may be there twice, and *last is the path of the
 * table's last metadata file. Otherwise, and if that file is lost or damaged, *last is NULL.
 * `last_name` is that file's name, or NULL for the newest file of the directory. */
extern BfStatus
bf_ice_find_later_deletes(BfArena *a, const BfIceTable *t, const BfIcePlan *plan,
						  const BfCoverage *log, const char *last_name, const char **last,
						  bool *has_later_rows, BfError *err) BF_MUST_CHECK;

#endif
