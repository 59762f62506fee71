/*
 * iceberg/commit/commit.h: making new table metadata in the format version that the table has.
 *
 * A commit writes a manifest per partition spec, a manifest list per snapshot and a new metadata
 * file, all durable before it returns the new file's path. Moving the catalog's pointer is the
 * caller's: it does so in its transaction, and on conflict loads the newer metadata and commits
 * again; files of a lost attempt are garbage. Keys of the metadata that we don't know are kept.
 */
#ifndef BF_ICEBERG_COMMIT_H
#define BF_ICEBERG_COMMIT_H

#include "iceberg/table/ledger_deletes.h"
#include "iceberg/spec/sort_order.h"

/* Whether metadata files that the log of the newest one does not name any more are to be removed.
 */
#define BF_ICE_DELETE_OLD_METADATA "write.metadata.delete-after-commit.enabled"

/* A new table. Field ids are given by position from 1 when the schema's are 0 (all columns first,
 * then what is nested in them). `spec` fields: source_id and transform are given (a source_id means
 * the id that the column gets), field_id from 1000 when 0, names filled when NULL; spec NULL =
 * unpartitioned. Writes <dir>/metadata/00000-<uuid>.metadata.json; `location` is recorded (file://
 * URI of dir when NULL). */
extern BfStatus
bf_ice_create(BfArena *a, BfStore *store, const char *dir, const char *location,
			  const BfSchema *schema, const BfIceSpec *spec, const char *const *property_keys,
			  const char *const *property_values, int32_t n_properties, const char **metadata_path,
			  BfError *err) BF_MUST_CHECK;

/* Of the ranges in a logical file's name; the catalog of some engines holds 1000. */
#define BF_ICE_RANGES_TEXT_MAX 600

/* Is the table one that the next function can write? Whoever takes rows for it asks first, and asks
 * bf_ice_check_choices (write_properties.h). */
extern BfStatus bf_ice_can_commit(const BfIceTable *t, BfError *err) BF_MUST_CHECK;
/* Appends logical files to the `bifang` branch (started from main's head when missing) in one
 * `append` snapshot, and sets bifang.covered in the summary and in the table properties to
 * `covered` (NULL: to what the branch then covers). The branch's manifests are main's current ones
 * plus those of logical files. `main` does not move but exists afterwards: a table without a main
 * snapshot gets an empty one, so that refs stay valid. BF_ERR_VALUE when an entry is already
 * covered or a file is not what the table's spec asks for. *metadata_path = the new file. */
extern BfStatus
bf_ice_commit_logical(BfArena *a, const BfIceTable *t, const BfIceNewFile *files, int32_t n_files,
					  const BfCoverage *covered, const char **metadata_path, int64_t *snapshot_id,
					  BfError *err) BF_MUST_CHECK;

/* What the catalog knows of ledgers whose rows move. */
typedef struct BfIceLedgerFacts
{
	BfCoverage ended; /* log/rangeset.h: those that the coverage may say in one number */
	int64_t lost;	  /* entries that move and have no row, since their bytes are gone */
	/* Main's head has the deletes that belong to these rows, and nobody has seen it yet. Time
	 * travel by timestamp will never stop at it. */
	bool complete_deletes;
	/* The rows are old ones that ALTER TABLE has written again, so main gets an `overwrite`. */
	bool are_rewritten;
} BfIceLedgerFacts;

/* Rows of logical files that are Parquet now. In one metadata file `main` gets an `append` snapshot
 * with `files`, whose summary has the entries of `moved` (names of logical files) in
 * bifang.covered-parquet, and the `bifang` branch a `replace` snapshot with the same files and
 * without `moved`. Only `moved` is asked about: whatever was committed since `files` were written
 * stays, so on a conflict the same call is made for the newer metadata. BF_ERR_CONFLICT: the branch
 * does not name one of `moved` any more. BF_ERR_VALUE: the files have not as many rows as entries
 * move. `ledgers` may be NULL. *snapshot_id = main's. */
extern BfStatus
bf_ice_commit_moved(BfArena *a, const BfIceTable *t, const BfIceNewFile *files, int32_t n_files,
					const char *const *moved, int32_t n_moved, const BfIceLedgerFacts *ledgers,
					const char **metadata_path, int64_t *snapshot_id, BfError *err) BF_MUST_CHECK;

struct BfIceDeleting;

/* Could the file's rows and its entry be written again as they are? */
extern bool bf_ice_can_compact(const BfIceMetadata *m, const BfIceDataFile *f);
/* `files`, perhaps none, have the rows of `old` that its deletes leave: `replace` snapshots of both
 * branches. `old` are of any plan of the table, `plan` is t's current one, nothing pruned.
 * BF_ERR_CONFLICT: one of `old` is gone, or has other deletes. `late` (NULL = none) has
 * delete files of the new files. *snapshot_id = main's. */
