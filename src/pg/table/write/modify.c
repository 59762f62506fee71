/*
 * pg/table/write/modify.c: see modify.h.
 *
 * A row is converted straight into column vectors when the executor hands it over, so a bad value
 * is reported in its statement. A full buffer becomes log batches, one per partition of the lake
 * table. The end of the statement makes them visible: bifang.append gets one row per ledger.
 *
 * Functions and triggers that the statement calls may read the table. They see the rows that were
 * inserted before, as with an ordinary table: reading the ledgers (catalog.c) first writes out
 * what running statements have buffered, acknowledged under the command id of *their* statement,
 * so that the statement itself still does not see its own rows.
 */
#include "pg/table/write/internal.h"

#include "access/xact.h"
#include "executor/executor.h"
#include "utils/acl.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"

#include "pg/catalog/restoring.h"
#include "pg/convert/out.h"
#include "pg/server/dump_script.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

/* Setting up ---------------------------------------------------------------------------------- */

static void
unlink_modify(void *arg)
{
	BifangModify *m = arg;

	if (m->linked)
		dlist_delete(&m->node);
	m->linked = false;
}

/* An UPDATE writes the whole row as it was read. */
static void
check_lossless(const BifangBinding *b, Relation rel, Snapshot snap)
{
	const char *why = bifang_binding_loss(b, rel, snap);

	if (why != NULL)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot update foreign table \"%s\"", RelationGetRelationName(rel)),
						errdetail_internal("%s", why),
						errhint("IMPORT FOREIGN SCHEMA declares the columns as they are.")));
}

const char *
bifang_modify_verb(CmdType operation)
{
	return operation == CMD_INSERT	 ? "insert into"
		   : operation == CMD_UPDATE ? "update"
									 : "delete from";
}

static bool
gets_rows_of_dump(Oid relid)
{
	return bifang_dump_loads(relid) && bifang_restoring_find(relid) != NULL &&
		   bifang_owns_relation(relid, GetUserId());
}

void
bifang_modify_check_writable(const BifangOptions *o, const BifangWriteRules *rules,
							 const char *verb)
{
	if (!o->read_only || rules->for_mirror || gets_rows_of_dump(o->relid))
		return;
	bifang_table_check_writer(o, verb);
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("cannot %s foreign table \"%s\"", verb, get_rel_name(o->relid)),
					errdetail("It has the option read_only, as every mirror does."),
					errhint("Change the mirror's source instead.")));
}

/* Everything lives in the executor's context and goes with it. */
BifangModify *
bifang_modify_begin(EState *estate, Relation rel, const BifangWriteRules *rules,
					BifangChanger *changer)
{
	CmdType operation = changer != NULL ? changer->operation : CMD_INSERT;
	MemoryContext cxt = estate->es_query_cxt;
	MemoryContext old = MemoryContextSwitchTo(cxt);
	BifangModify *m = palloc0(sizeof *m);

	m->relid = RelationGetRelid(rel);
	m->rules = rules;
	m->changer = changer;
	m->estate = estate;
	m->to = bifang_binding(rel, bifang_modify_verb(operation), operation != CMD_DELETE);
	bifang_modify_check_writable(&m->to->table.options, rules, bifang_modify_verb(operation));
	/* A statement within another one must find that one's keys. And a ledger's rows become visible
	 * in order, so the outer rows would otherwise share the later command id of this statement. */
	bifang_modify_flush(m->to->target.table_id);
	if (operation != CMD_DELETE)
		m->buffer = bifang_buffer_take(m->to);
	if (operation == CMD_UPDATE)
		check_lossless(m->to, rel, estate->es_snapshot);
	/* COPY has no plan and no command id in its state. */
	m->cid = estate->es_plannedstmt != NULL ? estate->es_output_cid : GetCurrentCommandId(true);
	m->subid = GetCurrentSubTransactionId();
	m->unlink_on_reset.func = unlink_modify;
	m->unlink_on_reset.arg = m;
	MemoryContextRegisterResetCallback(cxt, &m->unlink_on_reset);
	dlist_push_tail(&bifang_running_writes, &m->node);
	m->linked = true;
	MemoryContextSwitchTo(old);
	return m;
}

BifangChanger *
bifang_modify_changer(const BifangModify *m)
{
	Assert(m->changer != NULL);
	return m->changer;
}

const BifangBinding *
bifang_modify_binding(const BifangModify *m)
{
	return m->to;
}

CommandId
bifang_modify_cid(const BifangModify *m)
{
	return m->cid;
}

