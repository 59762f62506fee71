/*
 * pg/ingest/mirror/checksums.c: see checksums.h.
 *
 * Each value is hashed with its column's number as the seed. The hashes of the key's columns are
 * combined by XOR, and choose the range. Without a key, all columns do. The row's hash mixes the
 * XOR of all columns once more, so that values which change rows change the sum.
 *
 * value_hash() and value_hash_sql() compute the same number.
 */
#include "pg/ingest/mirror/checksums.h"

#include "catalog/pg_type.h"
#include "common/hashfn.h"
#include "utils/builtins.h"

#include "pg/ingest/mirror/internal.h"
#include "pg/server/encoding.h"
#include "pg/server/progress.h"
#include "pg/server/version.h"

#define RANGES 256
#define ARRAY_HASH_BASE 31 /* hash_array_extended() adds this to the hash of a single element */

typedef enum Method
{
	BY_VALUE, /* the type's hash function */
	BY_BYTES, /* the value is a text already */
	BY_OUTPUT
} Method;

typedef struct Column
{
	const BfSourceColumn *source;
	bool is_key;
	Method method;
	FmgrInfo function;
} Column;

typedef struct Range
{
	int64 count;
	uint64 sum;
} Range;

struct BifangChecksums
{
	const BfSourceShape *shape;
	int n;
	Column *columns;
	Range ranges[RANGES];
};

/* ---- hashes ---- */

/* The hash functions of other types ignore differences, such as that between 1.0 and 1.00. */
static bool
has_exact_hash(Oid typid)
{
	return typid == INT2OID || typid == INT4OID || typid == INT8OID || typid == BOOLOID ||
		   typid == DATEOID || typid == TIMEOID || typid == TIMESTAMPOID ||
		   typid == TIMESTAMPTZOID || typid == UUIDOID || typid == BYTEAOID;
}

static Column
column_of(const BfSourceColumn *c, const BifangKeyColumns *keys)
{
	const Oid typid = TupleDescAttr(RelationGetDescr(keys->rel), c->target - 1)->atttypid;
	Column column = {c, keys->n == 0, BY_OUTPUT};

	for (int i = 0; i < keys->n; i++)
		column.is_key |= keys->attnums[i] == c->target;
	if (has_exact_hash(typid) && c->base == typid && c->n_dims == 0)
		column.method = BY_VALUE;
	else if (typid == TEXTOID || typid == VARCHAROID || typid == BPCHAROID)
		column.method = BY_BYTES;
	fmgr_info(column.method == BY_VALUE
				  ? lookup_type_cache(typid, TYPECACHE_HASH_EXTENDED_PROC)->hash_extended_proc
				  : bifang_output_function(typid),
			  &column.function);
	return column;
}

BifangChecksums *
bifang_checksums_new(const BfSourceShape *shape, const BifangKeyColumns *keys)
{
	BifangChecksums *s = palloc0(sizeof *s);

	s->shape = shape;
	s->columns = palloc((Size) shape->n_columns * sizeof *s->columns);
	for (int i = 0; i < shape->n_columns; i++)
		if (shape->columns[i].target > 0)
			s->columns[s->n++] = column_of(&shape->columns[i], keys);
	return s;
}

static uint64
text_hash(const char *text, Size length, uint64 seed)
{
	return hash_bytes_extended((const unsigned char *) text, (int) length, seed);
}

static uint64
value_hash(Column *c, Datum value, bool isnull)
{
	const uint64 seed = (uint64) c->source->target;
	const struct varlena *bytes;
	const char *text;

	if (c->method == BY_VALUE)
		return ARRAY_HASH_BASE +
			   (isnull ? 0
					   : DatumGetUInt64(FunctionCall2(&c->function, value, UInt64GetDatum(seed))));
	if (isnull)
		return text_hash("", 0, seed) ^ 1;
	if (c->method == BY_BYTES)
	{
		bytes = PG_DETOAST_DATUM_PACKED(value);
		return text_hash(VARDATA_ANY(bytes), VARSIZE_ANY_EXHDR(bytes), seed);
	}
	text = OutputFunctionCall(&c->function, value);
	return text_hash(text, strlen(text), seed);
}

