/*
 * pg/ingest/mirror/alerts.c: why a mirror does not show what its source has; see alerts.h.
 *
 * A cause is computed from the recorded state. It fails queries (reads.c), and most raise an alert
 * in bifang.lag:
 *
 *   differs   the source has rows or columns that the mirror lacks, or the other way round
 *   stale     a view uses a table or column that has no source, that it was not made for, or that
 *             was renamed and whose former name another one has taken; a single mirror counts as a
 *             view of its source
 *
 * The catalog does not remember names, so BifangMirror.former_names has pairs of a former and a
 * present name in the source. The present name "" stands for the table.
 */
#include "pg/ingest/mirror/alerts.h"

#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/catalog/tables/bound.h"
#include "pg/catalog/work/work.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define THE_TABLE ""
#define OR_ACKNOWLEDGE " To read the mirror as it is, call bifang.acknowledge()."
#define STALE_HINT "Change the view." OR_ACKNOWLEDGE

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

static BifangCause *
new_cause(const char *name, const char *message, const char *hint)
{
	return BIFANG_NEW(BifangCause, .alert = {name, message, hint});
}

static List *
add_cause(List *causes, const char *name, const char *message, const char *hint)
{
	return lappend(causes, new_cause(name, message, hint));
}

static List *
add_view(List *causes, Oid view, const char *why, const char *hint)
{
	const char *name = get_rel_name(view);
	const char *schema = get_namespace_name(get_rel_namespace(view));
	BifangCause *cause;

	if (name == NULL || schema == NULL)
		return causes;
	cause = new_cause("stale",
					  psprintf("view %s %s", quote_qualified_identifier(schema, name), why), hint);
	cause->view = view;
	return lappend(causes, cause);
}

/* Adds a cause for each view of the column, or with 0 of the table. */
static List *
add_views(List *causes, const BifangMirror *m, AttrNumber attnum, const char *why)
{
	const char *column = attnum != 0 ? get_attname(m->target, attnum, true) : NULL;
	const char *used = column != NULL ? psprintf("column \"%s\"", column) : "the mirror";

	bifang_foreach_oid (view, bifang_views_using(m->target, attnum))
		causes = add_view(causes, view, psprintf("uses %s, %s", used, why), STALE_HINT);
	return causes;
}

/* After a restore, an OID may be that of another view. */
static List *
add_stale_views(List *causes, const BifangMirror *m)
{
	const List *views = m->stale_views != NIL ? list_concat(bifang_views_on(m->target),
															bifang_views_using(m->target, 0))
											  : NIL;

	bifang_foreach_oid (view, m->stale_views)
		if (list_member_oid(views, view))
			causes = add_view(causes, view, "was made for a former column or type of the mirror",
							  "Drop the view, and create it again." OR_ACKNOWLEDGE);
	return causes;
}

static bool
is_computed(Oid target, AttrNumber attnum)
{
	BifangColumnOptions options;

	bifang_column_options_get(target, attnum, &options);
	return get_attgenerated(target, attnum) != '\0' || options.meta != BF_FACT_NONE;
}

/* Such a column is NULL, or has old values. Only its views raise an alert, because the owner of a
 * single mirror adds a column before the next ingest fills it. */
static List *
add_columns_without_source(List *causes, const BifangMirror *m)
{
	const char *name;

	for (AttrNumber i = 1; (name = get_attname(m->target, i, true)) != NULL; i++)
	{
		BifangCause *cause;

		if (list_member_int(m->has.targets, i) || get_attnum(m->target, name) != i ||
			is_computed(m->target, i))
			continue;
		cause = new_cause(NULL, psprintf("column \"%s\" has no source", name),
						  "If the source has such a column, call bifang.ingest(), and "
						  "bifang.reload_mirror() if the error remains. Otherwise drop the "
						  "column, and the views that use it." OR_ACKNOWLEDGE);
		cause->attnum = i;
		causes = lappend(add_views(causes, m, i, "which has no source"), cause);
	}
	return causes;
}

