/*
 * read/value/json_note.h: a note in JSON that a writer has left in a file, such as pandas' in a
 * Parquet footer. A note that is malformed says nothing, so any node may be NULL.
 */
#ifndef BF_READ_VALUE_JSON_NOTE_H
#define BF_READ_VALUE_JSON_NOTE_H

#include "base/arena.h"
#include "base/json_pick.h"

/* *root = NULL if the text is no JSON. The nodes point into the text. */
extern BfStatus
bf_json_note_parse(BfArena *a, BfView text, const BfJsonNode **root, BfError *err) BF_MUST_CHECK;
/* These find a member of an object. Without a fitting one, they give "" and false. */
extern BfStatus bf_json_note_string(BfArena *a, const BfJsonNode *object, const char *name,
									const char **out, BfError *err) BF_MUST_CHECK;
extern bool bf_json_note_integer(const BfJsonNode *object, const char *name, int64_t *out);

#endif
