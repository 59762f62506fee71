/*
 * pg/server/net.h: the server as the outside world of the core's clients (net/outside.h).
 *
 * An errand that nobody waits for any more ends by itself. Should one be running when the process
 * exits, the libraries' own handlers of exit are not run: they would free what it uses.
 */
#ifndef BIFANG_PG_SERVER_NET_H
#define BIFANG_PG_SERVER_NET_H

#include "postgres.h"

#include "net/outside.h"

extern const BfNetHost *bifang_net_host(void);

#endif
