/*
 * pg/facade/hints.h: hints for PostgreSQL's own errors.
 *
 * The parser and some commands refuse a statement before any hook can act. The hook of the log
 * still sees the error before the client does, unless log_min_messages is above "error".
 */
#ifndef BIFANG_PG_FACADE_HINTS_H
#define BIFANG_PG_FACADE_HINTS_H

#include "postgres.h"

#define BIFANG_RANDOM_HINT "For a sample of 1 percent, write WHERE random() < 0.01."

/* Adds a hint to an error that is a known mistake with this extension. */
extern void bifang_hint_at(ErrorData *e);

#endif
