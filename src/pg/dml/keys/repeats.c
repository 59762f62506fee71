/*
 * pg/dml/keys/repeats.c: the warning for an upsert that has one key twice.
 *
 * A DO UPDATE that replaces the whole row lets a key's last row win, where a heap table raises
 * 21000. The search for the old row finds such a key anyway, so only one example is remembered.
 */
#include "pg/dml/keys/internal.h"

/* The statement that warned last, while it exists. The upserts of one WITH end together. */
static const EState *warned;

static void
forget_statement(void *estate)
{
	if (warned == estate)
		warned = NULL;
}

void
bifang_keys_note_repeat(BifangGuard *u, const TupleTableSlot *slot)
{
	MemoryContext caller = MemoryContextSwitchTo(u->estate->es_query_cxt);

	u->repeat.is_wanted = false;
	u->repeat.is_found = true;
	u->repeat.key = bifang_keys_describe(u->rri, u->to, &u->key, slot);
	MemoryContextSwitchTo(caller);
}

void
bifang_keys_warn_of_repeat(const BifangGuard *u)
{
	Relation rel = u->rri->ri_RelationDesc;
	MemoryContextCallback *at_end;

	if (!u->repeat.is_found || warned == u->estate)
		return;
	at_end = MemoryContextAlloc(u->estate->es_query_cxt, sizeof *at_end);
	*at_end = (MemoryContextCallback){forget_statement, u->estate};
	MemoryContextRegisterResetCallback(u->estate->es_query_cxt, at_end);
	warned = u->estate;
	ereport(WARNING,
			(errcode(ERRCODE_CARDINALITY_VIOLATION),
			 errmsg("ON CONFLICT DO UPDATE command affected a row of \"%s\" a second time",
					RelationGetRelationName(rel)),
			 u->repeat.key != NULL
				 ? errdetail("Key %s was proposed more than once, and its last row was kept.",
							 u->repeat.key)
				 : errdetail("A key was proposed more than once, and its last row was kept."),
			 errhint("Propose each key once, for example with DISTINCT ON."), errtable(rel)));
}
