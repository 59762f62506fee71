/*
 * pg/ddl/utility/repack.c: refuses REPACK (CONCURRENTLY) of the extension's own tables.
 *
 * It gives each row a new xmin, so an older snapshot finds the table empty. A reader would miss
 * rows of lake tables, and maintenance would take live files for garbage.
 */
#include "pg/ddl/utility/internal.h"

#include "catalog/namespace.h"
#include "commands/defrem.h"
#include "utils/lsyscache.h"

#include "pg/server/lists.h"
#include "pg/server/version.h"

bool
bifang_utility_repack(const BifangUtility *u, Node *stmt)
{
	const VacuumRelation *target = bifang_repack_target(stmt);
	const Oid relid =
		target != NULL ? RangeVarGetRelid(target->relation, NoLock, true) : InvalidOid;

	if (!OidIsValid(relid) || get_rel_namespace(relid) != get_namespace_oid("bifang", true))
		return false;
	bifang_foreach (DefElem, option, bifang_repack_options(stmt))
		if (strcmp(option->defname, "concurrently") == 0 && defGetBoolean(option))
			ereport(ERROR,
					(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					 errmsg("cannot repack table \"%s\" of extension bifang_fdw concurrently",
							get_rel_name(relid)),
					 errdetail("Running transactions would find the table empty."),
					 errhint("Leave out CONCURRENTLY.")));
	return false;
}
