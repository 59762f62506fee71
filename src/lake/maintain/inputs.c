/*
 * lake/maintain/inputs.c: see inputs.h.
 */
#include "lake/maintain/inputs.h"

#include <string.h>

#include "base/minmax.h"
#include "base/sort.h"
#include "iceberg/commit/commit.h"
#include "lake/maintain/times.h"
#include "vec/key.h"
#include "lake/write/file_names.h"

/* What is due is done so many wanted sizes at a time: commits and DELETE wait meanwhile. */
#define DUE_TARGETS 8
#define KEY_BYTES_MAX ((size_t) 1 << 20)
#define ORDER(x, y) (((x) > (y)) - ((x) < (y)))

/* ---- partitions ---- */

static int
compare_partitions(const BfInput *x, const BfInput *y)
{
	int order =
		memcmp(x->partition.ptr, y->partition.ptr, BF_MIN(x->partition.len, y->partition.len));

	return order != 0 ? order : ORDER(x->partition.len, y->partition.len);
}

static int
compare_inputs(const void *a, const void *b)
{
	const BfInput *x = a;
	const BfInput *y = b;
	int order = compare_partitions(x, y);

	BF_ASSERT((x->ledger == NULL) == (y->ledger == NULL));
	if (order != 0)
		return order;
	if (x->ledger == NULL)
	{
		order = ORDER(x->file->sequence_number, y->file->sequence_number);
		return order != 0 ? order : ORDER(x->file, y->file);
	}
	order = ORDER(x->file->log.ledger_id, y->file->log.ledger_id);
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

static BfStatus
sort_inputs(BfArena *a, BfInputs *inputs, BfError *err)
{
	BfBuffer *key;

	BF_TRY(bf_buffer_new(a, KEY_BYTES_MAX, &key, err));
	for (int32_t i = 0; i < inputs->n; i++)
		BF_TRY(partition_key(a, key, inputs->all[i].file, &inputs->all[i].partition, err));
	bf_sort(inputs->all, (size_t) inputs->n, sizeof *inputs->all, compare_inputs);
	return bf_check_cancel(bf_arena_host(a), err);
}

int32_t
bf_inputs_partition(const BfInputs *inputs, int32_t start)
{
	int32_t end = start + 1;

	BF_ASSERT(start < inputs->n);
	while (end < inputs->n && compare_partitions(&inputs->all[start], &inputs->all[end]) == 0)
		end++;
	return end - start;
}

/* ---- the log ---- */

static const BfInputLedger *
find_ledger(const BfLogChoice *c, int64_t id)
{
	int32_t at;

	BF_SEARCH(int32_t, at, c->n_ledgers, i, c->ledgers[i].id < id);
	return at < c->n_ledgers && c->ledgers[at].id == id ? &c->ledgers[at] : NULL;
}

static int
compare_ledgers(const void *a, const void *b)
{
	return ORDER(((const BfInput *) a)->file->log.ledger_id,
				 ((const BfInput *) b)->file->log.ledger_id);
}

static void
keep_portion(BfInputs *inputs, int64_t bytes_max)
{
	int64_t taken = 0;

	bf_sort(inputs->all, (size_t) inputs->n, sizeof *inputs->all, compare_ledgers);
	for (int32_t start = 0, end = 0; start < inputs->n; start = end)
	{
		const int64_t id = inputs->all[start].file->log.ledger_id;
		int64_t bytes = 0;

		for (; end < inputs->n && inputs->all[end].file->log.ledger_id == id; end++)
			bytes += BF_MIN(BF_MAX(inputs->all[end].file->file_size, 1), INT32_MAX);
		if (!bf_portion_fits(bytes_max, taken, bytes))
			inputs->n = start;
		taken += bytes;
	}
}

/* `left` has the file's entries that main lacks. */
static BfStatus
make_input(BfArena *a, const BfIceDataFile *f, const BfInputLedger *l, const BfRangeSet *left,
		   BfInput *out, BfError *err)
{
	BfRangeSet lost = {0, NULL};

	*out = (BfInput){.file = f, .ledger = l->row};
	if (l->lost != NULL)
		BF_TRY(bf_rangeset_parse(a, l->lost, strlen(l->lost), false, &lost, err));
	BF_TRY(bf_rangeset_subtract(a, left, &lost, &out->ranges, err));
	out->lost = bf_rangeset_count(left) - bf_rangeset_count(&out->ranges);
	return BF_OK;
}

BfStatus
bf_inputs_of_log(BfArena *a, const BfIcePlan *plan, const BfLogChoice *choice, BfInputs *out,
				 const BfIceDataFile **stray, BfError *err)
{
	int32_t n_logical = 0;

	*out = (BfInputs){0};
	*stray = NULL;
	for (int32_t i = 0; i < plan->n_files; i++)
		n_logical += plan->files[i].logical;
	BF_NEW_RAW(a, out->all, n_logical, err);
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const BfIceDataFile *f = &plan->files[i];
		const BfInputLedger *l;
		BfRangeSet left;

		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		if (!f->logical)
			continue;
		BF_TRY(bf_rangeset_subtract(a, &f->log.ranges,
									bf_coverage_of(&plan->covered_parquet, f->log.ledger_id), &left,
									err));
		if (left.n == 0)
			continue;
		l = find_ledger(choice, f->log.ledger_id);
		if (l == NULL)
		{
			*stray = f;
			return BF_OK;
		}
		BF_TRY(make_input(a, f, l, &left, &out->all[out->n++], err));
	}
	keep_portion(out, choice->bytes_max);
	for (int32_t i = 0; i < out->n; i++)
		out->lost += out->all[i].lost;
	return sort_inputs(a, out, err);
}

