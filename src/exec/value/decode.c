/* Values as columns; see decode.h. */
#include "exec/value/decode.h"

#include "base/ascii.h"
#include "base/text.h"
#include "exec/value/internal.h"
#include "vec/fill.h"

#define RECORD_BYTES_MAX ((size_t) 256 << 20)
#define BATCH_BYTES_MAX ((size_t) 1 << 30)
#define FRAME_BYTES 5
#define ANY_ID (-1)

typedef struct Writer
{
	int64_t id;
	const BfValueSchema *schema;
} Writer;

typedef struct Member
{
	const BfField *field;
	BfVector *vector;
	int32_t n_steps;
	char *steps; /* each ends with a zero byte */
} Member;

struct BfValueDecoder
{
	BfReader reader; /* first: what the caller has */
	BfReader *log;
	const BfValueSpec *spec;
	BfProjection wanted;
	bool needed; /* else the log's batches are all that is wanted */
	int64_t *n_bad;
	BfArena *arena;
	BfArena *of_batch;
	BfArena *of_record;
	BfBuffer *json;
	BfBuffer *nodes;
	int32_t n_writers;
	Writer *writers;
	int32_t n_members;
	Member *members;	 /* those that are looked at */
	BfValueNames *names; /* their first steps; NULL: one is the whole value */
	int32_t *below;		 /* by field of the log: its vector there */
	BfVector *vectors;	 /* by field, from the reason on */
	BfVector *cols;
	BfBatch batch;
	uint64_t good[BF_VALIDITY_WORDS];
};

/* ---- a member ---- */

static BfStatus
put_text(BfValueDecoder *d, BfView text, bool quoted, const BfField *f, BfVector *v, int32_t row,
		 BfError *err)
{
	uint8_t *room = NULL;
	char type[64];

	BF_ASSERT(text.ptr != NULL);
	if (f->type.kind == BF_KIND_STRING)
	{
		BF_DATA(err,
				f->doc == NULL || strcmp(f->doc, BF_VALUE_NUMERIC) != 0 ||
					(text.len > 0 && bfi_json_number(text) == text.len),
				-1, "a number is expected");
		v->data.view[row] = text;
		return BF_OK;
	}
	if (v->storage == BF_STORE_VIEW)
		BF_NEW_RAW(d->of_batch, room, text.len, err);
	if (bfi_value_scalar(text, quoted, room, v, row))
		return BF_OK;
	bf_type_name(f->type, type, sizeof type);
	BF_FAIL(err, BF_ERR_CORRUPT, "the value does not fit type %s", type);
}

static BfStatus
put_node(BfValueDecoder *d, const BfJsonNode *n, const BfField *f, BfVector *v, int32_t row,
		 BfError *err)
{
	BfView text;
	int32_t item;

	BF_ASSERT(v->n_children == f->n_children);
	bf_fill_begin(v, row, n != NULL && n->kind != BF_JSON_NULL);
	if (n == NULL || n->kind == BF_JSON_NULL)
		return BF_OK;
	switch (f->type.kind)
	{
		case BF_KIND_STRUCT:
			BF_DATA(err, n->kind == BF_JSON_OBJECT, -1, "an object is expected");
			for (int32_t i = 0; i < f->n_children; i++)
				BF_TRY(put_node(d, bfi_json_member(n, f->children[i].name), &f->children[i],
								&v->children[i], row, err));
			return BF_OK;
		case BF_KIND_LIST:
			BF_DATA(err, n->kind == BF_JSON_ARRAY, -1, "an array is expected");
			for (const BfJsonNode *e = n + 1; e < n + n->n_nodes; e += e->n_nodes)
			{
				BF_TRY(bf_check_cancel(bf_arena_host(d->arena), err));
				BF_TRY(bf_fill_items(d->arena, v, row, 1, &item, err));
				BF_TRY(put_node(d, e, f->children, v->children, item, err));
			}
			return BF_OK;
		case BF_KIND_JSON:
			v->data.view[row] = n->text;
			/* For what jsonb would refuse. */
			return bfi_json_unescape(d->of_record, n->text, &text, err);
		default: break;
	}
	text = n->text;
	if (n->kind == BF_JSON_STRING)
		BF_TRY(bfi_json_string(d->of_batch, n, &text, err));
	return put_text(d, text, n->kind == BF_JSON_STRING, f, v, row, err);
}

