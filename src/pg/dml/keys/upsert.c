/*
 * pg/dml/keys/upsert.c: see upsert.h.
 */
#include "pg/dml/keys/upsert.h"

#include "access/xact.h"
#include "executor/executor.h"
#include "executor/nodeModifyTable.h"
#include "utils/snapmgr.h"

#include "pg/dml/keys/columns.h"
#include "pg/dml/keys/unique.h"
#include "pg/server/pins.h"

struct BifangUpserter
{
	EState *estate;
	ResultRelInfo *rri;
	BifangKeyGuard *guard;
};

/* As bifang_keys_of_table decides, but without writing: the option counts before it is adopted. */
static bool
find_key(BifangTable *t, Snapshot snap, BifangKey *key)
{
	bool declared;

	if (!bifang_table_is_managed(&t->options) || !bifang_catalog_lookup(&t->options, snap, &t->row))
		return false;
	declared = bifang_key_find(t->row.id, snap, key);
	if (!declared && t->options.primary_key == NULL)
		return false;
	bifang_table_open_named(t, snap);
	if (!declared)
		key->is = bf_ice_identifier(t->ice->metadata);
	return declared || bifang_key_text(&key->is, t->ice->schema) != NULL;
}

List *
bifang_key_attnums(Relation rel)
{
	Snapshot snap =
		RegisterSnapshot(IsInParallelMode() ? GetActiveSnapshot() : bifang_work_snapshot());
	List *attnums = NIL;
	BifangTable t;
	BifangKey key;
	bool keyed;

	bifang_options_get(RelationGetRelid(rel), &t.options);
	keyed = find_key(&t, snap, &key);
	UnregisterSnapshot(snap);
	if (keyed && !bifang_key_resolve(&key, t.ice->schema))
		bifang_key_refuse_lost(t.row.ns, t.row.name);
	for (int32 i = 0; keyed && i < key.is.n; i++)
		attnums = lappend_int(attnums,
							  bifang_keys_need_column(rel, &t.ice->schema->fields[key.fields[i]]));
	return attnums;
}

BifangUpserter *
bifang_upserter_begin(Relation rel, const BifangWriteRules *rules, BifangKeyUse use)
{
	EState *estate = CreateExecutorState();
	MemoryContext caller = MemoryContextSwitchTo(estate->es_query_cxt);
	BifangUpserter *a = palloc(sizeof *a);

	estate->es_snapshot = RegisterSnapshot(GetActiveSnapshot());
	a->estate = estate;
	a->rri = makeNode(ResultRelInfo);
	InitResultRelInfo(a->rri, rel, 0, NULL, 0);
	a->rri->ri_FdwState = bifang_modify_begin(estate, rel, rules, NULL);
	a->guard = bifang_modify_guard(a->rri->ri_FdwState, estate, a->rri, use);
	MemoryContextSwitchTo(caller);
	return a;
}

ResultRelInfo *
bifang_upserter_target(const BifangUpserter *a)
{
	return a->rri;
}

void
bifang_upserter_upsert(BifangUpserter *a, TupleTableSlot *row)
{
	const TupleConstr *constraints = RelationGetDescr(a->rri->ri_RelationDesc)->constr;

	ResetPerTupleExprContext(a->estate);
	if (constraints != NULL && constraints->has_generated_stored)
		ExecComputeStoredGenerated(a->rri, a->estate, row, CMD_INSERT);
	(void) bifang_modify_insert(a->estate, a->rri, row);
}

bool
bifang_upserter_delete(BifangUpserter *a, TupleTableSlot *key)
{
	slot_getallattrs(key);
	return bifang_keys_delete(a->guard, key);
}

void
bifang_upserter_end(BifangUpserter *a)
{
	EState *estate = a->estate;

	bifang_modify_end(a->rri->ri_FdwState);
	UnregisterSnapshot(estate->es_snapshot);
	ExecResetTupleTable(estate->es_tupleTable, false);
	FreeExecutorState(estate);
	CommandCounterIncrement();
}
