/*
 * pg/ingest/mirror/plan.c: the columns and the key that a mirror is to have for a shape of its
 * source.
 *
 * A mirror of a schema has the source's columns, with the types of types.c, and its key. A single
 * mirror keeps what its owner has chosen: a column's name or type changes only while it is the
 * source's.
 *
 * A mirror that leaves a column out gets no new ones, because a migration may give that column's
 * values another name.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/table.h"
#include "access/transam.h"
#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "mirror/renumber.h"
#include "pg/dml/keys/keys.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/faults.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/binding.h"

/* The target of a column if the mirror had the column, and has dropped it. */
#define TARGET_GONE MaxAttrNumber

typedef struct Planning
{
	const BifangMirrorSet *set;
	const BifangMirror *mirror;
	BifangPlan *plan;
	const BfSourceShape *stored; /* NULL: the mirror has none */
	const BfSourceShape *old;	 /* the same, with the numbers that its columns have now */
	List *old_key;				 /* BifangPlannedColumn * */
	bool is_partial;			 /* the mirror leaves out a column */
	bool keeps_definition;		 /* as in BfSetRules */
} Planning;

/* ---- types ---- */

static bool
is_same_type(const Planning *p, BifangColumnType a, BifangColumnType b)
{
	return a.typid == b.typid && a.typmod == b.typmod && a.is_literal == b.is_literal &&
		   (p->keeps_definition ||
			(Max(a.n_dims, 1) == Max(b.n_dims, 1) && a.collation == b.collation));
}

/* Has the source another collation now, while a single mirror has the former one? A restore keeps
 * only its name. */
static bool
follows_collation(const Planning *p, BifangColumnType had, const BfSourceColumn *old,
				  const BfSourceColumn *c)
{
	const Oid own = OidIsValid(had.collation) ? had.collation : get_typcollation(had.typid);

	return p->keeps_definition && old != NULL && own != c->collation &&
		   (own == old->collation || (own >= FirstGenbkiObjectId && old->collated.provider != 0 &&
									  strcmp(get_collation_name(own), old->collated.name) == 0));
}

/* Is the column text because a mirror cannot have the type that its source had? A type of the user,
 * such as a range, may be gone by now. */
static bool
had_no_choice(const Planning *p, BifangColumnType had, const BfSourceColumn *old,
			  const BfSourceColumn *c)
{
	if (had.typid != TEXTOID || old == NULL)
		return false;
	if (old->typid < FirstGenbkiObjectId)
		return bifang_mirror_type(p->set, old, false, InvalidOid).typid == TEXTOID;
	return old->base >= FirstGenbkiObjectId && old->type_parts.n == 0 &&
		   old->own_type.extension[0] == '\0' && !bifang_type_is_range_or_composite(c);
}

/* A dump and LIKE declare an array with one dimension, whatever it had. */
static bool
keeps_dimensions(const Planning *p, const BfSourceColumn *old)
{
	return old != NULL && (old->n_dims == 1 || p->old != p->stored);
}

/* Nothing tells whether the owner has chosen text for a composite type that is gone. */
static bool
has_new_source(const BfSourceColumn *former, const BfSourceColumn *c, BifangColumnType had)
{
	return former == NULL || former->attnum != c->attnum ||
		   (had.typid == TEXTOID && former->type_parts.n > 0 && !former->own_type.is_enum &&
			!bifang_type_is_range_or_composite(c));
}

/* A column that was kept for a view may get another source. Its former one tells whether the owner
 * has chosen its type. */
