/*
 * read/format/text/layout_choice.h: the one layout of a new table's text files, for inference.c.
 *
 * A value becomes an option only if no file contradicts it. Files that differ in delimiter or
 * header come from several sources, so the spelling of one says nothing about another.
 */
#ifndef BF_READ_FORMAT_TEXT_LAYOUT_CHOICE_H
#define BF_READ_FORMAT_TEXT_LAYOUT_CHOICE_H

#include "base/notices.h"
#include "read/format/format.h"
#include "read/format/text/spelling_choice.h"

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

/* Accumulates the layouts of a new table's text files. The caller sets the first two members and
 * zeroes the rest. */
typedef struct BfLayoutChoice
{
	BfArena *arena;
	const BfFlatOptions *options;
	BfFileSchema all; /* the first CSV file's layout */
	bool has_delimiters;
	bool has_headers;
	bool has_titles;		   /* the files differ in their number of title lines */
	BfSpellings spellings;	   /* the caller sets the columns before the choice is finished */
	const char *single_object; /* the first JSON file whose rows may be in an array, or NULL */
	bool has_other_objects;
} BfLayoutChoice;

/* Adds the layout that was inferred for one file. `file` is borrowed. */
extern BfStatus bf_layout_choice_add(BfLayoutChoice *c, const char *file, const BfFileSchema *own,
									 BfError *err) BF_MUST_CHECK;
/*
 * Chooses the options of the table and of its columns, and adds one notice that lists them. Gives
 * BF_ERR_VALUE if each JSON file is one object whose array can have the rows.
 */
extern BfStatus
bf_layout_choice_finish(const BfLayoutChoice *c, const char *table, BfChosenOptions *out,
						BfNotices *notices, BfError *err) BF_MUST_CHECK;

#endif
