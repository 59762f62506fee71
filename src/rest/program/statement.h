/*
 * rest/program/statement.h: the one SQL statement of the program, and its results as a reply.
 *
 * The answer comes in pieces, one to a row. libpq never shrinks a connection's buffer, so each
 * connection would otherwise keep the memory of the largest answer that it has read.
 */
#ifndef BF_REST_PROGRAM_STATEMENT_H
#define BF_REST_PROGRAM_STATEMENT_H

#include "rest/program/call.h"

#define BFI_PIECE_BYTES 32768

struct pg_conn;
struct pg_result;

/* Sends the call's SQL statement. Returns false if the connection is broken. */
extern bool bfi_statement_send(struct pg_conn *pg, const BfiCall *call);

/* Returns the total size of the response of which this row is a piece; 0 if the result is not a row
 * of bifang.rest_request. */
extern size_t bfi_statement_answer_size(const struct pg_result *result);

/* Adds a row to the call's reply, or replaces the reply with an SQL error. Returns false if the
 * result has an unknown form or memory is exhausted; the statement's outcome is unknown then. */
extern bool bfi_statement_take(const struct pg_result *result, BfiCall *call);

#endif
