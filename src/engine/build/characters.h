/*
 * engine/build/characters.h: tables of what the host does to each character.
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

/* The characters that may have a case, each followed by a blank. */
extern BfStatus bf_case_sample(BfArena *a, const char **out, BfError *err) BF_MUST_CHECK;
/* Makes a case table (engine/compute/text.h) of that sample and its conversion. With `open_sigma`,
 * the neighbours of a capital sigma decide its conversion. BF_ERR_UNSUPPORTED: no table can say it.
 */
extern BfStatus bf_case_table(BfArena *a, const char *sample, const char *converted, bool to_upper,
							  bool open_sigma, BfView *out, BfError *err) BF_MUST_CHECK;

/* All characters that a class of a regular expression can have. */
extern BfStatus bf_class_sample(BfArena *a, const char **out, BfError *err) BF_MUST_CHECK;
/* Sets the bits of the text's characters in a bitmap of BF_REGEX_MEMBERS_BYTES. */
extern void bf_class_members(const char *text, uint8_t *members);

#endif
