/*
 * rest/program/response.h: sends a BfiReply as an HTTP response.
 */
#ifndef BF_REST_PROGRAM_RESPONSE_H
#define BF_REST_PROGRAM_RESPONSE_H

#include "rest/program/exchange.h"

struct MHD_Connection;

/* Queues x->reply for sending; `is_last` closes the connection afterwards. The reply must stay as
 * it is until the request is completed. Returns false on a failure. */
extern bool bfi_response_queue(struct MHD_Connection *http, const BfiExchange *x, bool is_last);

/* Writes a short response directly to the socket, because libmicrohttpd accepts none while a
 * request body is arriving. The connection must be closed afterwards. */
extern void bfi_response_interrupt(struct MHD_Connection *http, const BfiReply *reply);

#endif
