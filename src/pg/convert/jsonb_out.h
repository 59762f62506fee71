/*
 * pg/convert/jsonb_out.h: jsonb made by hand of the members that are wanted, byte for byte as
 * jsonb_in would make it of a text that has no others. utils/jsonb.h describes the stored form.
 */
#ifndef BIFANG_PG_CONVERT_JSONB_OUT_H
#define BIFANG_PG_CONVERT_JSONB_OUT_H

#include "postgres.h"

#include "base/json_pick.h"

/* The most that an array or object takes which was picked from that text. */
extern size_t bifang_jsonb_room(const BfJsonNode *nodes, BfView text);
/* Returns the bytes used. `to` is 4-byte aligned. */
extern size_t bifang_jsonb_write(char *to, const BfJsonNode *nodes);

/* Makes a jsonb of any JSON text in the database's encoding, in the current context. */
extern Datum bifang_jsonb_of_text(BfView text);

#endif
