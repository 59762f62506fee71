/*
 * net/kafka_client.h: connections to the brokers of a Kafka cluster, and questions to them.
 *
 * A client fetches (kafka_fetch.h), produces (kafka_produce.h) or reports (kafka_group.h). It joins
 * no consumer group and creates no topic. Its threads are librdkafka's, which blocks all
 * signals in them; they only count answers, and pass kafka_gate.h.
 *
 * What may pass, a broker that restarts or a leader that moves, is waited for, but no longer than
 * the timeout. The time for which a broker throttles the client does not count, up to some minutes.
 * All waiting can be cancelled. No error has a secret of the settings in it.
 */
#ifndef BF_NET_KAFKA_CLIENT_H
#define BF_NET_KAFKA_CLIENT_H

#include "base/bytes.h"
#include "net/token/token.h"

/* Texts are NULL where there is none. */
typedef struct BfKafkaSettings
{
	const char *brokers;   /* host:port, ... */
	const char *protocol;  /* Kafka's security.protocol */
	const char *mechanism; /* of SASL */
	const char *user;
	const char *password;
	const char *ca_file;
	const char *cert_file;
	const char *key_file;
	const char *key_password;
	const char *client_id;
	const char *rack;
	const char *topic;		 /* the only one that it serves; see bf_kafka_needs_client_per_topic */
	const char *group;		 /* of a client that only reports offsets */
	const char *compression; /* of a producer */
	/* Of OAUTHBEARER. */
	BfLogin login;
	const char *token_ca_file;
	const char *extensions; /* name=value,name=value */
	int32_t timeout_s;
	int32_t fetch_wait_ms; /* how long a broker may take to find records; 0: hardly at all */
	int32_t batch_bytes;   /* of a producer's batches, at most; 0: as the library has it */
	bool idempotent;	   /* of a producer */
	bool committed;		   /* records of aborted and open transactions are not there */
	bool produces;
	bool impatient; /* fails soon if every broker refuses the first connection */
} BfKafkaSettings;

extern BfStatus bf_kafka_settings_copy(BfArena *a, const BfKafkaSettings *from, BfKafkaSettings *to,
									   BfError *err) BF_MUST_CHECK;
extern bool bf_kafka_settings_equal(const BfKafkaSettings *x, const BfKafkaSettings *y);

typedef struct BfKafkaClient BfKafkaClient;

/* Does this version of the library need that, and so `topic` in the settings? Not for threads. */
extern bool bf_kafka_needs_client_per_topic(const BfNetHost *net);
/* Does not wait for a connection. The settings are copied. */
extern BfStatus bf_kafka_open(const BfNetHost *net, const BfKafkaSettings *settings,
							  BfKafkaClient **out, BfError *err) BF_MUST_CHECK;
/* Waits a part of a second at most: threads that hang, in a name server say, end later. */
extern void bf_kafka_close(BfKafkaClient *c);
/* Ends what it fetches. false: it has failed or was cancelled, and can only be closed. */
extern bool bf_kafka_rest(BfKafkaClient *c);
extern const BfKafkaSettings *bf_kafka_settings(const BfKafkaClient *c);
/* Has it these settings, apart from the timeout? */
extern bool bf_kafka_serves(const BfKafkaClient *c, const BfKafkaSettings *settings);
extern void bf_kafka_set_timeout(BfKafkaClient *c, int32_t timeout_s);
/* For how long brokers have throttled it since the last call. */
extern int64_t bf_kafka_take_throttled_ms(BfKafkaClient *c);

/* Names of all topics that the user may know of, in `a` and in no order. */
extern BfStatus bf_kafka_topics(BfKafkaClient *c, BfArena *a, const char ***names, int32_t *n,
								BfError *err) BF_MUST_CHECK;
/* How many the topic has; BF_ERR_NOTFOUND when there is no such topic. */
extern BfStatus
bf_kafka_partitions(BfKafkaClient *c, const char *topic, int32_t *n, BfError *err) BF_MUST_CHECK;

#define BF_KAFKA_START (-2)
#define BF_KAFKA_END (-1) /* the high watermark; `committed`: the last stable offset */

/* An offset for each of n partitions from `first` on. `when` is one of the above, or milliseconds
 * since 1970: then it is that of the first record that is no older, or -1. A broker searches
 * one segment only, so -1 does not prove that there is no such record. */
extern BfStatus bf_kafka_offsets(BfKafkaClient *c, const char *topic, int32_t first, int32_t n,
								 int64_t when, int64_t *offsets, BfError *err) BF_MUST_CHECK;

typedef struct BfKafkaEnds
{
	const char *topic;
	int32_t n_partitions;
	int64_t *ends;
} BfKafkaEnds;

/* Fills in the BF_KAFKA_END of n different topics, with one request to each broker. */
extern BfStatus
bf_kafka_ends(BfKafkaClient *c, const BfKafkaEnds *topics, int32_t n, BfError *err) BF_MUST_CHECK;

#endif
