/*
 * pg/query/executor/explain.c: what EXPLAIN says of a scan; see explain.h.
 */
#include "pg/query/executor/explain.h"

#include "nodes/makefuncs.h"
#include "utils/builtins.h"
#include "utils/ruleutils.h"

#include "pg/scan/read/kind.h"
#include "pg/scan/read/members.h"
#include "pg/query/executor/node.h"
#include "pg/query/planner/plan.h"

/* The predicates that the scan itself uses to leave out files and rows. */
static void
explain_filter(ForeignScanState *node, ExplainState *es)
{
	ForeignScan *plan = (ForeignScan *) node->ss.ps.plan;
	List *context;

	if (plan->fdw_exprs == NIL)
		return;
	context = set_deparse_context_plan(es->deparse_cxt, (Plan *) plan, NIL);
	ExplainPropertyText("Pushed Filter",
						deparse_expression((Node *) make_ands_explicit(plan->fdw_exprs), context,
										   es->verbose, false),
						es);
}

static void
explain_members(const BifangScan *s, ExplainState *es)
{
	List *shown = NIL;

	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
		shown = bifang_members_shown(shown, quote_identifier(c->name), &c->members);
	if (shown != NIL)
		ExplainPropertyList("Members", shown, es);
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
	if (t->live_rows > 0)
		ExplainPropertyInteger("Rows Not In Lake", NULL, t->live_rows, es);
	explain_kind(w, BIFANG_EXPLAIN_PRUNED, es);
	if (t->pruned > 0)
		ExplainPropertyInteger("Units Pruned", NULL, t->pruned, es);
	explain_kind(w, BIFANG_EXPLAIN_REST, es);
}

/* Are there units in tiers that are logs, or in others? */
static bool
reads(const BifangWorklist *w, bool log)
{
	for (int i = 0; w->list.tiers[i].name != NULL; i++)
		if (w->list.tiers[i].log == log && w->list.totals.n_of_tier[i] > 0)
			return true;
	return false;
}

/* Of files and logs that several processes or threads shared. */
static void
explain_pieces(const ForeignScanState *node, const BifangScan *s, ExplainState *es)
{
	if (node->ss.ps.plan->parallel_aware)
		ExplainPropertyInteger("Pieces Read", NULL, s->count.units_read, es);
	if (s->count.threads > 0)
		ExplainPropertyInteger("Threads", NULL, s->count.threads, es);
}

static void
explain_log(const BifangCounters *n, ExplainState *es)
{
	const BifangExplainCounter log[] = {
		{"segments", n->log.segments_read},
		{"segments skipped", n->log.segments_skipped},
		{"batches", n->log.batches_read},
		{"batches skipped", n->log.batches_skipped},
		{"entries decoded", n->log.entries_decoded},
		{"bad records", n->log.bad_records},
		{"hash slots", n->log.index.slots},
		{"index probes", n->log.index.probes},
		{"index pages", n->log.index.pages},
		{"index bytes", n->log.index.bytes},
		{"index bytes checked", n->log.index.bytes_checked},
		{"warm", n->log.index.warm_hits},
		{"cold", n->log.index.cold_hits},
	};

	bifang_explain_counters("Log Read", log, lengthof(log), es);
}

