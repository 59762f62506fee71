/*
 * engine/build/prints.h: PostgreSQL's casts to text, and to_char of times, as expressions.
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

#endif
