/*
 * pg/table/write/output.c: a statement's buffer goes to the log, or to a load.
 *
 * A large statement turns from the log to a load, at the end of a full buffer. Reading the table
 * seals the load, and the statement returns to the log until it has proved large again.
 */
#include "pg/table/write/internal.h"

#include "miscadmin.h"

#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* A look-up by primary key reads the whole log batch of its row. */
#define KEYED_BATCH_ROWS 128
/* What a row costs whose order in a load is kept. That order also becomes one value of the catalog.
 */
#define ORDERED_ROW_BYTES 16
#define ORDERED_ROWS_MAX (16 << 20)
/* In the log, a row that replaces another by its key costs as much as so many inserted ones. */
#define REPLACED_ROW_WEIGHT 8

dlist_head bifang_running_writes = DLIST_STATIC_INIT(bifang_running_writes);
/* The buffers that all statements have filled. */
static int64 n_filled;

/* ---- the log ---- */

/* A batch on its way into the ledger. */
typedef struct Appending
{
	BifangModify *m;
	int32 *order; /* its rows as they become entries; NULL: nobody asks, or it is their own */
	int32 n;
} Appending;

static void
append_batch(BifangModify *m, const int32 *rows, int32 n)
{
	bifang_writer_append(m->writer, m->to->target.schema, m->buffer->batch, rows, n, m->cid,
						 m->subid);
	m->n_batches++;
}

static void
append_in_pieces(BifangModify *m, const int32 *rows, int32 n)
{
	int32 piece[KEYED_BATCH_ROWS];

	for (int32 first = 0; first < n; first += KEYED_BATCH_ROWS)
	{
		int32 count = Min(n - first, KEYED_BATCH_ROWS);

		for (int32 i = 0; i < count; i++)
			piece[i] = rows != NULL ? rows[first + i] : first + i;
		append_batch(m, piece, count);
	}
}

static void
append_rows(Appending *a, const int32 *rows, int32 n)
{
	BifangModify *m = a->m;

	if (m->guard != NULL)
		bifang_writer_expect_lookups(m->writer);
	if (m->guard != NULL && n > KEYED_BATCH_ROWS)
		append_in_pieces(m, rows, n);
	else
		append_batch(m, rows, n);
	if (rows == NULL)
		a->order = NULL;
	else if (a->order != NULL)
		memcpy(a->order + a->n, rows, (size_t) n * sizeof *rows);
	a->n += n;
}

static void
append_groups(Appending *a, const BifangBuffer *b)
{
	int32 n_groups, n;

	BIFANG_CALL(bf_partition_groups_split, b->groups, b->batch, &n_groups);
	for (int32 i = 0; i < n_groups; i++)
	{
		const int32 *rows = bf_partition_group(b->groups, i, &n);

		append_rows(a, rows, n);
	}
}

void
bifang_modify_write_out(BifangModify *m)
{
	Appending a = {.m = m};
	BifangBuffer *b = m->buffer;

	/* This may raise, and a function may catch that. So no row has left the buffer yet. */
	if (m->guard != NULL)
		m->guard->place_again(m->guard);
	if (b == NULL || b->batch->n_rows == 0)
		return;
	Assert(m->linked && m->writer != NULL);
	Assert(b->batch->n_rows <= BF_BATCH_ROWS);
	bf_batch_complete(b->batch);
	if (m->loading.open != NULL)
	{
		m->loading.open->put(m->loading.open, b->batch);
		m->n_loaded += b->batch->n_rows;
		bifang_buffer_clear(b);
		return;
	}
	if (m->changer != NULL || m->guard != NULL)
		a.order = MemoryContextAlloc(b->row_cxt, (size_t) b->batch->n_rows * sizeof *a.order);
	if (b->groups != NULL)
		append_groups(&a, b);
	else
		append_rows(&a, NULL, b->batch->n_rows);
	Assert(a.n == b->batch->n_rows);
	if (m->changer != NULL)
		m->changer->written(m->changer, bifang_writer_ledger_id(m->writer),
							bifang_writer_end(m->writer) - a.n, a.order, a.n);
	if (m->guard != NULL)
		m->guard->written(m->guard, bifang_writer_ledger_id(m->writer),
						  bifang_writer_end(m->writer) - a.n, a.order, a.n);
	bifang_buffer_clear(b);
}

/* ---- loads ---- */

void
bifang_modify_allow_load(BifangModify *m, ResultRelInfo *rri, ModifyTableState *node,
						 double expected_rows)
{
	m->loading.spec = (BifangLoadSpec){m->to, rri, m->cid, .wants_order = m->changer != NULL};
	if (m->guard != NULL)
		m->loading.spec.keys = m->changer != NULL ? BIFANG_KEYS_KEPT : BIFANG_KEYS_NEW;
	m->loading.node = node;
	m->loading.logs_since = n_filled;
	m->loading.expected_rows = expected_rows;
}

