/*
 * rest/program/clock.h: deadlines, and the order of events.
 */
#ifndef BF_REST_PROGRAM_CLOCK_H
#define BF_REST_PROGRAM_CLOCK_H

#include <stdint.h>

/* Returns the time of the monotonic clock, in milliseconds. */
extern int64_t bfi_clock_ms(void);
extern int64_t bfi_clock_after(int32_t seconds);

/* Returns the next event sequence number, starting at 1. It orders events even within one
 * millisecond. */
extern uint64_t bfi_clock_event(void);

#endif
