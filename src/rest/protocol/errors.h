/*
 * rest/protocol/errors.h: the protocol's errors, and how PostgreSQL's errors map to them.
 */
#ifndef BF_REST_PROTOCOL_ERRORS_H
#define BF_REST_PROTOCOL_ERRORS_H

#include "base/bytes.h"

#define BF_API_SQLSTATE_BYTES 6

/* Returns the HTTP status for a SQLSTATE. `is_commit` is true for updateTable and
 * commitTransaction. */
extern int32_t bf_api_sql_status(const char *sqlstate, bool is_commit);

/* Returns the default Iceberg exception name for an HTTP error status. */
extern const char *bf_api_error_type(int32_t status);

/* Appends a JSON error body in the form of Iceberg's ErrorModel. */
extern BfStatus bf_api_error_body(BfBuffer *b, int32_t status, const char *type,
								  const char *message, BfError *err) BF_MUST_CHECK;
/* Appends an OAuth error body (RFC 6749, section 5.2). */
extern BfStatus
bf_api_oauth_error(BfBuffer *b, const char *code, const char *message, BfError *err) BF_MUST_CHECK;

/* Copies the message from an Iceberg ErrorModel body; "" if the body has another form. */
extern void bf_api_error_message(BfView body, char *out, size_t size);

/* Extracts the SQLSTATE from libpq's verbose message about a failed connection, or "" if no server
 * has sent one. The message has a line for each attempt, and a refused login takes precedence over
 * other errors. */
extern void bf_api_connect_sqlstate(const char *message, char out[BF_API_SQLSTATE_BYTES]);

#endif
