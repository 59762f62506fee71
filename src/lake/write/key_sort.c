/*
 * lake/write/key_sort.c: see key_sort.h.
 *
 * A record, in memory and in the file, is the key's length in one byte, the key, the int32 file and
 * the int64 row. Slots point to the records in memory. They are sorted by eight bytes of the key at
 * a time, with a radix sort that skips the bytes in which all agree.
 */
#include "lake/write/key_sort.h"

#include "base/minmax.h"

#define PLACE_BYTES (sizeof(int32_t) + sizeof(int64_t))
#define RECORD_BYTES_MAX (1 + BF_PK_BYTES_MAX + PLACE_BYTES)
/* One part is sorted well within a second. */
#define MEMORY_BYTES_MAX ((size_t) 128 << 20)
#define BUFFER_BYTES_MIN ((size_t) 1 << 10)
#define BUFFER_BYTES_MAX ((size_t) 64 << 10)
#define FEW_SLOTS 32
#define SLOTS_AHEAD 16

typedef struct Slot
{
	uint64_t word; /* eight bytes of the key, which order as the bytes do */
	uint64_t at;
} Slot;

/* Sorted records in the file. */
typedef struct Part
{
	int64_t start;
	int64_t end;
	int64_t next; /* the first byte that is not in the buffer yet */
	uint8_t *buffer;
	size_t at;
	size_t len;
	uint64_t word; /* of the record at `at` */
} Part;

struct BfKeySort
{
	BfArena *arena;
	BfSpool *spool;
	size_t memory_bytes;
	BfBuffer *records;
	BfBuffer *slots;
	BfBuffer *spare; /* for the radix sort, and for records on their way to the file */
	BfBuffer *parts;
	bool is_sorted;
	size_t next;		 /* slot, if there are no parts */
	size_t buffer_bytes; /* of each part */
	Part **heap;
	size_t n_heap;
};

BfStatus
bf_key_sort_new(BfArena *a, BfSpool *spool, size_t memory_bytes, BfKeySort **out, BfError *err)
{
	BfKeySort *s;

	BF_NEW(a, s, 1, err);
	s->arena = a;
	s->spool = spool;
	s->memory_bytes = BF_MIN(memory_bytes, MEMORY_BYTES_MAX);
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &s->records, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &s->slots, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &s->spare, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &s->parts, err));
	*out = s;
	return BF_OK;
}

/* Records ------------------------------------------------------------------------------------- */

static size_t
record_bytes(const uint8_t *record)
{
	return 1 + (size_t) record[0] + PLACE_BYTES;
}

/* The key's bytes from `depth` on, filled with zeros. The place follows, so eight can be read. */
static uint64_t
word_at(const uint8_t *record, size_t depth)
{
	const size_t left = record[0] > depth ? record[0] - depth : 0;

	if (left == 0)
		return 0;
	return bf_load64be(record + 1 + depth) & (left >= 8 ? UINT64_MAX : ~(UINT64_MAX >> 8 * left));
}

static void
read_record(const uint8_t *record, BfPkItem *out)
{
	out->key.len = record[0];
	memcpy(out->key.bytes, record + 1, record[0]);
	memcpy(&out->file, record + 1 + record[0], sizeof out->file);
	memcpy(&out->row, record + 1 + record[0] + sizeof out->file, sizeof out->row);
}

/* Sorting in memory --------------------------------------------------------------------------- */

static void
sort_few(Slot *slots, size_t n)
{
	for (size_t i = 1; i < n; i++)
	{
		const Slot slot = slots[i];
		size_t at = i;

		for (; at > 0 && slots[at - 1].word > slot.word; at--)
			slots[at] = slots[at - 1];
		slots[at] = slot;
	}
}

/* Splits by the first byte that differs, so that the pieces soon fit the cache. */
static void
sort_words(Slot *slots, Slot *spare, size_t n)
{
	size_t ends[256] = {0};
	uint64_t differing = 0;
	bool ascends = true;
	int shift;

	for (size_t i = 1; i < n; i++)
	{
		differing |= slots[i].word ^ slots[0].word;
		ascends &= slots[i - 1].word <= slots[i].word;
	}
	if (ascends)
		return;
	shift = BF_MAX(56 - __builtin_clzll(differing), 0);
	for (size_t i = 0; i < n; i++)
		ends[slots[i].word >> shift & 0xff]++;
	for (size_t digit = 0, start = 0; digit < 256; digit++)
	{
		start += ends[digit];
		ends[digit] = start - ends[digit];
	}
	for (size_t i = 0; i < n; i++)
		spare[ends[slots[i].word >> shift & 0xff]++] = slots[i];
	memcpy(slots, spare, n * sizeof *slots);
	for (size_t digit = 0, start = 0; digit < 256; start = ends[digit++])
		if (ends[digit] - start > FEW_SLOTS)
			sort_words(slots + start, spare, ends[digit] - start);
		else
			sort_few(slots + start, ends[digit] - start);
}

