/*
 * lake/write/partitions.c: see partitions.h.
 */
#include "lake/write/partitions.h"

#include <string.h>

#include "base/map.h"
#include "vec/key.h"

#define BUFFER_BYTES_MAX ((size_t) 1 << 30)

typedef struct Partition
{
	BfValue *values;
	BfView key;
} Partition;

struct BfPartitions
{
	BfArena *arena;
	const BfIceSpec *spec;
	const BfSchema *schema;
	bool are_new;
	BfValue *values; /* of the current row */
	BfBuffer *key;	 /* likewise */
	BfMap numbers;	 /* a partition's key -> its number */
	BfBuffer *known; /* Partition, by number */
	int64_t last;	 /* the number that was returned last */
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

static const Partition *
partition_at(const BfPartitions *p, int64_t number)
{
	BF_ASSERT(number >= 0 && number < bf_partitions_count(p));
	return (const Partition *) p->known->data + number;
}

static BfStatus
add_partition(BfPartitions *p, const BfValue *values, BfError *err)
{
	Partition added = {.key.len = (uint32_t) p->key->len};
	int64_t *ignored;

	for (int32_t i = 0; p->are_new && i < p->spec->n_fields; i++)
		BF_TRY(bf_transform_check_result(p->spec->fields[i].transform, &values[i], true, err));
	BF_TRY(bf_partition_copy(p->arena, values, p->spec->n_fields, &added.values, err));
	BF_TRY_PTR(p->arena, added.key.ptr, bf_arena_memdup(p->arena, p->key->data, p->key->len), err);
	BF_TRY(bf_map_put_borrowed(&p->numbers, added.key.ptr, added.key.len,
							   bf_map_hash(&p->numbers, added.key.ptr, added.key.len),
							   bf_partitions_count(p), &ignored, err));
	return bf_buffer_append(p->known, &added, sizeof added, err);
}

/* A map takes no empty key, which a spec without fields would give. */
static BfStatus
begin_key(BfPartitions *p, BfError *err)
{
	p->key->len = 0;
	return bf_buffer_append(p->key, "", 1, err);
}

/* Numbers the partition whose key is in p->key. Rows usually come in runs of one partition. */
static BfStatus
number_key(BfPartitions *p, const BfValue *values, int64_t *out, BfError *err)
{
	const BfBuffer *key = p->key;
	const BfView last = p->known->len > 0 ? partition_at(p, p->last)->key : (BfView){0};

	if (last.ptr == NULL || last.len != key->len || memcmp(last.ptr, key->data, key->len) != 0)
	{
		const int64_t *found = bf_map_find(&p->numbers, key->data, key->len,
										   bf_map_hash(&p->numbers, key->data, key->len));

		if (found == NULL)
			BF_TRY(add_partition(p, values, err));
		p->last = found != NULL ? *found : bf_partitions_count(p) - 1;
	}
	*out = p->last;
	return BF_OK;
}

BfStatus
bf_partitions_number(BfPartitions *p, const BfBatch *batch, int32_t row, int64_t *out, BfError *err)
{
	BF_TRY(begin_key(p, err));
	BF_TRY(bf_partition_of_row(p->spec, p->schema, batch, row, p->values, p->key, err));
	return number_key(p, p->values, out, err);
}

BfStatus
bf_partitions_number_values(BfPartitions *p, const BfValue *values, int64_t *out, BfError *err)
{
	BF_TRY(begin_key(p, err));
	for (int32_t i = 0; i < p->spec->n_fields; i++)
		BF_TRY(bf_key_value(p->key, &values[i], BF_KEY_ZERO_SIGNED, err));
	return number_key(p, values, out, err);
}

int64_t
bf_partitions_count(const BfPartitions *p)
{
	return (int64_t) (p->known->len / sizeof(Partition));
}

BfValue *
bf_partitions_values(const BfPartitions *p, int64_t number)
{
	return partition_at(p, number)->values;
}

BfView
bf_partitions_key(const BfPartitions *p, int64_t number)
{
	return partition_at(p, number)->key;
}
