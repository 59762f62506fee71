/*
 * options/logins.h: builds a BfLogin (net/token/token.h) from server and user mapping options.
 *
 * A result borrows the options' strings. `is_trusted` becomes BfLogin.peer_is_trusted.
 */
#ifndef BF_OPTIONS_LOGINS_H
#define BF_OPTIONS_LOGINS_H

#include "net/token/token.h"
#include "options/options.h"

extern BfLogin bf_options_aws_login(const BfTableOptions *o, const BfLoginOptions *mapping,
									const char *region, bool is_trusted);
/* Returns the login for a REST catalog. Its kind is BF_LOGIN_NONE for a fixed token, and for
 * Signature V4. */
extern BfLogin
bf_options_catalog_login(const BfTableOptions *o, const BfLoginOptions *mapping, bool is_trusted);
/* Returns the OAuth login for Kafka's brokers or schema registry. */
extern BfLogin bf_options_kafka_login(const BfTableOptions *o, const char *id, const char *secret);

/* Extracts the AWS region from a broker address: "us-east-1" from
 * "b-1.name.c2.kafka.us-east-1.amazonaws.com:9098". The view's pointer is NULL for other names. */
extern BfView bf_region_of_brokers(const char *brokers);

#endif
