/*
 * pg/ingest/mirror/exclude.c: the patterns of bifang.mirror_schema()'s argument exclude.
 *
 * A pattern is a table's name, or that and a column's, written as in SQL. A * is any text.
 * With IF EXISTS after it, a pattern may be for a table or column that the source will get later.
 */
#include "pg/ingest/mirror/internal.h"

#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/varlena.h"

#include "base/wildcard.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/lists.h"

#define IF_EXISTS " IF EXISTS"

static Size
length_of_names(const char *pattern)
{
	const Size all = strlen(pattern);
	const Size names = all - Min(all, strlen(IF_EXISTS));

	return pg_strcasecmp(pattern + names, IF_EXISTS) == 0 ? names : all;
}

static List *
names_of(const char *pattern)
{
	List *names;

	if (!SplitIdentifierString(pnstrdup(pattern, length_of_names(pattern)), '.', &names) ||
		names == NIL || list_length(names) > 2)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				 errmsg("invalid pattern \"%s\"", pattern),
				 errhint("Write 'table' or 'table.column', without the schema. A * stands for "
						 "any text.")));
	return names;
}

static bool
excludes(const List *names, const char *table, const char *column)
{
	return (list_length(names) == 2) == (column != NULL) &&
		   bf_wildcard_match(linitial(names), table) &&
		   (column == NULL || bf_wildcard_match(lsecond(names), column));
}

static bool
patterns_match(const List *patterns, const char *table, const char *column)
{
	bifang_foreach (String, pattern, patterns)
		if (excludes(names_of(strVal(pattern)), table, column))
			return true;
	return false;
}

bool
bifang_is_excluded(const BifangMirrorSet *set, const char *table, const char *column)
{
	return patterns_match(set->asked.exclude, table, column);
}

/* The name of a table and that of a column in turn, also of those that the source does not send.
 * Its argument is the schema. */
#define SOURCE_NAMES_SQL                                                              \
	"SELECT unnest(ARRAY[relname, coalesce(attname, '')]::text[]) FROM pg_class c"    \
	" LEFT JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped" \
	" WHERE relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = %s)"         \
	" AND relkind IN ('r', 'p') AND NOT relispartition"

static bool
excludes_any(const List *names, const List *source_names)
{
	for (int i = 0; i + 1 < list_length(source_names); i += 2)
	{
		const char *table = strVal(list_nth(source_names, i));

		if (excludes(names, table, NULL) ||
			excludes(names, table, strVal(list_nth(source_names, i + 1))))
			return true;
	}
	return false;
}

/* The table or column of an earlier pattern may have been renamed or dropped since. */
void
bifang_exclude_check(const BifangMirrorSet *set, BifangUpstream *u)
{
	const char *sql = psprintf(SOURCE_NAMES_SQL, quote_literal_cstr(set->asked.source_schema));
	const List *source_names =
		set->asked.newly_excluded != NIL ? u->calls->query(u, sql, false) : NIL;

	bifang_foreach (String, element, set->asked.newly_excluded)
	{
		const char *pattern = strVal(element);

		if (!excludes_any(names_of(pattern), source_names) &&
			length_of_names(pattern) == strlen(pattern))
			ereport(ERROR,
					(errcode(ERRCODE_UNDEFINED_OBJECT),
					 errmsg("pattern \"%s\" matches no table or column of schema \"%s\"", pattern,
							set->asked.source_schema),
					 errdetail("With a misspelled pattern, the values would be mirrored."),
					 errhint("Write 'table' or 'table.column', without the schema. Put a name with "
							 "capitals in double quotes. For a later table or column, write "
							 "'%s" IF_EXISTS "'.",
							 pattern)));
	}
}

void
bifang_exclude_warn(Oid target, const BfSourceColumn *c)
{
	ereport(WARNING,
			(errmsg("the new column \"%s\" stays out of mirror \"%s\", which leaves out others",
					c->name, get_rel_name(target)),
			 errhint("To get it, call bifang.mirror_schema() again with the argument admit.")));
}

/* ---- columns by number ---- */

/* A column may have another name by the time that its mirror is planned. So BifangMirror.seen has
 * a mark for each column number of the source: + or -, and the name that the column had when a
 * round or a call last saw it. A mirror that leaves nothing out has no marks. */

static const char *
mark_at(const List *marks, int attnum)
{
	return attnum <= list_length(marks) ? strVal(list_nth(marks, attnum - 1)) : "";
}

static List *
add_mark(List *marks, const BfSourceColumn *c, bool is_out)
{
	while (list_length(marks) < c->attnum - 1)
		marks = lappend(marks, makeString(""));
	return lappend(marks, makeString(psprintf("%c%s", is_out ? '-' : '+', c->name)));
}

