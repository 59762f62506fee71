/*
 * read/row_digest/row_digest.c: see row_digest.h.
 */
#include "read/row_digest/row_digest.h"

#include <math.h>
#include <xxhash.h>

#include "base/sort.h"
#include "read/readers/lineage.h"

#define DIGESTS_BYTES_MAX ((size_t) 1 << 30)

/* ---- schemes ---- */

typedef struct Survey
{
	int32_t up_to;
	int32_t last_id;
	uint64_t shape;
	bool has_later_default;
} Survey;

static void
survey(const BfField *fields, int32_t n, Survey *s)
{
	for (const BfField *f = fields; f < fields + n; f++)
	{
		const int32_t is[] = {f->id, f->type.kind == BF_KIND_DATE};

		s->last_id = f->id > s->last_id ? f->id : s->last_id;
		if (f->id <= s->up_to)
			s->shape += XXH3_128bits(is, sizeof is).low64;
		else
			s->has_later_default |= f->has_default;
		if (f->n_children > 0)
			survey(f->children, f->n_children, s);
	}
}

static Survey
survey_of(const BfSchema *schema, int32_t up_to)
{
	Survey s = {.up_to = up_to};

	survey(schema->fields, schema->n_fields, &s);
	return s;
}

int32_t
bf_digest_last_id(const BfSchema *schema)
{
	return survey_of(schema, 0).last_id;
}

uint64_t
bf_digest_shape(const BfSchema *schema, int32_t last_id)
{
	return survey_of(schema, last_id).shape;
}

bool
bf_digest_scheme_fit(BfDigestScheme *scheme, const BfSchema *schema)
{
	const Survey s = survey_of(schema, scheme->last_id);

	if (!s.has_later_default)
		scheme->last_id = s.last_id;
	for (int32_t i = 0; i < scheme->n_key; i++)
		if (bf_schema_find_id(schema, scheme->key_ids[i]) < 0)
			return false;
	return true;
}

/* ---- digests ---- */

static BfRowDigest
digest(int32_t field_id, const void *bytes, size_t n)
{
	const XXH128_hash_t h = XXH3_128bits_withSeed(n > 0 ? bytes : "", n, (uint64_t) field_id);

	return (BfRowDigest) h.high64 << 64 | h.low64;
}

static BfRowDigest
digest_of_two(int32_t field_id, BfRowDigest x, BfRowDigest y)
{
	const BfRowDigest both[] = {x, y};

	return digest(field_id, both, sizeof both);
}

static BfRowDigest
digest_of_float(int32_t field_id, double x)
{
	if (x != x)
		x = (double) NAN;
	return digest(field_id, &x, sizeof x);
}

static BfRowDigest
digest_of_leaf(int32_t field_id, const BfVector *v, int32_t row)
{
	bf_i128 number = 0;
	BfValue value;

	if (!bf_vector_get(v, row, &value))
		return 0;
	switch (v->storage)
	{
		case BF_STORE_U8: number = value.v.u8; break;
		case BF_STORE_I32: number = value.v.i32; break;
		case BF_STORE_I64: number = value.v.i64; break;
		case BF_STORE_I128: number = value.v.i128; break;
		case BF_STORE_F32: return digest_of_float(field_id, (double) value.v.f32);
		case BF_STORE_F64: return digest_of_float(field_id, value.v.f64);
		case BF_STORE_VIEW: return digest(field_id, value.v.view.ptr, value.v.view.len);
		case BF_STORE_NONE:
		case BF_STORE_NESTED:
		case BF_STORE_COUNT: return 0;
	}
	return digest(field_id, &number, sizeof number);
}

static BfRowDigest
digest_of_fields(const BfField *fields, int32_t n, const BfVector *v, int32_t row, int32_t last_id);

static BfRowDigest
digest_of_value(const BfField *f, const BfVector *v, int32_t row, int32_t last_id)
{
	BfRowDigest sum = 0;
	BfValue unused;
	int32_t first, end;

	if (v->storage != BF_STORE_NESTED)
		return digest_of_leaf(f->id, v, row);
	if (!bf_vector_get(v, row, &unused))
		return 0;
	BF_ASSERT(v->n_children == f->n_children);
	if (f->type.kind == BF_KIND_STRUCT)
		return digest_of_two(f->id, 0,
							 digest_of_fields(f->children, f->n_children, v->children,
											  v->form == BF_VEC_CONST ? 0 : row, last_id));
	bf_vector_items(v, row, &first, &end);
	for (int32_t i = first; i < end; i++)
		sum += digest_of_two(f->id, f->type.kind == BF_KIND_LIST ? (BfRowDigest) (i - first) : 0,
							 digest_of_fields(f->children, f->n_children, v->children, i, last_id));
	return digest_of_two(f->id, 1, sum);
}

static BfRowDigest
digest_of_fields(const BfField *fields, int32_t n, const BfVector *v, int32_t row, int32_t last_id)
{
	BfRowDigest sum = 0;

	for (int32_t i = 0; i < n; i++)
		if (fields[i].id <= last_id || !fields[i].has_default)
			sum += digest_of_value(&fields[i], &v[i], row, last_id);
	return sum;
}

