/*
 * rest/program/conninfo.h: the operator's connection string, and a caller's login added to it.
 */
#ifndef BF_REST_PROGRAM_CONNINFO_H
#define BF_REST_PROGRAM_CONNINFO_H

#include "base/host_search.h"
#include "rest/protocol/login.h"

struct pg_conn;

/* The servers that the string names, itself or through libpq's variables and service files. */
typedef struct BfiServers
{
	BfHostLists lists;
	int64_t patience_ms; /* for each of them to accept a login */
	bool is_ordered;	 /* libpq passes over a server only if that is unfit */
} BfiServers;

/* Checks and keeps the string, which must name a database, and must have no login. */
extern BfStatus bfi_conninfo_start(BfArena *a, const char *conninfo, BfError *err) BF_MUST_CHECK;
extern const BfiServers *bfi_conninfo_servers(void);

/* PQconnectStartParams, for the hosts that the search has left. An empty password stays empty,
 * whatever password files there are. */
extern struct pg_conn *bfi_conninfo_connect(const BfHostSearch *search, const BfApiLogin *login);

#endif
