/*
 * rest/program/conninfo.h: the operator's connection string, and a caller's login added to it.
 */
#ifndef BF_REST_PROGRAM_CONNINFO_H
#define BF_REST_PROGRAM_CONNINFO_H

#include "base/host_search.h"
#include "rest/protocol/login.h"

struct pg_conn;

/* The PostgreSQL hosts that the connection string names, directly or through libpq's variables and
 * service files. */
typedef struct BfiServers
{
	BfHostLists lists;
	int64_t patience_ms; /* how long each host may take to accept a login */
	bool is_ordered;	 /* libpq tries the hosts in order, and skips only unsuitable hosts */
} BfiServers;

/* Validates and saves the connection string, which must name a database and have no user or
 * password. */
extern BfStatus bfi_conninfo_start(BfArena *a, const char *conninfo, BfError *err) BF_MUST_CHECK;
extern const BfiServers *bfi_conninfo_servers(void);

/* Starts a non-blocking libpq connection to the hosts that `search` has yet to try. An empty
 * password stays empty, whatever password files there are. */
extern struct pg_conn *bfi_conninfo_connect(const BfHostSearch *search, const BfApiLogin *login);

#endif
