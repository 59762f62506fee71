/*
 * read/readers/ledger_keys.c: see ledger_keys.h.
 */
#include "read/readers/ledger_keys.h"

#include <xxhash.h>

#include "avro/rowcodec.h"
#include "base/sort.h"
#include "read/readers/ledger_schema.h"

/* A predicate that names more values names none. */
#define VALUES_MAX ((int64_t) 1 << 20)
#define ANY_VALUE (VALUES_MAX + 1)

_Static_assert(BF_KEY_ROWS_AT_ONCE <= BF_BATCH_ROWS, "what a hasher is shown fits into a vector");

bool
bf_exec_can_be_key(BfType type)
{
	switch (type.kind)
	{
		case BF_KIND_INT32:
		case BF_KIND_INT64:
		case BF_KIND_DATE:
		case BF_KIND_TIME:
		case BF_KIND_TIMESTAMP:
		case BF_KIND_TIMESTAMPTZ:
		case BF_KIND_TIMESTAMP_NS:
		case BF_KIND_TIMESTAMPTZ_NS:
		case BF_KIND_STRING:
		case BF_KIND_BINARY:
		case BF_KIND_UUID:
		case BF_KIND_FIXED: return true;
		case BF_KIND_DECIMAL: return bf_type_storage(type) != BF_STORE_VIEW;
		default: return false;
	}
}

/* Has a value the same hash under both? */
static bool
hashed_alike(BfType from, BfType to)
{
	if (!bf_exec_can_be_key(from) || !bf_exec_can_be_key(to))
		return false;
	if (from.kind == BF_KIND_INT32 && to.kind == BF_KIND_INT64)
		return true;
	return from.kind == to.kind && (from.kind != BF_KIND_DECIMAL || from.scale == to.scale);
}

static uint32_t
hash_bytes(const void *p, size_t n)
{
	return (uint32_t) (XXH64(n > 0 ? p : "", n, 0) >> (64 - BF_KEY_HASH_BITS));
}

/* Of values[i], which are stored as the type has it. */
static uint32_t
hash_at(BfKind kind, BfStorage storage, const void *values, int32_t i)
{
	bf_i128 number;

	if (storage == BF_STORE_VIEW)
		return hash_bytes(((const BfView *) values)[i].ptr, ((const BfView *) values)[i].len);
	BF_ASSERT(storage == BF_STORE_I32 || storage == BF_STORE_I64 || storage == BF_STORE_I128);
	number = storage == BF_STORE_I32   ? ((const int32_t *) values)[i]
			 : storage == BF_STORE_I64 ? ((const int64_t *) values)[i]
									   : ((const bf_i128 *) values)[i];
	return hash_bytes(&number, kind == BF_KIND_DECIMAL ? sizeof number : sizeof(int64_t));
}

/* ---- of predicates ---- */

typedef struct Key
{
	int32_t field; /* in the table; -1 = it has none */
	BfType type;
} Key;

static Key
key_of(const BfSchema *schema, int32_t field_id)
{
	int32_t field = field_id > 0 ? bf_schema_find_id(schema, field_id) : -1;

	if (field < 0 || !bf_exec_can_be_key(schema->fields[field].type))
		return (Key){-1, BF_TYPE(NULL)};
	return (Key){field, schema->fields[field].type};
}

static int64_t
values_of_leaf(const BfPred *p, Key key, uint32_t *hashes)
{
	int32_t n = p->kind == BF_PRED_EQ ? 1 : p->n_values;

	if (p->field != key.field || p->n_values < 1 || n > VALUES_MAX || p->values[0].is_null ||
		!bf_pred_comparable(p->values[0].type, key.type) ||
		!hashed_alike(p->values[0].type, key.type))
		return ANY_VALUE;
	for (int32_t i = 0; hashes != NULL && i < n; i++)
		hashes[i] = hash_at(key.type.kind, bf_type_storage(key.type), &p->values[i].v, 0);
	return n;
}

