/*
 * engine/operator/materialize.h: rows that are computed once and read several times, as a CTE's
 * are.
 *
 * If the first reader needs all rows, threads compute them at once. Otherwise they are computed
 * only as far as any reader has come.
 */
#ifndef BF_ENGINE_OPERATOR_MATERIALIZE_H
#define BF_ENGINE_OPERATOR_MATERIALIZE_H

#include "engine/pipeline/operator.h"

/* Pseudo column number with which a reader asks for each row's position; needs `in_order`. */
#define BF_MATERIALIZED_NUMBER (-1)

/*
 * Creates an operator that stores its input's rows, to be read only through
 * bf_materialized_reader_new. It holds its rows as long as the engine lives, unless the caller
 * clears `keeps`.
 */
extern BfStatus
bf_materialize_new(BfOperator *input, bool in_order, BfOperator **out, BfError *err) BF_MUST_CHECK;

/* Creates a source that reads the listed columns of the materialized rows. The list is borrowed. */
extern BfStatus bf_materialized_reader_new(BfOperator *materialize, const int32_t *lanes, int32_t n,
										   BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