static BfStatus
put_member(BfValueDecoder *d, const BfJsonNode *n, const Member *m, int32_t row, BfError *err)
{
	const char *step = m->steps;

	for (int32_t i = 0; i < m->n_steps && n != NULL && n->kind != BF_JSON_NULL; i++)
	{
		const BfJsonNode *end = n + n->n_nodes;
		size_t len = strlen(step);
		int64_t index;

		if (n->kind == BF_JSON_OBJECT)
			n = bfi_json_member(n, step);
		else
		{
			BF_DATA(err,
					n->kind == BF_JSON_ARRAY && len > 0 &&
						bf_ascii_number(step, len, INT32_MAX, &index) == len,
					-1, "an object is expected");
			for (n++; n < end && index != 0; index--)
				n += n->n_nodes;
			BF_ASSERT(n <= end);
			n = n < end ? n : NULL;
		}
		step += len + 1;
	}
	return put_node(d, n, m->field, m->vector, row, err);
}

/* ---- a record ---- */

/* *out = NULL: there is none of that id. */
static BfStatus
writer_schema(BfValueDecoder *d, int64_t id, const BfValueSchema **out, BfError *err)
{
	if (d->spec->registry != NULL)
		return bf_registry_schema(d->spec->registry, id, out, err);
	BF_ASSERT(d->n_writers > 0);
	*out = NULL;
	for (const Writer *w = d->writers; *out == NULL && w < d->writers + d->n_writers; w++)
		if (w->id == ANY_ID || w->id == id)
			*out = w->schema;
	return BF_OK;
}

/* A record that is too much by itself is a bad one, or it would end every scan that meets it. */
static BfStatus
of_one_record(BfStatus status, BfError *err)
{
	if (status == BF_ERR_LIMIT)
		return err->code = BF_ERR_CORRUPT;
	return status;
}

static BfStatus
as_json(BfValueDecoder *d, int64_t id, BfView *value, BfError *err)
{
	const BfValueSchema *schema;

	BF_TRY(writer_schema(d, id, &schema, err));
	BF_DATA(err, schema != NULL, -1, "schema %lld is not known", (long long) id);
	d->json->len = 0;
	BF_TRY(of_one_record(bf_value_schema_json(schema, d->of_record, d->names, *value, d->json, err),
						 err));
	value->len = (uint32_t) d->json->len;
	BF_TRY_PTR(d->of_batch, value->ptr, bf_arena_memdup(d->of_batch, d->json->data, value->len),
			   err);
	return BF_OK;
}

static BfStatus
decode(BfValueDecoder *d, BfView value, int32_t row, BfError *err)
{
	const BfJsonNode *root = NULL;
	int64_t id = ANY_ID;

	bf_arena_reset(d->of_record);
	if (d->spec->encoding.framing == BF_FRAMING_CONFLUENT)
	{
		BF_DATA(err, value.len >= FRAME_BYTES && value.ptr[0] == 0, -1,
				"the value does not begin with a zero byte and the id of a schema");
		id = bf_load32be(value.ptr + 1);
		value = (BfView){value.ptr + FRAME_BYTES, value.len - FRAME_BYTES};
	}
	if (bf_values_have_schemas(d->spec->encoding.format))
		BF_TRY(as_json(d, id, &value, err));
	for (uint32_t i = 0, n; i < value.len; i += n)
	{
		n = value.ptr[i] < 0x80 ? value.ptr[i] != 0 : bf_utf8_length(value.ptr + i, value.len - i);
		BF_DATA(err, n > 0, -1, "the value has bytes that are no text in UTF-8");
	}
	if (d->spec->encoding.format != BF_VALUES_TEXT)
		BF_TRY(of_one_record(bfi_json_parse(d->of_record, value, d->nodes, &root, err), err));
	for (const Member *m = d->members; m < d->members + d->n_members; m++)
	{
		bf_fill_begin(m->vector, row, true);
		if ((root != NULL ? put_member(d, root, m, row, err)
						  : put_text(d, value, true, m->field, m->vector, row, err)) != BF_OK)
			return bf_error_column(err, m->field->name);
	}
	return BF_OK;
}

