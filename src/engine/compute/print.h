/*
 * engine/compute/print.h: the functions of BF_OP_PRINT, which write values as PostgreSQL does.
 *
 * A pattern of times has two bytes for each item: a BfTimeItem, and the width to which zeros pad a
 * number. For a name, the second byte has flags, and for a literal it is the byte itself.
 */
#ifndef BF_ENGINE_COMPUTE_PRINT_H
#define BF_ENGINE_COMPUTE_PRINT_H

#define BF_NAME_SHORT 1	 /* abbreviate a month's or day's name to three letters */
#define BF_NAME_PADDED 2 /* pad the name with blanks to nine letters */
#define BF_NAME_UPPER 4
#define BF_NAME_LOWER 8

typedef enum BfPrint
{
	/* These functions take an INT. */
	BF_PRINT_DECIMAL, /* prints an unscaled decimal whose scale is the expression's `high` */
	/*
	 * Prints a timestamp (microseconds since 2000, in the years 1 to 9999) by the pattern
	 * value.v.view. The text is the same within each `high` microseconds.
	 */
	BF_PRINT_TIME,
	/* Prints a zone's offset, given in microseconds: +01, -03:30; with `single`, +01:00. */
	BF_PRINT_OFFSET,
	/*
	 * Prints the shortest digits that read back as the same FLOAT, which with `single` has 32 bits.
	 * A number that PostgreSQL writes with an exponent is left to PostgreSQL.
	 */
	BF_PRINT_FLOAT,
	/* These functions take BYTES. */
	BF_PRINT_NUMERIC,
	BF_PRINT_UUID
} BfPrint;

typedef enum BfTimeItem
{
	BF_ITEM_LITERAL,
	BF_ITEM_YEAR,
	BF_ITEM_YEAR_OF_CENTURY,
	BF_ITEM_ISOYEAR,
	BF_ITEM_QUARTER,
	BF_ITEM_MONTH,
	BF_ITEM_MONTH_NAME,
	BF_ITEM_ISOWEEK,
	BF_ITEM_WEEK, /* week of the year, where week 1 begins on January 1 */
	BF_ITEM_DOY,
	BF_ITEM_DAY,
	BF_ITEM_DOW, /* day of the week; Sunday is 1 */
	BF_ITEM_ISODOW,
	BF_ITEM_DAY_NAME,
	/* These items change within a day, each one at least as often as those before it. */
	BF_ITEM_HOUR,
	BF_ITEM_HOUR_OF_CLOCK,
	BF_ITEM_MERIDIEM, /* a name: AM or PM */
	BF_ITEM_MINUTE,
	BF_ITEM_SECOND,
	BF_ITEM_MILLISECOND,
	BF_ITEM_MICROSECOND,
	BF_ITEM_FRACTION /* fraction of a second, with its point and no trailing zeros; empty for 0 */
} BfTimeItem;

#endif
