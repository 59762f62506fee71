/*
 * pg/admin/inspect/show_activity.c: bifang.activity_rows(), the totals of pg/server/activity.h.
 */
#include "pg/catalog/show.h"

#include "mb/pg_wchar.h"
#include "utils/builtins.h"

#include "pg/server/activity.h"

PG_FUNCTION_INFO_V1(bifang_activity_rows);

/* The name may be in another database's encoding. */
static void
show_name(BifangShow *r, const BfActivity *a)
{
	char *text = pnstrdup(a->name, sizeof a->name - 1);

	if (!pg_verifymbstr(text, (int) strlen(text), true))
		for (char *c = text; *c != '\0'; c++)
			if (IS_HIGHBIT_SET(*c))
				*c = '?';
	bifang_show_or_null(r, CStringGetTextDatum(text), text[0] == '\0');
}

static void
show_figure(BifangShow *r, BfFigure figure, int64 value)
{
	const bool is_time = figure == BF_FIGURE_UNPUBLISHED_SINCE || figure == BF_FIGURE_OUTAGE_SINCE;

	/* A timestamptz is an int64 too. */
	bifang_show_or_null(r, Int64GetDatum(value), is_time && value == 0);
}

Datum
bifang_activity_rows(PG_FUNCTION_ARGS)
{
	BifangShow r = bifang_show_begin(fcinfo);
	const BfActivities t = bifang_activities();

	for (const BfActivity *a = t.all; a < t.all + t.n; a++)
	{
		const Oid database = bf_activity_database(a);

		if (!OidIsValid(database))
			continue;
		bifang_show(&r, ObjectIdGetDatum(database));
		show_name(&r, a);
		for (BfFigure f = 0; f < BF_FIGURE_COUNT; f++)
			show_figure(&r, f, a->figures[f]);
		bifang_show_end_row(&r);
	}
	return (Datum) 0;
}
