/*
 * pg/maintain/inputs.c: see inputs.h.
 */
#include "pg/maintain/inputs.h"

#include "miscadmin.h"
#include "utils/timestamp.h"

#include "base/sort.h"
#include "iceberg/commit/commit.h"
#include "pg/maintain/portion.h"
#include "pg/maintain/times.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/remove.h"
#include "pg/server/settings.h"
#include "pg/table/table.h"
#include "vec/key.h"

/* What is due is done so many wanted sizes at a time: commits and DELETE wait meanwhile. */
#define DUE_TARGETS 8
#define KEY_BYTES_MAX ((size_t) 1 << 20)
#define ORDER(x, y) (((x) > (y)) - ((x) < (y)))

/* ---- partitions ---- */

static int
compare_partitions(const BifangInput *x, const BifangInput *y)
{
	int order = memcmp(x->partition.ptr, y->partition.ptr, Min(x->partition.len, y->partition.len));

	return order != 0 ? order : ORDER(x->partition.len, y->partition.len);
}

static int
compare_inputs(const void *a, const void *b)
{
	const BifangInput *x = a;
	const BifangInput *y = b;
	int order = compare_partitions(x, y);

	CHECK_FOR_INTERRUPTS();
	Assert((x->ledger == NULL) == (y->ledger == NULL));
	if (order != 0)
		return order;
	if (x->ledger == NULL)
	{
		order = ORDER(x->file->sequence_number, y->file->sequence_number);
		return order != 0 ? order : ORDER(x->file, y->file);
	}
	order = ORDER(x->ledger->id, y->ledger->id);
	return order != 0
			   ? order
			   : ORDER(x->file->log.ranges.ranges[0].first, y->file->log.ranges.ranges[0].first);
}

static BfStatus
partition_key(BfArena *a, BfBuffer *key, const BfIceDataFile *f, BfView *out, BfError *err)
{
	key->len = 0;
	BF_TRY(bf_buffer_append(key, &f->spec_id, sizeof f->spec_id, err));
	for (int32_t i = 0; i < f->n_partition; i++)
		BF_TRY(bf_key_value(key, &f->partition[i], BF_KEY_ZERO_SIGNED, err));
	out->len = (uint32_t) key->len;
	BF_TRY_PTR(a, out->ptr, bf_arena_memdup(a, key->data, key->len), err);
	return BF_OK;
}

static BifangInputs
room_for(const BfIcePlan *plan)
{
	return (BifangInputs){
		.all = palloc_extended(sizeof(BifangInput) * (Size) plan->n_files, MCXT_ALLOC_HUGE)};
}

static void
sort_inputs(BfArena *a, BifangInputs *inputs)
{
	BfBuffer *key;
	BfError err = {0};

	BIFANG_CHECK(bf_buffer_new(a, KEY_BYTES_MAX, &key, &err), &err);
	for (int i = 0; i < inputs->n; i++)
		BIFANG_CHECK(partition_key(a, key, inputs->all[i].file, &inputs->all[i].partition, &err),
					 &err);
	qsort(inputs->all, (size_t) inputs->n, sizeof *inputs->all, compare_inputs);
}

int
bifang_inputs_partition(const BifangInputs *inputs, int start)
{
	int end = start + 1;

	Assert(start < inputs->n);
	while (end < inputs->n && compare_partitions(&inputs->all[start], &inputs->all[end]) == 0)
		end++;
	return end - start;
}

/* ---- the log ---- */

static const BifangLedger *
find_ledger(const List *ledgers, const BfIceDataFile *f)
{
	const BifangLedger *found = NULL;
	int at;

	BF_SEARCH(int, at, list_length(ledgers), i,
			  ((BifangLedger *) list_nth(ledgers, i))->id < f->log.ledger_id);
	if (at < list_length(ledgers))
		found = list_nth(ledgers, at);
	if (found == NULL || found->id != f->log.ledger_id)
		ereport(ERROR,
				(errcode(ERRCODE_DATA_CORRUPTED),
				 errmsg("logical file \"%s\" is of a ledger that this database does not have",
						bifang_shown(f->path)),
				 errhint("Call bifang.check() to find other problems of the table.")));
	return found;
}

static int
compare_ledgers(const void *a, const void *b)
{
	return ORDER(((const BifangInput *) a)->ledger->id, ((const BifangInput *) b)->ledger->id);
}

static void
keep_portion(BifangInputs *inputs)
{
	int64 taken = 0;

	qsort(inputs->all, (size_t) inputs->n, sizeof *inputs->all, compare_ledgers);
	for (int start = 0, end = 0; start < inputs->n; start = end)
	{
		const BifangLedger *l = inputs->all[start].ledger;
		int64 bytes = 0;

		for (; end < inputs->n && inputs->all[end].ledger == l; end++)
			bytes += Min(Max(inputs->all[end].file->file_size, 1), PG_INT32_MAX);
		if (!bifang_portion_fits(taken, bytes))
		{
			inputs->n = start;
			inputs->next_ledger = l->id;
		}
		taken += bytes;
	}
}

