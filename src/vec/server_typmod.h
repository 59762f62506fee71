/*
 * vec/server_typmod.h: the type modifier of PostgreSQL's numeric(precision, scale).
 *
 *   4 + (precision << 16 | scale)     the scale has 11 bits, in two's complement
 *
 * A modifier below 4 stands for a numeric without a precision.
 */
#ifndef BF_VEC_SERVER_TYPMOD_H
#define BF_VEC_SERVER_TYPMOD_H

#include "vec/type.h"

#define BF_TYPMOD_MIN 4

/* These extract the precision and the scale from a modifier of at least BF_TYPMOD_MIN. */
extern int32_t bf_typmod_precision(int32_t typmod);
extern int32_t bf_typmod_scale(int32_t typmod);

/* Returns the modifier of a numeric that holds all values of a DECIMAL or a UINT64; -1 for other
 * types, and for decimals that no modifier describes. */
extern int32_t bf_typmod_of_type(BfType t);
/* Returns the type in which a lake table stores numerics with this modifier. */
extern BfType bf_typmod_stored_type(int32_t typmod);
/* True if a numeric with this modifier holds every decimal(precision, scale) unchanged. */
extern bool bf_typmod_takes(int32_t typmod, int32_t precision, int32_t scale);

#endif
