/*
 * pg/scan/source/kafka/kafka.h: a topic of a Kafka cluster, asked of its brokers.
 *
 * Columns are those of a partition directory. Where all partitions start and end is asked once per
 * snapshot (net/kafka_topic.h). INSERT produces (insert.c).
 */
#ifndef BIFANG_PG_SCAN_KAFKA_KAFKA_H
#define BIFANG_PG_SCAN_KAFKA_KAFKA_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "utils/snapshot.h"

#include "net/kafka_client.h"
#include "read/readers/broker/kafka_ingest.h"
#include "pg/catalog/option/options.h"
#include "pg/scan/read/kind.h"
#include "pg/server/error.h"

extern const BifangKind bifang_kind_kafka;

/* clients.c */

/* Of the server and of o->userid's mapping, palloc'd; raises when they may not be used. */
extern BfKafkaSettings bifang_kafka_settings(const BifangOptions *o, bool produces);
/* Nobody else's until `cxt` is reset or deleted. */
extern BfKafkaClient *bifang_kafka_client(MemoryContext cxt, const BfKafkaSettings *settings);

/* See BifangFeedCalls.follow. */
extern void bifang_kafka_follow(void);
extern bool bifang_kafka_is_follower(void);
/* How many clients this process has opened to read topics. */
extern uint64 bifang_kafka_connects(void);
/* See BifangFeedCalls.throttled_us. */
extern int64 bifang_kafka_throttled_us(void);

/* outage.c */

/* Does the error say that the brokers do not answer? */
extern bool bifang_is_outage(const BfError *err);
/* Returns the seconds to wait for the server's brokers: the rest of the timeout, counted from the
 * beginning of a known outage, and at least one. */
extern int32 bifang_outage_patience(const BifangOptions *o, int32 timeout_s);
/* Notes that they have not answered since `began`, unless an outage is known already. */
extern void bifang_outage_note(const BifangOptions *o, TimestampTz began);
/* Notes that a wait of several seconds has failed too. */
extern void bifang_outage_confirm(const BifangOptions *o);
extern void bifang_outage_end(const BifangOptions *o);

/* moment.c */

/* For a client that is needed for some questions only. */
extern MemoryContext bifang_asking_context(void);

/* Arrays are palloc'd, and the caller's own. Without a snapshot the brokers are asked each time. */
extern BfKafkaMoment bifang_moment_of(const BifangOptions *o, Snapshot snap);
/* The same, but it returns what went wrong with the brokers. */
extern BfStatus
bifang_moment_try(const BifangOptions *o, Snapshot snap, BfKafkaMoment *m, BfError *err);
/* The same with only the ends, and with the patience that an outage leaves. */
extern BfStatus
bifang_ends_try(const BifangOptions *o, Snapshot snap, BfKafkaMoment *m, BfError *err);
extern void bifang_moment_pin(Snapshot snap, const char *key, const BfKafkaMoment *m);
/* false: the snapshot has none under that key. */
extern bool bifang_moment_pinned(Snapshot snap, const char *key, BfKafkaMoment *out);

/* asking.c */

/* A feed, with a client and a moment of its topic. It must not be copied. */
typedef struct BifangAsking
{
	BfIngestTopic topic;
	const BifangOptions *o;
	MemoryContext cxt; /* has the client */
} BifangAsking;

/* The topic's strings and its window will be in `keep`. */
extern BifangAsking *
bifang_asking_begin(const BifangOptions *o, BfKafkaMoment m, MemoryContext keep);
/* Give the client back, and take one again. */
extern void bifang_asking_pause(BifangAsking *a);
extern void bifang_asking_resume(BifangAsking *a);
/* Moves the moment's starts to the mark. *loss says in words what is lost, or is NULL. */
extern BfStatus bifang_asking_continue(BifangAsking *a, const BifangFeedMark *mark, BfIngestAsk ask,
									   const char **loss, BfError *err);
