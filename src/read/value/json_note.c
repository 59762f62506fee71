/*
 * read/value/json_note.c: see json_note.h.
 */
#include "read/value/json_note.h"

#include "base/ascii.h"
#include "read/value/internal.h"

BfStatus
bf_json_note_parse(BfArena *a, BfView text, const BfJsonNode **root, BfError *err)
{
	BfBuffer *nodes;

	BF_TRY(bf_buffer_new(a, BFI_RECORD_BYTES_MAX, &nodes, err));
	if (bfi_json_parse(a, text, nodes, root, err) == BF_OK)
		return BF_OK;
	*root = NULL;
	return err->code == BF_ERR_CORRUPT ? BF_OK : err->code;
}

BfStatus
bf_json_note_string(BfArena *a, const BfJsonNode *object, const char *name, const char **out,
					BfError *err)
{
	const BfJsonNode *n = bfi_json_member(object, name);
	BfView text;

	*out = "";
	if (n == NULL || n->kind != BF_JSON_STRING)
		return BF_OK;
	if (bfi_json_string(a, n, &text, err) != BF_OK)
		return err->code == BF_ERR_CORRUPT ? BF_OK : err->code;
	BF_TRY_PTR(a, *out, bf_arena_strndup(a, (const char *) text.ptr, text.len), err);
	return BF_OK;
}

bool
bf_json_note_integer(const BfJsonNode *object, const char *name, int64_t *out)
{
	const BfJsonNode *n = bfi_json_member(object, name);

	return n != NULL && bf_ascii_integer(n->text.ptr, n->text.len, out) == n->text.len;
}
