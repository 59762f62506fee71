/*
 * pg/ingest/mirror/update.c: migrates all mirrors of earlier releases, in the extension's update.
 */
#include "pg/ingest/mirror/internal.h"

#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"

#include "base/same_text.h"
#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/singles.h"
#include "pg/ingest/capture/state.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"

/* Release 0.4 kept replace => true for later tables, whoever had made them. */
static void
name_other_owners(const BifangMirrorSet *set)
{
	bifang_foreach (const BifangMirror, m, set->asked.replaces ? set->mirrors : NIL)
		if (get_rel_name(m->target) != NULL &&
			!has_privs_of_role(bifang_relation_owner(m->target), set->owner))
			ereport(WARNING,
					(errmsg("mirror %s belongs to role \"%s\", who can read its rows",
							bifang_qualified_name(m->target),
							GetUserNameFromId(bifang_relation_owner(m->target), false)),
					 errdetail("Release 0.4 may have replaced the rows of a table that this "
							   "role had made."),
					 errhint("If the role must not read the source, drop the mirror. The "
							 "workers create it again.")));
}

/* A single mirror's columns keep their types. Only the text of money depended on a locale. */
static void
migrate_single(BifangMirrorSet *set)
{
	BifangMirror *m = linitial(set->mirrors);
	const BfSourceShape *shape = bifang_mirror_shape(m);

	if (!bf_same_text(m->follows, BIFANG_FOLLOWS_NAME))
		ereport(
			WARNING,
			(errmsg("mirror %s follows the name of its source", bifang_qualified_name(m->target)),
			 errhint("Before you give that name to another table, call bifang.drop_mirror() if "
					 "the mirror is to keep its rows.")));
	for (int i = 0; set->rules != BIFANG_MIRROR_RULES && i < shape->n_columns; i++)
		if (shape->columns[i].base == MONEYOID || shape->columns[i].typid == MONEYOID)
			bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	m->follows = BIFANG_FOLLOWS_NAME;
	set->rules = BIFANG_MIRROR_RULES;
	bifang_single_store(set);
}

static void
migrate_schema(Oid schema)
{
	BifangMirrorSet *set = bifang_set_take(schema);

	if (set->rules == BIFANG_MIRROR_RULES)
		return;
	name_other_owners(set);
	bifang_set_migrate(set);
	bifang_set_store(set);
}

static void
make_read_only(const BifangMirror *m)
{
	if (bifang_table_is_ours(m->target))
		bifang_set_read_only(m->target, true);
}

void
bifang_mirrors_migrate(void)
{
	bifang_foreach (BifangMirrorSet, set, bifang_singles())
	{
		const BifangMirror *m = linitial(set->mirrors);

		if (get_rel_name(m->target) != NULL &&
			(set->rules != BIFANG_MIRROR_RULES || !bf_same_text(m->follows, BIFANG_FOLLOWS_NAME)))
			migrate_single(set);
		make_read_only(m);
	}
	bifang_foreach (const BifangMirrorSet, set, bifang_schema_sets())
		if (set->rules != BIFANG_MIRROR_RULES && get_namespace_name(set->schema) != NULL)
			migrate_schema(set->schema);
	bifang_foreach_oid (schema, bifang_mirrored_schemas())
		bifang_foreach (const BifangMirror, m,
						get_namespace_name(schema) != NULL ? bifang_set_of_schema(schema)->mirrors
														   : NIL)
			make_read_only(m);
}
