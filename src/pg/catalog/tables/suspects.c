/*
 * pg/catalog/tables/suspects.c: see suspects.h.
 */
#include "pg/catalog/tables/suspects.h"

#include "access/xact.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/lists.h"

typedef struct Suspect
{
	int64 table_id;
	int64 sequence;
	ItemPointerData row;
} Suspect;

#define AT(member) BIFANG_MEMBER(Suspect, member)
static const Size columns[] = {AT(table_id), AT(sequence)};
static const BifangFields fields = BIFANG_FIELDS("suspect_commit", Suspect, AT(row), columns);

bool
bifang_suspects_exist(Snapshot snap)
{
	return OidIsValid(bifang_rows_find(fields.table)) &&
		   bifang_fields_find(&fields, &(BifangLookup){.snap = snap}, NULL);
}

List *
bifang_suspects(int64 table_id, Snapshot snap, int64 *sequence)
{
	const BifangLookup lookup = {
		"suspect_commit_table_idx", {BIFANG_IS(table_id)}, snap, .lock = AccessShareLock};
	List *all = bifang_fields_list(&fields, &lookup);

	bifang_foreach (const Suspect, s, all)
		*sequence = Min(*sequence, s->sequence);
	return all;
}

void
bifang_suspects_delete(const List *suspects)
{
	bifang_foreach (const Suspect, s, suspects)
		(void) bifang_fields_take(&fields, s, false);
	CommandCounterIncrement();
}

void
bifang_suspect_store(int64 table_id, int64 sequence)
{
	if (sequence == BIFANG_NO_SUSPECT)
		return;
	bifang_suspects_delete(bifang_suspects(table_id, NULL, &sequence));
	bifang_fields_write(&fields, &(Suspect){table_id, sequence});
}

void
bifang_suspects_forget(int64 table_id)
{
	bifang_suspects_delete(bifang_suspects(table_id, NULL, &(int64){0}));
}
