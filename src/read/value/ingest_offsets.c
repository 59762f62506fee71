/*
 * read/value/ingest_offsets.c: see ingest_offsets.h.
 */
#include "read/value/ingest_offsets.h"

#include "base/ascii.h"
#include "base/text.h"

#define TRUNCATED "truncated@"
#define SNAPSHOT "snapshot@"
#define ACCEPTED "accepted@"
#define POSITIONS "positions@"
#define COLUMNS "columns@"
#define RANKS "ranks@"
#define KEYS "keys@"
#define LAST "last@"
#define EXPIRED "expired@"
#define SKIPPED "skipped@"
#define OUTDATED "outdated@"
#define SCHEMAS "schemas@"
#define PARTITIONS_MAX 1000000
#define COLUMNS_MAX 100000

/* MariaDB's time is that of a statement's start, so within a partition the offsets must agree. */
bool
bf_event_place_follows(const BfEventPlace *a, const BfEventPlace *b)
{
	if (a->next_offset == 0 || b->next_offset == 0)
		return false;
	if (a->partition == b->partition && a->next_offset <= b->next_offset)
		return false;
	if (a->source_ms != b->source_ms)
		return a->source_ms > b->source_ms;
	if (a->position != b->position && a->position >= 0 && b->position >= 0)
		return a->position > b->position;
	if (a->partition == b->partition)
		return true;
	return a->event_ns != b->event_ns ? a->event_ns > b->event_ns
									  : a->partition < 0 && a->next_offset > b->next_offset;
}

static BfStatus
append_last(BfBuffer *text, const BfIngestPast *past, BfError *err)
{
	int32_t n = past->n_trust;

	while (n > 0 && past->trust[n - 1].last == BF_LAST_UNKNOWN)
		n--;
	if (n > 0)
		BF_TRY(bf_text_put(text, " " LAST, err));
	for (const BfEventTrust *t = past->trust; n-- > 0; t++)
		BF_TRY(bf_buffer_u8(text, t->last != BF_LAST_UNKNOWN ? (uint8_t) t->last : '-', err));
	return BF_OK;
}

static BfStatus
append_place(BfBuffer *text, const BfEventPlace *p, BfError *err)
{
	return bf_buffer_printf(text, err, ":%lld:%lld:%lld:%lld:%lld", (long long) p->source_ms,
							(long long) p->position, (long long) p->event_ns,
							(long long) p->partition, (long long) p->next_offset);
}

static BfStatus
append_runs(BfBuffer *text, const BfSnapshotRun *a, const BfSnapshotRun *b, BfError *err)
{
	return bf_buffer_printf(text, err, " " POSITIONS "%lld:%lld:%lld:%lld:%lld:%lld",
							(long long) a->position, (long long) a->latest_ns, (long long) a->row,
							(long long) b->position, (long long) b->latest_ns, (long long) b->row);
}

static bool
are_alike(const BfWatchedColumn *a, const BfWatchedColumn *b)
{
	return a->stage == b->stage && memcmp(&a->first, &b->first, sizeof a->first) == 0 &&
		   memcmp(&a->last, &b->last, sizeof a->last) == 0 &&
		   memcmp(&a->gap, &b->gap, sizeof a->gap) == 0;
}

static BfStatus
append_columns(BfBuffer *text, const BfIngestPast *past, BfError *err)
{
	for (int32_t i = 0; i < past->n_columns; i++)
	{
		const BfWatchedColumn *c = &past->columns[i];

		if (i == 0 || !are_alike(c, c - 1))
		{
			BF_TRY(bf_buffer_printf(text, err, " " COLUMNS "%d", c->stage));
			BF_TRY(append_place(text, &c->first, err));
			BF_TRY(append_place(text, &c->last, err));
			BF_TRY(append_place(text, &c->gap, err));
		}
		BF_TRY(bf_buffer_printf(text, err, ":%u", c->id));
	}
	return BF_OK;
}

