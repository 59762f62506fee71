/*
 * pg/convert/literal.c: see literal.h.
 */
#include "pg/convert/literal.h"

#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "pgtime.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/bytea.h"
#include "utils/cash.h"
#include "utils/float.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"
#include "utils/xml.h"

#include "pg/convert/clock.h"

static int
needs_of_members(Oid typid)
{
	TupleDesc desc = lookup_rowtype_tupdesc_copy(typid, -1);
	int needs = BIFANG_LITERAL_STYLES;

	for (int i = 0; i < desc->natts; i++)
		if (!TupleDescAttr(desc, i)->attisdropped)
			needs |= bifang_literal_needs(TupleDescAttr(desc, i)->atttypid);
	return needs;
}

int
bifang_literal_needs(Oid typid)
{
	check_stack_depth();
	typid = getBaseType(typid);
	if (type_is_array(typid))
		return bifang_literal_needs(get_element_type(typid));
	if (type_is_range(typid))
		return bifang_literal_needs(get_range_subtype(typid));
	if (type_is_multirange(typid))
		return bifang_literal_needs(get_multirange_range(typid));
	if (type_is_rowtype(typid))
		return needs_of_members(typid);
	switch (typid)
	{
		case DATEOID: return BIFANG_LITERAL_STYLES | BIFANG_LITERAL_TIMES;
		case TIMESTAMPOID:
		case TIMESTAMPTZOID:
			return BIFANG_LITERAL_STYLES | BIFANG_LITERAL_TIMES | BIFANG_LITERAL_ZONE;
		case TIMETZOID: return BIFANG_LITERAL_STYLES | BIFANG_LITERAL_ZONE;
		case MONEYOID: return BIFANG_LITERAL_STYLES | BIFANG_LITERAL_MONEY;
		case REGCLASSOID:
		case REGCOLLATIONOID:
		case REGCONFIGOID:
		case REGDICTIONARYOID:
		case REGNAMESPACEOID:
		case REGOPERATOROID:
		case REGOPEROID:
		case REGPROCEDUREOID:
		case REGPROCOID:
		case REGROLEOID:
		case REGTYPEOID: return BIFANG_LITERAL_STYLES | BIFANG_LITERAL_NAMES;
		default: return BIFANG_LITERAL_STYLES;
	}
}

static void
set_unless(bool is_so, const char *name, const char *value, int *level)
{
	if (is_so)
		return;
	if (*level == 0)
		*level = NewGUCNestLevel();
	(void) set_config_option(name, value, PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true, 0,
							 false);
}

/* Many locales write money as C does, and a change of the locale is especially slow. */
static bool
is_money_of_c(void)
{
	char *text = DatumGetCString(DirectFunctionCall1(cash_out, CashGetDatum(-123456789)));
	const bool is_same = strcmp(text, "-$1,234,567.89") == 0;

	pfree(text);
	return is_same;
}

int
bifang_literal_begin(int needs)
{
	return bifang_literal_begin_in(needs, NULL);
}

int
bifang_literal_begin_in(int needs, const pg_tz *zone)
{
	const bool has_times = (needs & BIFANG_LITERAL_TIMES) != 0;
	int level = 0;

	if (zone != NULL && (needs & BIFANG_LITERAL_ZONE) != 0)
		set_unless(session_timezone == zone, "TimeZone", pg_get_timezone_name((pg_tz *) zone),
				   &level);
	if ((needs & ~BIFANG_LITERAL_ZONE) == 0)
		return level;
	set_unless(xmloption == XMLOPTION_CONTENT, "xmloption", "content", &level);
	set_unless(Array_nulls, "array_nulls", "on", &level);
	if (needs == BIFANG_LITERAL_INPUT)
		return level;
	set_unless(DateStyle == USE_ISO_DATES && (!has_times || DateOrder == DATEORDER_MDY),
			   "DateStyle", has_times ? "ISO, MDY" : "ISO", &level);
	set_unless(IntervalStyle == INTSTYLE_POSTGRES, "IntervalStyle", "postgres", &level);
	set_unless(extra_float_digits > 0, "extra_float_digits", "1", &level);
	set_unless(bytea_output == BYTEA_OUTPUT_HEX, "bytea_output", "hex", &level);
	set_unless(!quote_all_identifiers, "quote_all_identifiers", "off", &level);
	set_unless(!has_times || zone != NULL || bifang_zone_is_utc(session_timezone), "TimeZone",
			   "UTC", &level);
	set_unless((needs & BIFANG_LITERAL_MONEY) == 0 || is_money_of_c(), "lc_monetary", "C", &level);
	set_unless((needs & BIFANG_LITERAL_NAMES) == 0, "search_path", "pg_catalog, pg_temp", &level);
	return level;
}

void
bifang_literal_end(int level)
{
	if (level != 0)
		AtEOXact_GUC(true, level);
}