/* No round drops a column from a mirror that has ended. */
static List *
add_excluded_columns(List *causes, const BifangMirror *m)
{
	const BifangMirrorSet *set = bifang_set_of_schema(m->schema);
	const char *name;

	for (AttrNumber i = 1; set != NULL && (name = get_attname(m->target, i, true)) != NULL; i++)
		if (get_attnum(m->target, name) == i && bifang_is_excluded(set, m->name, name))
		{
			causes = add_cause(causes, "stale",
							   psprintf("the mirror keeps the excluded column \"%s\"", name),
							   "Drop the mirror, or its column." OR_ACKNOWLEDGE);
			((BifangCause *) llast(causes))->attnum = i;
		}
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
				"Create the mirror again for that table." OR_ACKNOWLEDGE);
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
add_differences(List *causes, const BifangMirror *m)
{
	const BifangMirrorSet *set =
		m->check.missing != NIL && OidIsValid(m->schema) ? bifang_set_of_schema(m->schema) : NULL;
	const List *missing = m->check.missing != NIL && has_checks(m->target) ? m->check.missing : NIL;

	if (m->check.differences > 0)
		causes =
			add_cause(causes, "differs",
					  psprintf("the mirror differs from its source in " INT64_FORMAT " of its rows",
							   m->check.differences),
					  "bifang.verify_mirror() lists them, and bifang.reload_mirror() copies "
					  "the source again." OR_ACKNOWLEDGE);
	bifang_foreach (String, name, missing)
		if (set == NULL || !bifang_is_excluded(set, m->name, strVal(name)))
			causes =
				add_cause(causes, "differs",
						  psprintf("the mirror lacks column \"%s\" of its source", strVal(name)),
						  "Exclude the column." OR_ACKNOWLEDGE);
	return causes;
}

/* The worker records a single mirror's error as that of a job. The view bifang.mirrors agrees. */
bool
bifang_mirror_is_stopped(const BifangMirror *m)
{
	const BifangWork *ingest = NULL;
	BifangLakeTable row;
	BifangOptions o;

	if (OidIsValid(m->schema))
		return m->trouble.is_lasting;
	if (bifang_binding_options(m->target, &o) && bifang_find_named(&o, &row))
		ingest = bifang_catalog_work_of(row.id, "ingest", NULL);
	return ingest != NULL && ingest->failures > 0 && ingest->ended_at != 0 &&
		   ingest->started_at > bifang_mirror_progress(m->target).applied_at;
}

/* These causes are routine, or have the alert stopped. */
static List *
add_delays(List *causes, const BifangMirror *m)
{
	BifangCause *cause;

	if (!bifang_mirror_has_ended(m) && bifang_mirror_is_stopped(m))
		causes = add_cause(causes, NULL, "an error has stopped the mirror",
						   "Remove the cause that the view bifang.mirrors shows." OR_ACKNOWLEDGE);
	if (!bifang_mirror_is_incomplete(m))
		return causes;
	cause = new_cause(
		NULL, "the mirror lacks rows that it has not copied yet",
		"Try again when the view bifang.mirrors shows the state following." OR_ACKNOWLEDGE);
	cause->passes = !bifang_mirror_has_ended(m);
	return lappend(causes, cause);
}

static bool
has_heirs(const BifangMirror *m)
{
	return m->has.stored != 0 &&
		   bifang_shape_member(DatumGetJsonbP(m->has.stored), "has_heirs") != NULL;
}

/* Returns BifangCause *, also the acknowledged ones. Each query runs this, so the source's shape is
 * parsed only after a rename. */
