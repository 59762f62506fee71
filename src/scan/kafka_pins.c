/*
 * scan/kafka_pins.c: see kafka_pins.h.
 */
#include "scan/kafka_pins.h"

#include <stdio.h>
#include <string.h>

#include "base/minmax.h"
#include "read/readers/broker/kafka_columns.h"
#include "log/kafka/segment.h"

/* What is fetched ahead at the end of a piece is fetched twice, so pieces are few and large. */
#define PIECES 16
#define PIECE_ROWS_MIN 50000
/* More offsets than that are not believed to be rows. */
#define ROWS_MAX (INT64_C(1) << 40)
#define PATH_BYTES 2048

BfStatus
bf_kafka_pins_fill(BfArena *a, const char *topic, const BfKafkaMoment *m,
				   const BfKafkaWitness *of_each, BfScanPins *pins, BfError *err)
{
	const size_t n = 1 + (of_each != NULL ? (size_t) m->n_partitions : 0);
	BfKafkaWitness *all;

	BF_NEW(a, all, n, err);
	all[0] = m->witness;
	for (size_t i = 1; i < n; i++)
		all[i] = of_each[i - 1];
	pins->own = (BfView){(const uint8_t *) all, (uint32_t) (n * sizeof *all)};
	BF_NEW(a, pins->sources, m->n_partitions, err);
	pins->n_sources = m->n_partitions;
	for (int32_t i = 0; i < m->n_partitions; i++)
	{
		const int64_t rows = BF_MIN(m->ends[i] - m->starts[i], ROWS_MAX);

		BF_ASSERT(rows >= 0);
		pins->sources[i] = (BfScanSource){.bytes = rows * BF_TOPIC_RECORD_BYTES,
										  .rows = rows,
										  .partition = i,
										  .offset_start = m->starts[i],
										  .offset_end = m->ends[i]};
		BF_TRY_PTR(a, pins->sources[i].path, bf_arena_printf(a, "%s-%d", topic, i), err);
	}
	return BF_OK;
}

int64_t
bf_kafka_piece_rows(const BfScanPins *pins)
{
	int64_t rows = 0;

	for (int32_t i = 0; i < pins->n_sources; i++)
		rows += BF_MIN(pins->sources[i].rows, ROWS_MAX);
	return BF_MAX(rows / PIECES, PIECE_ROWS_MIN);
}

BfKafkaWitness
bf_kafka_pinned_witness(const BfScanPins *pins, int32_t partition, bool or_moments)
{
	BfKafkaWitness witness = {.partition = -1};

	BF_ASSERT(pins->own.len >= sizeof witness);
	if (pins->own.len > sizeof witness)
		memcpy(&witness, pins->own.ptr + (size_t) (1 + partition) * sizeof witness, sizeof witness);
	if (witness.partition < 0 && or_moments)
		memcpy(&witness, pins->own.ptr, sizeof witness);
	return witness;
}

BfStatus
bf_kafka_pins_rewind_to_time(BfScanPins *pins, const BfIngestTopic *topic, int64_t time_ms,
							 BfError *err)
{
	for (int32_t p = 0; p < BF_MIN(pins->n_sources, topic->m.n_partitions); p++)
	{
		BfScanSource *source = &pins->sources[p];
		int64_t offset = source->offset_start;

		if (topic->m.starts[p] < offset)
			BF_TRY(bf_kafka_offset_at(topic->client, topic->name, p,
									  (BfRange){topic->m.starts[p], offset - 1}, time_ms, &offset,
									  err));
		source->rows += source->offset_start - offset;
		source->offset_start = offset;
	}
	/* The witnesses of single partitions are for reading on from the mark. */
	pins->own.len = sizeof(BfKafkaWitness);
	return BF_OK;
}

void
bf_kafka_pins_read_rest(BfScanPins *pins, const BfKafkaMoment *all)
{
	BF_ASSERT(all->n_partitions == pins->n_sources);
	for (int32_t p = 0; p < all->n_partitions; p++)
	{
		BfScanSource *source = &pins->sources[p];

		source->offset_start = source->offset_end;
		source->offset_end = all->ends[p];
		source->rows = source->offset_end - source->offset_start;
	}
}

/* ---- a broker's directory ---- */

typedef struct Segments
{
	BfScanSource *dir;
	int64_t (*bytes_of)(const char *path);
	int64_t last; /* the base offset of the last one */
	int64_t last_bytes;
} Segments;

static BfStatus
add_segment(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	Segments *s = arg;
	char path[PATH_BYTES];
	const char *suffix;
	int64_t base, bytes;

	(void) err;
	if (kind != BF_PATH_FILE ||
		!(bf_segment_name(name, &base, &suffix) || bf_segment_remote_name(name, &base, &suffix)) ||
		(strcmp(suffix, ".log") != 0 && strcmp(suffix, ".log.swap") != 0))
		return BF_OK;
	(void) snprintf(path, sizeof path, "%s/%s", s->dir->path, name);
	bytes = s->bytes_of(path);
	if (bytes < 0)
		return BF_OK;
	s->last = BF_MAX(s->last, base);
	s->dir->offset_start = s->dir->offset_start < 0 ? base : BF_MIN(s->dir->offset_start, base);
	/* A merged segment that counts stands for those that are gone already. */
	if (strcmp(suffix, ".log") != 0)
		return BF_OK;
	s->last_bytes = bytes;
	s->dir->bytes += bytes;
	return BF_OK;
}

BfStatus
bf_kafka_dir_estimate(const BfHost *h, int64_t (*bytes_of)(const char *path), BfScanSource *dir,
					  BfError *err)
{
	Segments s = {dir, bytes_of, -1, 0};

	dir->offset_start = -1;
	dir->bytes = dir->rows = 0;
	BF_TRY(h->list(h, dir->path, add_segment, &s, err));
	if (dir->offset_start >= 0)
		dir->rows = BF_MIN(s.last - dir->offset_start, INT64_MAX / 2) +
					s.last_bytes / BF_TOPIC_RECORD_BYTES + 1;
	return BF_OK;
}

bool
bf_scan_topic_searches(const char *column)
{
	int32_t found = bf_schema_find_name(&bf_kafka_schema, column);

	return found >= 0 && bf_kafka_searchable((BfKafkaColumn) found);
}
