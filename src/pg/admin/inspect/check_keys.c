/*
 * pg/admin/inspect/check_keys.c: is the primary key unique, and does its index agree with the rows?
 */
#include "pg/admin/inspect/check.h"

#include "pg/catalog/key/key.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/dml/keys/keys.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"

#define SUBJECT "primary key"
#define REMEDY "bifang.reindex() builds it again"

typedef struct Checking
{
	BifangCheck *c;
	BifangKey key;
} Checking;

static void
check_index(void *arg)
{
	BifangCheck *c = ((Checking *) arg)->c;
	BifangKeyIndex *x = bifang_key_index(
		&((Checking *) arg)->key, c->relid,
		bifang_lake_open(c->cxt, c->t.ice->location.store, c->t.ice->metadata_path), c->snap);
	int64 missing = x->cover->has_log ? bifang_keys_missing_entries(x) : 0;

	if (!x->cover->has_log)
		bifang_check_found(c, "warning", SUBJECT,
						   "not indexed: the next write, or bifang.reindex(), builds its index");
	if (missing > 0)
		bifang_check_found(c, "error", SUBJECT,
						   "wrong index: it lacks " INT64_FORMAT " rows of the log; " REMEDY,
						   missing);
	bifang_foreach_int (file, bifang_keys_wrong_files(x))
		bifang_check_found(c, "error", x->lake->plan->files[file].path,
						   "wrong index: the primary key's index does not have the keys of this "
						   "file; " REMEDY);
}

static void
check_unique(void *arg)
{
	BifangCheck *c = ((Checking *) arg)->c;
	const char *doubled = bifang_primary_key_find_duplicate(&c->t, &((Checking *) arg)->key.is);

	if (doubled != NULL)
		bifang_check_found(c, "error", SUBJECT,
						   "doubled: key %s; an upsert of such a key leaves one row",
						   bifang_to_utf8(doubled));
}

/* The other checks say which file cannot be read. */
static void
attempt(void (*check)(void *arg), Checking *checking)
{
	ErrorData *error = bifang_attempt(check, checking);

	if (error != NULL && ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_TRANSACTION_ROLLBACK)
		ReThrowError(error);
	if (error != NULL && error->sqlerrcode == ERRCODE_INDEX_CORRUPTED)
		bifang_check_found(checking->c, "error", SUBJECT, "wrong index: %s; " REMEDY,
						   bifang_to_utf8(error->message));
	else if (error != NULL)
		bifang_check_found(checking->c, "warning", SUBJECT, "not checked: %s",
						   bifang_to_utf8(error->message));
}

void
bifang_check_keys(BifangCheck *c)
{
	const BfIceIdentifier in_lake = bf_ice_identifier(c->t.ice->metadata);
	Checking checking = {.c = c};

	if (!bifang_key_find(c->t.row.id, c->snap, &checking.key))
		return;
	if (!bifang_key_resolve(&checking.key, c->t.ice->schema))
	{
		bifang_check_found(c, "error", SUBJECT,
						   "lost: another engine has dropped one of its columns; choose another "
						   "key, or none, with bifang.set_primary_key()");
		return;
	}
	if (!bf_ice_identifier_equal(&in_lake, &checking.key.is))
		bifang_check_found(c, "warning", SUBJECT,
						   "differs: another engine has changed the identifier fields; "
						   "bifang.set_primary_key() sets both");
	attempt(check_index, &checking);
	attempt(check_unique, &checking);
}
