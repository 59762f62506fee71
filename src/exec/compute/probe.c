/*
 * exec/compute/probe.c: see probe.h.
 */
#include "exec/compute/probe.h"

typedef struct Step
{
	BfJoin join;
	uint32_t matches[BF_BATCH_ROWS];
} Step;

struct BfProbe
{
	const BfHost *host;
	BfProgram *program; /* borrowed */
	int32_t n_steps;
	Step *steps;
	BfJoinedColumn *columns;
	int32_t n_skipped;
	/* Of the batch. */
	int32_t n_used; /* steps */
	int32_t n;
	BfJoinedVisit visit;
	void *arg;
	bool trial;
};

typedef struct Rows
{
	uint64_t bits[BF_VALIDITY_WORDS];
} Rows;

static BfStatus join_from(BfProbe *p, int32_t at, Rows rows, BfError *err);

static bool
may_lack(const BfJoin *j)
{
	return j->kind != BF_JOIN_INNER && j->kind != BF_JOIN_RIGHT;
}

BfStatus
bf_probe_new(BfArena *a, BfProgram *p, const BfJoin *joins, int32_t n_joins, BfProbe **out,
			 BfError *err)
{
	BfJoinedColumn *columns;
	BfProbe *probe;
	int32_t n_columns = 0;

	BF_NEW(a, probe, 1, err);
	*probe = (BfProbe){.host = bf_arena_host(a), .program = p, .n_steps = n_joins};
	BF_NEW(a, probe->steps, n_joins, err);
	for (int32_t j = 0; j < n_joins; j++)
		n_columns += joins[j].table->n_columns;
	BF_NEW(a, columns, n_columns, err);
	bf_program_join(p, probe->columns = columns);
	for (int32_t j = 0; j < n_joins; j++)
	{
		const BfJoinTable *t = joins[j].table;

		probe->steps[j].join = joins[j];
		for (int32_t i = t->n_keys; i < t->n_columns; i++)
			*columns++ = (BfJoinedColumn){&t->columns[i], probe->steps[j].matches,
										  may_lack(&joins[j]), NULL};
	}
	*out = probe;
	return BF_OK;
}

void
bf_probe_skip(BfProbe *p, int32_t n_joins, const BfLane *columns)
{
	BfJoinedColumn *column = p->columns;

	p->n_skipped = n_joins;
	for (int32_t j = 0; j < p->n_steps; j++)
		for (int32_t i = p->steps[j].join.table->n_keys; i < p->steps[j].join.table->n_columns; i++)
			column++->given = j < n_joins ? columns++ : NULL;
}

/* One join ------------------------------------------------------------------------------------ */

static bool
is_empty(const BfProbe *p, const Rows *rows)
{
	return bf_bits_next(rows->bits, p->n, 0) < 0;
}

static void
subtract(const BfProbe *p, Rows *from, const Rows *less)
{
	for (int32_t w = 0; w < bf_lane_words(p->n); w++)
		from->bits[w] &= ~less->bits[w];
}

static BfStatus
go_on(BfProbe *p, int32_t at, Rows rows, BfError *err)
{
	BF_TRY(bf_program_narrow(p->program, p->steps[at].join.after, rows.bits, err));
	return join_from(p, at + 1, rows, err);
}

/* Moves the open rows to their next match, and closes those that have none. */
static BfStatus
next_round(BfProbe *p, Step *s, Rows *open, BfError *err)
{
	const uint32_t *next = s->join.table->next;
	Rows ended = {{0}};

	BF_EACH_ROW(open->bits, p->n, {
		s->matches[i] = next[s->matches[i]];
		ended.bits[i / 64] |= (uint64_t) (s->matches[i] == 0) << i % 64;
	});
	subtract(p, open, &ended);
	bf_program_again(p->program);
	return bf_check_cancel(p->host, err);
}

/* Takes the rows that have a match out of `unmatched`. A join that multiplies passes them on. */
static BfStatus
try_matches(BfProbe *p, int32_t at, Rows open, Rows *unmatched, BfError *err)
{
	Step *s = &p->steps[at];

	while (!is_empty(p, &open))
	{
		Rows matched = open;

		BF_TRY(bf_program_narrow(p->program, s->join.on, matched.bits, err));
		subtract(p, unmatched, &matched);
		if (s->join.table->notes_matches)
			BF_EACH_ROW(matched.bits, p->n, bf_join_table_note(s->join.table, s->matches[i]));
		if (s->join.table->next == NULL)
			break;
		if (bf_join_multiplies(&s->join))
			BF_TRY(go_on(p, at, matched, err));
		else
			subtract(p, &open, &matched);
		BF_TRY(next_round(p, s, &open, err));
	}
	return BF_OK;
}

