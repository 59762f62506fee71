/*
 * rest/protocol/config.h: the answer to getConfig.
 */
#ifndef BF_REST_PROTOCOL_CONFIG_H
#define BF_REST_PROTOCOL_CONFIG_H

#include "base/bytes.h"

/* Appends the getConfig response for the client: PostgreSQL's response without "warehouse", plus
 * that warehouse's URL prefix and the list of endpoints. Those of views are listed only if the
 * response has "views", because Spark could read no table from a server that refuses them. */
extern BfStatus
bf_api_config(BfArena *a, BfView from_server, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
