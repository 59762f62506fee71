/*
 * read/readers/broker/rocketmq_reader.h: messages of a RocketMQ store as rows, and the list of
 * their columns.
 *
 * A row is a message, or one of those in a batch that the broker keeps whole: that has its own
 * offset, flag, properties and body, and all else of the batch. Bodies come out as they were sent,
 * uncompressed; their checksums are looked at where they are needed. Properties are a JSON object
 * of texts, in which bytes that are no UTF-8 become U+FFFD.
 */
#ifndef BF_READ_READERS_BROKER_ROCKETMQ_READER_H
#define BF_READ_READERS_BROKER_ROCKETMQ_READER_H

#include "read/reader.h"
#include "log/rocketmq/store.h"

typedef enum BfRocketColumn
{
	BF_ROCKET_TOPIC,
	BF_ROCKET_QUEUE_ID,
	BF_ROCKET_QUEUE_OFFSET,
	BF_ROCKET_POSITION, /* in the commit log */
	BF_ROCKET_BORN_TIME,
	BF_ROCKET_STORE_TIME,
	BF_ROCKET_BORN_HOST,  /* 10.0.0.1:9876, [::1]:9876 */
	BF_ROCKET_STORE_HOST, /* likewise */
	BF_ROCKET_MSG_ID,	  /* the broker's: store host and position; NULL inside of a batch */
	BF_ROCKET_UNIQ_KEY,	  /* the producer's id; this and the next three are NULL without property */
	BF_ROCKET_KEY,		  /* property KEYS as it is */
	BF_ROCKET_KEYS,		  /* its words */
	BF_ROCKET_TAGS,
	BF_ROCKET_PROPERTIES,
	BF_ROCKET_BODY,
	BF_ROCKET_FLAG,
	BF_ROCKET_RECONSUME_TIMES,
	BF_ROCKET_SYS_FLAG,
	BF_ROCKET_PREPARED_POSITION,
	BF_ROCKET_SIZE, /* of all that is stored; NULL inside of a batch */
	BF_ROCKET_STORED_BODY_SIZE,
	BF_ROCKET_BODY_CRC,
	BF_ROCKET_COLUMNS
} BfRocketColumn;

/* Fields in the order of the enum. */
extern const BfSchema bf_rocket_schema;

typedef struct BfRocketRead
{
	BfRocketStore *store; /* borrowed */
	BfRocketShare share;
	const int32_t *columns; /* borrowed; BfRocketColumn of each vector */
	int32_t n_columns;
	bool time_or_null; /* times that 64 bits of microseconds don't hold are NULL, not an error */
	const char *name;  /* borrowed */
	int64_t *n_rows;   /* borrowed; added to */
} BfRocketRead;

/* Batches have offsets in queues as entries, and the times of storing. */
extern BfStatus bf_exec_rocket_reader(BfArena *a, const BfRocketRead *what, BfReader **out,
									  BfError *err) BF_MUST_CHECK;

#endif
