/*
 * avro/defaults.c: the default of a field as a value; see internal.h.
 *
 * https://avro.apache.org/docs/1.12.0/specification/#schema-record
 */
#include "avro/internal.h"

/* Of one default, with the branches of unions that are tried. */
#define VALUES_MAX 10000

typedef struct Maker
{
	BfArena *a;
	int32_t n_values;
} Maker;

static BfStatus make(Maker *m, const BfAvroSchema *s, const json_t *j, int depth, BfAvroValue *out,
					 BfError *err) BF_MUST_CHECK;

#define FITS(cond) BF_DATA(err, cond, -1, "an Avro default does not fit its type")

/* Bytes are written as the characters U+0000 to U+00FF. */
static BfStatus
make_bytes(Maker *m, const BfAvroSchema *s, const json_t *j, BfView *out, BfError *err)
{
	const uint8_t *text = (const uint8_t *) json_string_value(j);
	size_t n = json_string_length(j);
	uint8_t *to;

	FITS(text != NULL);
	BF_NEW(m->a, to, n + 1, err);
	*out = (BfView){to, 0};
	for (size_t i = 0; i < n; i++)
		if (text[i] < 0x80 || s->type == BF_AVRO_STRING)
			to[out->len++] = text[i];
		else
		{
			FITS(text[i] <= 0xc3);
			to[out->len++] = (uint8_t) (text[i] << 6 | (text[i + 1] & 0x3f));
			i++;
		}
	FITS(s->type != BF_AVRO_FIXED || out->len == (uint32_t) s->fixed_size);
	return BF_OK;
}

static BfStatus
make_record(Maker *m, const BfAvroSchema *s, const json_t *j, int depth, BfAvroValue *out,
			BfError *err)
{
	/* A record that is still being defined has no fields yet. */
	FITS(json_is_object(j) && s->is_complete);
	out->u.list.n = s->n_children;
	BF_NEW(m->a, out->u.list.items, s->n_children, err);
	for (int32_t i = 0; i < s->n_children; i++)
	{
		const json_t *given = json_object_get(j, s->field_names[i]);
		const BfAvroValue *fallback = s->field_rules[i].fallback;

		if (given == NULL && fallback != NULL)
			out->u.list.items[i] = *fallback;
		else
			BF_TRY(make(m, s->children[i], given, depth + 1, &out->u.list.items[i], err));
	}
	return BF_OK;
}

static BfStatus
make_list(Maker *m, const BfAvroSchema *s, const json_t *j, int depth, BfAvroValue *out,
		  BfError *err)
{
	bool map = s->type == BF_AVRO_MAP;
	size_t n = map ? json_object_size(j) : json_array_size(j);
	/* The library's iterator does not change the object. */
	json_t *object = (json_t *) (uintptr_t) j;
	void *pair = json_object_iter(object);

	FITS((map ? json_is_object(j) : json_is_array(j)) && n <= VALUES_MAX);
	out->u.list.n = (int32_t) n;
	BF_NEW(m->a, out->u.list.items, n, err);
	BF_NEW(m->a, out->u.list.keys, n, err);
	for (size_t i = 0; i < n; i++)
	{
		BfView *key = &out->u.list.keys[i];

		BF_TRY(make(m, s->children[0], map ? json_object_iter_value(pair) : json_array_get(j, i),
					depth + 1, &out->u.list.items[i], err));
		if (!map)
			continue;
		BF_TRY_PTR(m->a, key->ptr, (uint8_t *) bf_arena_strdup(m->a, json_object_iter_key(pair)),
				   err);
		key->len = (uint32_t) strlen((const char *) key->ptr);
		pair = json_object_iter_next(object, pair);
	}
	return BF_OK;
}

static BfStatus
make(Maker *m, const BfAvroSchema *s, const json_t *j, int depth, BfAvroValue *out, BfError *err)
{
	BfStatus status = BF_ERR_CORRUPT;

	FITS(j != NULL && depth <= BF_AVRO_DEPTH_MAX && ++m->n_values <= VALUES_MAX);
	*out = (BfAvroValue){.schema = s};
	switch (s->type)
	{
		case BF_AVRO_NULL: FITS(json_is_null(j)); return BF_OK;
		case BF_AVRO_BOOLEAN:
			out->u.b = json_is_true(j);
			FITS(json_is_boolean(j));
			return BF_OK;
		case BF_AVRO_INT:
		case BF_AVRO_LONG:
			out->u.i = json_integer_value(j);
			FITS(json_is_integer(j) && (s->type == BF_AVRO_LONG || out->u.i == (int32_t) out->u.i));
			return BF_OK;
		case BF_AVRO_FLOAT:
		case BF_AVRO_DOUBLE:
			out->u.d = json_number_value(j);
			FITS(json_is_number(j));
			return BF_OK;
		case BF_AVRO_BYTES:
		case BF_AVRO_STRING:
		case BF_AVRO_FIXED: return make_bytes(m, s, j, &out->u.bytes, err);
		case BF_AVRO_ENUM:
			FITS(json_is_string(j));
			while (out->u.i < s->n_symbols &&
				   strcmp(s->symbols[out->u.i], json_string_value(j)) != 0)
				out->u.i++;
			FITS(out->u.i < s->n_symbols);
			return BF_OK;
		case BF_AVRO_RECORD: return make_record(m, s, j, depth, out, err);
		case BF_AVRO_ARRAY:
		case BF_AVRO_MAP: return make_list(m, s, j, depth, out, err);
		case BF_AVRO_UNION: break;
	}
	/* The first branch that it fits counts. */
	for (int32_t i = 0; i < s->n_children && status == BF_ERR_CORRUPT; i++)
		status = make(m, s->children[i], j, depth, out, err);
	return status;
}

BfStatus
bfi_avro_default(BfArena *a, const BfAvroSchema *s, const json_t *j, const BfAvroValue **out,
				 BfError *err)
{
	BfAvroValue *value;
	BfStatus status;

	*out = NULL;
	if (j == NULL)
		return BF_OK;
	BF_NEW(a, value, 1, err);
	status = make(&(Maker){.a = a}, s, j, 0, value, err);
	*out = status == BF_OK ? value : NULL;
	return status == BF_ERR_CORRUPT ? BF_OK : status;
}
