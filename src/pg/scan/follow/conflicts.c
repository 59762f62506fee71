/*
 * pg/scan/follow/conflicts.c: the stored conflicts of a table with its outside catalog; see
 * follow.h.
 *
 * Whoever finds a conflict is about to fail, so the note is a file in the local copy's directory.
 * It is never removed, and says what it depends on.
 *
 *   metadata/_conflict.rows       change, lane, sequence number of the other engine's snapshot
 *   metadata/_conflict.catalog    the name of the local copy's base
 *
 * The second line of either is the reason. The first note keeps the table stopped after the traces
 * of the conflict have expired. Monitoring shows both.
 */
#include "pg/scan/follow/internal.h"

#include "access/xlog.h"

#include "iceberg/table/others.h"
#include "io/publish.h"
#include "io/source.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

#define OF_ROWS "rows"
#define OF_CATALOG "catalog"
#define NOTE_BYTES_MAX 65536

typedef struct RowNote
{
	long long change_id;
	long long lane;
	long long sequence_number;
	const char *why; /* NULL: there is no note */
} RowNote;

static char *
path_of(const BfIceTable *t, const char *kind)
{
	return psprintf("%s/metadata/_conflict.%s", t->location.found, kind);
}

/* Returns its first line, or NULL if there is no such note. */
static char *
read_note(const BfIceTable *t, const char *kind, const char **why)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "note", BIFANG_ARENA_MAX_METADATA);
	char *text = NULL, *newline = NULL;
	BfError err = {0};
	BfView bytes;

	if (bf_source_read_file(a, bf_file_ref(t->location.store, path_of(t, kind)), NOTE_BYTES_MAX,
							NULL, &bytes, &err) == BF_OK)
		text = bytes.len > 0 ? pnstrdup((const char *) bytes.ptr, bytes.len) : NULL;
	else if (err.code != BF_ERR_NOTFOUND)
		bifang_report(&err);
	bifang_arena_free(a);
	if (text == NULL || (newline = strchr(text, '\n')) == NULL)
		return NULL;
	*newline = '\0';
	*why = newline + 1;
	return text;
}

static void
write_note(const BfIceTable *t, const char *kind, const char *head, const char *why)
{
	const char *text = psprintf("%s\n%s", head, why);
	const char *known_why = NULL;
	const char *known_head;
	BfError err = {0};
	BfArena *a;

	if (RecoveryInProgress())
		return;
	known_head = read_note(t, kind, &known_why);
	if (known_head != NULL && strcmp(known_head, head) == 0 && strcmp(known_why, why) == 0)
		return;
	a = bifang_arena(CurrentMemoryContext, "note", BIFANG_ARENA_MAX_METADATA);
	if (bf_publish_replace(a, t->location.store, path_of(t, kind), text, strlen(text), &err) ==
		BF_ERR_CANCEL)
		bifang_report(&err);
	bifang_arena_free(a);
}

void
bifang_store_row_conflict(const BfIceTable *t, const BifangChange *c, int64 sequence_number,
						  const char *why)
{
	write_note(
		t, OF_ROWS,
		psprintf(INT64_FORMAT " " INT64_FORMAT " " INT64_FORMAT, c->id, c->lane, sequence_number),
		why);
}

void
bifang_store_catalog_conflict(const BfIceTable *t, const char *why)
{
	write_note(t, OF_CATALOG, bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE), why);
}

static RowNote
row_note(const BfIceTable *t)
{
	RowNote note = {0};
	char *at = read_note(t, OF_ROWS, &note.why);

	if (at == NULL)
		return (RowNote){0};
	note.change_id = strtoll(at, &at, 10);
	note.lane = strtoll(at, &at, 10);
	note.sequence_number = strtoll(at, &at, 10);
	return note;
}

static bool
is_undone(const BfIceMetadata *m, const RowNote *note)
{
	const int64 before = bf_ice_others_since(m, note->sequence_number).before;

	return before >= 0 && before < note->sequence_number &&
		   bf_ice_local_sequence(m) >= note->sequence_number;
}

const char *
bifang_stored_conflict_of(const BfIceTable *t, const List *changes)
{
	const RowNote note = row_note(t);
	ListCell *lc;

	foreach (lc, note.why != NULL ? changes : NIL)
		if (((const BifangChange *) lfirst(lc))->id == note.change_id)
			return is_undone(t->metadata, &note) ? NULL : note.why;
	return NULL;
}

/* A published change is in conflict only while its snapshot is undelivered. */
static bool
is_unsettled(const BfIceMetadata *m, const BifangChange *c)
{
	const BfIceSnapshot *s = bf_ice_snapshot(m, c->snapshot_id);

	return c->sequence_number == 0 || (s != NULL && s->sequence_number > bf_ice_local_sequence(m));
}

const char *
bifang_stored_conflict(const BfIceTable *t, int64 table_id, Snapshot snap)
{
	const RowNote note = row_note(t);
	const BifangChange *c =
		note.why != NULL ? bifang_changes_up_to(table_id, note.lane, note.change_id, snap) : NULL;
	const char *base, *why = NULL;

	if (c != NULL && c->id == note.change_id && is_unsettled(t->metadata, c) &&
		!is_undone(t->metadata, &note))
		return note.why;
	base = read_note(t, OF_CATALOG, &why);
	return base != NULL && strcmp(base, bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE)) == 0
			   ? why
			   : NULL;
}
