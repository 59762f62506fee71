/*
 * read/format/text/spelling_choice.h: the decimal separator and the date order of each column of a
 * new table, for layout_choice.c.
 *
 * A column's own values decide. If all of them have two readings, the column can follow the other
 * columns, and the user is told. README.md of read/flat has the rules.
 */
#ifndef BF_READ_FORMAT_TEXT_SPELLING_CHOICE_H
#define BF_READ_FORMAT_TEXT_SPELLING_CHOICE_H

#include "base/text.h"
#include "read/flat/flat.h"

typedef struct BfColumnSpelling
{
	/* The caller sets these members. */
	const char *name;
	int32_t number;	   /* the caller's own number for the column */
	uint32_t readings; /* BfFlatReading bits of all files, without those that an option settles */
	bool is_declared_integer;
	/* The values of the column's options; NULL if nothing was chosen. */
	const char *decimal_separator;
	const char *date_order;
} BfColumnSpelling;

typedef struct BfSpellings
{
	BfColumnSpelling *columns;
	int32_t n;
} BfSpellings;

/* Makes an element without readings for each declared column. */
extern BfStatus bf_spellings_of_declared(BfArena *a, const BfFlatTable *table, BfSpellings *out,
										 BfError *err) BF_MUST_CHECK;
/* Returns the options on which all columns agree, for the table. The delimiter of JSON is 0, and
 * its tables get none. */
extern BfColumnSpelling bf_spellings_common(BfSpellings s, uint8_t delimiter);

/* The parts of the notice of a new table. Each option in `options` begins with a comma and a blank,
 * and each line of the other two with a line end. */
typedef struct BfChoiceTexts
{
	BfBuffer *options;
	BfBuffer *detail;
	BfBuffer *hint;
} BfChoiceTexts;

/* Chooses the options of the columns, and adds them and their doubts to the texts. */
extern BfStatus bf_spellings_choose(BfSpellings s, uint8_t delimiter, BfChoiceTexts texts,
									BfError *err) BF_MUST_CHECK;
/* Returns the value of a column's option inferred_options, or NULL if nothing was chosen. */
extern const char *bf_spelling_names(const BfColumnSpelling *c);

#endif