extern BfStatus
bf_ice_commit_compacted(BfArena *a, const BfIceTable *t, const BfIcePlan *plan,
						const BfIceNewFile *files, int32_t n_files, const BfIceDataFile *const *old,
						int32_t n_old, const struct BfIceDeleting *late, const char **metadata_path,
						int64_t *snapshot_id, BfError *err) BF_MUST_CHECK;

/* `replace` snapshots of both branches whose manifests say nothing of partitions without files.
 * *metadata_path = NULL: those of now don't either. */
extern BfStatus bf_ice_forget_partitions(BfArena *a, const BfIceTable *t,
										 const char **metadata_path, BfError *err) BF_MUST_CHECK;
/* Such snapshots in any case, whose manifests say nothing of any file that was removed.
 * *metadata_path = NULL: the table has no snapshot. */
extern BfStatus bf_ice_forget_removed(BfArena *a, const BfIceTable *t, const char **metadata_path,
									  BfError *err) BF_MUST_CHECK;
/* Metadata whose log has only the present file, so that all earlier ones become garbage. */
extern BfStatus
bf_ice_forget_metadata_files(BfArena *a, const BfIceTable *t, const char **metadata_path,
							 BfError *err) BF_MUST_CHECK;
/* Repeats the oldest of the writers' last checkpoints (table/checkpoints.h) on main's head. One
 * call for each writer repeats them all, in their order. *metadata_path = NULL: there is no writer.
 */