/* No reason quotes the value: the role may not have the right to all columns. */
static BfStatus
bad_record(BfValueDecoder *d, int32_t row, const BfError *why, BfError *err)
{
	BfVector *reasons = &d->vectors[d->spec->reason_field];
	const char *text;

	BF_ASSERT(why->code != BF_OK);
	if (why->code != BF_ERR_CORRUPT)
	{
		*err = *why;
		return bf_error_object(err, d->log->name(d->log));
	}
	BF_TRY_PTR(d->of_batch, text,
			   bf_arena_printf(d->of_batch, "%s%s%s", why->column,
							   why->column[0] != '\0' ? ": " : "", why->text),
			   err);
	if (d->spec->bad_records == BF_BAD_ERROR)
	{
		bf_error(err, BF_ERR_VALUE, "bad record at offset %lld: %s",
				 (long long) d->batch.entry[row], text);
		return bf_error_object(err, d->log->name(d->log));
	}
	++*d->n_bad;
	bf_fill_begin(reasons, row, true);
	reasons->data.view[row] = (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
	if (d->spec->bad_records == BF_BAD_SKIP)
	{
		bf_validity_set(d->good, row, false);
		d->batch.selected = d->good;
		d->batch.n_selected--;
	}
	return BF_OK;
}

/* ---- a batch ---- */

static BfStatus
decode_batch(BfValueDecoder *d, const BfBatch *in, BfError *err)
{
	const BfVector *values = &in->cols[d->below[d->spec->value_field]];

	BF_ASSERT(in->selected == NULL && in->entry != NULL);
	BF_ASSERT(values->form == BF_VEC_FLAT && values->storage == BF_STORE_VIEW);
	bf_arena_reset(d->of_batch);
	memset(d->good, 0, sizeof d->good);
	d->batch = *in;
	d->batch.n_selected = in->n_rows;
	d->batch.cols = d->cols;
	d->batch.n_cols = d->wanted.n_fields;
	for (int32_t row = 0; row < in->n_rows; row++)
	{
		BfError why;

		BF_TRY(bf_check_cancel(bf_arena_host(d->arena), err));
		bf_validity_set(d->good, row, true);
		bf_fill_begin(&d->vectors[d->spec->reason_field], row, false);
		if (values->validity == NULL || bf_valid(values->validity, row))
		{
			if (decode(d, values->data.view[row], row, &why) == BF_OK)
				continue;
			BF_TRY(bad_record(d, row, &why, err));
		}
		for (int32_t i = 0; i < d->n_members; i++)
			bf_fill_begin(d->members[i].vector, row, false);
	}
	for (int32_t i = 0; i < d->wanted.n_fields; i++)
	{
		int32_t f = d->wanted.fields[i];

		if (f >= d->spec->reason_field)
			bf_fill_end(&d->vectors[f], in->n_rows);
		d->cols[i] = f < d->spec->reason_field ? in->cols[d->below[f]] : d->vectors[f];
	}
	return BF_OK;
}

static BfStatus
decoder_next(BfReader *reader, const BfBatch **out, BfError *err)
{
	BfValueDecoder *d = (BfValueDecoder *) (void *) reader;

	do
	{
		BF_TRY(d->log->next(d->log, out, err));
		if (*out == NULL)
			return BF_OK;
		BF_TRY(decode_batch(d, *out, err));
	} while (d->batch.n_selected == 0);
	*out = &d->batch;
	return BF_OK;
}

static const char *
decoder_name(const BfReader *reader)
{
	const BfReader *log = ((const BfValueDecoder *) (const void *) reader)->log;

	return log->name(log);
}

/* ---- making one ---- */

static BfStatus
add_writer(BfValueDecoder *d, int64_t id, BfView text, BfError *err)
{
	Writer *w = &d->writers[d->n_writers++];

	w->id = id;
	if (d->spec->encoding.format == BF_VALUES_PROTOBUF)
		BF_TRY(bfi_descriptors(d->arena, text, &text, err));
	return bf_value_schema_new(d->arena, &d->spec->encoding, text, &w->schema, err);
}

static BfStatus
make_writers(BfValueDecoder *d, const char *schemas, BfError *err)
{
	BfView text = {(const uint8_t *) schemas, (uint32_t) strlen(schemas)};
	bool avro = d->spec->encoding.format == BF_VALUES_AVRO;
	const BfJsonNode *root = NULL;

	if (schemas[strspn(schemas, " \t\r\n")] == '{')
		BF_TRY(bfi_json_parse(d->of_record, text, d->nodes, &root, err));
	BF_NEW(d->arena, d->writers, root != NULL ? root->n_nodes : 1, err);
	if (root == NULL || root->n_nodes == 1 || bfi_json_member(root, "type") != NULL)
		return add_writer(d, ANY_ID, text, err);
	BF_DATA(err, d->spec->encoding.framing != BF_FRAMING_NONE, -1, "schemas by id need a framing");
	for (const BfJsonNode *n = root + 1; n < root + root->n_nodes; n += n->n_nodes)
	{
		int64_t id;

		BF_DATA(err,
				bf_ascii_number(n->name.ptr, n->name.len, UINT32_MAX, &id) == n->name.len &&
					id >= 0,
				-1, "the id of a schema is no number");
		text = n->text;
		if (!avro && n->kind == BF_JSON_STRING)
			BF_TRY(bfi_json_string(d->arena, n, &text, err));
		BF_TRY(add_writer(d, id, text, err));
	}
	return BF_OK;
}

static BfStatus
check_message(const BfValueDecoder *d, BfError *err)
{
	for (int32_t i = 0; i < d->n_writers; i++)
		if (bf_value_schema_fits(d->writers[i].schema))
			return BF_OK;
	BF_FAIL(err, BF_ERR_VALUE, "there is no message %s", d->spec->encoding.message);
}

static BfStatus
add_member(BfValueDecoder *d, int32_t field, BfError *err)
{
	Member *m = &d->members[d->n_members++];
	const char *p = d->spec->paths[field];
	char *to;

	BF_ASSERT(*p == '\0' || *p == '/');
	BF_NEW(d->arena, to, strlen(p) + 1, err);
	*m = (Member){&d->spec->schema.fields[field], &d->vectors[field], 0, to + 1};
	for (; *p != '\0'; p++, to++)
		if (*p == '/')
			m->n_steps++;
		else if (*p == '~' && (p[1] == '0' || p[1] == '1'))
			*to = *++p == '0' ? '~' : '/';
		else
			*to = *p;
	return bf_vector_init_field(d->arena, m->vector, m->field, BF_BATCH_ROWS, err);
}

static BfStatus
make_columns(BfValueDecoder *d, BfProjection *below, BfError *err)
{
	const BfValueSpec *spec = d->spec;
	int32_t *fields;
	bool *asked;

	BF_NEW(d->arena, asked, spec->schema.n_fields, err);
	BF_NEW(d->arena, d->vectors, spec->schema.n_fields, err);
	BF_NEW(d->arena, d->members, spec->schema.n_fields, err);
	BF_NEW(d->arena, d->cols, d->wanted.n_fields, err);
	BF_NEW(d->arena, d->below, spec->reason_field, err);
	BF_NEW(d->arena, fields, spec->reason_field, err);
	*below = (BfProjection){.schema = &spec->schema, .fields = fields, .want_entry = true};
	asked[spec->value_field] = true;
	for (int32_t i = 0; i < d->wanted.n_fields; i++)
		asked[d->wanted.fields[i]] = true;
	for (int32_t f = 0; f < spec->schema.n_fields; f++)
		if (f < spec->reason_field && asked[f])
		{
			d->below[f] = below->n_fields;
			fields[below->n_fields++] = f;
		}
		else if (f > spec->reason_field && (asked[f] || spec->bad_records != BF_BAD_ERROR))
			BF_TRY(add_member(d, f, err));
	return bf_vector_init(d->arena, &d->vectors[spec->reason_field], BF_TYPE(STRING), err);
}

static BfStatus
make_names(BfValueDecoder *d, BfError *err)
{
	for (int32_t i = 0; i < d->n_members; i++)
		if (d->members[i].n_steps == 0)
			return BF_OK;
	BF_NEW(d->arena, d->names, 1, err);
	BF_NEW(d->arena, d->names->names, d->n_members, err);
	for (; d->names->n < d->n_members; d->names->n++)
		d->names->names[d->names->n] = d->members[d->names->n].steps;
	return bf_buffer_new(d->arena, RECORD_BYTES_MAX, &d->names->flags, err);
}

BfStatus
bf_value_decoder_new(BfArena *a, const BfValueSpec *spec, const BfProjection *wanted,
					 int64_t *n_bad, BfProjection *below, BfValueDecoder **out, BfError *err)
{
	BfValueDecoder *d;

	BF_ASSERT(spec->value_field < spec->reason_field);
	BF_NEW(a, d, 1, err);
	*d = (BfValueDecoder){.reader = {decoder_next, decoder_name},
						  .spec = spec,
						  .wanted = *wanted,
						  .needed = spec->bad_records == BF_BAD_SKIP,
						  .n_bad = n_bad,
						  .arena = a};
	*out = d;
	*below = *wanted;
	for (int32_t i = 0; i < wanted->n_fields; i++)
		d->needed |= wanted->fields[i] >= spec->reason_field;
	if (!d->needed)
		return BF_OK;
	BF_ASSERT(spec->encoding.format != BF_VALUES_BYTES);
	BF_TRY(bf_arena_child(a, "decoded values", BATCH_BYTES_MAX, &d->of_batch, err));
	BF_TRY(bf_arena_child(a, "one value", RECORD_BYTES_MAX, &d->of_record, err));
	BF_TRY(bf_buffer_new(a, RECORD_BYTES_MAX, &d->json, err));
	BF_TRY(bf_buffer_new(a, RECORD_BYTES_MAX, &d->nodes, err));
	if (bf_values_have_schemas(spec->encoding.format) && spec->registry == NULL &&
		(make_writers(d, spec->schemas, err) != BF_OK || check_message(d, err) != BF_OK))
	{
		err->code = err->code == BF_ERR_CORRUPT ? BF_ERR_VALUE : err->code;
		return bf_error_object(err, "value_schema");
	}
	BF_TRY(make_columns(d, below, err));
	return make_names(d, err);
}

BfReader *
bf_value_decoder_over(BfValueDecoder *d, BfReader *log)
{
	BF_ASSERT(d->log == NULL);
	d->log = log;
	return d->needed ? &d->reader : log;
}
