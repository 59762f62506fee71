/*
 * pg/ingest/mirror/faults.c: see faults.h.
 */
#include "pg/ingest/mirror/faults.h"

#include "nodes/value.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/server/lists.h"

typedef struct Fault
{
	Oid target;
	Oid view; /* InvalidOid: the fault is of the rows */
	char what[FLEXIBLE_ARRAY_MEMBER];
} Fault;

static List *noted = NIL; /* Fault *, in TopMemoryContext */

static void
note(Oid target, Oid view, const char *what)
{
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
	const Size bytes = strlen(what) + 1;
	Fault *fault = palloc(sizeof *fault + bytes);

	fault->target = target;
	fault->view = view;
	memcpy(fault->what, what, bytes);
	noted = lappend(noted, fault);
	MemoryContextSwitchTo(caller);
}

void
bifang_fault_note(Oid target, const char *what)
{
	note(target, InvalidOid, what);
	ereport(WARNING, (errmsg("mirror \"%s\" %s", get_rel_name(target), what),
					  errhint("Its queries fail until you call bifang.acknowledge().")));
}

void
bifang_fault_note_view(Oid target, Oid view)
{
	note(target, view, "");
}

int
bifang_faults_count(void)
{
	return list_length(noted);
}

void
bifang_faults_forget(int n_kept)
{
	for (; list_length(noted) > n_kept; noted = list_delete_last(noted))
		pfree(llast(noted));
}

void
bifang_faults_record(const BifangMirrorSet *set)
{
	bifang_foreach (const Fault, fault, noted)
	{
		BifangMirror *m = bifang_set_mirror(set, fault->target);

		if (m == NULL)
			continue;
		if (OidIsValid(fault->view))
			m->stale_views = list_append_unique_oid(m->stale_views, fault->view);
		else
			m->faults = list_append_unique(m->faults, makeString(pstrdup(fault->what)));
		m->is_changed = true;
	}
	bifang_faults_forget(0);
}
