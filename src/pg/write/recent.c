/*
 * pg/write/recent.c: see recent.h.
 */
#include "pg/write/recent.h"

#include "pg/server/settings.h"
#include "pg/write/locks.h"

#define TABLES_MAX 16

typedef struct Recent
{
	BifangLedger ledger; /* its strings are gone */
	bool known;			 /* more than its id */
	char live_dir[MAXPGPATH];
} Recent;

static Recent recent[TABLES_MAX];

static Recent *
find(int64 table_id)
{
	Assert(table_id > 0);
	for (int i = 0; i < TABLES_MAX; i++)
		if (recent[i].ledger.table_id == table_id)
			return &recent[i];
	return NULL;
}

int64
bifang_recent_ledger_id(int64 table_id)
{
	const Recent *r = find(table_id);

	return r != NULL ? r->ledger.id : 0;
}

BifangLedger *
bifang_recent_take(int64 table_id, int64 ledger_id)
{
	Recent *r = find(table_id);
	BifangLedger *l;

	Assert(bifang_ledger_is_locked(ledger_id));
	if (r == NULL || r->ledger.id != ledger_id || !r->known)
		return NULL;
	r->known = false;
	if (!bifang_write_cache || !bifang_stamp_holds(&r->ledger.stamp))
		return NULL;
	l = palloc(sizeof *l);
	*l = r->ledger;
	l->live_dir = pstrdup(r->live_dir);
	return l;
}

void
bifang_recent_leave(const BifangLedger *l)
{
	static unsigned int turn = 0;
	Recent *r = find(l->table_id);
	size_t n = strlen(l->live_dir) + 1;

	Assert(l->origin == NULL && l->lost == NULL);
	if (r == NULL)
		r = &recent[turn++ % TABLES_MAX];
	r->ledger = *l;
	r->known = n <= sizeof r->live_dir;
	if (r->known)
		memcpy(r->live_dir, l->live_dir, n);
}
