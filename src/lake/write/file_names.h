/*
 * lake/write/file_names.h: the names of the files that we make, and how they are recognized.
 *
 * Garbage removal deletes only files with such names.
 */
#ifndef BF_LAKE_WRITE_FILE_NAMES_H
#define BF_LAKE_WRITE_FILE_NAMES_H

#include "base/arena.h"

#include "log/ledger/row.h"

/* A name without what may stand in front of it while its file is being made (io/publish.h). */
extern const char *bf_name_unhidden(const char *name);
/* Of a name, without the ".tmp.<digits>" of a file that was being made (io/publish.h). */
extern size_t bf_name_final_length(const char *name);

/* Parquet files that bifang.optimize() makes, with a uuid between the two; finished or not. */
#define BF_DATA_FILE_PREFIX "bifang-"
#define BF_DATA_FILE_SUFFIX ".parquet"
#define BF_VECTOR_FILE_SUFFIX ".puffin"
extern bool bf_is_data_file(const char *name);
/* Is it a name that we or other Iceberg writers give to a file of a table? */
extern bool bf_is_table_file(const char *name);

/* What is ours and in no manifest has a name that Iceberg's search for orphan files passes over.
 * The old ones are those of version 0.1. */
#define BF_OWNER_FILE "_table" /* pg/table/owner/owner.h */
#define BF_OLD_OWNER_FILE "table"
#define BF_OFFLOAD_DIR "_offload"
#define BF_OLD_OFFLOAD_DIR "offload"
/* In place of an offload file, the ledger of a direct load has a list of its data files. */
#define BF_LOAD_FILE_SUFFIX ".load.avro"
/* In a table's private directory (pg/table/owner/witness.h). */
#define BF_COMMIT_MARKER_FILE "_committed"
#define BF_NEXT_COMMIT_MARKER_FILE "_committed.next"
#define BF_COPY_MARKER_SUFFIX ".committed_to_copy"

/* Is it a name that we give to a file in a ledger's directory? */
extern bool bf_is_ledger_file(const char *name);
/* Are the first `len` bytes the name of an ownership marker? */
extern bool bf_is_owner_marker(const char *name, size_t len);

/* Where new data and delete files go. */
typedef struct BfDataPlace
{
	const char *dir;
	bool spread; /* over directories below it, as write.object-storage.enabled asks */
	bool hidden; /* under names that other engines' removal of orphan files passes over */
} BfDataPlace;

/* Makes the path of a new file, with a random uuid in its name. */
extern BfStatus bf_new_data_path(BfArena *a, BfDataPlace place, const char *suffix,
								 const char **path, BfError *err) BF_MUST_CHECK;

extern bool bf_is_load_file(const char *offload_path);
extern bool bf_ledger_is_load(const BfLedgerRow *l);

#endif
