/*
 * engine/compute/calendar.c: see calendar.h.
 */
#include "engine/compute/calendar.h"

#include "base/civil.h"
#include "engine/compute/calendar_internal.h"
#include "engine/compute/internal.h"
#include "kernels/kernels.h"

#define MICROS_PER_MINUTE INT64_C(60000000)

static int64_t
day_of_year(int64_t day)
{
	const int64_t year = bf_civil_from_days(day + BFI_DAY_OF_2000).year;

	return day + BFI_DAY_OF_2000 - bf_days_from_civil(year, 1, 0);
}

static int64_t
days_of_months(int64_t day, int64_t months)
{
	const BfCivil c = bf_civil_from_days(day + BFI_DAY_OF_2000);
	const int64_t month = c.year * 12 + c.month - 1 + months;
	const int64_t same =
		bf_days_from_civil(bf_floor_div(month, 12), (int) bf_floor_mod(month, 12) + 1, c.day);
	const int64_t last =
		bf_days_from_civil(bf_floor_div(month + 1, 12), (int) bf_floor_mod(month + 1, 12) + 1, 0);

	return (same < last ? same : last) - BFI_DAY_OF_2000 - day;
}

/* A week belongs to the year of its Thursday. */
int64_t
bfi_calendar_field(BfCalendarField field, int64_t day)
{
	BfCivil c = bf_civil_from_days(day + BFI_DAY_OF_2000);
	int64_t since_monday = (day - BFI_FIRST_DAY) % 7;

	switch (field)
	{
		case BF_CALENDAR_YEAR: return c.year;
		case BF_CALENDAR_QUARTER: return (c.month + 2) / 3;
		case BF_CALENDAR_MONTH: return c.month;
		case BF_CALENDAR_DAY: return c.day;
		case BF_CALENDAR_DOW: return (since_monday + 1) % 7;
		case BF_CALENDAR_ISODOW: return since_monday + 1;
		case BF_CALENDAR_DOY: return day_of_year(day);
		case BF_CALENDAR_WEEK: return (day_of_year(day - since_monday + 3) + 6) / 7;
		case BF_CALENDAR_ISOYEAR:
			return bf_civil_from_days(day - since_monday + 3 + BFI_DAY_OF_2000).year;
		case BF_CALENDAR_YEAR_START: return bf_days_from_civil(c.year, 1, 1) - BFI_DAY_OF_2000;
		case BF_CALENDAR_QUARTER_START:
			return bf_days_from_civil(c.year, (c.month - 1) / 3 * 3 + 1, 1) - BFI_DAY_OF_2000;
		case BF_CALENDAR_MONTH_START: return day - c.day + 1;
		case BF_CALENDAR_WEEK_START: return day - since_monday;
		default: return day;
	}
}

/* Most batches lie within a few years, whose days are then looked up. */
static int64_t
remembered(BfiNode *node, int64_t day)
{
	int32_t *slot = &node->days[(uint64_t) day % BFI_DAYS_KEPT * 2];
	int32_t tag = (int32_t) (day - BFI_FIRST_DAY + 1);

	if (slot[0] != tag)
	{
		slot[0] = tag;
		slot[1] = (int32_t) (node->expr.low == BF_CALENDAR_DAYS_OF_MONTHS
								 ? days_of_months(day, node->expr.value.v.i)
								 : bfi_calendar_field((BfCalendarField) node->expr.low, day));
	}
	return slot[1];
}

BfStatus
bfi_compute_calendar(BfArena *a, BfiNode *node, const BfLane *x, const BfLane *y, int32_t n,
					 BfError *err)
{
	BfCalendarField field = (BfCalendarField) node->expr.low;
	bool of_days = node->expr.single;
	int64_t unit = of_days ? 1 : BFI_DAY_US;
	int64_t *out = node->room.data;

	BF_ASSERT(x->kind == BF_LANE_INT && (!of_days || field < BF_CALENDAR_HOUR));
	if (node->days == NULL && field < BF_CALENDAR_DAY_START)
		BF_NEW(a, node->days, 2 * BFI_DAYS_KEPT, err);
	for (int32_t i = 0; i < n; i++)
	{
		int64_t v = x->data.ints[i];
		uint64_t since;

		if (v < BFI_FIRST_DAY * unit || v >= BFI_END_DAY * unit)
		{
			if (bfi_gives_up(node, i))
				BF_FAIL(err, BF_ERR_VALUE, "a date is out of range");
			v = 0;
		}
		since = (uint64_t) (v - BFI_FIRST_DAY * unit);
		if (field == BF_CALENDAR_HOUR)
			out[i] = (int64_t) (since / (60 * MICROS_PER_MINUTE) % 24);
		else if (field == BF_CALENDAR_MINUTE)
			out[i] = (int64_t) (since / MICROS_PER_MINUTE % 60);
		else if (field == BF_CALENDAR_MICROSECOND)
			out[i] = (int64_t) (since % MICROS_PER_MINUTE);
		else
		{
			int64_t day = of_days ? v : (int64_t) (since / BFI_DAY_US) + BFI_FIRST_DAY;

			if (node->expr.n_args == 2)
				out[i] = bfi_matters(node, i) ? days_of_months(day, (int32_t) y->data.ints[i]) : 0;
			else
				out[i] = field >= BF_CALENDAR_DAY_START ? day : remembered(node, day);
		}
	}
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
	return BF_OK;
}
