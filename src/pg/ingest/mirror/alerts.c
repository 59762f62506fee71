/*
 * pg/ingest/mirror/alerts.c: the alerts of a mirror in bifang.lag.
 *
 * An alert is computed from the present state, so it ends with its cause:
 *
 *   differs   the source has rows or columns that the mirror lacks, or the other way round
 *   stale     a view uses a table or column that has no source, or that was renamed and whose
 *             former name another one has taken; a single mirror counts as a view of its source
 *
 * The catalog does not remember names, so BifangMirror.former_names has pairs of a former and a
 * present name in the source. The present name "" stands for the table.
 */
#include "pg/ingest/mirror/alerts.h"

#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/ingest/capture/registry.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define THE_TABLE ""
#define STALE_HINT "Change the view, or call bifang.acknowledge()."

/* ---- former names ---- */

static List *
add_pair(List *names, const char *former, const char *present)
{
	for (int i = 0; i + 1 < list_length(names); i += 2)
		if (strcmp(strVal(list_nth(names, i)), former) == 0 &&
			strcmp(strVal(list_nth(names, i + 1)), present) == 0)
			return names;
	return lappend(lappend(names, makeString(pstrdup(former))), makeString(pstrdup(present)));
}

/*
 * Returns the column of `now` that continues `old`: it has the same values, in the same column of
 * the mirror. After a lost slot or a swap, only names tell.
 */
static const BfSourceColumn *
successor(const BfSourceColumn *old, const BfSourceShape *now, bool by_names)
{
	const BfSourceColumn *c;

	if (old == NULL || old->target <= 0)
		return NULL;
	if (by_names)
		return bf_shape_column_named(now, old->name);
	c = bf_shape_column(now, old->attnum);
	return c != NULL && c->target == old->target ? c : NULL;
}

void
bifang_alerts_note_renames(BifangMirror *m, const BfSourceShape *now)
{
	const BfSourceShape *old = bifang_mirror_shape(m);
	const bool by_names = old == NULL || m->has.by_names || old->relid != now->relid;
	List *names = NIL;

	if (old == NULL || old->json == NULL)
		return;
	for (int i = 0; i + 1 < list_length(m->former_names); i += 2)
	{
		const char *present = strVal(list_nth(m->former_names, i + 1));
		const BfSourceColumn *c = successor(bf_shape_column_named(old, present), now, by_names);

		if (c != NULL || strcmp(present, THE_TABLE) == 0)
			names = add_pair(names, strVal(list_nth(m->former_names, i)),
							 c != NULL ? c->name : THE_TABLE);
	}
	for (const BfSourceColumn *was = old->columns; was < old->columns + old->n_columns; was++)
	{
		const BfSourceColumn *c = successor(was, now, by_names);

		if (c != NULL && strcmp(c->name, was->name) != 0 &&
			bifang_views_using(m->target, c->target) != NIL)
			names = add_pair(names, was->name, c->name);
	}
	if (strcmp(old->name, now->name) != 0 &&
		(!OidIsValid(m->schema) || bifang_views_using(m->target, 0) != NIL))
		names = add_pair(names, old->name, THE_TABLE);
	m->is_changed |= !equal(names, m->former_names);
	m->former_names = names;
}

/* ---- causes ---- */

static List *
add_cause(List *causes, const char *name, const char *message, const char *hint)
{
	return lappend(causes, BIFANG_NEW(BifangMirrorAlert, name, message, hint));
}

/* Adds a cause for each view of the column, or with 0 of the table. */
static List *
add_views(List *causes, const BifangMirror *m, AttrNumber attnum, const char *why)
{
	bifang_foreach_oid (view, bifang_views_using(m->target, attnum))
	{
		const char *name = get_rel_name(view);
		const char *schema = get_namespace_name(get_rel_namespace(view));
		const char *column = attnum != 0 ? get_attname(m->target, attnum, true) : NULL;

		if (name != NULL && schema != NULL)
			causes = add_cause(
				causes, "stale",
				psprintf("view %s uses %s, %s", quote_qualified_identifier(schema, name),
						 column != NULL ? psprintf("column \"%s\"", column) : "the mirror", why),
				STALE_HINT);
	}
	return causes;
}

static bool
is_computed(Oid target, AttrNumber attnum)
{
	BifangColumnOptions options;

	bifang_column_options_get(target, attnum, &options);
	return get_attgenerated(target, attnum) != '\0' || options.meta != BF_FACT_NONE;
}

static List *
add_columns_without_source(List *causes, const BifangMirror *m, const BfSourceShape *shape)
{
	for (AttrNumber i = 1; get_attname(m->target, i, true) != NULL; i++)
		if (bf_shape_source_of(shape, i) == NULL && bifang_views_using(m->target, i) != NIL &&
			!is_computed(m->target, i))
			causes = add_views(causes, m, i, "which has no source");
	return causes;
}