/* The slots have the words at `depth`, and agree before it. */
static void
sort_slots(const uint8_t *records, Slot *slots, Slot *spare, size_t n, size_t depth)
{
	if (n > FEW_SLOTS)
		sort_words(slots, spare, n);
	else
		sort_few(slots, n);
	for (size_t first = 0, end; first < n; first = end)
	{
		for (end = first + 1; end < n && slots[end].word == slots[first].word;)
			end++;
		if (end - first == 1 || records[slots[first].at] <= depth + 8)
			continue;
		for (size_t i = first; i < end; i++)
			slots[i].word = word_at(records + slots[i].at, depth + 8);
		sort_slots(records, slots + first, spare, end - first, depth + 8);
	}
}

static Slot *
slots_of(const BfBuffer *b)
{
	return (Slot *) (void *) b->data;
}

static size_t
count_slots(const BfKeySort *s)
{
	return s->slots->len / sizeof(Slot);
}

static BfStatus
sort_memory(BfKeySort *s, BfError *err)
{
	BF_TRY(bf_check_cancel(bf_arena_host(s->arena), err));
	BF_TRY(bf_buffer_reserve(s->spare, BF_MAX(s->slots->len, BUFFER_BYTES_MAX), err));
	sort_slots(s->records->data, slots_of(s->slots), slots_of(s->spare), count_slots(s), 0);
	return BF_OK;
}

static const uint8_t *
sorted_record(const BfKeySort *s, size_t i)
{
	if (i + SLOTS_AHEAD < count_slots(s))
		__builtin_prefetch(s->records->data + slots_of(s->slots)[i + SLOTS_AHEAD].at);
	return s->records->data + slots_of(s->slots)[i].at;
}

static BfStatus
spill(BfKeySort *s, BfError *err)
{
	BfSpoolFile *file = s->spool->file;
	Part part = {.start = s->spool->file_bytes};
	size_t used = 0;

	BF_TRY(sort_memory(s, err));
	BF_TRY(file->create(file, err));
	part.end = part.start;
	for (size_t i = 0; i < count_slots(s); i++)
	{
		const uint8_t *record = sorted_record(s, i);

		memcpy(s->spare->data + used, record, record_bytes(record));
		used += record_bytes(record);
		if (used + RECORD_BYTES_MAX <= BUFFER_BYTES_MAX && i + 1 < count_slots(s))
			continue;
		BF_TRY(file->write(file, part.end, s->spare->data, used, err));
		part.end += (int64_t) used;
		used = 0;
	}
	s->spool->file_bytes = part.end;
	s->records->len = s->slots->len = 0;
	return bf_buffer_append(s->parts, &part, sizeof part, err);
}

BfStatus
bf_key_sort_put(BfKeySort *s, const BfPkItem *item, BfError *err)
{
	uint8_t *record;

	BF_ASSERT(!s->is_sorted && item->key.len <= BF_PK_BYTES_MAX);
	if (s->records->len + 2 * s->slots->len > s->memory_bytes)
		BF_TRY(spill(s, err));
	if (s->records->cap - s->records->len < RECORD_BYTES_MAX)
		BF_TRY(bf_buffer_reserve(s->records, RECORD_BYTES_MAX, err));
	if (s->slots->cap - s->slots->len < sizeof(Slot))
		BF_TRY(bf_buffer_reserve(s->slots, sizeof(Slot), err));
	record = s->records->data + s->records->len;
	record[0] = item->key.len;
	memcpy(record + 1, item->key.bytes, BF_PK_BYTES_MAX);
	memcpy(record + 1 + record[0], &item->file, sizeof item->file);
	memcpy(record + 1 + record[0] + sizeof item->file, &item->row, sizeof item->row);
	slots_of(s->slots)[count_slots(s)] = (Slot){word_at(record, 0), s->records->len};
	s->slots->len += sizeof(Slot);
	s->records->len += record_bytes(record);
	return BF_OK;
}

