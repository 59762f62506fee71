/*
 * net/kafka_window.h: copies of some records of a topic, fetched from all partitions at once.
 *
 * A cursor reads one partition, and a check of a probe record fetches one record. Over many
 * partitions, that is several round trips for each. A window gets the same records with one request
 * to each broker. A client that uses it then answers from it, and asks the brokers only for offsets
 * that it lacks.
 */
#ifndef BF_NET_KAFKA_WINDOW_H
#define BF_NET_KAFKA_WINDOW_H

#include "base/rangeset.h"
#include "net/kafka_client.h"

/* A window is for no more offsets than this, which the library's queue holds without a pause. */
#define BF_KAFKA_WINDOW_OFFSETS 100000

typedef struct BfKafkaWindow BfKafkaWindow;

/*
 * Fetches the offsets wanted[p] of n partitions into `a`; a range may be empty. A partition ends
 * early if the broker does not give its next offset, or if the window has become too large. A
 * partition is left out if its first offset may be in tiered storage.
 */
extern BfStatus
bf_kafka_window_fill(BfKafkaClient *c, BfArena *a, const char *topic, const BfRange *wanted,
					 int32_t n, const BfKafkaWindow **out, BfError *err) BF_MUST_CHECK;
/* Does the window know whether the offset has a record? `w` may be NULL. */
extern bool bf_kafka_window_has(const BfKafkaWindow *w, int32_t partition, int64_t offset);
/* Makes the client answer from the window, which may be NULL, until bf_kafka_rest. The client must
 * read no other topic meanwhile. */
extern void bf_kafka_use_window(BfKafkaClient *c, const BfKafkaWindow *w);

#endif
