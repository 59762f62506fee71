/*
 * pg/convert/jsonb_out.h: jsonb made by hand of the members that are wanted, byte for byte as
 * jsonb_in would make it of a text that has no others. json/jsonb.h describes the stored form.
 */
#ifndef BIFANG_PG_CONVERT_JSONB_OUT_H
#define BIFANG_PG_CONVERT_JSONB_OUT_H

#include "postgres.h"

#include "json/jsonb.h"

/* Returns the bytes used. `to` is 4-byte aligned, and has bf_jsonb_room() bytes. */
extern size_t bifang_jsonb_write(char *to, const BfJsonNode *nodes);

/* Makes a jsonb of any JSON text in the database's encoding, in the current context. */
extern Datum bifang_jsonb_of_text(BfView text);

#endif
