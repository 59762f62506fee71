/*
 * pg/server/attempt.h: work whose failure is a row of a result, not the end of the statement.
 */
#ifndef BIFANG_PG_SERVER_ATTEMPT_H
#define BIFANG_PG_SERVER_ATTEMPT_H

#include "postgres.h"

#include "pg/server/error.h"

/* In a subtransaction. Returns the error that ended it, palloc'd, or NULL; a cancel is raised. */
extern ErrorData *bifang_attempt(void (*work)(void *arg), void *arg);

/* True for an error of a lock, a connection, a device or a resource, which a later attempt may not
 * meet. */
extern bool bifang_error_may_pass(const ErrorData *error);

/* For BIFANG_GUARDED_BY, where no subtransaction is possible: forgets a data exception and returns
 * BF_ERR_VALUE, and raises any other error again. */
extern BfStatus bifang_drop_data_error(BfError *unused);

#endif
