/*
 * rest/program/log.h: the log, on standard error. Each line begins with the time in UTC.
 */
#ifndef BF_REST_PROGRAM_LOG_H
#define BF_REST_PROGRAM_LOG_H

#include "base/bytes.h"

typedef struct BfiLogEntry
{
	const char *client;
	const char *role;
	const char *method;
	/* The request's URL; the query string is not logged, since it can hold a password. */
	const char *target;
	int32_t status; /* the HTTP status; 0 if this program sent no response */
	size_t bytes;
	int64_t duration_ms;
	const char *note;
} BfiLogEntry;

extern void bfi_log_request(const BfiLogEntry *entry);
extern void bfi_log(const char *format, ...) BF_PRINTF(1, 2);

#endif
