/*
 * engine/compute/calendar_internal.h: the calendar, for other files of this folder.
 */
#ifndef BF_ENGINE_COMPUTE_CALENDAR_INTERNAL_H
#define BF_ENGINE_COMPUTE_CALENDAR_INTERNAL_H

#include <stdint.h>

#include "engine/compute/calendar.h"

#define BFI_DAY_US INT64_C(86400000000)
/* Days from 1970 to 2000, and from there to the years 1 and 10000. */
#define BFI_DAY_OF_2000 10957
#define BFI_FIRST_DAY (-730119)
#define BFI_END_DAY 2921940

/*
 * Returns a date field of `day`, which counts from 2000 and lies in the years 1 to 9999. Not for
 * BF_CALENDAR_DAYS_OF_MONTHS or the time of day.
 */
extern int64_t bfi_calendar_field(BfCalendarField field, int64_t day);

#endif