static BfStatus
append_ranks(BfBuffer *text, const BfIngestPast *past, BfError *err)
{
	int32_t n = past->n_columns;

	while (n > 0 && past->columns[n - 1].rank == 0)
		n--;
	for (int32_t i = 0; i < n; i++)
		BF_TRY(
			bf_buffer_printf(text, err, "%s%d", i == 0 ? " " RANKS : ":", past->columns[i].rank));
	return BF_OK;
}

static BfStatus
append_past(BfBuffer *text, const BfIngestPast *past, BfError *err)
{
	const BfIngestTruncate *t = &past->truncate;
	const BfIngestSnapshot *s = &past->snapshot;

	if (t->happened)
		BF_TRY(bf_buffer_printf(text, err, " " TRUNCATED "%d:%lld:%lld:%lld", t->partition,
								(long long) t->order.timestamp_ms, (long long) t->order.lsn,
								(long long) t->order.event_ns));
	if (s->row_ns > 0 || s->end_ns > 0 || s->change_ns > 0)
		BF_TRY(bf_buffer_printf(text, err, " " SNAPSHOT "%lld:%lld:%lld:%lld:%lld",
								(long long) s->oldest_ns, (long long) s->first_ns,
								(long long) s->row_ns, (long long) s->end_ns,
								(long long) s->change_ns));
	if (s->accepted_ns > 0)
		BF_TRY(bf_buffer_printf(text, err, " " ACCEPTED "%lld", (long long) s->accepted_ns));
	if (s->newest.position > 0)
		BF_TRY(append_runs(text, &s->newest, &s->previous, err));
	BF_TRY(append_columns(text, past, err));
	BF_TRY(append_ranks(text, past, err));
	for (int32_t p = 0; p < past->n_trust; p++)
	{
		const BfEventTrust *trust = &past->trust[p];

		if (trust->excess > 0 || trust->n_keys > 0)
			BF_TRY(bf_buffer_printf(text, err, " " KEYS "%d:%d", p, trust->excess));
		for (int32_t i = 0; i < trust->n_keys; i++)
			BF_TRY(bf_buffer_printf(text, err, ":%u", trust->keys[i]));
	}
	BF_TRY(append_last(text, past, err));
	if (past->expiry_rule != 0)
		BF_TRY(bf_buffer_printf(text, err, " " EXPIRED "%lld:%u", (long long) past->expired_before,
								past->expiry_rule));
	if (past->n_skipped > 0)
		BF_TRY(bf_buffer_printf(text, err, " " SKIPPED "%lld", (long long) past->n_skipped));
	if (past->is_outdated)
		BF_TRY(bf_text_put(text, " " OUTDATED, err));
	if (past->has_schema_ids)
		BF_TRY(bf_buffer_printf(text, err, " " SCHEMAS "%lld:%lld", (long long) past->schema_ids[0],
								(long long) past->schema_ids[1]));
	return BF_OK;
}

BfStatus
bf_ingest_offsets_write(const BfIngestOffsets *mark, BfBuffer *text, BfError *err)
{
	BF_ASSERT(mark->n > 0);
	BF_TRY(bf_text_put(text, mark->all ? "all" : "some", err));
	BF_TRY(append_past(text, &mark->past, err));
	for (int32_t i = 0; i < mark->n; i++)
		BF_TRY(bf_buffer_printf(text, err, " %lld/%s", (long long) mark->offsets[i],
								mark->witnesses[i]));
	return BF_OK;
}

/* Returns 0 for what is no number. The comparison of the whole text then finds it. */
static int64_t
next_number(const char **numbers)
{
	int64_t number;

	*numbers += **numbers == ':' || **numbers == '@';
	*numbers += bf_ascii_integer(*numbers, strlen(*numbers), &number);
	return number;
}