static const char *
mark_named(const List *marks, const char *name)
{
	bifang_foreach (String, mark, marks)
		if (strVal(mark)[0] != '\0' && strcmp(strVal(mark) + 1, name) == 0)
			return strVal(mark);
	return "";
}

bool
bifang_column_is_marked_excluded(const BifangMirror *m, int attnum)
{
	return m->seen != NIL && mark_at(m->seen, attnum)[0] != '+';
}

List *
bifang_exclude_left_out(BifangMirror *m)
{
	const BfSourceShape *shape = bifang_mirror_shape(m);
	List *names = list_copy(m->has.left_out);

	for (int i = 0; shape != NULL && i < shape->n_columns; i++)
		if (shape->columns[i].target == 0)
			names = list_append_unique(names, makeString(pstrdup(shape->columns[i].name)));
	bifang_foreach (String, mark, m->seen)
		if (strVal(mark)[0] == '-')
			names = list_append_unique(names, makeString(strVal(mark) + 1));
	return names;
}

/*
 * Returns the earlier choice to include or exclude a column. Columns are matched by attnum, or by
 * name if the table was replaced. After a lost slot, attnum only detects renames.
 */
static const char *
former_mark(const BifangMirror *m, const List *marks, Oid marked, const BfSourceShape *now,
			const BfSourceColumn *c)
{
	const char *numbered = marked == now->relid ? mark_at(marks, c->attnum) : "";

	if (marked == now->relid && (!m->has.by_names || m->has.stored == 0))
		return numbered;
	return numbered[0] != '\0' && bf_shape_column_named(now, numbered + 1) == NULL &&
				   mark_named(marks, c->name)[0] == '\0'
			   ? numbered
			   : mark_named(marks, c->name);
}

void
bifang_exclude_note(const BifangMirrorSet *set, BifangMirror *m, const BfSourceShape *now)
{
	const BfSourceShape *stored = m->seen == NIL ? bifang_mirror_shape(m) : NULL;
	const bool was_partial = bifang_exclude_left_out(m) != NIL;
	bool is_partial = was_partial;
	List *marks = m->seen;
	List *found = NIL;
	List *seen = NIL;

	for (int i = 0; was_partial && stored != NULL && i < stored->n_columns; i++)
		marks = add_mark(marks, &stored->columns[i], stored->columns[i].target == 0);
	for (const BfSourceColumn *c = now->columns; c < now->columns + now->n_columns; c++)
	{
		const char *mark =
			former_mark(m, marks, stored != NULL ? stored->relid : m->source, now, c);
		const bool is_named = bifang_is_excluded(set, now->name, c->name);
		const bool is_out =
			is_named || (marks != NIL ? was_partial && mark[0] != '+'
									  : list_member(m->has.left_out, makeString(pstrdup(c->name))));

		found = lappend(found, unconstify(char *, mark));
		seen = add_mark(seen, c, is_out);
		is_partial |= is_out;
	}
	/* The choice outlives the column. */
	bifang_foreach (String, mark, marks)
		if (strVal(mark)[0] == '-' && !list_member_ptr(found, strVal(mark)))
			m->has.left_out = list_append_unique(m->has.left_out, makeString(strVal(mark) + 1));
	seen = is_partial ? seen : NIL;
	m->is_changed |= !equal(seen, m->seen);
	m->seen = seen;
}

static bool
is_admitted(const BifangMirrorSet *set, const BifangMirror *m, const char *column)
{
	return patterns_match(set->asked.admit, m->name, column) &&
		   !bifang_is_excluded(set, m->name, column);
}

void
bifang_exclude_admit(const BifangMirrorSet *set, BifangMirror *m)
{
	const BfSourceShape *shape = bifang_mirror_shape(m);
	ListCell *lc;

	if (m->state == BIFANG_MIRROR_LEFT_OUT && is_admitted(set, m, NULL))
		bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	for (int i = 0; shape != NULL && i < shape->n_columns; i++)
	{
		BfSourceColumn *c = &shape->columns[i];
		const char *mark = mark_named(m->seen, c->name);

		if (shape->relid == m->source && !m->has.by_names)
			mark = mark_at(m->seen, c->attnum);
		if (c->target == 0 && is_admitted(set, m, mark[0] != '\0' ? mark + 1 : c->name))
			lfirst_int(list_nth_cell(m->has.targets, i)) = c->target = BIFANG_TARGET_ADMITTED;
	}
	foreach (lc, m->has.left_out)
		if (is_admitted(set, m, strVal(lfirst(lc))))
			m->has.left_out = foreach_delete_current(m->has.left_out, lc);
	bifang_foreach (String, mark, m->seen)
		if (strVal(mark)[0] == '-' && is_admitted(set, m, strVal(mark) + 1))
			strVal(mark)[0] = '+';
}
