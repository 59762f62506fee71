/*
 * pg/table/ledger/recent.c: see recent.h.
 */
#include "pg/table/ledger/recent.h"

#define TABLES_MAX 16

typedef struct Recent
{
	int64 table_id;
	int64 ledger_id;
	int64 end_entry;
	int64 files_entry;
} Recent;

static Recent recent[TABLES_MAX];

static Recent *
find(int64 table_id)
{
	Assert(table_id > 0);
	for (int i = 0; i < TABLES_MAX; i++)
		if (recent[i].table_id == table_id)
			return &recent[i];
	return NULL;
}

int64
bifang_recent_ledger_id(int64 table_id)
{
	const Recent *r = find(table_id);

	return r != NULL ? r->ledger_id : 0;
}

bool
bifang_recent_is_unchanged(const BifangLedger *l)
{
	const Recent *r = find(l->table_id);

	return r != NULL && r->ledger_id == l->id && r->end_entry == l->end_entry &&
		   r->files_entry == l->files_entry;
}

void
bifang_recent_leave(const BifangLedger *l)
{
	static unsigned int turn = 0;
	Recent *r = find(l->table_id);

	if (r == NULL)
		r = &recent[turn++ % TABLES_MAX];
	*r = (Recent){l->table_id, l->id, l->end_entry, l->files_entry};
}