BIFANG_NORETURN extern void bifang_refuse_loss(const char *loss);
/* Returns the text of the probe record behind the moment's end of a partition, palloc'd. */
extern char *
bifang_asking_probe(BifangAsking *a, const BifangFeedMark *mark, int32 p, bool after_loss);

/* watch.c */

/* Notes the ends that the brokers have just told of a feed's topic. */
extern void bifang_watch_ends(const BifangOptions *o, const int64_t *ends, int32 n);
/* As bifang_asking_continue for an ingest, right after the moment's ends were told. A follower
 * fetches only those probe records that it has a reason to doubt. Returns the loss, or NULL. */
extern const char *
bifang_watch_continue(BifangAsking *a, const BifangFeedMark *mark, bool thorough);

/* waiting.c */

/* What a scan of a topic reads. */
typedef struct BifangTopicView
{
	BfKafkaMoment m;
	BfKafkaWitness *witnesses;	 /* NULL, or one of each partition, for whoever reads that */
	const BfKafkaWindow *window; /* may be NULL */
} BifangTopicView;

/* The records behind a feed's mark. */
extern BifangTopicView bifang_feed_waiting(const BifangOptions *o, const BifangWorklist *w);

/* intake.c */

/* False: the table is not being ingested. */
extern bool bifang_intake_view(Oid relid, BifangTopicView *out);
/* See BifangFeedCalls. */
extern BifangIntake *
bifang_intake_take(const BifangOptions *o, const BifangFeedMark *mark, const BifangTaking *how);
extern BifangFeedMark
bifang_intake_mark_after(BifangIntake *in, const BifangFeedMark *mark, const int64 *ends);
extern bool bifang_intake_record(BifangIntake *in, int32 partition, int64 offset, BfBadRecord *out);
extern void bifang_feed_reach_back(BifangWorklist *w, const BifangOptions *o, int64 time_ms);
extern void bifang_feed_read_rest(BifangWorklist *w, const BifangOptions *o);

/* feed.c; see BifangFeedCalls. */

extern int32 bifang_feed_partitions(const BifangOptions *o);
extern BifangFeedLag bifang_feed_lag(const BifangOptions *o, const BifangFeedMark *mark);
extern void
bifang_feed_seek(const BifangOptions *o, const BifangFeedSeek *to, BifangFeedMark *mark);
extern bool bifang_feeds_poll(const List *feeds);
extern void bifang_feed_report(const BifangOptions *o, const BifangFeedMark *mark);

/* insert.c */

/* See BifangFormat. */
extern BifangSink *bifang_kafka_sink(Relation rel, const BifangOptions *o);

/* outbox.c */
typedef struct BifangOutbox BifangOutbox;

/* The parts of a record. */
typedef enum BifangOutboxField
{
	BIFANG_OUTBOX_PARTITION, /* int4; NULL: by the key */
	BIFANG_OUTBOX_TIME,		 /* int8, milliseconds since 1970; NULL: when it is sent */
	BIFANG_OUTBOX_KEY,		 /* bytea */
	BIFANG_OUTBOX_VALUE,	 /* bytea */
	BIFANG_OUTBOX_HEADERS,	 /* bytea, as in net/kafka_headers.h */
	BIFANG_OUTBOX_FIELDS
} BifangOutboxField;

extern void bifang_outbox_step(BifangOutboxStep step, SubTransactionId subid);
extern BifangOutbox *bifang_outbox_of_transaction(void);
/* One in the current context, that is sent and ended by bifang_outbox_send. */
extern BifangOutbox *bifang_outbox_new(void);
/* A number for where records go. Both are copied. */
extern int32
bifang_outbox_address(BifangOutbox *box, const BfKafkaSettings *settings, const char *topic);
/* BIFANG_OUTBOX_FIELDS of each; leaves memory in the current context. */
extern void
bifang_outbox_put(BifangOutbox *box, int32 address, const Datum *values, const bool *isnull);
/* Returns when the brokers have all of it. */
extern void bifang_outbox_send(BifangOutbox *box);

#endif