static void
plan_type(const Planning *p, BifangPlannedColumn *column)
{
	const BfSourceColumn *c = column->source;
	const BfSourceColumn *old = p->old != NULL ? bf_shape_column(p->old, c->attnum) : NULL;
	const BfSourceColumn *former = bf_shape_source_of(p->old, column->attnum);
	const bool is_key = list_member_ptr(p->plan->key, column);
	const BifangColumnType had = column->type;
	BifangColumnType wanted;

	p->plan->needs_copy |= old != NULL && old->typid != c->typid;
	if (former != NULL)
		old = former;
	if (p->keeps_definition && column->attnum != 0 && !had_no_choice(p, had, old, c) &&
		(old == NULL || !bifang_type_was_of_source(p->mirror, old, had.typid) ||
		 had.typmod != old->typmod) &&
		!bf_column_leaves_base(old, c, bifang_element_of(had.typid), had.typmod,
							   type_is_array(had.typid), follows_collation(p, had, old, c)))
	{
		if (p->old != NULL && has_new_source(former, c, had) &&
			(had.typid != c->typid || had.typmod != c->typmod))
			bifang_fault_note(p->mirror->target,
							  psprintf("casts the new source of column \"%s\" to %s", column->name,
									   format_type_with_typemod(had.typid, had.typmod)));
		return;
	}
	/* The mirror's owner has declared the column with the source's type. */
	if (p->keeps_definition && !is_key && !follows_collation(p, had, old, c) &&
		had.typid == c->typid && had.typmod == c->typmod)
		return;
	wanted = bifang_mirror_type(p->set, c, is_key, had.typid);
	if (wanted.n_dims == 1 && had.n_dims > 1 && wanted.typid == had.typid &&
		keeps_dimensions(p, old))
		wanted.n_dims = had.n_dims;
	wanted.is_literal |= p->keeps_definition && had.is_literal && had.typid == wanted.typid;
	if (is_same_type(p, wanted, had) && !follows_collation(p, had, old, c))
		return;
	/* The source's type is the same, so this database or the owner's rights have changed. */
	if (old != NULL && old->base == c->base && column->attnum != 0 && wanted.typid != had.typid &&
		bifang_element_of(wanted.typid) == TEXTOID)
		bifang_types_warn(p->set, c);
	p->plan->needs_empty |= column->is_variant;
	column->is_variant = false;
	column->type = wanted;
	column->is_retyped = column->attnum != 0;
	p->plan->needs_copy |= column->is_retyped && had.typid != wanted.typid;
	p->plan->needs_empty |= column->is_retyped && !bifang_type_keeps_rows(had, wanted, is_key);
}

/* ---- the mirror as it is ---- */

static BifangPlannedColumn *
column_at(const Planning *p, AttrNumber attnum)
{
	bifang_foreach (BifangPlannedColumn, column, attnum > 0 ? p->plan->columns : NIL)
		if (column->attnum == attnum)
			return column;
	return NULL;
}

static BifangPlannedColumn *
column_named(const Planning *p, const char *name)
{
	bifang_foreach (BifangPlannedColumn, column, p->plan->columns)
		if (!column->is_dropped && strcmp(column->name, name) == 0)
			return column;
	return NULL;
}

static BifangPlannedColumn *
column_of(const Planning *p, int source_attnum)
{
	bifang_foreach (BifangPlannedColumn, column, p->plan->columns)
		if (column->source != NULL && column->source->attnum == source_attnum)
			return column;
	return NULL;
}

static void
read_target(Planning *p)
{
	Relation rel = table_open(p->mirror->target, NoLock);

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		BifangPlannedColumn *column = palloc0(sizeof *column);
		BifangColumnOptions options;

		if (att->attisdropped)
			continue;
		bifang_column_options_get(RelationGetRelid(rel), att->attnum, &options);
		column->attnum = att->attnum;
		column->name = column->old_name = pstrdup(NameStr(att->attname));
		column->type = (BifangColumnType){
			att->atttypid, att->atttypmod, bifang_column_dimensions(att, bifang_work_snapshot()),
			att->attcollation != get_typcollation(att->atttypid) ? att->attcollation : InvalidOid,
			bifang_column_is_literal(RelationGetRelid(rel), att->attnum)};
		column->is_variant = options.lake_type == BF_LAKE_TYPE_VARIANT;
		column->is_computed = att->attgenerated != '\0' || options.meta != BF_FACT_NONE;
		p->plan->columns = lappend(p->plan->columns, column);
	}
	bifang_foreach_int (attnum, bifang_key_attnums(rel))
		p->old_key = lappend(p->old_key, column_at(p, (AttrNumber) attnum));
	table_close(rel, NoLock);
}

/* ---- after a lost slot or a restore ---- */

/* Attribute numbers of the mirror's columns, by their fields. NIL if the fields were not stored, or
 * if a column is left under its name with another field, as in a lake table that was made again. */
static List *
targets_by_fields(const Planning *p)
{
	const BifangMirrorContents *has = &p->mirror->has;
	List *targets = NIL;
	List *fields = NIL;

	if (list_length(has->fields) != p->stored->n_columns)
		return NIL;
	bifang_foreach (BifangPlannedColumn, column, p->plan->columns)
		fields = lappend_int(fields, bifang_field_of_column(p->mirror->target, column->attnum));
	for (int k = 0; k < p->stored->n_columns; k++)
	{
		const BfSourceColumn *c = &p->stored->columns[k];
		const int field = list_nth_int(has->fields, k);
		int target = TARGET_GONE;

		for (int i = 0; field > 0 && i < list_length(fields); i++)
			if (list_nth_int(fields, i) == field)
				target = ((BifangPlannedColumn *) list_nth(p->plan->columns, i))->attnum;
		if (c->target > 0 && target == TARGET_GONE && column_named(p, c->name) != NULL)
			return NIL;
		targets = lappend_int(targets, target);
	}
	return targets;
}

