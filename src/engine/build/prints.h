/*
 * engine/build/prints.h: PostgreSQL's casts to text, to_char of times, and to_json, as expressions.
 */
#ifndef BF_ENGINE_BUILD_PRINTS_H
#define BF_ENGINE_BUILD_PRINTS_H

#include "engine/build/decimals.h"
#include "engine/build/zone.h"

/* Emits the cast of an integer or a numeric to text. */
extern int32_t bf_emit_decimal_text(BfBuilder *b, BfScaled x);
/* Emits the cast of a float to text, with the shortest digits that read back as the same float. */
extern int32_t bf_emit_float_text(BfBuilder *b, int32_t x, bool single);
extern int32_t bf_emit_uuid_text(BfBuilder *b, int32_t x);
/*
 * Emits the text of a boolean that is stored as an integer: "true" or "false", or with `is_short`
 * as "t" or "f".
 */
extern int32_t bf_emit_boolean_text(BfBuilder *b, int32_t x, bool is_short);

/*
 * These emit the cast of a date or timestamp to text, in DateStyle ISO. A timestamp with a zone is
 * followed by its offset.
 */
extern int32_t bf_emit_date_text(BfBuilder *b, int32_t date);
extern int32_t bf_emit_timestamp_text(BfBuilder *b, int32_t time, const BfZoneRules *zone);
/*
 * Emits to_char of a local timestamp. Returns BF_EXPR_NONE if the format has a field that print.h
 * lacks, a modifier other than FM, a backslash, or other letters outside quotes.
 */
extern int32_t bf_emit_formatted_time(BfBuilder *b, int32_t time, const char *format);

/* These emit to_json of a text and of a timestamp. */
extern int32_t bf_emit_json_string(BfBuilder *b, int32_t text);
extern int32_t bf_emit_json_timestamp(BfBuilder *b, int32_t time, const BfZoneRules *zone);
/*
 * Emits json_build_object of n texts of JSON, which are names and values in turn. A value may be
 * NULL.
 */
extern int32_t bf_emit_json_object(BfBuilder *b, const int32_t *texts, int32_t n);

#endif
