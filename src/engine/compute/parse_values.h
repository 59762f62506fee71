/*
 * engine/compute/parse_values.h: reads the texts of types that a lake stores as strings.
 *
 * Each parser takes only what the type's output function prints, and writes the value as it stands
 * in a lane. It returns its length, or 0 for any other text, which the server must then read.
 */
#ifndef BF_ENGINE_COMPUTE_PARSE_VALUES_H
#define BF_ENGINE_COMPUTE_PARSE_VALUES_H

#include "engine/compute/lane.h"

#define BF_PARSED_BYTES_MAX 24

typedef uint32_t (*BfValueParser)(BfView text, uint8_t *to);

extern uint32_t bf_parse_inet(BfView text, uint8_t *to);
extern uint32_t bf_parse_cidr(BfView text, uint8_t *to);
extern uint32_t bf_parse_macaddr(BfView text, uint8_t *to);
/* Reads the IntervalStyle `postgres`, as in "1 year 2 mons -3 days +04:05:06.7". */
extern uint32_t bf_parse_interval(BfView text, uint8_t *to);

#endif
