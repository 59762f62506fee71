/*
 * net/internal.h: a client of Kafka, as its files share it.
 */
#ifndef BF_NET_INTERNAL_H
#define BF_NET_INTERNAL_H

#include <stdatomic.h>

#include "net/kafka_fetch.h"
#include "net/kafka_gate.h"
#include "net/kafka_window.h"
#include "net/rdkafka.h"

/* How long the library may wait before somebody looks whether we are cancelled. */
#define BFI_KAFKA_WAIT_MS 50
/* What is fetched ahead, or is on its way to the brokers. */
#define BFI_KAFKA_QUEUE_RECORDS 100000
#define BFI_KAFKA_QUEUE_KB 32768

/* The errand's own while that runs. */
typedef struct BfiKafkaQuestion
{
	bool all_topics;
	bool wants_metadata;
	int timeout_ms;
	rd_kafka_topic_partition_list_t *offsets; /* owned; NULL: none are asked for */
	const rd_kafka_metadata_t *metadata;	  /* owned */
	rd_kafka_resp_err_t code;
} BfiKafkaQuestion;

/* A record of a window. */
typedef struct BfiKafkaCopy
{
	int64_t offset;
	int64_t timestamp_ms;
	BfView key;
	BfView value;
	int32_t epoch;
	int32_t n_headers; /* -1: they are damaged */
	BfView *headers;   /* keys and values in turns */
} BfiKafkaCopy;

/* All records of a window's partition from offset `first` up to before `end`. */
typedef struct BfiKafkaHeld
{
	int64_t first;
	int64_t end;
	int32_t n;
	int32_t room;
	BfiKafkaCopy *records;
} BfiKafkaHeld;

struct BfKafkaWindow
{
	int32_t n;
	BfiKafkaHeld *partitions;
};

static inline bool
bfi_kafka_window_has(const BfKafkaWindow *w, int32_t partition, int64_t offset)
{
	return w != NULL && partition < w->n && offset >= w->partitions[partition].first &&
		   offset < w->partitions[partition].end;
}

struct BfKafkaClient
{
	const BfNetHost *net;
	const BfiRdkafka *rd;
	BfArena *arena;	  /* owned; the client itself is in it */
	atomic_int users; /* whoever opened it, and an errand */
	BfKafkaSettings settings;
	rd_kafka_t *handle;
	rd_kafka_topic_t *topic; /* the one last used */
	int32_t n_partitions;	 /* of that topic, as last seen; 0: unknown */
	BfiKafkaQuestion question;
	BfiKafkaGate gate;
	bool has_hooks; /* the library has called on_new() */
	bool broken;
	int32_t n_files;				/* descriptors that were reserved for its brokers */
	bool answered;					/* a broker has, ever */
	int64_t renew_ms;				/* when it needs a new token */
	int64_t replaced_ms;			/* when a refused token was replaced; 0 = never */
	char token[BF_TOKEN_BYTES_MAX]; /* the library's; empty = none */
	int64_t opened_ms;
	int64_t kept_us; /* when it was kept (kafka_kept.h); 0 once a broker has answered again */
	const BfKafkaWindow *window;	 /* borrowed; may be NULL */
	int64_t throttled_until_ms;		 /* before then, some broker will not answer */
	int64_t throttled_ms;			 /* in all, since somebody asked */
	atomic_uint n_empty_fetches;	 /* counted by the library's threads */
	BfKafkaClient *patient;			 /* owned; has a longer fetch_wait_ms; may be NULL */
	bool all_down;					 /* the library has said so */
	bool only_refused;				 /* all that was heard of is refused connections */
	bool sleeps;					 /* see wake() in kafka_fetch.c */
	rd_kafka_resp_err_t refusal;	 /* of the login or of the broker's certificate */
	char trouble[BF_ERROR_TEXT_MAX]; /* the last that was heard of */
	struct
	{
		int32_t partition;		 /* -1: nothing is being fetched */
		rd_kafka_queue_t *queue; /* the partition's */
		int64_t offset;			 /* the next that is expected */
		bool is_passed_on;		 /* `patient` fetches the partition */
		int64_t records;		 /* taken since the fetcher was woken */
		int64_t bytes;
		/* After bf_kafka_fetch_rest. */
		bool halted; /* the library fetches no more */
		rd_kafka_message_t *
			*held; /* room for BFI_KAFKA_QUEUE_RECORDS; those from `next` on are owned */
		int32_t n_held;
		int32_t next;
		/* Of the window, if the records come from there; the library is then halted. */
		const BfiKafkaHeld *copies;
		int32_t next_copy;
	} fetch;
	struct
	{
		int64_t *starts; /* by partition of `topic`, the first offset on the leader's own disks */
		int32_t n;
		int64_t room;
		int64_t asked_us;
	} local;
	struct
	{
		int64_t given;
		int64_t delivered;
		rd_kafka_resp_err_t failure; /* the first */
	} produce;
};

