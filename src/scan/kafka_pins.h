/*
 * scan/kafka_pins.h: the partitions of a topic as the sources of a scan.
 *
 * BfScanPins.own holds probe records (BfKafkaWitness): first that of the topic's pinned offsets
 * (BfKafkaMoment), and then optionally one for each partition.
 */
#ifndef BF_SCAN_KAFKA_PINS_H
#define BF_SCAN_KAFKA_PINS_H

#include "net/kafka_topic.h"
#include "read/readers/broker/kafka_ingest.h"
#include "manifest/pins.h"

/* Assumed size of a Kafka record, for estimates. */
#define BF_TOPIC_RECORD_BYTES 100

/*
 * Fills the scan's source list `pins` with the topic's partitions and the offset ranges of `m`.
 * `of_each` has a probe record (which detects a replaced log) for each partition, or is NULL.
 */
extern BfStatus
bf_kafka_pins_fill(BfArena *a, const char *topic, const BfKafkaMoment *m,
				   const BfKafkaWitness *of_each, BfScanPins *pins, BfError *err) BF_MUST_CHECK;
extern int64_t bf_kafka_piece_rows(const BfScanPins *pins);
/*
 * Returns the partition's probe record (which detects a replaced log), or failing that and with
 * `or_moments`, the whole topic's. Its partition is -1 if there is none.
 */
extern BfKafkaWitness
bf_kafka_pinned_witness(const BfScanPins *pins, int32_t partition, bool or_moments);
/*
 * Moves each partition's start offset back, if needed, to its first record at or after `time_ms`.
 * Drops the probe records of single partitions.
 */
extern BfStatus bf_kafka_pins_rewind_to_time(BfScanPins *pins, const BfIngestTopic *topic,
											 int64_t time_ms, BfError *err) BF_MUST_CHECK;
/* Changes each partition's range to run from its current end offset to the end offset in `all`. */
extern void bf_kafka_pins_read_rest(BfScanPins *pins, const BfKafkaMoment *all);
/* Sets the first offset, the bytes and the likely rows of a broker's partition directory, by the
 * names and sizes of its segments. `bytes_of` gives -1 for a file that is gone. */
extern BfStatus bf_kafka_dir_estimate(const BfHost *h, int64_t (*bytes_of)(const char *path),
									  BfScanSource *dir, BfError *err) BF_MUST_CHECK;

/* Does an index of the log answer a condition on that column? */
extern bool bf_scan_topic_searches(const char *column);

#endif
