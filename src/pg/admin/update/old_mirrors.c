/*
 * pg/admin/update/old_mirrors.c: see old_mirrors.h.
 */
#include "pg/admin/update/old_mirrors.h"

#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"

#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/singles.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/admin/update/releases.h"
#include "pg/server/roles.h"

/* A mirror has no date of its own, so it counts as being as old as its foreign table. */
static bool
is_of_third_release(const BifangMirror *m)
{
	const bool is_restored =
		bifang_spi_internal("SELECT FROM bifang.restored_table WHERE foreign_table = $1::oid "
							"AND release BETWEEN 1 AND 3",
							1, (const char *[]){psprintf("%u", m->target)})
			.n > 0;

	return m->has.stored == 0 || is_restored ||
		   bifang_release_of_table(m->target) <= BIFANG_RELEASE_0_3;
}

static void
give_rule(const BifangMirrorSet *set)
{
	BifangMirror *m = linitial(set->mirrors);
	bool is_old;

	if (get_rel_name(m->target) == NULL)
		return;
	is_old = is_of_third_release(m);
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
	ListCell *lc;

	foreach (lc, set != NULL && set->asked.replaces ? set->mirrors : NIL)
	{
		const Oid target = ((const BifangMirror *) lfirst(lc))->target;

		if (get_rel_name(target) != NULL &&
			!has_privs_of_role(bifang_relation_owner(target), set->owner))
			ereport(WARNING,
					(errmsg("mirror %s belongs to role \"%s\", who can read its rows",
							bifang_qualified_name(target),
							GetUserNameFromId(bifang_relation_owner(target), false)),
					 errdetail("Release 0.4 may have replaced the rows of a table that this "
							   "role had made."),
					 errhint("If the role must not read the source, drop the mirror. The "
							 "workers create it again.")));
	}
}

void
bifang_old_mirrors_update(void)
{
	ListCell *lc;

	foreach (lc, bifang_singles())
		give_rule(lfirst(lc));
	foreach (lc, bifang_schema_sets())
		name_other_owners(bifang_set_of_schema(((const BifangMirrorSet *) lfirst(lc))->schema));
}
