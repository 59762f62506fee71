/*
 * pg/ddl/tables/local_columns.c: see local_columns.h.
 */
#include "pg/ddl/tables/local_columns.h"

#include "access/relation.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/lists.h"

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
