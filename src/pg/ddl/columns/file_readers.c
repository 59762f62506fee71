/*
 * pg/ddl/columns/file_readers.c: see file_readers.h.
 */
#include "pg/ddl/columns/file_readers.h"

#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"

#include "iceberg/table/columns.h"
#include "pg/catalog/hidden_history.h"
#include "pg/catalog/tables/subsets.h"
#include "pg/ddl/columns/follow.h"
#include "pg/server/encoding.h"

bool
bifang_may_select(Oid relid)
{
	return DatumGetBool(DirectFunctionCall2(has_schema_privilege_id,
											ObjectIdGetDatum(get_rel_namespace(relid)),
											CStringGetTextDatum("USAGE"))) &&
		   pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK;
}

static int32
count_fields(const BfField *fields, int32 n)
{
	int32 count = 0;

	check_stack_depth();
	for (int32 i = 0; i < n; i++)
		count += 1 + count_fields(fields[i].children, fields[i].n_children);
	return count;
}

/* True if files may have values of a column or a member that the table has lost. */
static bool
has_lost_fields(const BfIceTable *ice)
{
	const BfSchema *schema = ice->schema;

	for (int32 i = 0; i < schema->n_fields; i++)
		if (bf_ice_is_retired(&schema->fields[i]))
			return true;
	return count_fields(schema->fields, schema->n_fields) < ice->metadata->last_column_id;
}

const char *
bifang_files_show_more(const BifangOptions *o, bool is_writer, const BfIceTable *ice)
{
	const char *name = get_rel_name(o->relid);
	const char *column = bifang_hidden_column(o->relid, ice->schema);

	if (bifang_hides_history(o))
		return psprintf("Foreign table %s has time_travel off, and the files show deleted rows.",
						name);
	if (column != NULL)
		return psprintf("Foreign table %s does not show all of column %s. Its owner can change "
						"that with ALTER FOREIGN TABLE.",
						name, bifang_shown(column));
	if ((!is_writer || bifang_subset_is_recorded(o->relid)) && has_lost_fields(ice))
		return psprintf(
			"The files keep a dropped column, which foreign table %s may not have shown.", name);
	return NULL;
}