bool
bifang_modify_writes_alone(const BifangModify *m, bool only_own_rows)
{
	for (const BifangModify *other = NULL; (other = bifang_next_write(other)) != NULL;)
		if (other != m && other->to->target.table_id == m->to->target.table_id &&
			(!only_own_rows || (other->cid == m->cid && other->buffer != NULL)))
			return false;
	return true;
}

static BifangLoad *
new_load(const BifangModify *m, const BifangLoadSpec *spec)
{
	return bifang_enable_direct_load && bifang_modify_writes_alone(m, false)
			   ? m->rules->new_load(spec)
			   : NULL;
}

BifangLoad *
bifang_modify_new_load(BifangModify *m, ResultRelInfo *rri)
{
	if (!bifang_writer_exists(m->to->target.table_id))
		m->rules->before_rows(m->relid, &m->to->table);
	return new_load(m, &(BifangLoadSpec){m->to, rri, m->cid, .wants_order = true});
}

void
bifang_modify_count_load(BifangModify *m, const BifangLoad *load)
{
	m->n_rows += load->n_rows;
	m->n_loaded += load->n_rows;
}

int32
bifang_modify_ordered_rows_max(void)
{
	return (int32) Min((int64) maintenance_work_mem * 1024 / ORDERED_ROW_BYTES, ORDERED_ROWS_MAX);
}

/* A load writes a file for each partition, so each of them must get the smaller number of rows. */
bool
bifang_modify_wants_load(const BifangModify *m, double n_rows, const BifangBuffer *sample)
{
	const bool replaces = m->changer != NULL || (m->guard != NULL && !m->guard->only_refuses);
	int32 n_partitions = 1;

	if (n_rows >= bifang_direct_load_rows || !replaces || m->key_columns == NIL)
		return n_rows >= bifang_direct_load_rows;
	if (sample != NULL && sample->groups != NULL)
		BIFANG_CALL(bf_partition_groups_split, sample->groups, sample->batch, &n_partitions);
	return n_rows * REPLACED_ROW_WEIGHT >= (double) bifang_direct_load_rows * n_partitions;
}

/* Only a few loads can be open. So another partition's load makes way if it has had hardly a row
 * while this table proved large. */
static void
end_idle_loads(const BifangModify *m)
{
	for (BifangModify *other = NULL; (other = bifang_next_write(other)) != NULL;)
		if (other->estate == m->estate && other->loading.node == m->loading.node &&
			other->loading.open != NULL && other->loading.filled_at <= m->loading.logs_since)
			bifang_modify_end_loads(other);
}

/* The buffer is full. Its rows go along, unless their keys have entries already. A guard keeps rows
 * from moving, which a long load must not. */
static void
consider_load(BifangModify *m, int32 rows)
{
	BifangLoad *load = NULL;
	MemoryContext caller;

	m->loading.n_logged += rows;
	if (!bifang_modify_wants_load(m, Max((double) m->loading.n_logged, m->loading.expected_rows),
								  m->buffer))
		return;
	end_idle_loads(m);
	if (m->guard == NULL || m->guard->only_refuses)
		load = new_load(m, &m->loading.spec);
	m->loading.n_logged = 0;
	m->loading.logs_since = n_filled;
	m->loading.expected_rows = 0;
	if (load == NULL)
		return;
	if (m->guard != NULL)
		bifang_modify_write_out(m);
	bifang_writer_record(m->writer);
	if (m->guard != NULL)
		m->guard->ended(m->guard);
	m->guard_rests |= m->guard != NULL;
	m->guard = NULL;
	caller = MemoryContextSwitchTo(m->estate->es_query_cxt);
	m->loading.all = lappend(m->loading.all, m->loading.open = load);
	MemoryContextSwitchTo(caller);
}

void
bifang_modify_seal_loads(BifangModify *m)
{
	if (m->loading.open != NULL)
		bifang_modify_write_out(m);
	m->loading.open = NULL;
	bifang_foreach (BifangLoad, load, m->loading.all)
		load->seal(load);
}

void
bifang_modify_end_loads(BifangModify *m)
{
	bifang_modify_seal_loads(m);
	for (; m->loading.all != NIL; m->loading.all = list_delete_first(m->loading.all))
	{
		BifangLoad *l = linitial(m->loading.all);

		if (m->changer != NULL && l->n_rows > 0)
			m->changer->written(m->changer, l->ledger_id, 0, l->order, (int32) l->n_rows);
		l->free(l);
	}
}

void
bifang_modify_write_full(BifangModify *m, int32 rows)
{
	m->loading.filled_at = ++n_filled;
	bf_batch_complete(m->buffer->batch);
	if (m->loading.open == NULL && m->loading.spec.to != NULL)
		consider_load(m, rows);
	bifang_modify_write_out(m);
	if (m->loading.open == NULL || m->changer == NULL ||
		m->loading.open->n_rows < bifang_modify_ordered_rows_max())
		return;
	bifang_modify_end_loads(m);
	consider_load(m, bifang_direct_load_rows);
}