extern BfStatus bf_ice_repeat_checkpoint(BfArena *a, const BfIceTable *t,
										 const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Deletes -------------------------------------------------------------------------------------- */

/* A data file of main that has fewer rows now. */
typedef struct BfIceThinned
{
	const BfIceDataFile *data; /* of a plan of the table as it is */
	const char *recorded;	   /* its path as its manifest has it */
	/* A file with all of its deleted positions, in place of those that were about it alone. NULL:
	 * the data file itself goes. */
	const char *path;
	int64_t rows;
	int64_t bytes;
	int64_t vector_offset;
	int64_t vector_length; /* 0 = it is a Parquet file */
} BfIceThinned;

typedef struct BfIceDeleting
{
	int64_t n_changes; /* for BF_ICE_CHANGES (history.h) */
	BfIceThinned *files;
	int32_t n_files;
	bool empties;				/* no data file is left, so no delete file stays */
	BfIceLedgerDeletes ledgers; /* all that count from now on */
} BfIceDeleting;

/* Can manifests be written that tell of its partition? Whoever deletes rows of it asks first. */
extern BfStatus
bf_ice_can_delete(const BfIceMetadata *m, const BfIceDataFile *f, BfError *err) BF_MUST_CHECK;
/* Fills in `recorded` of each, from the snapshot of main that has the files. */
extern BfStatus bf_ice_find_recorded(BfArena *a, const BfIceTable *t, const BfIceSnapshot *main,
									 BfIceDeleting *d, BfError *err) BF_MUST_CHECK;
/* bf_ice_commit_logical with deletes (NULL = none), so that no snapshot of the branch has half of
 * an update. Where data files are among them, main gets a `delete` snapshot first. */
extern BfStatus
bf_ice_commit_changes(BfArena *a, const BfIceTable *t, const BfIceNewFile *files, int32_t n_files,
					  const BfCoverage *covered, const BfIceDeleting *deleting,
					  const char **metadata_path, int64_t *snapshot_id, BfError *err) BF_MUST_CHECK;

/* Expiry ----------------------------------------------------------------------------------------
 *
 * Snapshots that nobody reads any more make each metadata file larger and keep their files. */
typedef struct BfIceExpiry
{
	int64_t max_snapshot_age_ms;
	int64_t min_snapshots; /* of a branch; at least 1 */
	int64_t max_ref_age_ms;
	bool branch_only;	 /* only the branch bifang expires; the default for a local copy */
	bool from_successor; /* the age of a snapshot of main counts from the next one */
} BfIceExpiry;

typedef struct BfIceExpired
{
	int32_t snapshots;
	int32_t refs;
} BfIceExpired;

/* By the table's properties history.expire.*, else as Iceberg has it: 5 days, 1, no end. True when
 * the table says an age of snapshots: then each commit of a snapshot expires others. */
extern bool bf_ice_expiry(const BfIceMetadata *m, BfIceExpiry *out);
/* What refs say of themselves comes before the rule. The heads of branches and snapshots with tags
 * stay, as do the refs main and bifang. *metadata_path = NULL: nothing expires. */
extern BfStatus
bf_ice_expire(BfArena *a, const BfIceTable *t, const BfIceExpiry *rule, BfIceExpired *gone,
			  const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Cuts `ended` (log/rangeset.h) to the ledgers that every snapshot has as Parquet. */
extern BfStatus
bf_ice_releasable(BfArena *a, const BfIceTable *t, BfCoverage *ended, BfError *err) BF_MUST_CHECK;
/* Says that ledgers below the id are gone. */
extern BfStatus bf_ice_release(BfArena *a, const BfIceTable *t, int64_t below,
							   const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Layout ----------------------------------------------------------------------------------------
 *
 * Of files to come; those that are there stay as they are. One that the table had before is taken
 * up again. *metadata_path = NULL: the table has it so already. */

/* `spec` as for bf_ice_create, without ids and names of its fields. */
extern BfStatus bf_ice_set_spec(BfArena *a, const BfIceTable *t, const BfIceSpec *spec,
								const char **metadata_path, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_ice_set_sort_order(BfArena *a, const BfIceTable *t, const BfIceSortOrder *order,
									  const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Properties -------------------------------------------------------------------------------------
 */

/* value NULL: without it. *metadata_path = NULL: the table has it so already. As with other
 * engines, "format-version" is no property but upgrades the table; BF_ERR_VALUE: not to that. */
extern BfStatus
bf_ice_set_property(BfArena *a, const BfIceTable *t, const char *key, const char *value,
					const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Records that all rows have just been written again (iceberg/table/columns.h). */
extern BfStatus bf_ice_note_rewrite(BfArena *a, const BfIceTable *t, const char **metadata_path,
									BfError *err) BF_MUST_CHECK;

/* A property with a column's name behind it: the column has its Bloom filter because of an index.
 * The value is what the filter's own property was before, or "unset".
 */
#define BF_ICE_INDEXED_KEY "bifang.indexed.column."

/* Switches on the Bloom filters of the fields for which `is_indexed` is true; it has an element for
 * each field of the schema. A filter that an earlier call switched on goes when its field is no
 * longer indexed, and one that the table's owner switched on stays. *metadata_path = NULL: nothing
 * changes. */
extern BfStatus bf_ice_set_indexed(BfArena *a, const BfIceTable *t, const bool *is_indexed,
								   const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Hides the bifang branch from other engines (iceberg/table/private.h), and moves our files out of
 * `metadata`. *metadata_path = NULL: the metadata needs no change. */
extern BfStatus bf_ice_make_private(BfArena *a, const BfIceTable *t, const char **metadata_path,
									BfError *err) BF_MUST_CHECK;

/* Columns ---------------------------------------------------------------------------------------
 *
 * https://iceberg.apache.org/spec/#schema-evolution. Rows keep their field ids, so nothing is
 * written but metadata; ledgers and files of before are read with NULL for what they lack. */
typedef enum BfIceColumnChangeKind
{
	BF_ICE_COLUMN_ADD, /* behind the others */
	BF_ICE_COLUMN_DROP,
	BF_ICE_COLUMN_RENAME,
	BF_ICE_COLUMN_PROMOTE,
	BF_ICE_COLUMN_REQUIRE,
	BF_ICE_COLUMN_RELAX,
	BF_ICE_COLUMN_DEFAULT /* version 3: what writers store who are given no value */
} BfIceColumnChangeKind;

typedef struct BfIceColumnChange
{
	BfIceColumnChangeKind kind;
	int32_t id; /* field id; of ADD: 0, gets the new one */
	/* ADD: all but the ids, which it gets; RENAME: name; PROMOTE: type, of lists that of the
	 * innermost elements; DEFAULT: name, type and write_default, NULL = none */
	BfField field;
	bool is_initial_only; /* ADD: its default is for the existing rows, and not for writers */
	int32_t before_id;	  /* ADD: the field in front of which it stands; 0 = it is the last */
} BfIceColumnChange;

/* int -> long, float -> double, decimal(p,s) -> decimal(more,s). */
extern bool bf_ice_type_promotable(BfType from, BfType to);
/* Makes the changes in their order a schema, the current one, or takes up an old one that is the
 * same. No snapshot is made. That no row has NULL in a required column is the caller's to know.
 * BF_ERR_VALUE: a name would stand twice; BF_ERR_UNSUPPORTED: no such promotion, a type that tables
 * can't have, no column would be left, or partitions, sort order or the identifier need the column
 * as it is; BF_ERR_NOTFOUND: no such id. */
extern BfStatus
bf_ice_change_columns(BfArena *a, const BfIceTable *t, BfIceColumnChange *changes, int32_t n,
					  const char **metadata_path, BfError *err) BF_MUST_CHECK;

#endif
