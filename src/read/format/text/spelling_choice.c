/*
 * read/format/text/spelling_choice.c: see spelling_choice.h.
 */
#include "read/format/text/spelling_choice.h"

#define NAMES_MAX 10
#define SEPARATORS (BF_READS_POINT | BF_READS_COMMA)
#define ORDERS (BF_READS_DAY_FIRST | BF_READS_MONTH_FIRST)

/* What became of one of a column's two options. */
typedef enum Outcome
{
	NOT_NEEDED,
	OWN,
	OPEN, /* the column has a value with two readings, and nothing decides */
	VARIES
} Outcome;

typedef struct Choice
{
	Outcome outcome;
	uint32_t reading; /* the one bit that was chosen, or 0 */
} Choice;

/* What the values of all columns show. */
typedef struct Evidence
{
	uint8_t delimiter;
	uint32_t separators;
} Evidence;

typedef Choice (*Chooser)(const Evidence *all, const BfColumnSpelling *c);

BfStatus
bf_spellings_of_declared(BfArena *a, const BfFlatTable *table, BfSpellings *out, BfError *err)
{
	out->n = table->n_columns;
	BF_NEW(a, out->columns, out->n, err);
	for (int32_t i = 0; i < out->n; i++)
	{
		const BfFlatColumn *own = &table->columns[i];

		out->columns[i] =
			(BfColumnSpelling){.name = own->field.name,
							   .number = own->number,
							   .is_declared_integer = bf_flat_is_declared_integer(own)};
	}
	return BF_OK;
}

static bool
may_follow(const Evidence *all, const BfColumnSpelling *c)
{
	return all->separators != 0 && all->separators != SEPARATORS &&
		   bf_flat_may_follow(c->readings, c->is_declared_integer,
							  all->separators == BF_READS_COMMA ? ',' : '.');
}

/* Without a reason for doubt, the reader takes 1.234 for a fraction. */
static Choice
separator_of(const Evidence *all, const BfColumnSpelling *c)
{
	const uint32_t own = c->readings & SEPARATORS;
	const bool doubts_point =
		all->delimiter == ';' || (all->separators & BF_READS_COMMA) != 0 || c->is_declared_integer;

	if (own != 0)
		return own == SEPARATORS ? (Choice){VARIES, 0} : (Choice){OWN, own};
	if ((c->readings & (BF_READS_EITHER_COMMA | (doubts_point ? BF_READS_EITHER_POINT : 0))) == 0)
		return (Choice){NOT_NEEDED, 0};
	return may_follow(all, c) ? (Choice){OWN, all->separators} : (Choice){OPEN, 0};
}

static Choice
order_of(const Evidence *all, const BfColumnSpelling *c)
{
	const uint32_t own = c->readings & ORDERS;

	(void) all;
	if (own != 0)
		return own == ORDERS ? (Choice){VARIES, 0} : (Choice){OWN, own};
	return (Choice){(c->readings & BF_READS_EITHER_FIRST) != 0 ? OPEN : NOT_NEEDED, 0};
}

static const char *
value_of(uint32_t reading)
{
	switch (reading)
	{
		case BF_READS_POINT: return ".";
		case BF_READS_COMMA: return ",";
		case BF_READS_DAY_FIRST: return "dmy";
		case BF_READS_MONTH_FIRST: return "mdy";
		default: return NULL;
	}
}

/* Outside of semicolons, 1.234 beside decimal commas is too likely to be a fraction. */
BfColumnSpelling
bf_spellings_common(BfSpellings s, uint8_t delimiter)
{
	uint32_t all = 0;
	bool may_have_point = false, has_open_order = false;

	for (const BfColumnSpelling *c = s.columns; delimiter != 0 && c < s.columns + s.n; c++)
	{
		all |= c->readings;
		has_open_order |= (c->readings & (ORDERS | BF_READS_EITHER_FIRST)) == BF_READS_EITHER_FIRST;
		may_have_point |=
			(c->readings & (BF_READS_COMMA | BF_READS_EITHER_POINT)) == BF_READS_EITHER_POINT;
	}
	if (may_have_point && delimiter != ';')
		all |= all & BF_READS_COMMA ? BF_READS_POINT : 0;
	return (BfColumnSpelling){.decimal_separator = value_of(all & SEPARATORS),
							  .date_order = has_open_order ? NULL : value_of(all & ORDERS)};
}

/* ---- the notice ---- */

typedef struct Option
{
	const char *name;
	Chooser choose;
	uint32_t readings[2];
	const char *question;
	const char *hint;
} Option;