/* The names of a schema's mirrors are those of their sources. */
static bool
is_table_name_taken(const BifangMirror *m, const char *name)
{
	const bool is_single = !OidIsValid(m->schema);
	const Oid named = get_relname_relid(name, is_single ? get_rel_namespace(m->source) : m->schema);

	if (is_single)
		return OidIsValid(named) && named != m->source;
	return named != m->target && OidIsValid(bifang_schema_of_mirror(named));
}

static List *
add_taken_names(List *causes, const BifangMirror *m, const BfSourceShape *shape)
{
	for (int i = 0; i + 1 < list_length(m->former_names); i += 2)
	{
		const char *former = strVal(list_nth(m->former_names, i));
		const char *present = strVal(list_nth(m->former_names, i + 1));
		const BfSourceColumn *c = bf_shape_column_named(shape, present);
		const BfSourceColumn *taker = bf_shape_column_named(shape, former);

		if (strcmp(present, THE_TABLE) == 0 && !OidIsValid(m->schema) &&
			is_table_name_taken(m, former))
			causes = add_cause(
				causes, "stale",
				psprintf("another table has taken the former name \"%s\" of the mirror's source",
						 former),
				"Create the mirror again for that table, or call bifang.acknowledge().");
		else if (strcmp(present, THE_TABLE) == 0 && is_table_name_taken(m, former))
			causes = add_views(
				causes, m, 0, psprintf("whose former name \"%s\" another table has taken", former));
		else if (c != NULL && c->target > 0 && taker != NULL && taker != c && !m->has.by_names)
			causes =
				add_views(causes, m, c->target,
						  psprintf("whose former name \"%s\" another column has taken", former));
	}
	return causes;
}

/* Without further checks, the result of the last one could never end. */
static bool
has_checks(Oid target)
{
	BifangOptions o;

	bifang_options_get(target, &o);
	return o.verify_interval > 0;
}

static List *
add_differences(List *causes, const BifangMirror *m, const BfSourceShape *shape)
{
	const BifangMirrorSet *set =
		m->check.missing != NIL && OidIsValid(m->schema) ? bifang_set_of_schema(m->schema) : NULL;
	const bool is_checked =
		(m->check.differences > 0 || m->check.missing != NIL) && has_checks(m->target);

	if (is_checked && m->check.differences > 0)
		causes =
			add_cause(causes, "differs",
					  psprintf("the mirror differs from its source in " INT64_FORMAT " of its rows",
							   m->check.differences),
					  "bifang.verify_mirror() lists them, and bifang.reload_mirror() copies "
					  "the source again.");
	if (shape->has_heirs)
		causes = add_cause(causes, "differs",
						   "the mirror lacks the rows of the tables that inherit from its source",
						   "Mirror those tables too, and call bifang.acknowledge().");
	bifang_foreach (String, name, is_checked ? m->check.missing : NIL)
		if (set == NULL || !bifang_is_excluded(set, m->name, strVal(name)))
			causes =
				add_cause(causes, "differs",
						  psprintf("the mirror lacks column \"%s\" of its source", strVal(name)),
						  "Exclude the column, or call bifang.acknowledge().");
	return causes;
}

/* Returns BifangMirrorAlert *, also the acknowledged ones. */
static List *
causes_of(BifangMirror *m)
{
	const BfSourceShape *shape = bifang_mirror_shape(m);
	List *causes = NIL;

	if (m->state == BIFANG_MIRROR_DROPPED || m->state == BIFANG_MIRROR_LEFT_OUT)
		return add_views(NIL, m, 0, "which follows no table");
	if (shape == NULL)
		return NIL;
	causes = add_differences(causes, m, shape);
	if (!m->has.by_names)
		causes = add_columns_without_source(causes, m, shape);
	return add_taken_names(causes, m, shape);
}

static List *
messages_of(const List *causes)
{
	List *messages = NIL;

	bifang_foreach (const BifangMirrorAlert, cause, causes)
		messages = lappend(messages, makeString(pstrdup(cause->message)));
	return messages;
}

/* ---- alerts ---- */

BifangMirrorAlert *
bifang_mirror_alert(Oid target)
{
	BifangMirror *m = bifang_mirror_of(target);
	BifangMirrorAlert *all = NULL;

	bifang_foreach (BifangMirrorAlert, cause, m != NULL ? causes_of(m) : NIL)
	{
		if (list_member(m->acknowledged, makeString(pstrdup(cause->message))))
			continue;
		if (all == NULL)
			all = cause;
		else
			all->message = psprintf("%s; %s", all->message, cause->message);
	}
	return all;
}

void
bifang_alerts_forget_ended(BifangMirror *m)
{
	const int before = list_length(m->acknowledged);

	if (before > 0)
		m->acknowledged = list_intersection(m->acknowledged, messages_of(causes_of(m)));
	m->is_changed |= list_length(m->acknowledged) != before;
}

int
bifang_alerts_acknowledge(BifangMirror *m)
{
	m->acknowledged = messages_of(causes_of(m));
	m->is_changed = true;
	return list_length(m->acknowledged);
}