/* Merging parts ------------------------------------------------------------------------------- */

/* Afterwards the buffer has a whole record, unless the part has ended. */
static BfStatus
fill_buffer(const BfKeySort *s, Part *p, BfError *err)
{
	if (p->len - p->at < RECORD_BYTES_MAX && p->next < p->end)
	{
		const size_t kept = p->len - p->at;
		const size_t n = BF_MIN(s->buffer_bytes - kept, (size_t) (p->end - p->next));

		BF_TRY(bf_check_cancel(bf_arena_host(s->arena), err));
		memmove(p->buffer, p->buffer + p->at, kept);
		BF_TRY(s->spool->file->read(s->spool->file, p->next, p->buffer + kept, n, err));
		p->next += (int64_t) n;
		p->at = 0;
		p->len = kept + n;
	}
	if (p->at == p->len)
		return BF_OK;
	BF_DATA(err,
			p->buffer[p->at] <= BF_PK_BYTES_MAX &&
				record_bytes(p->buffer + p->at) <= p->len - p->at,
			p->next, "a temporary file of sorted keys is damaged");
	p->word = word_at(p->buffer + p->at, 0);
	return BF_OK;
}

static bool
comes_first(const Part *a, const Part *b)
{
	const uint8_t *x = a->buffer + a->at;
	const uint8_t *y = b->buffer + b->at;
	int order;

	if (a->word != b->word)
		return a->word < b->word;
	order = memcmp(x + 1, y + 1, BF_MIN(x[0], y[0]));
	return order != 0 ? order < 0 : a < b;
}

static void
sift_down(BfKeySort *s, size_t at)
{
	Part *moved = s->heap[at];

	for (size_t child; (child = 2 * at + 1) < s->n_heap; at = child)
	{
		child += child + 1 < s->n_heap && comes_first(s->heap[child + 1], s->heap[child]);
		if (!comes_first(s->heap[child], moved))
			break;
		s->heap[at] = s->heap[child];
	}
	s->heap[at] = moved;
}

static BfStatus
end_input(BfKeySort *s, BfError *err)
{
	size_t n;

	s->is_sorted = true;
	if (s->parts->len == 0)
		return sort_memory(s, err);
	BF_TRY(spill(s, err));
	bf_buffer_free(s->records);
	bf_buffer_free(s->slots);
	n = s->parts->len / sizeof(Part);
	s->buffer_bytes = BF_MIN(BF_MAX(s->memory_bytes / n, BUFFER_BYTES_MIN), BUFFER_BYTES_MAX);
	BF_NEW(s->arena, s->heap, n, err);
	for (size_t i = 0; i < n; i++)
		BF_NEW_RAW(s->arena, ((Part *) (void *) s->parts->data)[i].buffer, s->buffer_bytes, err);
	return BF_OK;
}

BfStatus
bf_key_sort_rewind(BfKeySort *s, BfError *err)
{
	if (!s->is_sorted)
		BF_TRY(end_input(s, err));
	bf_buffer_free(s->spare);
	s->next = 0;
	s->n_heap = s->parts->len / sizeof(Part);
	for (size_t i = s->n_heap; i-- > 0;)
	{
		Part *p = s->heap[i] = (Part *) (void *) s->parts->data + i;

		p->next = p->start;
		p->at = p->len = 0;
		BF_TRY(fill_buffer(s, p, err));
		sift_down(s, i);
	}
	return BF_OK;
}

BfStatus
bf_key_sort_next(BfKeySort *s, BfPkItem *out, bool *found, BfError *err)
{
	Part *least;

	BF_ASSERT(s->is_sorted);
	*found = s->next < count_slots(s) || s->n_heap > 0;
	if (s->next < count_slots(s))
		read_record(sorted_record(s, s->next++), out);
	if (s->n_heap == 0)
		return BF_OK;
	least = s->heap[0];
	read_record(least->buffer + least->at, out);
	least->at += record_bytes(least->buffer + least->at);
	BF_TRY(fill_buffer(s, least, err));
	if (least->at == least->len)
		s->heap[0] = s->heap[--s->n_heap];
	if (s->n_heap > 0)
		sift_down(s, 0);
	return BF_OK;
}