static const Option options[] = {
	{"decimal_separator",
	 separator_of,
	 {BF_READS_POINT, BF_READS_COMMA},
	 "whether a separator means decimals or thousands",
	 "ALTER COLUMN ... OPTIONS (decimal_separator '.') or ',' sets a column's separator."},
	{"date_order",
	 order_of,
	 {BF_READS_DAY_FIRST, BF_READS_MONTH_FIRST},
	 "whether the day or the month comes first",
	 "ALTER COLUMN ... OPTIONS (date_order 'dmy') or 'mdy' sets a column's order."}};

typedef struct Notice
{
	BfSpellings spellings;
	const Evidence *all;
	BfChoiceTexts texts;
	const char *of_table[2]; /* the table's own value of each option, or NULL */
} Notice;

static int32_t
count_columns(const Notice *n, const Option *o, Choice wanted, int32_t *first)
{
	int32_t n_found = 0;

	for (int32_t i = 0; i < n->spellings.n; i++)
	{
		const Choice own = o->choose(n->all, &n->spellings.columns[i]);

		if (own.outcome == wanted.outcome && own.reading == wanted.reading && n_found++ < NAMES_MAX)
			first[n_found - 1] = i;
	}
	return n_found;
}

static BfStatus
put_doubt(BfBuffer *b, const Option *o, Choice c, BfError *err)
{
	if (c.outcome == OPEN)
		return bf_buffer_printf(b, err, ": no value shows %s, so queries need option \"%s\".",
								o->question, o->name);
	return bf_buffer_printf(b, err, ": the %s varies, so each file shows its own.", o->name);
}

/* Names the columns that have that choice, and sets *n_found to their number. */
static BfStatus
put_choice(const Notice *n, const Option *o, Choice c, int32_t *n_found, BfError *err)
{
	BfBuffer *b = c.outcome == OWN ? n->texts.options : n->texts.detail;
	int32_t first[NAMES_MAX];

	*n_found = count_columns(n, o, c, first);
	if (*n_found == 0 || (c.outcome == OWN && n->of_table[o - options] != NULL))
		return BF_OK;
	BF_TRY(c.outcome == OWN
			   ? bf_buffer_printf(b, err, ", %s '%s' for", o->name, value_of(c.reading))
			   : bf_text_put(b, *n_found == 1 ? "\nColumn" : "\nEach of the columns", err));
	for (int32_t i = 0; i < *n_found && i < NAMES_MAX; i++)
		BF_TRY(bf_buffer_printf(b, err, "%s \"%s\"",
								i == 0				? ""
								: i + 1 == *n_found ? " and"
													: ",",
								n->spellings.columns[first[i]].name));
	if (*n_found > NAMES_MAX)
		BF_TRY(bf_buffer_printf(b, err, " and %d more", *n_found - NAMES_MAX));
	return c.outcome == OWN ? BF_OK : put_doubt(b, o, c, err);
}

static BfStatus
tell_of_option(const Notice *n, const Option *o, BfError *err)
{
	const Choice choices[] = {{OWN, o->readings[0]}, {OWN, o->readings[1]}, {OPEN, 0}, {VARIES, 0}};
	bool needs_hint = false;

	for (const Choice *c = choices; c < choices + sizeof choices / sizeof *choices; c++)
	{
		int32_t n_columns;

		BF_TRY(put_choice(n, o, *c, &n_columns, err));
		needs_hint |= n_columns > 0 && c->outcome == OPEN;
	}
	return needs_hint ? bf_buffer_printf(n->texts.hint, err, "\n%s", o->hint) : BF_OK;
}

BfStatus
bf_spellings_choose(BfSpellings s, uint8_t delimiter, BfChoiceTexts texts, BfError *err)
{
	Evidence all = {.delimiter = delimiter};
	const BfColumnSpelling common = bf_spellings_common(s, delimiter);
	const Notice notice = {s, &all, texts, {common.decimal_separator, common.date_order}};

	for (const BfColumnSpelling *c = s.columns; c < s.columns + s.n; c++)
		all.separators |= c->readings & SEPARATORS;
	for (BfColumnSpelling *c = s.columns; c < s.columns + s.n; c++)
	{
		c->decimal_separator = value_of(separator_of(&all, c).reading);
		c->date_order = value_of(order_of(&all, c).reading);
	}
	BF_TRY(tell_of_option(&notice, &options[0], err));
	return tell_of_option(&notice, &options[1], err);
}

const char *
bf_spelling_names(const BfColumnSpelling *c)
{
	if (c->decimal_separator == NULL)
		return c->date_order != NULL ? "date_order" : NULL;
	return c->date_order != NULL ? "decimal_separator, date_order" : "decimal_separator";
}