BifangKeyGuard *
bifang_modify_guard(BifangModify *m, EState *estate, ResultRelInfo *rri, BifangKeyUse use)
{
	MemoryContext old = MemoryContextSwitchTo(estate->es_query_cxt);

	m->does_update = use == BIFANG_KEY_DO_UPDATE;
	if (m->does_update)
		check_lossless(m->to, rri->ri_RelationDesc, estate->es_snapshot);
	m->guard = m->rules->new_guard(m, estate, rri, use);
	m->key_columns = m->guard != NULL ? m->guard->columns : NIL;
	MemoryContextSwitchTo(old);
	return m->guard;
}

/* Rows ---------------------------------------------------------------------------------------- */

void
bifang_modify_clear_meta(const BifangModify *m, TupleTableSlot *slot)
{
	for (int i = 0; i < m->to->n_meta; i++)
		slot->tts_isnull[m->to->meta[i] - 1] = true;
}

/* A dump has the values of metadata columns, which mean nothing at the new place. */
static void
refuse_meta(const BifangModify *m, TupleTableSlot *slot)
{
	for (int i = 0; i < m->to->n_meta; i++)
		if (!slot->tts_isnull[m->to->meta[i] - 1] && bifang_dump_form() == BIFANG_DUMP_ROWS)
			bifang_modify_clear_meta(m, slot);
		else if (!slot->tts_isnull[m->to->meta[i] - 1])
			ereport(
				ERROR,
				(errcode(ERRCODE_GENERATED_ALWAYS),
				 errmsg("cannot insert a value into column \"%s\"",
						NameStr(
							TupleDescAttr(slot->tts_tupleDescriptor, m->to->meta[i] - 1)->attname)),
				 errdetail("It is a metadata column.")));
}

/* Rows that statements of other subtransactions than `subid` have buffered for the writer go into
 * the ledger, not yet visible. */
static void
spill(BifangWriter *w, SubTransactionId subid)
{
	for (BifangModify *m = NULL; (m = bifang_next_write(m)) != NULL;)
		if (m->writer == w && m->subid != subid)
			bifang_modify_write_out(m);
}

static inline void
find_writer(BifangModify *m)
{
	if (m->writer == NULL && !bifang_writer_exists(m->to->target.table_id))
		m->rules->before_rows(m->relid, &m->to->table);
	/* At the statement's own level: an inner subtransaction that reads the table writes this
	 * buffer out, and the ledger must not go when that aborts. */
	if (m->writer == NULL || !bifang_writer_takes(m->writer, m->cid))
	{
		/* The abort of an inner subtransaction may have taken the record of our rows back. */
		if (m->writer != NULL)
			bifang_writer_record(m->writer);
		m->writer = bifang_writer_get(&m->to->target, m->cid);
		bifang_writer_join(m->writer, m->subid, spill);
	}
}

/* Only one statement at a time has buffered rows of such a table, so they follow the ledger's end.
 */
bool
bifang_modify_next_place(BifangModify *m, int64 *ledger_id, int64 *entry)
{
	for (BifangModify *other = NULL; (other = bifang_next_write(other)) != NULL;)
		if (other != m && other->to->target.table_id == m->to->target.table_id)
			bifang_modify_write_out(other);
	find_writer(m);
	*ledger_id = bifang_writer_ledger_id(m->writer);
	*entry = bifang_writer_end(m->writer) + m->buffer->batch->n_rows;
	return m->buffer->groups == NULL;
}

void
bifang_modify_place_keys(int64 table_id)
{
	for (BifangModify *m = NULL; (m = bifang_next_write(m)) != NULL;)
		if (m->guard != NULL && m->to->target.table_id == table_id)
			bifang_modify_write_out(m);
}

static inline void
prepare_rows(BifangModify *m)
{
	find_writer(m);
	if (m->loading.open == NULL && m->loading.all != NIL)
		bifang_modify_end_loads(m);
}

/* Returns the row that was added. NULL: its key exists, and the row is skipped. */
static TupleTableSlot *
add_row(BifangModify *m, TupleTableSlot *slot)
{
	prepare_rows(m);
	if (m->guard_rests && m->loading.open == NULL)
	{
		m->guard_rests = false;
		(void) bifang_modify_guard(m, m->estate, m->loading.spec.rri, BIFANG_KEY_UNIQUE);
	}
	if (m->guard != NULL && (slot = m->guard->admit(m->guard, slot)) == NULL)
		return NULL;
	m->n_rows++;
	if (bifang_buffer_add(m->buffer, m->to, slot))
		bifang_modify_write_full(m, BF_BATCH_ROWS);
	return slot;
}

static bool
needs_guard(const BifangModify *m)
{
	return m->guard != NULL || (m->guard_rests && m->loading.open == NULL);
}