/* Makes it c->topic. */
extern BfStatus
bfi_kafka_use_topic(BfKafkaClient *c, const char *topic, BfError *err) BF_MUST_CHECK;
/* When the timeout is over, if it begins now. */
extern int64_t bfi_kafka_deadline(const BfKafkaClient *c);
/* Between attempts: listens to the library for so long, and fails when there is no use in going on.
 * `code` is why the last attempt failed. */
extern BfStatus bfi_kafka_go_on(BfKafkaClient *c, int wait_ms, int64_t deadline,
								rd_kafka_resp_err_t code, BfError *err) BF_MUST_CHECK;
/* Waits for the event that answers a request, which the caller destroys. *answer = NULL: the
 * timeout is over. A client with an unanswered request is broken. */
extern BfStatus bfi_kafka_await(BfKafkaClient *c, rd_kafka_queue_t *queue,
								rd_kafka_event_t **answer, BfError *err) BF_MUST_CHECK;
/* As bf_kafka_offsets for the first n partitions of c->topic, with one attempt of so many
 * milliseconds. `offsets` are set unless *code is an error. */
extern BfStatus
bfi_kafka_try_offsets(BfKafkaClient *c, int32_t n, int64_t when, int timeout_ms, int64_t *offsets,
					  rd_kafka_resp_err_t *code, BfError *err) BF_MUST_CHECK;
/* The error for a code that no further attempt would change; BF_OK for others. */
extern BfStatus
bfi_kafka_refused(BfKafkaClient *c, rd_kafka_resp_err_t code, BfError *err) BF_MUST_CHECK;
/* Have the brokers answered `n` fetches without records since the count was *mark, for another
 * reason than a quota? It moves *mark past throttled fetches. */
extern bool bfi_kafka_fetches_nothing(BfKafkaClient *c, unsigned *mark, unsigned n);
extern void bfi_kafka_fetch_stop(BfKafkaClient *c);
/* Lets the library stop fetching, and keeps the held records. */
extern void bfi_kafka_fetch_halt(BfKafkaClient *c);

/* The record that a message has. */
extern BfKafkaRecord bfi_kafka_record(const BfKafkaClient *c, const rd_kafka_message_t *m);
/* Gives up a use of a client, and frees it after the last. It may wait, so it is for threads. */
extern void bfi_kafka_leave(void *client);

/* kafka_token.c. Gives the library a token if it needs one, and its last is getting old. */
extern BfStatus bfi_kafka_renew_token(BfKafkaClient *c, BfError *err) BF_MUST_CHECK;
/* Replaces a token that the brokers have refused, once. *may_pass: the new token is being tried. */
extern BfStatus
bfi_kafka_replace_refused_token(BfKafkaClient *c, bool *may_pass, BfError *err) BF_MUST_CHECK;

/* kafka_tier.c. Must a fetch of that offset of c->topic give the broker time for a remote read? */
extern BfStatus bfi_kafka_may_be_tiered(BfKafkaClient *c, int32_t partition, int64_t offset,
										bool *out, BfError *err) BF_MUST_CHECK;

/* kafka_config.c. As bfi_kafka_await; if the brokers do not tell it soon, the answer is empty. */
extern BfStatus bfi_kafka_ask_config(BfKafkaClient *c, const char *topic, rd_kafka_event_t **answer,
									 BfError *err) BF_MUST_CHECK;
/* NULL: the answer lacks it. */
extern const char *
bfi_kafka_config_value(const BfiRdkafka *rd, rd_kafka_event_t *answer, const char *name);

typedef struct BfiKafkaFirst
{
	int64_t offset; /* -1: none has come */
	int64_t time_ms;
	uint64_t hash;
	BfKafkaFetched behind;
} BfiKafkaFirst;

/* The first record at that offset or behind it. */
extern BfStatus bfi_kafka_fetch_first(BfKafkaClient *c, const char *topic, int32_t partition,
									  int64_t offset, BfiKafkaFirst *f, BfError *err) BF_MUST_CHECK;

#endif
