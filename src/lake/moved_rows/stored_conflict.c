/*
 * lake/moved_rows/stored_conflict.c: see stored_conflict.h.
 */
#include "lake/moved_rows/stored_conflict.h"

#include "base/ascii.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/other_commits.h"
#include "io/publish.h"
#include "io/source.h"

#define OF_ROWS "rows"
#define OF_CATALOG "catalog"
#define FILE_BYTES_MAX 65536

typedef struct Stored
{
	const char *path;
	const char *head; /* the first line; NULL: there is no such file */
	const char *why;
} Stored;

static BfStatus
read_stored(BfArena *a, const BfIceTable *t, const char *kind, Stored *out, BfError *err)
{
	char *text, *newline;
	BfStatus status;
	BfView bytes;

	*out = (Stored){0};
	BF_TRY_PTR(a, out->path,
			   bf_arena_printf(a, "%s/metadata/_conflict.%s", t->location.found, kind), err);
	status = bf_source_read_file(a, bf_file_ref(t->location.store, out->path), FILE_BYTES_MAX, NULL,
								 &bytes, err);
	if (status == BF_ERR_NOTFOUND)
		bf_error_clear(err);
	if (status != BF_OK || bytes.len == 0)
		return status == BF_ERR_NOTFOUND ? BF_OK : status;
	BF_TRY_PTR(a, text, bf_arena_strndup(a, (const char *) bytes.ptr, bytes.len), err);
	newline = strchr(text, '\n');
	if (newline == NULL)
		return BF_OK;
	*newline = '\0';
	out->head = text;
	out->why = newline + 1;
	return BF_OK;
}

static BfStatus
store(BfArena *a, const BfIceTable *t, const char *kind, const char *head, const char *why,
	  BfError *err)
{
	Stored known;
	char *text;

	BF_TRY(read_stored(a, t, kind, &known, err));
	if (known.head != NULL && strcmp(known.head, head) == 0 && strcmp(known.why, why) == 0)
		return BF_OK;
	BF_TRY_PTR(a, text, bf_arena_printf(a, "%s\n%s", head, why), err);
	if (bf_publish_replace(a, t->location.store, known.path, text, strlen(text), err) ==
		BF_ERR_CANCEL)
		return BF_ERR_CANCEL;
	bf_error_clear(err);
	return BF_OK;
}

BfStatus
bf_conflict_store_rows(BfArena *a, const BfIceTable *t, const BfRowConflict *c, BfError *err)
{
	char *head;

	BF_TRY_PTR(a, head,
			   bf_arena_printf(a, "%lld %lld %lld", (long long) c->change_id, (long long) c->lane,
							   (long long) c->sequence_number),
			   err);
	return store(a, t, OF_ROWS, head, c->why, err);
}

BfStatus
bf_conflict_store_catalog(BfArena *a, const BfIceTable *t, const char *why, BfError *err)
{
	return store(a, t, OF_CATALOG, bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE), why, err);
}

/* Returns 0 if the text has no number. */
static int64_t
take_number(const char **at)
{
	int64_t number = 0;

	*at += strspn(*at, " ");
	*at += bf_ascii_integer(*at, strlen(*at), &number);
	return number;
}

static bool
is_undone(const BfIceMetadata *m, const BfRowConflict *c)
{
	const int64_t before = bf_ice_others_since(m, c->sequence_number).before;

	return before >= 0 && before < c->sequence_number &&
		   bf_ice_local_sequence(m) >= c->sequence_number;
}

BfStatus
bf_conflict_of_rows(BfArena *a, const BfIceTable *t, BfRowConflict *out, BfError *err)
{
	Stored stored;

	*out = (BfRowConflict){0};
	BF_TRY(read_stored(a, t, OF_ROWS, &stored, err));
	if (stored.head == NULL)
		return BF_OK;
	out->change_id = take_number(&stored.head);
	out->lane = take_number(&stored.head);
	out->sequence_number = take_number(&stored.head);
	out->why = is_undone(t->metadata, out) ? NULL : stored.why;
	return BF_OK;
}

BfStatus
bf_conflict_of_catalog(BfArena *a, const BfIceTable *t, const char **why, BfError *err)
{
	Stored stored;

	BF_TRY(read_stored(a, t, OF_CATALOG, &stored, err));
	*why = stored.head != NULL &&
				   strcmp(stored.head, bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE)) == 0
			   ? stored.why
			   : NULL;
	return BF_OK;
}

bool
bf_conflict_is_unsettled(const BfIceMetadata *m, const BfChangeRow *c)
{
	const BfIceSnapshot *s = bf_ice_snapshot(m, c->snapshot_id);

	return c->sequence_number == 0 || (s != NULL && s->sequence_number > bf_ice_local_sequence(m));
}