BifangInputs
bifang_inputs_of_log(BfArena *a, const BifangLake *lake, const List *ledgers, int64 first_ledger,
					 bool whole)
{
	const BfIcePlan *plan = lake->plan;
	BifangInputs inputs = room_for(plan);
	BfError err = {0};

	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const BfIceDataFile *f = &plan->files[i];
		BifangInput *input = &inputs.all[inputs.n];
		BfRangeSet left;
		BfRangeSet lost;

		CHECK_FOR_INTERRUPTS();
		if (!f->logical || f->log.ledger_id < first_ledger)
			continue;
		BIFANG_CHECK(bf_rangeset_subtract(a, &f->log.ranges,
										  bf_coverage_of(&plan->covered_parquet, f->log.ledger_id),
										  &left, &err),
					 &err);
		if (left.n == 0)
			continue;
		*input = (BifangInput){.file = f, .ledger = find_ledger(ledgers, f)};
		lost = bifang_ledger_lost(a, input->ledger);
		BIFANG_CHECK(bf_rangeset_subtract(a, &left, &lost, &input->ranges, &err), &err);
		input->lost = bf_rangeset_count(&left) - bf_rangeset_count(&input->ranges);
		inputs.n++;
	}
	if (!whole)
		keep_portion(&inputs);
	for (int i = 0; i < inputs.n; i++)
		inputs.lost += inputs.all[i].lost;
	sort_inputs(a, &inputs);
	return inputs;
}

/* ---- data files ---- */

static BfCompactFile
facts_of(const BfIceDataFile *f, const BifangTimes *times)
{
	const BfIceDeletes kinds[] = {f->own, f->position, f->equality};
	BfCompactFile facts = {.bytes = f->file_size,
						   .rows = f->record_count,
						   .commit = f->sequence_number,
						   .written_at = bifang_times_of(times, f->sequence_number),
						   .deleted_at = BF_TIME_NEVER};

	for (int i = 0; i < (int) lengthof(kinds); i++)
		if (kinds[i].n > 0)
			facts.deleted_at =
				Min(facts.deleted_at, bifang_times_of(times, kinds[i].files[0]->sequence_number));
	for (int32_t i = 0; i < f->own.n; i++)
		facts.rows_deleted +=
			Min(Max(f->own.files[i]->record_count, 0), facts.rows - facts.rows_deleted);
	return facts;
}

/* Those that stay as they are lose their file. */
static void
choose_files(const BfCompactRule *rule, const BifangTimes *times, int64 fresh, BifangInput *inputs,
			 int n)
{
	BfCompactFile *files = palloc_extended(sizeof *files * (Size) n, MCXT_ALLOC_HUGE);
	bool any_older = fresh == -1;

	for (int i = 0; i < n; i++)
	{
		files[i] = facts_of(inputs[i].file, times);
		files[i].number = i;
		files[i].is_outdated = inputs[i].is_outdated;
		any_older |= inputs[i].is_outdated;
	}
	bf_compact_choose(rule, files, n);
	for (int i = 0; i < n; i++)
		any_older |= files[i].chosen && inputs[files[i].number].file->snapshot_id != fresh;
	for (int i = 0; i < n; i++)
		if (!files[i].chosen || !any_older)
			inputs[files[i].number].file = NULL;
	pfree(files);
}

/* Unasked, nobody touches files of other engines in a table of theirs. */
static BifangInputs
candidates(const BifangLake *lake, BfRewrite rewrite, bool is_routine)
{
	const BfIceMetadata *m = lake->table->metadata;
	bool all = !is_routine || bf_ice_property(m, BIFANG_ORIGIN_PROPERTY) != NULL;
	const BfIceDataFile current = {.spec_id = m->specs.default_id};
	const bool repartitions = rewrite >= BF_REWRITE_PARTITIONING && bf_ice_can_compact(m, &current);
	BifangInputs inputs = room_for(lake->plan);

	for (int32_t i = 0; i < lake->plan->n_files; i++)
	{
		const BfIceDataFile *f = &lake->plan->files[i];

		if (!f->logical && bf_ice_can_compact(m, f) &&
			(all || bf_is_data_file(strrchr(f->path, '/') + 1)))
			inputs.all[inputs.n++] = (BifangInput){
				.file = f, .is_outdated = repartitions && f->spec_id != current.spec_id};
	}
	return inputs;
}

BifangInputs
bifang_inputs_of_files(BfArena *a, const BifangLake *lake, BfRewrite rewrite, bool is_routine,
					   int64 target_bytes, int64 fresh)
{
	const BfCompactRule rule = {
		rewrite, target_bytes, GetCurrentTimestamp() - bifang_worker_compact_age_s * USECS_PER_SEC};
	BifangInputs inputs = candidates(lake, rewrite, is_routine);
	BifangTimes times;
	int64 room = rewrite == BF_REWRITE_DUE ? DUE_TARGETS * target_bytes : PG_INT64_MAX;
	int n_chosen = 0;

	sort_inputs(a, &inputs);
	bifang_times_begin(&times, a, lake->table->metadata);
	for (int start = 0, n; start < inputs.n; start += n)
	{
		CHECK_FOR_INTERRUPTS();
		n = bifang_inputs_partition(&inputs, start);
		choose_files(&rule, &times, fresh, &inputs.all[start], n);
	}
	for (int i = 0; i < inputs.n && room > 0; i++)
		if (inputs.all[i].file != NULL)
		{
			room -= inputs.all[i].file->file_size;
			inputs.all[n_chosen++] = inputs.all[i];
		}
	inputs.n = n_chosen;
	return inputs;
}
