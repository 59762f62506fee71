/*
 * rest/program/options.h: the command line.
 */
#ifndef BF_REST_PROGRAM_OPTIONS_H
#define BF_REST_PROGRAM_OPTIONS_H

#include "base/status.h"

#define BFI_REST_VERSION "0.7"

/* The parsed command line. Strings point into argv, and are NULL if the option is not given. */
typedef struct BfiOptions
{
	const char *conninfo;
	const char *listen;
	const char *tls_cert;
	const char *tls_key;
	const char *token_key_file;
	bool allow_plain_http;
	bool allow_stale;
	int32_t token_lifetime_s;
	int32_t flush_timeout_s;
	int32_t pool_size;
	int32_t pool_idle_timeout_s;
	int32_t queue_size;
	int32_t queue_timeout_s;
	int32_t max_clients;
	int32_t client_timeout_s;
	int32_t stop_timeout_s;
	bool wants_help;
	bool wants_version;
} BfiOptions;

extern BfStatus
bfi_options_read(int argc, char **argv, BfiOptions *out, BfError *err) BF_MUST_CHECK;
extern void bfi_options_print_help(void);

#endif