/* Partitions ascend. The array's room is the power of two at or above n_trust. */
static BfStatus
read_trust(BfArena *a, const char *numbers, BfIngestPast *past, BfError *err)
{
	const int64_t partition = next_number(&numbers);
	BfEventTrust *trust = past->trust;
	int32_t room = 1;

	BF_DATA(err, partition >= past->n_trust && partition < PARTITIONS_MAX, -1,
			"a partition of doubted keys is out of order");
	while (room <= partition)
		room *= 2;
	if (room / 2 >= past->n_trust)
	{
		BF_NEW(a, past->trust, room, err);
		for (int32_t p = 0; p < past->n_trust; p++)
			past->trust[p] = trust[p];
	}
	past->n_trust = (int32_t) partition + 1;
	trust = &past->trust[partition];
	trust->excess = (int32_t) next_number(&numbers);
	while (*numbers == ':' && trust->n_keys < BF_EVENT_DOUBTED_KEYS)
		trust->keys[trust->n_keys++] = (uint32_t) next_number(&numbers);
	BF_DATA(err, trust->excess >= 0, -1, "a count of doubted keys is negative");
	return BF_OK;
}

static BfStatus
read_last(BfArena *a, const char *letters, BfIngestPast *past, BfError *err)
{
	const size_t n = strspn(letters, "cdr-");
	const BfEventTrust *trust = past->trust;
	size_t room = 1;

	BF_DATA(err, n < PARTITIONS_MAX, -1, "there are too many partitions");
	while (room < n)
		room *= 2;
	if ((int32_t) n > past->n_trust)
	{
		BF_NEW(a, past->trust, room, err);
		for (int32_t p = 0; p < past->n_trust; p++)
			past->trust[p] = trust[p];
		past->n_trust = (int32_t) n;
	}
	for (size_t p = 0; p < n; p++)
		past->trust[p].last = letters[p] != '-' ? (BfEventLast) letters[p] : BF_LAST_UNKNOWN;
	return BF_OK;
}

static void
read_runs(const char *numbers, BfIngestSnapshot *s)
{
	BfSnapshotRun *const runs[] = {&s->newest, &s->previous};

	for (size_t i = 0; i < sizeof runs / sizeof *runs; i++)
	{
		runs[i]->position = next_number(&numbers);
		runs[i]->latest_ns = next_number(&numbers);
		runs[i]->row = next_number(&numbers);
	}
}

static void
read_place(const char **numbers, BfEventPlace *p)
{
	p->source_ms = next_number(numbers);
	p->position = next_number(numbers);
	p->event_ns = next_number(numbers);
	p->partition = next_number(numbers);
	p->next_offset = next_number(numbers);
}

static BfStatus
read_columns(BfArena *a, const char *numbers, BfIngestPast *past, BfError *err)
{
	BfWatchedColumn c = {.stage = (int32_t) next_number(&numbers)};

	read_place(&numbers, &c.first);
	read_place(&numbers, &c.last);
	read_place(&numbers, &c.gap);
	BF_DATA(err, c.first.next_offset >= 0 && c.last.next_offset >= 0 && c.gap.next_offset >= 0, -1,
			"the offset of a column's event is negative");
	while (*numbers == ':')
	{
		const BfWatchedColumn *known = past->columns;
		const int32_t n = past->n_columns;

		BF_DATA(err, n < COLUMNS_MAX, -1, "there are too many columns");
		if ((n & (n - 1)) == 0)
		{
			BF_NEW(a, past->columns, 2 * n + 1, err);
			for (int32_t i = 0; i < n; i++)
				past->columns[i] = known[i];
		}
		c.id = (uint32_t) next_number(&numbers);
		past->columns[past->n_columns++] = c;
	}
	return BF_OK;
}

static void
read_ranks(const char *numbers, const BfIngestPast *past)
{
	for (int32_t i = 0; i < past->n_columns; i++)
		past->columns[i].rank = (uint16_t) next_number(&numbers);
}

