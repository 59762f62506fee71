/*
 * pg/rest/columns.c: an engine's change of columns or comments is ALTER TABLE or COMMENT on the
 * foreign tables (pg/ddl/columns/follow.h).
 */
#include "pg/rest/internal.h"

#include "catalog/partition.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"

#include "iceberg/serve/validate.h"
#include "pg/ddl/columns/follow.h"
#include "pg/rest/sql_objects.h"
#include "pg/server/lists.h"
#include "pg/table/unpublished.h"

/* The pointer's trigger refuses a required column beside unflushed rows, so steady writers would
 * never let it through. They are locked out here, and the commit is tried again after the flush. */
static void
flush_for_required(const BifangRestTable *t, const BfIceMetadata *before,
				   const BfIceMetadata *after)
{
	if (!bf_ice_serve_keeps_rows_valid(before, after) && OidIsValid(t->writer) &&
		bifang_has_unpublished(&t->table.row) &&
		bifang_follow_can_require(t->writer, before, after))
		(void) bifang_spi(psprintf("SELECT bifang.flush('%u'::pg_catalog.regclass)", t->writer));
}

void
bifang_rest_lock_relations(const BifangRestTable *t, const BfIceMetadata *before,
						   const BfIceMetadata *after)
{
	bifang_foreach_oid (relid, t->foreign_tables)
	{
		const List *parents = get_rel_relispartition(relid) ? get_partition_ancestors(relid) : NIL;

		for (int i = list_length(parents); i-- > 0;)
			LockRelationOid(list_nth_oid(parents, i), AccessShareLock);
		bifang_follow_lock(relid, before, after);
		LockRelationOid(relid, AccessShareLock);
	}
	flush_for_required(t, before, after);
}

/* PostgreSQL refuses to change an inherited column without a hint. */
static void
add_hint(void *unused)
{
	const int code = geterrcode();

	if (code == ERRCODE_WRONG_OBJECT_TYPE || code == ERRCODE_INVALID_TABLE_DEFINITION)
		errhint("Change the columns in PostgreSQL, by ALTER TABLE of the parent table.");
}

void
bifang_rest_follow_columns(BifangRest *r, Oid relid, const BfIceMetadata *before,
						   const BfIceMetadata *after)
{
	ErrorContextCallback context = {error_context_stack, add_hint, NULL};

	error_context_stack = &context;
	bifang_follow_columns(relid, before, after);
	error_context_stack = context.previous;
	if (before != NULL)
		bifang_rest_follow_identifier(r, relid, before, after);
}