/* ---- data files ---- */

static BfCompactFile
facts_of(const BfIceDataFile *f, const BfCommitTimes *times)
{
	const BfIceDeletes kinds[] = {f->own, f->position, f->equality};
	BfCompactFile facts = {.bytes = f->file_size,
						   .rows = f->record_count,
						   .commit = f->sequence_number,
						   .written_at = bf_commit_time(times, f->sequence_number),
						   .deleted_at = BF_TIME_NEVER};

	for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
		if (kinds[i].n > 0)
			facts.deleted_at =
				BF_MIN(facts.deleted_at, bf_commit_time(times, kinds[i].files[0]->sequence_number));
	for (int32_t i = 0; i < f->own.n; i++)
		facts.rows_deleted +=
			BF_MIN(BF_MAX(f->own.files[i]->record_count, 0), facts.rows - facts.rows_deleted);
	return facts;
}

/* Of one partition. Those that stay as they are lose their file. */
static BfStatus
choose_files(BfArena *a, const BfFileChoice *choice, const BfCommitTimes *times, BfInput *inputs,
			 int32_t n, BfError *err)
{
	const BfArenaMark mark = bf_arena_mark(a);
	bool any_older = choice->fresh == -1;
	BfCompactFile *files;

	BF_NEW_RAW(a, files, n, err);
	for (int32_t i = 0; i < n; i++)
	{
		files[i] = facts_of(inputs[i].file, times);
		files[i].number = i;
		files[i].is_outdated = inputs[i].is_outdated;
		any_older |= inputs[i].is_outdated;
	}
	bf_compact_choose(&choice->rule, files, n);
	for (int32_t i = 0; i < n; i++)
		any_older |= files[i].chosen && inputs[files[i].number].file->snapshot_id != choice->fresh;
	for (int32_t i = 0; i < n; i++)
		if (!files[i].chosen || !any_older)
			inputs[files[i].number].file = NULL;
	bf_arena_rewind(a, mark);
	return BF_OK;
}

static BfStatus
find_candidates(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
				const BfFileChoice *choice, BfInputs *out, BfError *err)
{
	const BfIceDataFile current = {.spec_id = m->specs.default_id};
	const bool repartitions =
		choice->rule.rewrite >= BF_REWRITE_PARTITIONING && bf_ice_can_compact(m, &current);

	*out = (BfInputs){0};
	BF_NEW_RAW(a, out->all, plan->n_files, err);
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const BfIceDataFile *f = &plan->files[i];

		if (!f->logical && bf_ice_can_compact(m, f) &&
			(!choice->only_ours || bf_is_data_file(strrchr(f->path, '/') + 1)))
			out->all[out->n++] =
				(BfInput){.file = f, .is_outdated = repartitions && f->spec_id != current.spec_id};
	}
	return sort_inputs(a, out, err);
}

BfStatus
bf_inputs_of_files(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
				   const BfFileChoice *choice, BfInputs *out, BfError *err)
{
	int64_t room = choice->rule.rewrite == BF_REWRITE_DUE ? DUE_TARGETS * choice->rule.target_bytes
														  : INT64_MAX;
	int32_t n_chosen = 0;
	BfCommitTimes times;

	BF_TRY(find_candidates(a, m, plan, choice, out, err));
	BF_TRY(bf_commit_times(a, m, &times, err));
	for (int32_t start = 0, n; start < out->n; start += n)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		n = bf_inputs_partition(out, start);
		BF_TRY(choose_files(a, choice, &times, &out->all[start], n, err));
	}
	for (int32_t i = 0; i < out->n && room > 0; i++)
		if (out->all[i].file != NULL)
		{
			room -= out->all[i].file->file_size;
			out->all[n_chosen++] = out->all[i];
		}
	out->n = n_chosen;
	return BF_OK;
}

BfStatus
bf_inputs_of_partitions(BfArena *a, const BfIceSpec *spec, const BfPartitions *partitions,
						BfInputs *out, BfError *err)
{
	for (int n = 0; n < out->n; n++)
	{
		BfIceDataFile *f;

		BF_NEW(a, f, 1, err);
		*f = (BfIceDataFile){.spec_id = spec->spec_id, .n_partition = spec->n_fields};
		BF_TRY(bf_partition_copy(a, bf_partitions_values(partitions, n), f->n_partition,
								 &f->partition, err));
		out->all[n] = (BfInput){.file = f};
	}
	return BF_OK;
}

#define WHOLE_BYTES_MAX (INT64_C(2) << 20)
#define FOOTER_BYTES (INT64_C(64) << 10)

int64_t
bf_input_prefetch_bytes(int64_t file_size)
{
	return file_size <= WHOLE_BYTES_MAX ? BF_MAX(file_size, 0) : FOOTER_BYTES;
}

static void
announce(BfArena *a, const BfIceTable *t, const char *path, int64_t size)
{
	bf_store_prefetch_end(a, bf_ice_file(t, path, size), bf_input_prefetch_bytes(size));
}

void
bf_input_prefetch(BfArena *a, const BfIceTable *t, const BfIceDataFile *f)
{
	announce(a, t, f->path, f->file_size);
	for (int32_t i = 0; i < f->own.n; i++)
		announce(a, t, f->own.files[i]->path, f->own.files[i]->file_size);
}
