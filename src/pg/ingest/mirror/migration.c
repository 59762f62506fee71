/*
 * pg/ingest/mirror/migration.c: gives the mirrors that releases 0.3 and 0.4 made today's rules.
 *
 * Those releases stored many types as text. A round plans every mirror by today's rules, so all it
 * takes is to make the next round look at each table. It then copies those whose types change.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "utils/lsyscache.h"

#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/state.h"
#include "pg/server/lists.h"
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

	if (shape == NULL || bifang_mirror_has_ended(m))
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
