/*
 * iceberg/serve/errors.h: the errors of the REST catalog protocol.
 */
#ifndef BF_ICEBERG_SERVE_ERRORS_H
#define BF_ICEBERG_SERVE_ERRORS_H

#include "base/status.h"

/* The errors for which the protocol has a type. */
typedef enum BfIceServeError
{
	BF_SERVE_BAD_REQUEST,
	BF_SERVE_ILLEGAL_ARGUMENT,
	BF_SERVE_FORBIDDEN,
	BF_SERVE_NO_WAREHOUSE,
	BF_SERVE_NO_NAMESPACE,
	BF_SERVE_NO_TABLE,
	BF_SERVE_NO_VIEW,
	BF_SERVE_EXISTS,
	BF_SERVE_NOT_EMPTY,
	BF_SERVE_COMMIT_FAILED,
	BF_SERVE_UNPROCESSABLE,
	BF_SERVE_UNAVAILABLE
} BfIceServeError;

typedef struct BfIceErrorKind
{
	int status; /* the HTTP status code */
	const char *type;
} BfIceErrorKind;

extern const BfIceErrorKind bf_ice_serve_errors[];

#endif
