/*
 * rest/protocol/series.h: estimates which loadTable requests belong to one client transaction.
 *
 * The protocol has no transactions for reading. An engine loads each table of a transaction once,
 * so a series is a client's latest loads of different tables, each soon after the answer to the
 * one before.
 */
#ifndef BF_REST_PROTOCOL_SERIES_H
#define BF_REST_PROTOCOL_SERIES_H

#include <stdint.h>

/* The longest pause assumed between two table loads of one transaction, and before its first
 * load. */
#define BF_API_SERIES_PAUSE_MS 5000
#define BF_API_SERIES_LOADS 1024

typedef struct BfApiLoad
{
	uint64_t client; /* hash of the client's Authorization header */
	uint64_t table;	 /* hash of the table's key */
	int64_t arrived_ms;
	int64_t answered_ms;
} BfApiLoad;

/* A ring buffer of the latest loadTable requests of all clients. Zero it before use. */
typedef struct BfApiSeries
{
	BfApiLoad loads[BF_API_SERIES_LOADS];
	uint64_t n;
} BfApiSeries;

/* Returns the earliest time at which the transaction of a load can have begun. */
extern int64_t bf_api_series_begin(const BfApiSeries *s, const BfApiLoad *load);
/* Records a loadTable request that has been answered. */
extern void bf_api_series_add(BfApiSeries *s, const BfApiLoad *load);

#endif
