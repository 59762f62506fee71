/*
 * engine/build/prints.h: PostgreSQL's casts to text, to_char of times, and to_json, as expressions.
 */
#ifndef BF_ENGINE_BUILD_PRINTS_H
#define BF_ENGINE_BUILD_PRINTS_H

#include "engine/build/decimals.h"
#include "engine/build/zone.h"

/* Of an integer or any numeric. */
extern int32_t bf_emit_decimal_text(BfBuilder *b, BfScaled x);
/* With the shortest digits that give the float back. */
extern int32_t bf_emit_float_text(BfBuilder *b, int32_t x, bool single);
extern int32_t bf_emit_uuid_text(BfBuilder *b, int32_t x);
/* A boolean in an INT lane as "true" and "false", or as their first letters. */
extern int32_t bf_emit_boolean_text(BfBuilder *b, int32_t x, bool is_short);

/* These write the style ISO. A timestamp with a zone is followed by its offset. */
extern int32_t bf_emit_date_text(BfBuilder *b, int32_t date);
extern int32_t bf_emit_timestamp_text(BfBuilder *b, int32_t time, const BfZoneRules *zone);
/* to_char of a local timestamp. A format has no result if it has a field that print.h lacks, a
 * modifier other than FM, a backslash, or other letters outside quotes. */
extern int32_t bf_emit_formatted_time(BfBuilder *b, int32_t time, const char *format);

/* These write JSON as to_json does. */
extern int32_t bf_emit_json_string(BfBuilder *b, int32_t text);
extern int32_t bf_emit_json_timestamp(BfBuilder *b, int32_t time, const BfZoneRules *zone);
/* json_build_object of n texts of JSON, which are names and values in turn. A value may be NULL. */
extern int32_t bf_emit_json_object(BfBuilder *b, const int32_t *texts, int32_t n);

#endif
