/*
 * pg/table/write/loads.c: when a statement's rows go to a load in place of the log.
 *
 * A large statement turns from the log to a load, at the end of a full buffer. Reading the table
 * seals the load, and the statement returns to the log until it has proved large again.
 */
#include "pg/table/write/internal.h"

#include "miscadmin.h"

#include "pg/server/settings.h"

/* What a row costs whose order in a load is kept. That order also becomes one value of the catalog.
 */
#define ORDERED_ROW_BYTES 16
#define ORDERED_ROWS_MAX (16 << 20)

/* The buffers that all statements have filled. */
static int64 n_filled;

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

static bool
writes_alone(const BifangModify *m)
{
	dlist_iter it;

	dlist_foreach(it, &bifang_running_writes)
	{
		const BifangModify *other = dlist_container(BifangModify, node, it.cur);

		if (other != m && other->to->target.table_id == m->to->target.table_id)
			return false;
	}
	return true;
}

static BifangLoad *
new_load(const BifangModify *m, const BifangLoadSpec *spec)
{
	return bifang_enable_direct_load && writes_alone(m) ? m->rules->new_load(spec) : NULL;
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

/* Only a few loads can be open. So another partition's load makes way if it has had hardly a row
 * while this table proved large. */
static void
end_idle_loads(const BifangModify *m)
{
	dlist_iter it;

	dlist_foreach(it, &bifang_running_writes)
	{
		BifangModify *other = dlist_container(BifangModify, node, it.cur);

		if (other->estate == m->estate && other->loading.node == m->loading.node &&
			other->loading.open != NULL && other->loading.filled_at <= m->loading.logs_since)
			bifang_modify_end_loads(other);
	}
}

/* The buffer is full. Its rows go along, unless their keys have entries already. A guard keeps rows
 * from moving, which a long load must not. */
static void
consider_load(BifangModify *m, int32 rows)
{
	BifangLoad *load = NULL;
	MemoryContext caller;

	m->loading.n_logged += rows;
	if (Max((double) m->loading.n_logged, m->loading.expected_rows) < bifang_direct_load_rows)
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
	ListCell *lc;

	if (m->loading.open != NULL)
		bifang_modify_write_out(m);
	m->loading.open = NULL;
	foreach (lc, m->loading.all)
		((BifangLoad *) lfirst(lc))->seal(lfirst(lc));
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
	if (m->loading.open == NULL && m->loading.spec.to != NULL)
		consider_load(m, rows);
	bifang_modify_write_out(m);
	if (m->loading.open == NULL || m->changer == NULL ||
		m->loading.open->n_rows < bifang_modify_ordered_rows_max())
		return;
	bifang_modify_end_loads(m);
	consider_load(m, bifang_direct_load_rows);
}
