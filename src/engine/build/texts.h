/*
 * engine/build/texts.h: functions and patterns of texts, as expressions (engine/compute/text.h).
 */
#ifndef BF_ENGINE_BUILD_TEXTS_H
#define BF_ENGINE_BUILD_TEXTS_H

#include "engine/build/builder.h"
#include "engine/compute/text.h"
#include "engine/regex/regex.h"

/* Returns the kind of a text function's result: INT or BYTES. */
extern BfLaneKind bf_text_result_kind(BfTextFunction f);
extern int32_t bf_emit_text(BfBuilder *b, BfTextFunction f, const int32_t *args, int32_t n_args);
/* Emits f(text, bytes), whose second argument is a constant. */
extern int32_t bf_emit_text_with(BfBuilder *b, BfTextFunction f, int32_t text, BfView bytes);
/* Emits a trim of the ASCII characters in `set` from one or both ends of the text. */
extern int32_t bf_emit_trim(BfBuilder *b, int32_t text, const char *set, bool left, bool right);
/* Emits the concatenation x || y. */
extern int32_t bf_emit_concat(BfBuilder *b, int32_t x, int32_t y);
/* Emits concat of n >= 1 texts, or with `has_separator` concat_ws, where texts[0] separates. */
extern int32_t bf_emit_joined(BfBuilder *b, const int32_t *texts, int32_t n, bool has_separator);

/* ---- patterns; the results are TRUTH ---- */

/* Emits a match against a pattern of BF_OP_LIKE, in which a zero byte stands for `%`. */
extern int32_t bf_emit_wildcards(BfBuilder *b, int32_t text, BfView pattern);
/* Emits LIKE, or with `is_prefix` starts_with, for a constant pattern. */
extern int32_t bf_emit_pattern(BfBuilder *b, int32_t text, const char *pattern, bool is_prefix);
/* Emits LIKE, or with `is_prefix` starts_with, for a pattern that is an expression. */
extern int32_t
bf_emit_computed_pattern(BfBuilder *b, int32_t text, int32_t pattern, bool is_prefix);

/* ---- regular expressions; without automata, the result is BF_EXPR_NONE ---- */

/* True if regex->like has enough literal bytes to be worth testing as a prefilter. */
extern bool bf_regex_rules_out_rows(const BfRegex *regex);
/* Emits the condition that the regular expression matches somewhere in the text. */
extern int32_t bf_emit_regex_test(BfBuilder *b, int32_t text, const BfRegex *regex);
/* Emits capturing group `part` (0: the whole) of the first match; empty if nothing matches. */
extern int32_t bf_emit_regex_part(BfBuilder *b, int32_t text, const BfRegex *regex, int32_t part);
/*
 * Returns the bitmask of groups (BfRegexOptions.parts) that regexp_replace needs for this
 * replacement string.
 */
extern uint32_t bf_replacement_parts(const char *replacement);
extern int32_t bf_emit_regex_replace(BfBuilder *b, int32_t text, const BfRegex *regex,
									 const char *replacement, bool all);

#endif
