/*
 * iceberg/outside/note.c: the note of a rollback, which lies beside the base.
 *
 *   <local copy>/metadata/_<number>.catalog.json.rollback    the coverage of main, and a newline
 *
 * This note says that main was seen set back since that base. No transaction takes it back, and it
 * means nothing once the local copy has another base.
 */
#include "iceberg/outside/internal.h"

static BfStatus
note_path(BfArena *a, const BfIceTable *t, const char **out, BfError *err)
{
	BF_TRY_PTR(a, *out,
			   bf_arena_printf(a, "%s/metadata/%s" BF_ICE_ROLLBACK_SUFFIX, t->location.found,
							   bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE)),
			   err);
	return BF_OK;
}

BfStatus
bfi_read_rollback_marker(BfArena *a, const BfIceTable *t, const char **covered, BfError *err)
{
	const char *path;
	BfStoreInfo info;
	BfView bytes;

	*covered = NULL;
	BF_TRY(note_path(a, t, &path, err));
	BF_TRY(bf_store_stat(a, t->location.store, path, &info, err));
	if (info.file.kind == BF_PATH_MISSING)
		return BF_OK;
	BF_TRY(bf_source_read_file(a, bf_file_ref(t->location.store, path), BF_ICE_JSON_BYTES_MAX, NULL,
							   &bytes, err));
	BF_DATA(err, bytes.len > 0, 0, "the note of a rollback is empty");
	BF_TRY_PTR(a, *covered, bf_arena_printf(a, "%.*s", (int) bytes.len - 1, bytes.ptr), err);
	return BF_OK;
}

/* A reader may lack the right to write there. */
BfStatus
bfi_write_rollback_marker(BfArena *a, const BfIceTable *t, const char *covered, BfError *err)
{
	const char *path, *text;

	BF_TRY(note_path(a, t, &path, err));
	BF_TRY_PTR(a, text, bf_arena_printf(a, "%s\n", covered), err);
	if (bf_publish_replace(a, t->location.store, path, text, strlen(text), err) == BF_ERR_CANCEL)
		return BF_ERR_CANCEL;
	bf_error_clear(err);
	return BF_OK;
}
