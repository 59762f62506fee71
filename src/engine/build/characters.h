/*
 * engine/build/characters.h: tables of the host's case mappings and character classes.
 *
 * Threads cannot ask the host, and rules of our own would differ from those of the C library or
 * ICU. So the host converts or tests one text of all characters, and a table is made of its answer.
 * All texts are UTF-8, and end with a zero byte.
 */
#ifndef BF_ENGINE_BUILD_CHARACTERS_H
#define BF_ENGINE_BUILD_CHARACTERS_H

#include "base/bytes.h"
#include "engine/compute/text.h"
#include "engine/regex/regex.h"

/* Builds a text of all characters that may have a case, each followed by a blank. */
extern BfStatus bf_case_sample(BfArena *a, const char **out, BfError *err) BF_MUST_CHECK;
/*
 * Builds a case table (engine/compute/text.h) from the text of bf_case_sample and the host's
 * conversion of that text. With `open_sigma`, the neighbours of a capital sigma decide its
 * conversion. Fails with BF_ERR_UNSUPPORTED if a table cannot express the conversion.
 */
extern BfStatus bf_case_table(BfArena *a, const char *sample, const char *converted, bool to_upper,
							  bool open_sigma, BfView *out, BfError *err) BF_MUST_CHECK;

/* Builds a text of all characters that can belong to a class of a regular expression. */
extern BfStatus bf_class_sample(BfArena *a, const char **out, BfError *err) BF_MUST_CHECK;
/* Sets the bits of the text's characters in a bitmap of BF_REGEX_MEMBERS_BYTES. */
extern void bf_class_members(const char *text, uint8_t *members);

#endif
