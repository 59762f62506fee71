/*
 * pg/scan/read/explain.c: what EXPLAIN says of a scan's work; see scan.h.
 *
 * Always: the format, the lake snapshot, and per tier how many files or ledgers there are and how
 * many rows. With ANALYZE: what was read of them. No data file is opened for it.
 */
#include "pg/scan/read/internal.h"

#include "utils/builtins.h"

#include "pg/scan/read/kind.h"

static char *
path_of(const BifangColumn *c, int32 node)
{
	const BfMemberNode *n = &c->tree->nodes[node];

	return node == 0 ? pstrdup(quote_identifier(c->name))
					 : psprintf("%s.%s", path_of(c, n->parent),
								quote_identifier((const char *) n->name.ptr));
}

/* A member may be in both lists, if row groups differ. */
static void
explain_places(const BifangScan *s, bool in_text, ExplainState *es)
{
	List *shown = NIL;

	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
		for (int32 i = 0; c->places != NULL && i < c->tree->n; i++)
			if (c->tree->nodes[i].n_nodes == 1 && c->places[in_text * c->tree->n + i])
				shown = lappend(shown, path_of(c, i));
	if (shown != NIL)
		ExplainPropertyList(in_text ? "Members from Text" : "Members from Columns", shown, es);
}

void
bifang_scan_explain_members(const BifangScan *s, ExplainState *es)
{
	List *shown = NIL;

	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
		shown = bifang_members_shown(shown, quote_identifier(c->name), &c->members);
	if (shown != NIL)
		ExplainPropertyList("Members", shown, es);
	explain_places(s, false, es);
	explain_places(s, true, es);
}

void
bifang_explain_counters(const char *group, const BfNamedCounter *counters, int n, ExplainState *es)
{
	StringInfoData text;

	initStringInfo(&text);
	for (int i = 0; i < n; i++)
	{
		if (es->format != EXPLAIN_FORMAT_TEXT)
			ExplainPropertyInteger(psprintf("%s %s", group, counters[i].label), NULL,
								   counters[i].value, es);
		else if (counters[i].value != 0)
			appendStringInfo(&text, "%s%s=" INT64_FORMAT, text.len == 0 ? "" : " ",
							 counters[i].label, counters[i].value);
	}
	if (es->format == EXPLAIN_FORMAT_TEXT && text.len > 0)
		ExplainPropertyText(group, text.data, es);
}

/* "Parquet Files: 20 (rows 123)": a number and a second one that only text output puts beside it.
 */
static void
explain_tier(const char *label, const char *rows_label, int64 n, int64 rows, bool exact,
			 ExplainState *es)
{
	if (n == 0)
		return;
	if (es->format == EXPLAIN_FORMAT_TEXT)
	{
		ExplainPropertyText(
			label,
			psprintf(INT64_FORMAT " (%s" INT64_FORMAT " rows)", n, exact ? "" : "about ", rows),
			es);
		return;
	}
	ExplainPropertyInteger(label, NULL, n, es);
	ExplainPropertyInteger(rows_label, NULL, rows, es);
}

static void
explain_kind(const BifangWorklist *w, BifangExplainPart part, ExplainState *es)
{
	if (w->kind->explain != NULL)
		w->kind->explain(w, part, es);
}

static void
explain_work(const BifangWorklist *w, ExplainState *es)
{
	const BfScanTotals *t = &w->list.totals;

	explain_kind(w, BIFANG_EXPLAIN_TABLE, es);
	for (int i = 0; w->list.tiers[i].name != NULL; i++)
		explain_tier(w->list.tiers[i].units, w->list.tiers[i].rows, t->n_of_tier[i],
					 t->rows_of_tier[i], t->exact, es);
	bifang_explain_count("Rows Not In Lake", t->live_rows, es);
	explain_kind(w, BIFANG_EXPLAIN_PRUNED, es);
	bifang_explain_count("Units Pruned", t->pruned, es);
	explain_kind(w, BIFANG_EXPLAIN_REST, es);
}

void
bifang_explain_count(const char *label, int64 value, ExplainState *es)
{
	if (value > 0)
		ExplainPropertyInteger(label, NULL, value, es);
}

static void
explain_read(const BifangWorklist *w, const BfReadCounters *n, ExplainState *es)
{
	BfCounterList lists[BF_COUNTER_LISTS_MAX];
	const int n_lists =
		bf_read_counters_shown(n, &w->list, bifang_worklist_has_row_groups(w), lists);

	for (const BfCounterList *l = lists; l < lists + n_lists; l++)
		if (l->title != NULL)
			bifang_explain_counters(l->title, l->counters, l->n, es);
		else
			bifang_explain_count(l->counters[0].label, l->counters[0].value, es);
}

void
bifang_scan_explain(const BifangScan *s, bool is_parallel, ExplainState *es)
{
	explain_work(s->work, es);
	if (!es->analyze)
		return;
	if (is_parallel)
		ExplainPropertyInteger("Pieces Read", NULL, s->count.units_read, es);
	bifang_explain_count("Threads", s->count.threads, es);
	explain_read(s->work, &s->count, es);
}
