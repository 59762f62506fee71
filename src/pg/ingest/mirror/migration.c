/*
 * pg/ingest/mirror/migration.c: gives the mirrors that releases 0.3 and 0.4 made today's rules.
 *
 * Those releases stored many types as text. A round plans every mirror by today's rules, so all it
 * takes is to make the next round look at each table. It then copies those whose types change.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/transam.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"

#include "base/same_text.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/singles.h"
#include "pg/ingest/capture/state.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"

/* A round may have changed the type since the restart, so the source's type must tell as well. */
static bool
was_text(const BifangMirror *m, const BfSourceColumn *c)
{
	const AttrNumber attnum =
		(AttrNumber) (m->has.by_names ? get_attnum(m->target, c->name) : c->target);

	if (attnum <= 0 || c->base == TEXTOID)
		return false;
	return bifang_element_of(get_atttype(m->target, attnum)) == TEXTOID ||
		   c->base >= FirstGenbkiObjectId ||
		   !bifang_type_is_native((BifangColumnType){c->base, c->base_typmod}, false) ||
		   bifang_column_is_literal(m->target, attnum);
}

static void
name_if_retyped(BifangMirror *m)
{
	const BfSourceShape *shape = get_rel_name(m->target) != NULL ? bifang_mirror_shape(m) : NULL;

	if (shape == NULL || m->state == BIFANG_MIRROR_DROPPED || m->state == BIFANG_MIRROR_LEFT_OUT)
		return;
	for (const BfSourceColumn *c = shape->columns; c < shape->columns + shape->n_columns; c++)
		if (was_text(m, c))
		{
			ereport(
				WARNING,
				(errmsg("mirror %s gets the column types of its source",
						bifang_qualified_name(m->target)),
				 errdetail("Column \"%s\" was text. If a type changes, the rows are copied again.",
						   c->name),
				 errhint("Add casts to the queries that rely on text.")));
			return;
		}
}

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

void
bifang_set_migrate(BifangMirrorSet *set)
{
	if (set->rules == BIFANG_MIRROR_RULES)
		return;
	set->rules = BIFANG_MIRROR_RULES;
	set->digest = NULL;
	bifang_copies_cancel(set);
	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		name_if_retyped(m);
		m->trouble.retry_at = 0;
		m->is_changed = true;
	}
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

void
bifang_mirrors_migrate(void)
{
	bifang_foreach (BifangMirrorSet, set, bifang_singles())
	{
		const BifangMirror *m = linitial(set->mirrors);

		if (get_rel_name(m->target) != NULL &&
			(set->rules != BIFANG_MIRROR_RULES || !bf_same_text(m->follows, BIFANG_FOLLOWS_NAME)))
			migrate_single(set);
	}
	bifang_foreach (const BifangMirrorSet, set, bifang_schema_sets())
		if (set->rules != BIFANG_MIRROR_RULES && get_namespace_name(set->schema) != NULL)
			migrate_schema(set->schema);
}