static BfStatus
join_from(BfProbe *p, int32_t at, Rows rows, BfError *err)
{
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	Rows found, unmatched;
	Step *s;

	if (is_empty(p, &rows))
		return BF_OK;
	if (at == p->n_used)
		return p->visit(p->arg, rows.bits, p->n, p->trial, err);
	s = &p->steps[at];
	for (int32_t k = 0; k < s->join.table->n_keys; k++)
		BF_TRY(bf_program_compute(p->program, s->join.keys[k], rows.bits, &keys[k], err));
	found = rows;
	bf_join_table_find(s->join.table, keys, rows.bits, p->n, s->matches, found.bits);
	unmatched = rows;
	BF_TRY(try_matches(p, at, found, &unmatched, err));
	if (!bf_join_keeps_unmatched(s->join.kind))
	{
		subtract(p, &rows, &unmatched);
		return bf_join_multiplies(&s->join) ? BF_OK : go_on(p, at, rows, err);
	}
	if (s->join.on != BF_EXPR_NONE)
	{
		BF_EACH_ROW(unmatched.bits, p->n, s->matches[i] = 0);
		bf_program_again(p->program);
	}
	return go_on(p, at,
				 s->join.kind == BF_JOIN_ANTI || bf_join_multiplies(&s->join) ? unmatched : rows,
				 err);
}

/* Rounds cannot be taken back, so a batch that has several is tried first. `behind`: the join that
 * the rows come out of, or -1. */
static BfStatus
run(BfProbe *p, int32_t behind, Rows all, BfError *err)
{
	BfStatus status;

	p->trial = false;
	for (int32_t j = behind < 0 ? p->n_skipped : behind + 1; j < p->n_used; j++)
		p->trial |= bf_join_multiplies(&p->steps[j].join);
	status = behind < 0 ? join_from(p, p->n_skipped, all, err) : go_on(p, behind, all, err);
	if (status != BF_OK || !p->trial)
		return status;
	p->trial = false;
	bf_program_again(p->program);
	status = behind < 0 ? join_from(p, p->n_skipped, all, err) : go_on(p, behind, all, err);
	if (status == BF_ERR_VALUE)
		BF_FAIL(err, BF_ERR_LIMIT, "the results of a function over joined rows are too large");
	return status;
}

static void
begin(BfProbe *p, int32_t n_joins, int32_t n, BfJoinedVisit visit, void *arg)
{
	p->n_used = n_joins;
	p->n = n;
	p->visit = visit;
	p->arg = arg;
}

BfStatus
bf_probe_first(BfProbe *p, int32_t n_joins, const uint64_t *rows, int32_t n, BfJoinedVisit visit,
			   void *arg, BfError *err)
{
	Rows all = {{0}};

	memcpy(all.bits, rows, (size_t) bf_lane_words(n) * sizeof *rows);
	begin(p, n_joins, n, visit, arg);
	return run(p, -1, all, err);
}

/* With `lacking`, the columns of the joins before this one are NULL. */
static void
set_lacking(BfProbe *p, int32_t join, bool lacking)
{
	BfJoinedColumn *column = p->columns;

	for (Step *s = p->steps; s < p->steps + join; s++)
	{
		memset(s->matches, 0, sizeof s->matches);
		for (int32_t i = s->join.table->n_keys; i < s->join.table->n_columns; i++)
			column++->may_lack = lacking || may_lack(&s->join);
	}
}

BfStatus
bf_probe_unmatched(BfProbe *p, int32_t join, const uint32_t *table_rows, int32_t n,
				   BfJoinedVisit visit, void *arg, BfError *err)
{
	BfStatus status;
	Rows all;

	bf_bits_first(all.bits, n, BF_VALIDITY_WORDS);
	memcpy(p->steps[join].matches, table_rows, (size_t) n * sizeof *table_rows);
	begin(p, p->n_steps, n, visit, arg);
	bf_probe_skip(p, 0, NULL);
	set_lacking(p, join, true);
	status = run(p, join, all, err);
	set_lacking(p, join, false);
	return status;
}

BfStatus
bf_probe_run(BfProbe *p, const uint64_t *rows, int32_t n, BfJoinedVisit visit, void *arg,
			 BfError *err)
{
	return bf_probe_first(p, p->n_steps, rows, n, visit, arg, err);
}
