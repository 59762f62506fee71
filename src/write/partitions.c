/*
 * write/partitions.c: see partitions.h.
 */
#include "write/partitions.h"

#include <string.h>

#include "base/map.h"
#include "vec/key.h"

#define BUFFER_BYTES_MAX ((size_t) 1 << 30)

struct BfPartitions
{
	BfArena *arena;
	const BfIceSpec *spec;
	const BfSchema *schema;
	bool are_new;
	BfValue *values; /* of the current row */
	BfBuffer *key;	 /* likewise */
	BfMap numbers;	 /* a partition's key -> its number */
	BfBuffer *known; /* BfValue *, by number */
};

/* Of a column or of a member of structs; cols = NULL: what is around them is NULL. */
static void
source_value(const BfField *fields, const BfVector *cols, int32_t n, int32_t id, int32_t row,
			 BfValue *out)
{
	int32_t at = bf_fields_find_around(fields, n, id);

	if (at < 0)
		return;
	out->is_null = cols == NULL || !bf_vector_get(&cols[at], row, out);
	out->type = fields[at].type;
	if (fields[at].id != id)
		source_value(fields[at].children, out->is_null ? NULL : cols[at].children,
					 fields[at].n_children, id,
					 out->is_null || cols[at].form == BF_VEC_CONST ? 0 : row, out);
}

BfStatus
bf_partition_of_row(const BfIceSpec *spec, const BfSchema *schema, const BfBatch *batch,
					int32_t row, BfValue *values, BfBuffer *key, BfError *err)
{
	BF_ASSERT(batch->n_cols == schema->n_fields);
	BF_ASSERT(row >= 0 && row < batch->n_rows);
	for (int32_t i = 0; i < spec->n_fields; i++)
	{
		BfValue source = {.is_null = true};

		memset(&values[i], 0, sizeof values[i]);
		source_value(schema->fields, batch->cols, schema->n_fields, spec->fields[i].source_id, row,
					 &source);
		BF_TRY(bf_transform_apply(spec->fields[i].transform, &source, &values[i], err));
		BF_TRY(bf_transform_check_result(spec->fields[i].transform, &values[i], false, err));
		BF_TRY(bf_key_value(key, &values[i], BF_KEY_ZERO_SIGNED, err));
	}
	return BF_OK;
}

BfStatus
bf_partitions_new(BfArena *a, const BfIceSpec *spec, const BfSchema *schema, bool are_new,
				  BfPartitions **out, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	BfPartitions *p;
	uint64_t seed;

	BF_NEW(a, p, 1, err);
	*p = (BfPartitions){.arena = a, .spec = spec, .schema = schema, .are_new = are_new};
	BF_NEW(a, p->values, spec->n_fields, err);
	BF_TRY(host->random(host, &seed, sizeof seed, err));
	bf_map_init(&p->numbers, a, seed);
	BF_TRY(bf_buffer_new(a, BUFFER_BYTES_MAX, &p->key, err));
	BF_TRY(bf_buffer_new(a, BUFFER_BYTES_MAX, &p->known, err));
	*out = p;
	return BF_OK;
}

BfStatus
bf_partition_copy(BfArena *a, const BfValue *values, int32_t n, BfValue **out, BfError *err)
{
	BF_NEW(a, *out, n, err);
	for (int32_t i = 0; i < n; i++)
	{
		BfValue *v = &(*out)[i];

		*v = values[i];
		if (!v->is_null && bf_type_storage(v->type) == BF_STORE_VIEW)
			BF_TRY_PTR(a, v->v.view.ptr, bf_arena_memdup(a, v->v.view.ptr, v->v.view.len), err);
	}
	return BF_OK;
}

/* Adds the current row's partition. */
static BfStatus
add_partition(BfPartitions *p, BfError *err)
{
	BfValue *kept;

	for (int32_t i = 0; p->are_new && i < p->spec->n_fields; i++)
		BF_TRY(bf_transform_check_result(p->spec->fields[i].transform, &p->values[i], true, err));
	BF_TRY(bf_partition_copy(p->arena, p->values, p->spec->n_fields, &kept, err));
	return bf_buffer_append(p->known, (const void *) &kept, sizeof(BfValue *), err);
}

BfStatus
bf_partitions_number(BfPartitions *p, const BfBatch *batch, int32_t row, int64_t *out, BfError *err)
{
	const int64_t n_known = bf_partitions_count(p);
	BfBuffer *key = p->key;
	int64_t *number;

	/* A map takes no empty key, which a spec without fields would give. */
	key->len = 0;
	BF_TRY(bf_buffer_u32be(key, 0, err));
	BF_TRY(bf_partition_of_row(p->spec, p->schema, batch, row, p->values, key, err));
	BF_TRY(bf_map_put(&p->numbers, key->data, key->len,
					  bf_map_hash(&p->numbers, key->data, key->len), n_known, &number, err));
	*out = *number;
	return *number == n_known ? add_partition(p, err) : BF_OK;
}

int64_t
bf_partitions_count(const BfPartitions *p)
{
	return (int64_t) (p->known->len / sizeof(BfValue *));
}

BfValue *
bf_partitions_values(const BfPartitions *p, int64_t number)
{
	BF_ASSERT(number >= 0 && number < bf_partitions_count(p));
	return ((BfValue *const *) p->known->data)[number];
}