static List *
causes_of(BifangMirror *m)
{
	List *causes = add_delays(NIL, m);

	bifang_foreach (String, fault, m->faults)
		causes = add_cause(causes, "differs", psprintf("the mirror %s", strVal(fault)),
						   "Older snapshots of the mirror have its former rows." OR_ACKNOWLEDGE);
	if (has_heirs(m))
		causes = add_cause(causes, "differs",
						   "the mirror lacks the rows of the tables that inherit from its source",
						   "Mirror those tables too." OR_ACKNOWLEDGE);
	if (bifang_mirror_has_ended(m))
		return add_views(add_excluded_columns(causes, m), m, 0, "which follows no table");
	causes = add_stale_views(add_differences(causes, m), m);
	if (m->has.targets != NIL && !m->has.by_names)
		causes = add_columns_without_source(causes, m);
	return m->former_names != NIL ? add_taken_names(causes, m, bifang_mirror_shape(m)) : causes;
}

static List *
messages_of(const List *causes)
{
	List *messages = NIL;

	bifang_foreach (const BifangCause, cause, causes)
		messages = lappend(messages, makeString(pstrdup(cause->alert.message)));
	return messages;
}

/* ---- acknowledgements ---- */

#define OWN_POSITION "the mirror has a position of its own"
#define OTHER_SETS "the mirror has another position than those outside its schema"

static bool
is_acknowledged(const BifangMirror *m, const char *message)
{
	return list_member(m->acknowledged, makeString(pstrdup(message)));
}

/* The messages that the owner can acknowledge now. */
static List *
present_messages(BifangMirror *m)
{
	List *messages = messages_of(causes_of(m));

	if (is_acknowledged(m, OTHER_SETS))
		messages = lappend(messages, makeString(OTHER_SETS));
	return !OidIsValid(m->schema) || m->state != BIFANG_MIRROR_FOLLOWING
			   ? lappend(messages, makeString(OWN_POSITION))
			   : messages;
}

bool
bifang_position_is_acknowledged(const BifangMirror *m)
{
	return is_acknowledged(m, OWN_POSITION);
}

bool
bifang_other_sets_are_acknowledged(const BifangMirror *m)
{
	return is_acknowledged(m, OidIsValid(m->schema) ? OTHER_SETS : OWN_POSITION);
}

List *
bifang_open_causes(BifangMirror *m)
{
	List *open = NIL;

	bifang_foreach (BifangCause, cause, causes_of(m))
		if (!is_acknowledged(m, cause->alert.message))
			open = lappend(open, cause);
	return open;
}

BifangMirrorAlert *
bifang_mirror_alert(Oid target)
{
	BifangMirror *m = bifang_mirror_of(target);
	BifangMirrorAlert *all = NULL;

	bifang_foreach (BifangCause, cause, m != NULL ? bifang_open_causes(m) : NIL)
		if (cause->alert.name != NULL && all == NULL)
			all = &cause->alert;
		else if (cause->alert.name != NULL)
			all->message = psprintf("%s; %s", all->message, cause->alert.message);
	return all;
}

void
bifang_alerts_forget_ended(BifangMirror *m)
{
	const int before = list_length(m->acknowledged);

	if (before > 0)
		m->acknowledged = list_intersection(m->acknowledged, present_messages(m));
	m->is_changed |= list_length(m->acknowledged) != before;
}

void
bifang_alerts_forget_other_sets(BifangMirror *m)
{
	m->acknowledged =
		list_delete(m->acknowledged, makeString(OidIsValid(m->schema) ? OTHER_SETS : OWN_POSITION));
	m->is_changed = true;
}

/* A set's position always differs from those of other sets, so consent to that lasts. Consent to
 * another cause does not cover it. */
int
bifang_alerts_acknowledge(BifangMirror *m)
{
	const int n = list_length(bifang_open_causes(m));
	const bool covers_position =
		OidIsValid(m->schema) || n == 0 || bifang_position_is_acknowledged(m);

	if (OidIsValid(m->schema) && n == 0 && m->state == BIFANG_MIRROR_FOLLOWING)
		m->acknowledged = lappend(m->acknowledged, makeString(OTHER_SETS));
	m->faults = m->stale_views = NIL;
	m->acknowledged = covers_position ? present_messages(m) : messages_of(causes_of(m));
	m->is_changed = true;
	return n;
}