static void
explain_read(const BifangScan *s, ExplainState *es)
{
	const BifangWorklist *w = s->work;
	const BifangCounters *n = &s->count;
	const BifangExplainCounter parquet[] = {
		{"row groups", n->parquet.row_groups_read},
		{"from footer", n->parquet.row_groups_by_footer},
		{"pages", n->parquet.pages_read},
		{"pages decompressed", n->parquet.pages_decompressed},
		{"side by side", n->parquet.pages_side_by_side},
		{"pages kept", n->parquet.pages_kept},
		{"rows decoded", n->parquet.rows_decoded},
	};
	const BifangExplainCounter pruned[] = {
		{"by statistics", n->parquet.row_groups_by_statistics},
		{"by bloom filter", n->parquet.row_groups_by_bloom},
		{"by dictionary", n->parquet.row_groups_by_dictionary},
	};
	const BifangExplainCounter pages[] = {
		{"pages", n->parquet.pages_skipped},
		{"rows by page index", n->parquet.rows_by_index},
	};
	const BifangExplainCounter deletes[] = {
		{"files", n->deletes.files_read},  {"positions", n->deletes.positions},
		{"keys", n->deletes.keys},		   {"rows deleted", n->filter.rows_deleted},
		{"dangling", n->deletes.dangling},
	};
	const BifangExplainCounter kept[] = {
		{"rows", n->keep.rows_kept},
		{"rows read", n->keep.rows_read},
		{"rows skipped", n->keep.rows_skipped},
	};
	const BifangExplainCounter io[] = {
		{"files", n->io.files_opened + n->log.io.files_opened},
		{"reads", n->io.reads + n->log.io.reads},
		{"coalesced", n->io.coalesced + n->log.io.coalesced},
		{"bytes", n->io.bytes_read + n->log.io.bytes_read},
		{"footers cached", n->io.footers_cached},
	};

	if (reads(w, false) && !bifang_format_takes(&w->kind->format, BIFANG_OPTIONS_TEXT))
	{
		bifang_explain_counters("Parquet Read", parquet, lengthof(parquet), es);
		bifang_explain_counters("Row Groups Pruned", pruned, lengthof(pruned), es);
		bifang_explain_counters("Parquet Skipped", pages, lengthof(pages), es);
		if (n->parquet.files_by_position > 0)
			ExplainPropertyInteger("Files with Columns by Position", NULL,
								   n->parquet.files_by_position, es);
	}
	if (reads(w, true))
		explain_log(n, es);
	if (n->deletes.files_read > 0)
		bifang_explain_counters("Deletes", deletes, lengthof(deletes), es);
	if (n->filter.rows_filtered > 0)
		ExplainPropertyInteger("Rows Removed by Pushed Filter", NULL, n->filter.rows_filtered, es);
	if (n->keep.rows_kept > 0)
		bifang_explain_counters("Kept for Rescans", kept, lengthof(kept), es);
	bifang_explain_counters("I/O", io, lengthof(io), es);
}

static void
explain_store(const BifangCounters *n, ExplainState *es)
{
	const BifangExplainCounter store[] = {
		{"requests", n->store.requests},	 {"bytes", n->store.bytes},
		{"retries", n->store.retries},		 {"waits", n->store.waits},
		{"cache hits", n->store.cache_hits}, {"cache bytes", n->store.cache_bytes},
	};

	if (n->store.requests > 0 || n->store.cache_hits > 0)
		bifang_explain_counters("Store", store, lengthof(store), es);
}

static void
explain_caches(const BifangCounters *n, ExplainState *es)
{
	const BifangExplainCounter found[] = {
		{"rows skipped", n->filter.rows_skipped},
		{"pages", n->parquet.pages_shared},
		{"batches", n->batches_shared},
	};

	bifang_explain_counters("Shared Caches", found, lengthof(found), es);
}

static void
explain_sieve(const BifangScanNode *n, ExplainState *es)
{
	const BifangExplainCounter rows[] = {
		{"by filter", n->scan->count.removed.by_filter},
		{"by runtime filter", n->scan->count.removed.by_join},
	};

	bifang_explain_counters("Rows Removed on Vectors", rows, lengthof(rows), es);
	if (n->scan->count.removed.one_by_one > 0)
		ExplainPropertyInteger("Rows Tested One by One", NULL, n->scan->count.removed.one_by_one,
							   es);
	if (es->verbose && bifang_sieve_first_left(n->sieve) > 0)
		ExplainPropertyText("Not Filtered on Vectors",
							psprintf("from condition %d on, which needs a function of the server, "
									 "a parameter or a subquery",
									 bifang_sieve_first_left(n->sieve)),
							es);
}

void
bifangExplainForeignScan(ForeignScanState *node, ExplainState *es)
{
	BifangScanNode *n = node->fdw_state;
	List *why_not = list_nth(((ForeignScan *) node->ss.ps.plan)->fdw_private, BIFANG_PLAN_WHY_NOT);
	BifangWorklist *w;

	bifang_scan_stop(n->scan);
	n->scan->explain = true; /* what has not run by now will not */
	w = bifang_scan_work(n->scan, node->ss.ps.state->es_snapshot);
	explain_filter(node, es);
	explain_members(n->scan, es);
	if (es->verbose && why_not != NULL)
		ExplainPropertyText(strVal(linitial(why_not)), strVal(lsecond(why_not)), es);
	explain_work(w, es);
	if (es->analyze)
	{
		explain_pieces(node, n->scan, es);
		explain_read(n->scan, es);
		explain_store(&n->scan->count, es);
		explain_caches(&n->scan->count, es);
		explain_sieve(n, es);
	}
}