ModifyTableState *
bifang_modify_takes_batches(const BifangModify *m)
{
	return m->loading.filled_at > 0 && !needs_guard(m) ? m->loading.node : NULL;
}

BifangBuffer *
bifang_modify_buffer(BifangModify *m)
{
	prepare_rows(m);
	if (m->buffer->room < BF_BATCH_ROWS)
		bifang_buffer_make_room(m->buffer);
	return needs_guard(m) ? NULL : m->buffer;
}

void
bifang_modify_added(BifangModify *m, int32 n, bool borrows)
{
	m->n_rows += n;
	m->n_in_chunks += n;
	m->buffer->batch->n_rows += n;
	if (borrows || bifang_buffer_is_full(m->buffer))
		bifang_modify_write_full(m, m->buffer->batch->n_rows);
}

bool
bifang_modify_keeps_key(const BifangModify *m, const TupleTableSlot *slot, TupleTableSlot *old)
{
	ListCell *lc;

	slot_getallattrs(old);
	foreach (lc, m->key_columns)
	{
		const int i = lfirst_int(lc) - 1;
		const FormData_pg_attribute *a = TupleDescAttr(slot->tts_tupleDescriptor, i);

		if (slot->tts_isnull[i] || old->tts_isnull[i] ||
			!datum_image_eq(slot->tts_values[i], old->tts_values[i], a->attbyval, a->attlen))
			return false;
	}
	return true;
}

/* Once a key changes, each row is checked by itself, as a unique B-tree does. */
void
bifang_modify_add_version(BifangModify *m, TupleTableSlot *slot, TupleTableSlot *old)
{
	Assert(m->changer != NULL ? m->changer->operation == CMD_UPDATE : slot == old);
	slot_getallattrs(slot);
	bifang_modify_clear_meta(m, slot);
	if (m->loading.spec.to != NULL && !bifang_modify_keeps_key(m, slot, old))
	{
		bifang_modify_end_loads(m);
		m->loading.spec.to = NULL;
	}
	(void) add_row(m, slot);
}

void
bifang_modify_end(BifangModify *m)
{
	if (m->sink != NULL)
		m->sink->end(m->sink);
	m->sink = NULL;
	if (!m->linked)
		return;
	bifang_modify_write_out(m);
	if (m->writer != NULL)
		bifang_writer_record(m->writer);
	if (m->guard != NULL)
		m->guard->ended(m->guard);
	m->guard = NULL;
	bifang_modify_end_loads(m);
	if (m->changer != NULL)
		m->changer->ended(m->changer);
	if (m->routed != NULL)
		bifang_modify_end(m->routed);
	if (m->buffer != NULL)
		bifang_buffer_leave(m->buffer, m->to);
	m->buffer = NULL;
	unlink_modify(m);
}

void
bifang_modify_check_settled(int64 table_id, const char *what)
{
	for (const BifangModify *m = NULL; (m = bifang_next_write(m)) != NULL;)
	{
		if (m->changer == NULL && (m->guard != NULL || m->guard_rests) &&
			m->to->target.table_id == table_id)
			ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
							errmsg("%s cannot be used within an INSERT into lake table %s.%s, "
								   "which has a primary key",
								   what, m->to->table.row.ns, m->to->table.row.name)));
		if (m->changer != NULL && m->to->target.table_id == table_id)
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_IN_USE),
					 errmsg("%s cannot be used within an UPDATE or DELETE of lake table %s.%s",
							what, m->to->table.row.ns, m->to->table.row.name)));
	}
}

bool
bifang_modify_is_running(int64 table_id)
{
	for (const BifangModify *m = NULL; (m = bifang_next_write(m)) != NULL;)
		if (m->to->target.table_id == table_id)
			return true;
	return false;
}

void
bifang_refuse_running_insert(const BifangLakeTable *row)
{
	if (bifang_modify_is_running(row->id))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_IN_USE),
				 errmsg("a running statement of this session is inserting into lake table %s.%s",
						row->ns, row->name)));
}

void
bifang_modify_flush(int64 table_id)
{
	for (BifangModify *m = NULL; (m = bifang_next_write(m)) != NULL;)
	{
		if (m->writer == NULL || (table_id != 0 && m->to->target.table_id != table_id))
			continue;
		/* Recorded one by one: each under the command id of its statement. */
		bifang_modify_write_out(m);
		bifang_writer_record(m->writer);
		bifang_modify_seal_loads(m);
	}
}

void
bifang_modify_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort)
{
	dlist_mutable_iter it;

	dlist_foreach_modify(it, &bifang_running_writes)
	{
		BifangModify *m = dlist_container(BifangModify, node, it.cur);

		if (m->subid != subid)
			continue;
		if (abort)
			unlink_modify(m);
		else
		{
			Assert(parent < subid);
			m->subid = parent;
		}
	}
}

