/*
 * pg/catalog/work/warnings.c: see warnings.h.
 */
#include "pg/catalog/work/warnings.h"

#include "access/xact.h"
#include "utils/timestamp.h"

#include "lake/maintain/warnings.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/server/lists.h"

#define TABLE_NAME "warning"

typedef struct Stored
{
	ItemPointerData row;
	int64 table_id;
	const char *message;
	const char *hint;
	TimestampTz at;
} Stored;

#define AT(member) BIFANG_MEMBER(Stored, member)
static const Size columns[] = {AT(table_id), AT(message), AT(hint), AT(at)};
static const BifangFields fields = BIFANG_FIELDS(TABLE_NAME, Stored, AT(row), columns);

/* Returns Stored *, and locks the table for writing. */
static List *
warnings_of(int64 table_id)
{
	return bifang_fields_list(
		&fields,
		&(BifangLookup){"warning_table_idx", {BIFANG_IS(table_id)}, .lock = RowExclusiveLock});
}

/* Returns the warning that a new message replaces, or NULL if there is room for another one. */
static Stored *
replaced_by(const List *stored, const char *message)
{
	Stored *oldest = NULL;

	bifang_foreach (Stored, s, stored)
	{
		if (bf_warnings_are_alike(s->message, message))
			return s;
		if (oldest == NULL || s->at < oldest->at)
			oldest = s;
	}
	return list_length(stored) >= BIFANG_WARNINGS_MAX ? oldest : NULL;
}

void
bifang_warning_store(int64 table_id, const char *message, const char *hint)
{
	const Stored *replaced;

	replaced = replaced_by(warnings_of(table_id), message);
	if (replaced != NULL)
		bifang_fields_delete(&fields, replaced);
	bifang_fields_write(&fields,
						&(Stored){.table_id = table_id, message, hint, GetCurrentTimestamp()});
}

bool
bifang_warning_is_recent(int64 table_id, const char *message, TimestampTz since)
{
	bifang_foreach (const Stored, s, warnings_of(table_id))
		if (s->at > since && bf_warnings_are_alike(s->message, message))
			return true;
	return false;
}

void
bifang_warning_withdraw(int64 table_id, const char *message)
{
	bifang_foreach (const Stored, s, warnings_of(table_id))
		if (strcmp(s->message, message) == 0)
			bifang_fields_delete(&fields, s);
}

int64
bifang_warnings_delete(int64 table_id, TimestampTz before)
{
	int64 n = 0;

	bifang_foreach (const Stored, stored, warnings_of(table_id))
		if (stored->at < before)
		{
			bifang_fields_delete(&fields, stored);
			n++;
		}
	CommandCounterIncrement();
	return n;
}
