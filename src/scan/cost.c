/*
 * scan/cost.c: see cost.h.
 *
 * The constants are ratios of CPU time to that of a sequential scan of a heap table in memory, as
 * PostgreSQL's own parameters have it (cpu_tuple_cost and a share of seq_page_cost per row).
 */
#include "scan/cost.h"

#include <math.h>

/* Opening a file whose footer is known; a log, with its schema, directory and index; and neither,
 * for a file whose footer says no. */
#define FILE_COST 8.0
#define LOG_COST 30.0
/* A look-up of one primary key, with the pages or the log batch of its row. */
#define KEY_COST 8.0
/* The requests to the brokers of one partition, for each search. */
#define BROKER_COST 1000.0
#define PRUNED_COST 4.0
/* Decompressing, in terms of sequential pages. */
#define PAGE_COST_FACTOR 0.5
/* A value decoded and filtered, in terms of cpu_operator_cost; of a log that is row by row. */
#define VALUE_COST_FACTOR 0.5
#define LOG_VALUE_COST_FACTOR 2.0
/* A row handed out, without its columns, in terms of cpu_tuple_cost; and one of them, again in
 * terms of cpu_operator_cost. */
#define ROW_COST_FACTOR 0.5
#define DATUM_COST_FACTOR 1.0

/* Of a scan that runs again out of memory: beginning, a unit, and a value that is filtered, in
 * terms of cpu_operator_cost. A value takes about so much room. They are three to five times what
 * was measured, beginning two hundred times: how often a scan runs is estimated too low more often
 * than too high, by much where joins are between, and a join that reads everything once does not
 * mind. Several thousand runs out of memory take as long as a scan of 300,000 rows; where so many
 * could be meant by what is called a hundred, that is the better bet. */
#define CACHED_COST 60.0
#define CACHED_UNIT_COST 1.5
#define CACHED_COST_FACTOR 0.5
#define CACHED_VALUE_BYTES 12.0
/* Where the values come from a table that is larger than this one, reading this one once adds
 * little to the query, and an estimate that is too low may add much: only about so many runs are
 * cheaper. */
#define RUNS_FOR_LARGER 10.0

/* Rows whose other columns are decoded for one that is left: about a page. */
#define LATE_ROWS 1000.0

BfScanVolume
bf_scan_volume(const BfScanList *l, bool of_logs, double rows)
{
	const BfScanTotals *t = &l->totals;
	const double scale = t->rows > 0 ? rows / (double) t->rows : 1;
	BfScanVolume v = {0};

	for (int i = 0; l->tiers[i].name != NULL; i++)
	{
		if (l->tiers[i].log != of_logs)
			continue;
		v.units += t->n_of_tier[i];
		v.rows += (double) t->rows_of_tier[i] * scale;
		v.bytes += (double) t->bytes_of_tier[i];
	}
	return v;
}

/* Of files: `part` of them is read, of whose rows `left` pass what is pushed. */
static double
file_cost(const BfScanVolume *files, const BfScanColumns *c, const BfCostUnits *u, double part,
		  double left)
{
	double late = 1 - pow(1 - left, LATE_ROWS);
	double pages = files->bytes / u->page_bytes * u->page * PAGE_COST_FACTOR;
	double values = files->rows * u->operation * VALUE_COST_FACTOR;

	BF_ASSERT(late >= 0 && late <= 1);
	return files->units * (part * FILE_COST + (1 - part) * PRUNED_COST) +
		   part * (pages * (c->early_bytes + late * c->late_bytes) +
				   values * (c->early + late * c->late));
}

/* Of logs: whole entries are decompressed and decoded. */
static double
log_cost(const BfScanVolume *logs, const BfScanColumns *c, const BfCostUnits *u, double part)
{
	return logs->units * LOG_COST +
		   part * (logs->bytes / u->page_bytes * u->page +
				   logs->rows *
					   (u->tuple + (c->early + c->late) * u->operation * LOG_VALUE_COST_FACTOR));
}