/* concat() calls the type's output function, whereas a cast to text could be a user's function. */
static char *
value_hash_sql(const Column *c)
{
	const char *name = quote_identifier(c->source->name);

	if (c->method == BY_VALUE)
		return psprintf("hash_array_extended(ARRAY[%s], %d)", name, c->source->target);
	return psprintf("hashtextextended(concat(%s) COLLATE \"C\", %d) # num_nulls(%s)", name,
					c->source->target, name);
}

/* Returns the XOR of the hashes of the key's columns, or of the other columns. */
static uint64
columns_hash(BifangChecksums *s, TupleTableSlot *row, bool of_key)
{
	uint64 hash = 0;

	slot_getallattrs(row);
	for (Column *c = s->columns; c < s->columns + s->n; c++)
		if (c->is_key == of_key)
			hash ^= value_hash(c, row->tts_values[c->source->target - 1],
							   row->tts_isnull[c->source->target - 1]);
	return hash;
}

static char *
columns_hash_sql(const BifangChecksums *s, bool of_key)
{
	StringInfoData sql;

	initStringInfo(&sql);
	appendStringInfoString(&sql, "0::int8");
	for (const Column *c = s->columns; c < s->columns + s->n; c++)
		if (c->is_key == of_key)
			appendStringInfo(&sql, " # %s", value_hash_sql(c));
	return sql.data;
}

/* ---- sums ---- */

void
bifang_checksums_add(BifangChecksums *s, TupleTableSlot *row, int sign)
{
	const uint64 key = columns_hash(s, row, true);
	Range *range = &s->ranges[key % RANGES];

	range->count += sign;
	range->sum += (uint64) sign * hash_bytes_uint32_extended(0, key ^ columns_hash(s, row, false));
}

/* Reads a decimal integer of any size, modulo 2^64. */
static uint64
number_of(const BfPgValue *v)
{
	uint64 number = 0;
	bool is_negative = false;

	for (int i = 0; v->kind == BF_PG_VALUE_TEXT && i < v->length; i++)
		if (v->data[i] == '-')
			is_negative = true;
		else
			number = number * 10 + (uint64) (v->data[i] - '0');
	return is_negative ? 0 - number : number;
}

enum
{
	RESULT_RANGE,
	RESULT_COUNT,
	RESULT_SUM,
	RESULTS
};

static void
take_sums(void *arg, const char *data, int length)
{
	BifangChecksums *s = arg;
	BfPgValue values[RESULTS];
	BfPgChange change = {.new = values};
	StringInfoData message;
	TransactionId xid;

	initStringInfo(&message);
	for (int offset = 0; bifang_chunk_next(data, length, &offset, &xid, &message);)
	{
		Range *range;

		bifang_message_change(&message, RESULTS, false, &change);
		range = &s->ranges[number_of(&values[RESULT_RANGE]) % RANGES];
		range->count += (int64) number_of(&values[RESULT_COUNT]);
		range->sum += number_of(&values[RESULT_SUM]);
		bifang_progress_add((int64) number_of(&values[RESULT_COUNT]), 0);
	}
	pfree(message.data);
}

void
bifang_checksums_add_remote(BifangChecksums *s, const BifangRun *r, const List *leaves)
{
	const BifangPageRange query = {
		.shape = s->shape,
		.query_head =
			psprintf("SELECT k & %d, count(*), sum(hashint4extended(0, k # v)) FROM (SELECT %s, %s",
					 RANGES - 1, columns_hash_sql(s, true), columns_hash_sql(s, false)),
		.query_tail = " OFFSET 0) hashes (k, v) GROUP BY 1",
		.n_results = RESULTS};

	bifang_read_query(r, &query, leaves, take_sums, s);
}

static bool
is_zero(const Range *range)
{
	return range->count == 0 && range->sum == 0;
}

bool
bifang_checksums_agree(const BifangChecksums *s)
{
	for (int i = 0; i < RANGES; i++)
		if (!is_zero(&s->ranges[i]))
			return false;
	return true;
}

bool
bifang_checksums_doubt(BifangChecksums *s, TupleTableSlot *row)
{
	return !is_zero(&s->ranges[columns_hash(s, row, true) % RANGES]);
}