/* A restore closes the gaps between attribute numbers, but keeps their order. So a column in the
 * same place, whose name the source does not have, was renamed. */
static int
target_by_name(const Planning *p, const char *name, int former)
{
	const BifangPlannedColumn *column = column_named(p, name);
	int n_targets = 0;
	int place = 0;

	if (column != NULL)
		return column->attnum;
	bifang_foreach_int (target, p->mirror->has.targets)
	{
		n_targets += target > 0;
		place += target > 0 && target < former;
	}
	column = n_targets == list_length(p->plan->columns) ? list_nth(p->plan->columns, place) : NULL;
	if (column != NULL && column->attnum <= former &&
		bf_shape_column_named(p->stored, column->name) == NULL)
		return column->attnum;
	return TARGET_GONE;
}

/* Gives the stored shape the numbers that the mirror's columns have now. */
static void
find_targets(const Planning *p)
{
	const List *by_fields = targets_by_fields(p);

	for (int i = 0; i < Min(p->stored->n_columns, list_length(p->mirror->has.targets)); i++)
	{
		BfSourceColumn *c = &p->stored->columns[i];
		const int former = list_nth_int(p->mirror->has.targets, i);

		if (former > 0)
			c->target = (AttrNumber) (by_fields != NIL ? list_nth_int(by_fields, i)
													   : target_by_name(p, c->name, former));
	}
}

static const BfSourceShape *
renumbered(const Planning *p)
{
	BfSourceShape *old = palloc0(sizeof *old);

	old->n_columns = p->stored->n_columns;
	old->columns = palloc((Size) old->n_columns * sizeof *old->columns);
	bf_shape_renumber(p->stored, p->plan->shape, old->columns);
	return old;
}

/* ---- columns ---- */

static bool
is_excluded(const Planning *p, const BfSourceColumn *c)
{
	return bifang_is_excluded(p->set, p->mirror->name, c->name);
}

static void
remember_left_out(Planning *p, const char *name)
{
	if (column_named(p, name) == NULL)
		p->plan->left_out = list_append_unique(p->plan->left_out, makeString(pstrdup(name)));
}

/* Nothing tells a column that its owner has dropped from one that CASCADE has taken with its type.
 */
static void
warn_of_missing_column(const Planning *p, const BfSourceColumn *old)
{
	if (old->target > 0 && Max(old->typid, old->collation) >= FirstNormalObjectId)
		ereport(
			WARNING,
			(errmsg("mirror \"%s\" no longer has column \"%s\", and gets no new columns",
					get_rel_name(p->mirror->target), old->name),
			 errhint(
				 p->keeps_definition
					 ? "To get it back, add it to the mirror."
					 : "To get it back, call bifang.mirror_schema() with the argument admit.")));
}

/* The choice outlives the source's column. One that both tables have dropped was not left out,
 * unless the source has only replaced it. DROP TYPE takes the columns of both tables. */
static void
find_left_out(Planning *p)
{
	const BfSourceShape *now = p->plan->shape;

	for (int i = 0; p->old != NULL && i < p->old->n_columns; i++)
	{
		const BfSourceColumn *old = &p->old->columns[i];
		const BfSourceColumn *c = bf_shape_column(now, old->attnum);

		if (old->target == BIFANG_TARGET_ADMITTED || column_at(p, old->target) != NULL)
			continue;
		if (c == NULL && old->target != 0 &&
			(bf_shape_column_named(now, old->name) == NULL ||
			 (p->keeps_definition && !get_typisdefined(old->typid))))
			continue;
		if (column_named(p, (c != NULL ? c : old)->name) != NULL)
			continue;
		warn_of_missing_column(p, old);
		if (c != NULL)
			p->is_partial = true;
		else
			remember_left_out(p, old->name);
	}
}

static void
drop_column(const Planning *p, BifangPlannedColumn *column)
{
	column->is_dropped = !bifang_column_is_used(p->mirror->target, column->attnum);
	p->plan->needs_copy |= !column->is_dropped;
}