/* The cost of a run out of the rescan cache. Returns false if the rows do not fit there. */
static bool
cached_cost(const BfScanEstimate *e, const BfCostUnits *u, double *cost)
{
	const BfScanColumns *c = &e->columns;
	const double rows = e->files.rows + e->logs.rows;

	*cost = CACHED_COST + (e->files.units + e->logs.units) * CACHED_UNIT_COST +
			rows * e->cached_part * c->early * u->operation * CACHED_COST_FACTOR;
	return rows * (c->early + c->late + 1) * CACHED_VALUE_BYTES < u->rescan_bytes;
}

BfScanCost
bf_scan_cost(const BfScanEstimate *e, const BfCostUnits *u)
{
	const BfScanColumns *c = &e->columns;
	const double rows = fmax(e->files.rows + e->logs.rows, 1);
	const double read = fmax(e->files.rows * e->file_part, 1);
	double matches = fmin(e->matches, rows);
	const double left = e->has_predicate ? fmin(matches * e->files.rows / rows / read, 1) : 1;
	double startup = FILE_COST;
	double run =
		file_cost(&e->files, c, u, e->file_part, left) + log_cost(&e->logs, c, u, e->log_part);
	double cached;

	/* The first two runs read as always, and so do all of a table that is read for less. The first
	 * row comes as early either way. */
	if (e->runs > 2 && cached_cost(e, u, &cached) && cached < startup + run)
		run = cached + (startup + run - cached) * 2 / e->runs - startup;
	if (e->keys > 0 && e->keys * KEY_COST + e->unindexed * run < startup + run)
	{
		run = e->keys * KEY_COST + e->unindexed * run;
		startup = 0;
		matches = fmin(matches, e->keys);
	}
	if (e->is_inner && e->asks_brokers)
		run += e->logs.units * BROKER_COST;
	if (e->is_inner && e->runs > rows)
		run = fmax(run, rows * u->tuple / RUNS_FOR_LARGER);
	if (e->gives_rows)
		run +=
			matches * (u->tuple * ROW_COST_FACTOR +
					   (c->early + c->late) * u->operation * DATUM_COST_FACTOR + e->condition_cost);
	return (BfScanCost){startup, run};
}

/* Bytes are rounded as they were for the sample, so the same files have as many rows as it found.
 */
void
bf_scan_pins_estimate(BfScanPins *pins, double rows, double bytes, int64_t page_bytes)
{
	int64_t total = 0;

	for (int32_t i = 0; i < pins->n_sources; i++)
		total += pins->sources[i].bytes;
	if (bytes == 0 || total <= 0)
		return;
	rows = rows * (double) (total / page_bytes + 1) * (double) page_bytes / bytes;
	for (BfScanSource *s = pins->sources; s < pins->sources + pins->n_sources; s++)
		if (!s->counted)
			s->rows = (int64_t) rint(
				fmin(rows * (double) s->bytes / (double) total, (double) INT64_MAX / 2));
}

double
bf_scan_rows_by_sample(const BfScanList *l, int32_t step, double seen)
{
	double bytes = 0;

	if (step == 1)
		return seen;
	if (l->totals.exact)
		return (double) l->totals.rows;
	for (int32_t i = 0; i < l->n_units; i += step)
		bytes += (double) l->units[i].bytes;
	return bytes > 0 ? seen * (double) l->totals.bytes / bytes : seen;
}

double
bf_scan_source_rows(const BfScanPins *pins)
{
	double rows = 0;

	for (int64_t i = 0; i < pins->n_sources; i++)
		rows += (double) pins->sources[i].rows;
	return rows;
}

double
bf_scan_ledger_rows(const BfScanPins *pins)
{
	double rows = 0;

	for (int32_t i = 0; i < pins->n_ledgers; i++)
		rows += (double) pins->ledgers[i].end;
	return rows;
}

double
bf_scan_processes(int workers, bool leader_helps)
{
	double leader = leader_helps ? 1.0 - 0.3 * workers : 0;

	return workers == 0 ? 1 : workers + (leader > 0 ? leader : 0);
}