/* How many values rows that pass may have. `hashes` gets theirs, if it is not NULL. */
static int64_t
values_of(const BfPred *p, Key key, int depth, uint32_t *hashes)
{
	const BfPred *best = NULL;
	int64_t n = 0;

	if (depth > BF_PRED_DEPTH_MAX)
		return ANY_VALUE;
	switch (p->kind)
	{
		case BF_PRED_FALSE: return 0;
		case BF_PRED_EQ:
		case BF_PRED_IN: return values_of_leaf(p, key, hashes);
		case BF_PRED_OR:
			for (int32_t i = 0; i < p->n_children && n < ANY_VALUE; i++)
				n += values_of(p->children[i], key, depth + 1, hashes != NULL ? hashes + n : NULL);
			return n < ANY_VALUE ? n : ANY_VALUE;
		case BF_PRED_AND:
			n = ANY_VALUE;
			for (int32_t i = 0; i < p->n_children; i++)
			{
				int64_t own = values_of(p->children[i], key, depth + 1, NULL);

				best = own < n ? p->children[i] : best;
				n = own < n ? own : n;
			}
			return best != NULL && hashes != NULL ? values_of(best, key, depth + 1, hashes) : n;
		default: return ANY_VALUE;
	}
}

static int64_t
count_values(const BfPred *pred, Key key)
{
	return pred != NULL && key.field >= 0 ? values_of(pred, key, 0, NULL) : ANY_VALUE;
}

bool
bf_exec_names_keys(const BfPred *pred, const BfSchema *table, int32_t field_id)
{
	return count_values(pred, key_of(table, field_id)) < ANY_VALUE;
}

static int
compare_hashes(const void *x, const void *y)
{
	uint32_t p = *(const uint32_t *) x, q = *(const uint32_t *) y;

	return (p > q) - (p < q);
}

BfStatus
bf_exec_key_lookup(BfArena *a, const BfPred *pred, const BfSchema *table, const BfSchema *ledger,
				   int32_t field_id, const BfKeyLookup **out, BfError *err)
{
	const Key key = key_of(table, field_id);
	const int64_t n = count_values(pred, key);
	BfKeyLookup *lookup;
	uint32_t *hashes;

	*out = NULL;
	if (n == ANY_VALUE || !hashed_alike(key_of(ledger, field_id).type, key.type))
		return BF_OK;
	BF_NEW(a, lookup, 1, err);
	BF_NEW_RAW(a, hashes, n, err);
	(void) values_of(pred, key, 0, hashes);
	bf_sort(hashes, (size_t) n, sizeof *hashes, compare_hashes);
	*lookup = (BfKeyLookup){field_id, 0, hashes};
	for (int64_t i = 0; i < n; i++)
		if (i == 0 || hashes[i] != hashes[lookup->n - 1])
			hashes[lookup->n++] = hashes[i];
	*out = lookup;
	return BF_OK;
}

/* ---- of rows ---- */

typedef struct Hasher
{
	BfKeyHasher base;
	BfAvroDecoder *decoder;
	BfBatch *batch;
} Hasher;

static BfStatus
hash_rows(void *arg, const BfView *rows, int32_t n, uint32_t *hashes, BfError *err)
{
	Hasher *h = arg;
	const BfVector *v = h->batch->cols;

	h->batch->n_rows = 0;
	BF_TRY(bf_avro_decode_rows(h->decoder, rows, n, h->batch, err));
	BF_ASSERT(h->batch->n_rows == n && v->form == BF_VEC_FLAT);
	for (int32_t i = 0; i < n; i++)
		hashes[i] = bf_valid(v->validity, i) ? hash_at(v->type.kind, v->storage, v->data.raw, i)
											 : BF_KEY_NULL;
	return BF_OK;
}

BfStatus
bf_exec_key_hasher(BfArena *a, const BfSchema *ledger, int32_t field_id, const BfKeyHasher **out,
				   BfError *err)
{
	const Key key = key_of(ledger, field_id);
	Hasher *h;

	*out = NULL;
	if (key.field < 0)
		return BF_OK;
	BF_NEW(a, h, 1, err);
	h->base = (BfKeyHasher){field_id, h, hash_rows};
	BF_TRY(bf_avro_decoder_new(a, ledger, &key.field, 1, &h->decoder, err));
	bf_avro_decoder_stop_early(h->decoder);
	BF_TRY(bf_batch_new(a, &ledger->fields[key.field], 1, &h->batch, err));
	*out = &h->base;
	return BF_OK;
}

BfStatus
bf_exec_index_keys(BfArena *a, const char *dir, const BfLogTail *tail, int64_t end,
				   int32_t field_id, BfError *err)
{
	const BfKeyHasher *hasher;
	const BfSchema *ledger;

	BF_TRY(bfi_ledger_live_schema(a, dir, tail, NULL, &ledger, err));
	BF_TRY(bf_exec_key_hasher(a, ledger, field_id, &hasher, err));
	return hasher != NULL ? bf_live_index_keys(a, dir, tail, end, hasher, err) : BF_OK;
}