/* A column that has a name of its own keeps it. */
static void
follow_old_columns(const Planning *p)
{
	for (int i = 0; p->old != NULL && i < p->old->n_columns; i++)
	{
		const BfSourceColumn *old = &p->old->columns[i];
		BfSourceColumn *c = bf_shape_column(p->plan->shape, old->attnum);
		BifangPlannedColumn *column = column_at(p, old->target);

		if (column == NULL)
			continue;
		if (c == NULL || is_excluded(p, c) ||
			bifang_column_is_marked_excluded(p->mirror, c->attnum))
		{
			p->plan->needs_copy |= c != NULL;
			drop_column(p, column);
			continue;
		}
		column->source = c;
		/* After a swap or a lost slot, a rename is only a guess. */
		if (p->old != p->stored && strcmp(old->name, c->name) != 0)
			bifang_foreach_oid (view, bifang_views_using(p->mirror->target, column->attnum))
				bifang_fault_note_view(p->mirror->target, view);
		if (strcmp(column->old_name, old->name) == 0)
			column->name = c->name;
	}
}

/* A column that was kept for a view may have the name that another one gets. */
static void
free_names(const Planning *p)
{
	bifang_foreach (BifangPlannedColumn, a, p->plan->columns)
		bifang_foreach (BifangPlannedColumn, b, p->plan->columns)
		{
			if (a->source == NULL && !a->is_dropped && b->source != NULL &&
				strcmp(a->name, b->name) == 0)
			{
				a->source = b->source;
				b->source = NULL;
				b->name = b->old_name;
				p->plan->needs_copy = true;
				drop_column(p, b);
			}
		}
}

static bool
is_wanted(const Planning *p, const BfSourceColumn *c, const BfSourceColumn *old)
{
	const bool is_listed = list_member(p->plan->left_out, makeString(pstrdup(c->name)));
	const bool is_out = p->mirror->seen != NIL
							? bifang_column_is_marked_excluded(p->mirror, c->attnum)
							: p->old != NULL && old == NULL && p->is_partial;
	/* After a swap or a lost slot, only its number ties a column with a new name to `old`. */
	const bool is_guess = old != NULL && p->old != p->stored && strcmp(old->name, c->name) != 0;

	if (p->old == NULL)
		return (!OidIsValid(p->mirror->target) || !p->keeps_definition) && !is_out && !is_listed;
	if (is_out && !is_listed && !p->keeps_definition && (old == NULL || old->target > 0))
		bifang_exclude_warn(p->mirror->target, c);
	return !is_out && (old == NULL || old->target == BIFANG_TARGET_ADMITTED ||
					   (is_guess && p->mirror->seen != NIL));
}

static void
follow_new_column(const Planning *p, BfSourceColumn *c)
{
	const BfSourceColumn *old = p->old != NULL ? bf_shape_column(p->old, c->attnum) : NULL;
	BifangPlannedColumn *column = column_named(p, c->name);

	/* One that was kept for a view must not get what stays out. */
	if (column != NULL && !p->keeps_definition &&
		(old == NULL || old->target == 0 ||
		 bifang_column_is_marked_excluded(p->mirror, c->attnum)) &&
		!is_wanted(p, c, old))
		return;
	if (column != NULL && column->source != NULL && is_wanted(p, c, old))
		ereport(ERROR,
				(errcode(ERRCODE_DUPLICATE_COLUMN),
				 errmsg("the new column \"%s\" has no place in mirror \"%s\"", c->name,
						get_rel_name(p->mirror->target)),
				 errdetail("The mirror's column of that name follows column \"%s\" of the source.",
						   column->source->name),
				 errhint("Rename the mirror's column.")));
	if (column != NULL && column->source == NULL)
		p->plan->needs_copy = true;
	else if (column == NULL && is_wanted(p, c, old))
	{
		column = palloc0(sizeof *column);
		column->name = c->name;
		p->plan->columns = lappend(p->plan->columns, column);
		column->initial = p->stored != NULL ? bf_shape_initial_value(p->stored, c) : NULL;
		p->plan->needs_copy |= old != NULL || (c->initial.exists && column->initial == NULL);
	}
	if (column != NULL && column->source == NULL)
		column->source = c;
}

static void
plan_columns(Planning *p)
{
	find_left_out(p);
	follow_old_columns(p);
	bifang_foreach (String, name, p->mirror->has.left_out)
		remember_left_out(p, strVal(name));
	p->is_partial |= p->plan->left_out != NIL;
	free_names(p);
	for (int i = 0; i < p->plan->shape->n_columns; i++)
		if (column_of(p, p->plan->shape->columns[i].attnum) == NULL &&
			!is_excluded(p, &p->plan->shape->columns[i]))
			follow_new_column(p, &p->plan->shape->columns[i]);
	/* A table that a set takes over may have any columns. */
	bifang_foreach (BifangPlannedColumn, column,
					p->old == NULL && !p->keeps_definition ? p->plan->columns : NIL)
		if (column->source == NULL && !column->is_computed)
			drop_column(p, column);
}