void
bifang_modify_forget(void)
{
	dlist_mutable_iter it;

	dlist_foreach_modify(it, &bifang_running_writes)
		unlink_modify(dlist_container(BifangModify, node, it.cur));
	Assert(dlist_is_empty(&bifang_running_writes));
}

/* INSERT -------------------------------------------------------------------------------------- */

BifangModify *
bifang_modify_of_sink(EState *estate, BifangSink *sink)
{
	BifangModify *m = palloc0(sizeof *m);

	m->estate = estate;
	m->sink = sink;
	return m;
}

typedef struct DomainColumn
{
	int index;
	Oid type;
	void *checks;
} DomainColumn;

static void
find_domains(BifangModify *m, TupleDesc desc)
{
	MemoryContext caller = MemoryContextSwitchTo(m->estate->es_query_cxt);

	for (int i = 0; i < desc->natts; i++)
	{
		const Oid type = TupleDescAttr(desc, i)->atttypid;

		if (type >= FirstNormalObjectId && get_typtype(type) == TYPTYPE_DOMAIN)
			m->domains = lappend(m->domains, BIFANG_NEW(DomainColumn, .index = i, .type = type));
	}
	MemoryContextSwitchTo(caller);
}

/* COPY does not check the domain of a column that it leaves NULL, but a scan would refuse the row.
 */
static void
check_null_domains(const BifangModify *m, const TupleTableSlot *slot)
{
	bifang_foreach (DomainColumn, c, m->domains)
		if (slot->tts_isnull[c->index])
			bifang_domain_check((Datum) 0, true, c->type, &c->checks, m->estate->es_query_cxt);
}

void
bifang_modify_attach(BifangModify *m, ResultRelInfo *rri)
{
	BifangModify *updating = rri->ri_FdwState;

	if (m->sink == NULL)
		find_domains(m, RelationGetDescr(rri->ri_RelationDesc));
	if (updating != NULL)
		updating->routed = m;
	else
		rri->ri_FdwState = m;
}

void
bifang_modify_check_row(const BifangModify *m, ResultRelInfo *rri, TupleTableSlot *slot)
{
	Relation rel = rri->ri_RelationDesc;
	EState *estate = m->estate;

	/* The executor skips the policies of a parent for foreign partitions. A statement has those of
	 * its kind, and an UPDATE may have moved the row here. */
	if (rri->ri_WithCheckOptions != NIL)
		ExecWithCheckOptions(WCO_RLS_INSERT_CHECK, rri, slot, estate);
	if (rri->ri_WithCheckOptions != NIL && !m->does_update)
		ExecWithCheckOptions(WCO_RLS_UPDATE_CHECK, rri, slot, estate);
	/* The executor leaves the constraints of a foreign table to the wrapper; the planner believes
	 * in them. */
	if (RelationGetDescr(rel)->constr != NULL)
		ExecConstraints(rri, slot, estate);
	if (rel->rd_rel->relispartition &&
		(rri->ri_RootResultRelInfo == NULL ||
		 (rri->ri_TrigDesc != NULL && rri->ri_TrigDesc->trig_insert_before_row)))
		(void) ExecPartitionCheck(rri, slot, estate, true);
	slot_getallattrs(slot);
	if (m->sink == NULL && m->to->n_meta > 0)
		refuse_meta(m, slot);
}

TupleTableSlot *
bifang_modify_insert(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot)
{
	BifangModify *m = rri->ri_FdwState;

	if (m->changer != NULL)
		m = m->routed;
	bifang_modify_check_row(m, rri, slot);
	check_null_domains(m, slot);
	if (m->sink == NULL)
		return add_row(m, slot);
	m->sink->add(m->sink, slot);
	return slot;
}

void
bifang_modify_explain(BifangModify *m, ExplainState *es)
{
	if (m->sink != NULL)
		return;
	/* What is buffered still would be counted by nobody. */
	bifang_modify_write_out(m);
	ExplainPropertyInteger("Rows Appended", NULL, m->n_rows, es);
	if (m->n_loaded > 0)
		ExplainPropertyInteger("Rows Loaded Directly", NULL, m->n_loaded, es);
	if (m->n_in_chunks > 0)
		ExplainPropertyInteger("Rows Taken in Chunks", NULL, m->n_in_chunks, es);
	ExplainPropertyInteger("Log Batches", NULL, m->n_batches, es);
	if (es->verbose && m->writer != NULL)
		ExplainPropertyInteger("Ledger", NULL, bifang_writer_ledger_id(m->writer), es);
}
