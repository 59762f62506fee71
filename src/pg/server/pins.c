/*
 * pg/server/pins.c: see pins.h.
 *
 * A snapshot is told by its address, which is its own as long as the query that registered it runs:
 * the group of its pins goes with that query's memory.
 */
#include "pg/server/pins.h"

#include "access/xact.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

typedef struct Pin
{
	struct Pin *next;
	const char *key;
	Size n;
	char bytes[FLEXIBLE_ARRAY_MEMBER];
} Pin;

typedef struct PinGroup
{
	struct PinGroup *next;
	Snapshot snap; /* NULL = of the transaction */
	MemoryContext cxt;
	Pin *pins;
	MemoryContextCallback gone;
} PinGroup;

static PinGroup *groups;

static void
forget(void *arg)
{
	for (PinGroup **g = &groups; *g != NULL; g = &(*g)->next)
		if (*g == arg)
		{
			*g = (*g)->next;
			return;
		}
}

static PinGroup *
find_group(Snapshot snap)
{
	for (PinGroup *g = groups; g != NULL; g = g->next)
		if (g->snap == snap)
			return g;
	return NULL;
}

static PinGroup *
new_group(Snapshot snap, MemoryContext cxt)
{
	PinGroup *g = MemoryContextAllocZero(cxt, sizeof *g);

	Assert(find_group(snap) == NULL);
	g->snap = snap;
	g->cxt = cxt;
	g->gone.func = forget;
	g->gone.arg = g;
	MemoryContextRegisterResetCallback(cxt, &g->gone);
	g->next = groups;
	groups = g;
	return g;
}

/* NULL: nothing is kept for it. */
static PinGroup *
group_of(Snapshot snap)
{
	PinGroup *g;

	if (snap == NULL || !IsTransactionState())
		return NULL;
	if (!IsolationUsesXactSnapshot())
		return find_group(snap);
	g = find_group(NULL);
	return g != NULL ? g : new_group(NULL, TopTransactionContext);
}

void
bifang_pins_begin(Snapshot snap, MemoryContext cxt)
{
	if (snap != NULL && !IsolationUsesXactSnapshot() && find_group(snap) == NULL)
		new_group(snap, cxt);
}

MemoryContext
bifang_pins_context(Snapshot snap, MemoryContext otherwise)
{
	const PinGroup *g = group_of(snap);

	return g != NULL ? g->cxt : otherwise;
}

const char *
bifang_pin_get(Snapshot snap, const char *key, Size *n)
{
	const PinGroup *g = group_of(snap);

	for (const Pin *p = g == NULL ? NULL : g->pins; p != NULL; p = p->next)
		if (strcmp(p->key, key) == 0)
		{
			*n = p->n;
			return p->bytes;
		}
	return NULL;
}

void
bifang_pin_put(Snapshot snap, const char *key, const char *bytes, Size n)
{
	PinGroup *g = group_of(snap);
	Pin *p;

	if (g == NULL)
		return;
	p = MemoryContextAlloc(g->cxt, offsetof(Pin, bytes) + n);
	p->key = MemoryContextStrdup(g->cxt, key);
	p->n = n;
	memcpy(p->bytes, bytes, n);
	p->next = g->pins;
	g->pins = p;
}

bool
bifang_pinned_number(Snapshot snap, const char *what, const char *of, int64 *out)
{
	char *key = psprintf("%s %s", what, of);
	Size n;
	const char *pin = bifang_pin_get(snap, key, &n);

	Assert(pin == NULL || n == sizeof *out);
	if (pin != NULL)
		memcpy(out, pin, sizeof *out);
	pfree(key);
	return pin != NULL;
}

void
bifang_pin_number(Snapshot snap, const char *what, const char *of, int64 n)
{
	char *key = psprintf("%s %s", what, of);

	bifang_pin_put(snap, key, (const char *) &n, sizeof n);
	pfree(key);
}

Snapshot
bifang_work_snapshot(void)
{
	return IsolationUsesXactSnapshot() ? GetTransactionSnapshot() : GetLatestSnapshot();
}

Snapshot
bifang_newest_snapshot(void)
{
	return IsInParallelMode() ? GetActiveSnapshot() : GetLatestSnapshot();
}