/* ---- the key ---- */

/* The attribute numbers of the columns' sources; NIL if one has none. */
static List *
source_attnums(const List *key)
{
	List *attnums = NIL;

	bifang_foreach (const BifangPlannedColumn, column, key)
	{
		if (column->source == NULL)
			return NIL;
		attnums = lappend_int(attnums, column->source->attnum);
	}
	return attnums;
}

static List *
key_of_source(const Planning *p)
{
	const BfSourceIds attnums = bf_shape_key(p->plan->shape);
	List *key = NIL;

	for (int i = 0; i < attnums.n; i++)
	{
		if (column_of(p, (int) attnums.all[i]) == NULL)
			return NIL;
		key = lappend(key, column_of(p, (int) attnums.all[i]));
	}
	return key;
}

static bool
had_key_of_source(const Planning *p)
{
	const BfSourceIds key = bf_shape_key(p->stored);
	bool same = p->stored->json != NULL && key.n == list_length(p->old_key);

	for (int i = 0; i < key.n; i++)
	{
		const BfSourceColumn *c = bf_shape_column(p->stored, (int) key.all[i]);

		same &= c != NULL && list_member_ptr(p->old_key, column_at(p, c->target));
	}
	return same;
}

static void
plan_key(const Planning *p)
{
	BifangPlan *plan = p->plan;
	const BfSourceIds attnums = bifang_source_ids(source_attnums(p->old_key));
	List *of_source = key_of_source(p);

	plan->key = p->old_key;
	if (!p->keeps_definition || !OidIsValid(p->mirror->target) ||
		(p->old_key != NIL && !bf_shape_is_unique(plan->shape, attnums)) ||
		(p->stored != NULL && of_source != NIL && had_key_of_source(p)))
		plan->key = of_source;
	if (list_length(plan->key) == list_length(p->old_key) &&
		list_difference_ptr(plan->key, p->old_key) == NIL)
		plan->key = p->old_key;
	plan->needs_empty = plan->key != p->old_key;
	/* Without one index all along, two rows may have had one key. */
	if (plan->key != NIL && p->stored != NULL &&
		!bf_shape_stayed_unique(p->stored, plan->shape, attnums))
		plan->needs_copy = true;
}

char *
bifang_plan_key(const BifangPlan *p)
{
	StringInfoData names;

	initStringInfo(&names);
	bifang_foreach (const BifangPlannedColumn, column, p->key)
		appendStringInfo(&names, "%s%s", names.len > 0 ? ", " : "", quote_identifier(column->name));
	return p->key != NIL ? names.data : NULL;
}

BifangPlan *
bifang_plan(const BifangMirrorSet *set, BifangMirror *m, Jsonb *json)
{
	BifangPlan *plan = palloc0(sizeof *plan);
	Planning p = {set,
				  m,
				  plan,
				  bifang_mirror_shape(m),
				  bifang_mirror_shape(m),
				  .keeps_definition = bifang_set_rules(set)->keeps_definition};

	plan->shape = bifang_shape_parse(json);
	plan->kept = m->has.kept;
	plan->fields = m->has.fields;
	if (OidIsValid(m->target))
		read_target(&p);
	if (p.stored != NULL && m->has.by_names)
		find_targets(&p);
	if (p.stored != NULL && (m->has.by_names || p.stored->relid != plan->shape->relid))
	{
		p.old = renumbered(&p);
		plan->kept = bifang_bounds_renumber(m->has.kept, p.stored, plan->shape);
		plan->needs_copy = true;
	}
	plan_columns(&p);
	plan_key(&p);
	bifang_foreach (BifangPlannedColumn, column, plan->columns)
	{
		if (column->source != NULL)
			plan_type(&p, column);
		else if (column->is_dropped && p.keeps_definition && p.is_partial)
			ereport(WARNING, (errmsg("mirror \"%s\" loses column \"%s\", and gets no new columns",
									 get_rel_name(m->target), column->name),
							  errhint("If another column replaces it, add that to the mirror.")));
		plan->alters |= column->attnum == 0 || column->is_dropped || column->is_retyped ||
						strcmp(column->name, column->old_name) != 0;
	}
	plan->alters |= plan->needs_empty;
	plan->needs_copy |= plan->needs_empty;
	if (m->name != NULL && p.stored != NULL && strcmp(p.stored->name, m->name) != 0 &&
		strcmp(get_rel_name(m->target), p.stored->name) == 0)
		plan->name = m->name;
	return plan;
}
