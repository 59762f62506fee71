/*
 * read/format/text/layout_choice.h: the one layout of a new table's text files, for inference.c.
 *
 * A value becomes an option only if no file contradicts it. Files that differ in delimiter or
 * header come from several sources, so the spelling of one says nothing about another.
 */
#ifndef BF_READ_FORMAT_TEXT_LAYOUT_CHOICE_H
#define BF_READ_FORMAT_TEXT_LAYOUT_CHOICE_H

#include "base/map.h"
#include "base/notices.h"
#include "read/format/format.h"

#define BF_CHOSEN_OPTIONS_MAX 6

typedef struct BfChosenOption
{
	const char *name;
	const char *value;
} BfChosenOption;

typedef struct BfChosenOptions
{
	BfChosenOption all[BF_CHOSEN_OPTIONS_MAX];
	int32_t n;
} BfChosenOptions;

/* It begins with the first three members set. */
typedef struct BfLayoutChoice
{
	BfArena *arena;
	const BfFlatOptions *options;
	bool infers_columns;
	BfFileSchema all; /* the first CSV file's layout, and the spellings of all */
	bool has_delimiters;
	bool has_headers;
	bool has_titles; /* of several lengths */
	BfMap commas;	 /* by BfFlatSpelling's column: has one of the files a decimal comma there? */
	int64_t n_without_comma; /* of those columns */
	/* The first file with each doubt; NULL: none has it. */
	const char *without_header;
	const char *doubted_header;
	const char *second_header;
	const char *blank_delimiter;
	const char *partial;
	const char *single_object;
} BfLayoutChoice;

/* `file` is borrowed. */
extern BfStatus bf_layout_choice_add(BfLayoutChoice *c, const char *file, const BfFileSchema *own,
									 BfError *err) BF_MUST_CHECK;
/* Adds the options, and one notice that has them and the doubts. */
extern BfStatus
bf_layout_choice_finish(const BfLayoutChoice *c, const char *table, BfChosenOptions *out,
						BfNotices *notices, BfError *err) BF_MUST_CHECK;

#endif
