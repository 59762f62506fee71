/*
 * pg/ingest/mirror/update.c: what the update to 0.5 does for the mirrors of earlier releases.
 */
#include "pg/ingest/mirrors.h"

#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"

#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/singles.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/server/roles.h"

/* A mirror has no date of its own, so it counts as being as old as its foreign table. */
static void
give_rule(const BifangMirrorSet *set, bool (*is_before_0_4)(Oid relid))
{
	BifangMirror *m = linitial(set->mirrors);
	bool is_old;

	if (get_rel_name(m->target) == NULL)
		return;
	is_old = m->has.stored == 0 || is_before_0_4(m->target);
	if (is_old && m->has.stored != 0)
		ereport(WARNING, (errmsg("mirror %s stays with its table again if another one takes the "
								 "source's name, as in release 0.3",
								 bifang_qualified_name(m->target)),
						  errhint("To make it follow the name, call bifang.drop_mirror(), and "
								  "bifang.create_mirror() with replace => true.")));
	m->follows = is_old ? BIFANG_FOLLOWS_TABLE : BIFANG_FOLLOWS_NAME;
	bifang_single_store(set);
}

/* Release 0.4 kept replace => true for later tables, whoever had made them. */
static void
name_other_owners(const BifangMirrorSet *set)
{
	bifang_foreach (const BifangMirror, m, set != NULL && set->asked.replaces ? set->mirrors : NIL)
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

void
bifang_mirrors_update(bool (*is_before_0_4)(Oid relid))
{
	bifang_foreach (BifangMirrorSet, single, bifang_singles())
		give_rule(single, is_before_0_4);
	bifang_foreach_oid (schema, bifang_mirrored_schemas())
		name_other_owners(bifang_set_of_schema(schema));
}
