/*
 * engine/build/texts.h: functions and patterns of texts, as expressions (engine/compute/text.h).
 */
#ifndef BF_ENGINE_BUILD_TEXTS_H
#define BF_ENGINE_BUILD_TEXTS_H

#include "engine/build/builder.h"
#include "engine/compute/text.h"
#include "engine/regex/regex.h"

/* The kind of lane that has the function's result. */
extern BfLaneKind bf_text_result_kind(BfTextFunction f);
extern int32_t bf_emit_text(BfBuilder *b, BfTextFunction f, const int32_t *args, int32_t n_args);
/* A function of a text and constant bytes. */
extern int32_t bf_emit_text_with(BfBuilder *b, BfTextFunction f, int32_t text, BfView bytes);
/* Removes ASCII characters from one end or both. */
extern int32_t bf_emit_trim(BfBuilder *b, int32_t text, const char *set, bool left, bool right);
/* x || y. */
extern int32_t bf_emit_concat(BfBuilder *b, int32_t x, int32_t y);
/* concat or concat_ws of n >= 1 texts, of which the first is then the separator. */
extern int32_t bf_emit_joined(BfBuilder *b, const int32_t *texts, int32_t n, bool has_separator);

/* ---- patterns; the results are TRUTH ---- */

/* With a pattern in the form of BF_OP_LIKE. */
extern int32_t bf_emit_wildcards(BfBuilder *b, int32_t text, BfView pattern);
/* LIKE or starts_with, with a constant. */
extern int32_t bf_emit_pattern(BfBuilder *b, int32_t text, const char *pattern, bool is_prefix);
/* The same with a pattern that is computed. */
extern int32_t
bf_emit_computed_pattern(BfBuilder *b, int32_t text, int32_t pattern, bool is_prefix);

/* ---- regular expressions; without automata, the result is BF_EXPR_NONE ---- */

/* Has it enough literal bytes for its `like` to be worth testing first? */
extern bool bf_regex_rules_out_rows(const BfRegex *regex);
/* Has the text a match? The result is TRUTH. */
extern int32_t bf_emit_regex_test(BfBuilder *b, int32_t text, const BfRegex *regex);
/* A part of the first match, which is empty if there is none. */
extern int32_t bf_emit_regex_part(BfBuilder *b, int32_t text, const BfRegex *regex, int32_t part);
/* The BfRegexOptions.parts that regexp_replace needs with this replacement. */
extern uint32_t bf_replacement_parts(const char *replacement);
extern int32_t bf_emit_regex_replace(BfBuilder *b, int32_t text, const BfRegex *regex,
									 const char *replacement, bool all);

#endif