static BfStatus
read_word(BfArena *a, char *word, BfIngestOffsets *out, BfError *err)
{
	const char *numbers = strchr(word, '@');
	BfIngestPast *past = &out->past;
	BfIngestTruncate *t = &past->truncate;

	if (strncmp(word, TRUNCATED, strlen(TRUNCATED)) == 0)
	{
		t->happened = true;
		t->partition = (int32_t) next_number(&numbers);
		t->order.timestamp_ms = next_number(&numbers);
		t->order.lsn = next_number(&numbers);
		t->order.event_ns = next_number(&numbers);
	}
	else if (strncmp(word, SNAPSHOT, strlen(SNAPSHOT)) == 0)
	{
		past->snapshot.oldest_ns = next_number(&numbers);
		past->snapshot.first_ns = next_number(&numbers);
		past->snapshot.row_ns = next_number(&numbers);
		past->snapshot.end_ns = next_number(&numbers);
		past->snapshot.change_ns = next_number(&numbers);
	}
	else if (strncmp(word, ACCEPTED, strlen(ACCEPTED)) == 0)
		past->snapshot.accepted_ns = next_number(&numbers);
	else if (strncmp(word, POSITIONS, strlen(POSITIONS)) == 0)
		read_runs(numbers, &past->snapshot);
	else if (strncmp(word, COLUMNS, strlen(COLUMNS)) == 0)
		return read_columns(a, numbers, past, err);
	else if (strncmp(word, RANKS, strlen(RANKS)) == 0)
		read_ranks(numbers, past);
	else if (strncmp(word, KEYS, strlen(KEYS)) == 0)
		return read_trust(a, numbers, past, err);
	else if (strncmp(word, LAST, strlen(LAST)) == 0)
		return read_last(a, word + strlen(LAST), past, err);
	else if (strncmp(word, EXPIRED, strlen(EXPIRED)) == 0)
	{
		past->expired_before = next_number(&numbers);
		past->expiry_rule = (uint32_t) next_number(&numbers);
	}
	else if (strncmp(word, SKIPPED, strlen(SKIPPED)) == 0)
		past->n_skipped = (uint32_t) next_number(&numbers);
	else if (strcmp(word, OUTDATED) == 0)
		past->is_outdated = true;
	else if (strncmp(word, SCHEMAS, strlen(SCHEMAS)) == 0)
	{
		past->has_schema_ids = true;
		past->schema_ids[0] = next_number(&numbers);
		past->schema_ids[1] = next_number(&numbers);
	}
	else if (word[0] != '-' && strchr(word, '/') != NULL)
	{
		numbers = word;
		out->offsets[out->n] = next_number(&numbers);
		out->witnesses[out->n++] = strchr(word, '/') + 1;
	}
	return BF_OK;
}

BfStatus
bf_ingest_offsets_parse(BfArena *a, const char *text, BfIngestOffsets *out, BfError *err)
{
	const size_t n = strlen(text);
	BfBuffer *written;
	char *word;

	*out = (BfIngestOffsets){.all = strncmp(text, "all", 3) == 0};
	BF_NEW(a, out->offsets, n / 2 + 1, err);
	BF_NEW(a, out->witnesses, n / 2 + 1, err);
	BF_TRY_PTR(a, word, bf_arena_strdup(a, text), err);
	for (char *end = word + n; word < end; word += strlen(word) + 1)
	{
		word[strcspn(word, " ")] = '\0';
		BF_TRY(read_word(a, word, out, err));
	}
	BF_DATA(err, out->n > 0, -1, "there is no offset");
	BF_TRY(bf_buffer_new(a, INT32_MAX, &written, err));
	BF_TRY(bf_ingest_offsets_write(out, written, err));
	BF_DATA(err, written->len == n && memcmp(written->data, text, n) == 0, -1,
			"the offsets are not written as they should be");
	return BF_OK;
}