BfRowDigest
bf_digest_of_key(const BfDigestScheme *scheme, const BfVector *cols, int32_t row)
{
	BfRowDigest sum = 0;

	for (int32_t i = 0; i < scheme->n_key; i++)
		sum += digest_of_leaf(scheme->key_ids[i], &cols[i], row);
	return sum;
}

/* ---- reading ---- */

static bool
reads_values(const BfDigestRequest *m)
{
	return m->values || m->scheme->kind == BF_DIGEST_VALUES;
}

/* All of the table's columns or those of the key, and then the row id. */
BfStatus
bf_digest_columns(BfArena *a, const BfDigestRequest *m, const BfSchema *schema, BfProjection *out,
				  BfError *err)
{
	int32_t n = reads_values(m) ? schema->n_fields : m->scheme->n_key;
	int32_t *fields;

	BF_NEW(a, fields, n + 1, err);
	for (int32_t i = 0; i < n; i++)
	{
		fields[i] = reads_values(m) ? i : bf_schema_find_id(schema, m->scheme->key_ids[i]);
		BF_NEVER(err, fields[i] < 0);
	}
	if (m->scheme->kind == BF_DIGEST_ROW_ID)
	{
		fields[n++] = schema->n_fields;
		BF_TRY(bf_lineage_schema(a, schema, &schema, err));
	}
	*out = (BfProjection){schema, fields, n, true};
	return BF_OK;
}

typedef struct Reading
{
	const BfDigestRequest *request;
	const BfProjection *columns;
	int32_t key_columns[BF_DIGEST_KEY_MAX];
} Reading;

static BfRowDigest
values_of(const Reading *r, const BfBatch *b, int32_t row)
{
	const BfDigestScheme *scheme = r->request->scheme;

	return digest_of_fields(r->columns->schema->fields,
							r->columns->n_fields - (scheme->kind == BF_DIGEST_ROW_ID), b->cols, row,
							scheme->last_id);
}

static BfRowDigest
identity_of(const Reading *r, const BfBatch *b, int32_t row)
{
	const BfDigestRequest *m = r->request;
	BfRowDigest sum = 0;
	BfValue own;

	if (m->scheme->kind == BF_DIGEST_VALUES)
		return values_of(r, b, row);
	if (m->scheme->kind == BF_DIGEST_ROW_ID)
		return bf_vector_get(&b->cols[r->columns->n_fields - 1], row, &own)
				   ? (BfRowDigest) own.v.i64
			   : m->first_row_id >= 0
				   ? (BfRowDigest) m->first_row_id + (BfRowDigest) (b->first_row + row)
				   : ~(BfRowDigest) 0;
	for (int32_t i = 0; i < m->scheme->n_key; i++)
		sum += digest_of_leaf(m->scheme->key_ids[i], &b->cols[r->key_columns[i]], row);
	return sum;
}

static bool
is_wanted(const BfDigestRequest *m, BfRowDigest identity)
{
	int64_t at;

	if (m->identities == NULL)
		return true;
	BF_SEARCH(int64_t, at, m->n_identities, i, m->identities[i] < identity);
	return at < m->n_identities && m->identities[at] == identity;
}

static BfStatus
digest_batch(const Reading *r, const BfBatch *b, BfBuffer *out, BfError *err)
{
	const BfDigestRequest *m = r->request;

	for (int32_t row = bf_batch_next(b, 0); row >= 0; row = bf_batch_next(b, row + 1))
	{
		BfDigestedRow digested = {.row = b->entry != NULL ? b->entry[row] : b->first_row + row};

		if (m->rows != NULL && !bf_rows_has(m->rows, (uint64_t) digested.row))
			continue;
		digested.identity = identity_of(r, b, row);
		if (!is_wanted(m, digested.identity))
			continue;
		if (m->scheme->kind == BF_DIGEST_VALUES)
			digested.values = digested.identity;
		else if (m->values)
			digested.values = values_of(r, b, row);
		BF_TRY(bf_buffer_append(out, &digested, sizeof digested, err));
	}
	return BF_OK;
}

BfStatus
bf_digests_read(BfArena *a, const BfDigestRequest *m, const BfProjection *columns, BfReader *reader,
				BfDigestedRows *out, BfError *err)
{
	Reading r = {m, columns, {0}};
	const BfBatch *batch;
	BfBuffer *digests;

	for (int32_t i = 0; i < m->scheme->n_key; i++)
		r.key_columns[i] =
			reads_values(m) ? bf_schema_find_id(columns->schema, m->scheme->key_ids[i]) : i;
	BF_TRY(bf_buffer_new(a, DIGESTS_BYTES_MAX, &digests, err));
	for (;;)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			break;
		BF_TRY(digest_batch(&r, batch, digests, err));
	}
	*out = (BfDigestedRows){(BfDigestedRow *) (void *) digests->data,
							(int64_t) (digests->len / sizeof(BfDigestedRow))};
	return BF_OK;
}
