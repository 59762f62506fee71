/*
 * rest/program/listener.h: the socket that clients connect to.
 */
#ifndef BF_REST_PROGRAM_LISTENER_H
#define BF_REST_PROGRAM_LISTENER_H

#include "rest/program/options.h"

typedef struct BfiListener
{
	int fd;
	char url[80]; /* the URL that is served, with the actual port if port 0 was requested */
} BfiListener;

/* Validates the --listen address. An address other than loopback is refused unless the options have
 * TLS or allow plain HTTP. */
extern BfStatus bfi_listener_check(const BfiOptions *options, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_listener_open(const BfiOptions *options, BfiListener *out, BfError *err) BF_MUST_CHECK;

#endif
