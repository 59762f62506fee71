/*
 * pg/ddl/tables/local_columns.c: see local_columns.h.
 */
#include "pg/ddl/tables/local_columns.h"

#include "access/relation.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "iceberg/commit/commit.h"
#include "iceberg/commit/commit_thin.h"
#include "iceberg/spec/shared.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/lists.h"

bool
bifang_columns_are_local(const BifangTable *t)
{
	const BfIceMetadata *m = t->ice->metadata;

	if (t->options.alter_columns != BF_ALTER_AS_MADE)
		return t->options.alter_columns == BF_ALTER_LOCAL;
	/* Every later version gives a new table both properties. */
	return !bf_ice_is_local_copy(m) && bf_ice_property(m, BIFANG_ORIGIN_PROPERTY) != NULL &&
		   bf_ice_property(m, BF_ICE_DELETE_OLD_METADATA) == NULL &&
		   bf_ice_property(m, BF_ICE_SWEEP_OLD_METADATA) == NULL;
}

/* A table that is read as of a snapshot or time has the columns of then. */
static bool
shows_present(Oid relid)
{
	BifangOptions o;

	if (get_rel_name(relid) == NULL)
		return false;
	bifang_options_get(relid, &o);
	return o.as_of_snapshot == NULL && o.as_of_timestamp == NULL;
}

static bool
has_column(Oid relid, const BfSchema *schema, const BfField *field)
{
	Relation rel = try_relation_open(relid, AccessShareLock);
	bool found = false;

	if (rel == NULL)
		return false;
	for (int i = 0; !found && i < RelationGetDescr(rel)->natts; i++)
		found = bifang_column_field(schema, TupleDescAttr(RelationGetDescr(rel), i)) ==
				field - schema->fields;
	relation_close(rel, AccessShareLock);
	return found;
}

Oid
bifang_column_other_user(const BifangTable *t, const BfField *field)
{
	bifang_foreach_oid (relid, bifang_bound_tables(&t->row))
		if (relid != t->options.relid && shows_present(relid) &&
			has_column(relid, t->ice->schema, field))
			return relid;
	return InvalidOid;
}
