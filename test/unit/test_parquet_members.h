/*
 * Generated documents, files of them, and the expected results of reading their members. The unit
 * tests and the fuzz target share this. A file has the columns `id`, which is the row's number, and
 * `doc`.
 */
#ifndef TEST_UNIT_TEST_PARQUET_MEMBERS_H
#define TEST_UNIT_TEST_PARQUET_MEMBERS_H

#include <stdio.h>

#include "base/text.h"
#include "read/readers/parquet_reader.h"
#include "json/walk.h"
#include "parquet/members.h"
#include "parquet/write/writer.h"

#define DOCS_NODES_MAX 8
#define DOCS_TEXT(s) ((BfView){(const uint8_t *) (s), (uint32_t) strlen(s)})

typedef struct Docs
{
	uint64_t (*random)(void *arg);
	void *arg;
	int32_t n;
	BfView *texts; /* the documents; ptr is NULL for SQL NULL */
} Docs;

typedef struct DocsQuery
{
	BfMemberNode nodes[DOCS_NODES_MAX];
	BfMemberTree tree; /* the members to read; without nodes, the whole texts */
	BfView names[2];
	BfMemberColumn columns[2]; /* the filtered columns: a part, and the declined documents */
	BfValue value;
	BfPred leaves[2];
	BfPred *children[2];
	BfPred pred;
	BfRowFilter filter;
	BfParquetCounters counters;
	int64_t n_rows;	   /* number of rows returned */
	const char *wrong; /* describes a wrong result; NULL if there was none */
} DocsQuery;

static inline int
docs_below(Docs *d, int n)
{
	return (int) (d->random(d->arg) % (uint64_t) n);
}

static inline BfStatus
docs_any_value(Docs *d, BfBuffer *b, BfError *err)
{
	static const char *const values[] = {"null",
										 "true",
										 "-0",
										 "1.0",
										 "1.50",
										 "1e3",
										 "\"\"",
										 "\"a\\nb\"",
										 "\"\\u00e9\"",
										 "[]",
										 "[1, {}]",
										 "{}",
										 "{\"x\": 1}",
										 "-7",
										 "-0.25",
										 "\"\xc3\xa9\"",
										 "99999999999999999999",
										 "-9223372036854775807"};

	return bf_text_put(b, values[docs_below(d, sizeof values / sizeof *values)], err);
}

static inline BfStatus
docs_object(Docs *d, int32_t row, BfBuffer *b, BfError *err)
{
	const int type = docs_below(d, 12);

	BF_TRY(bf_buffer_printf(b, err, "{\"n\": %d, \"type\": \"t%d\"", row, type));
	if (type == 0)
		BF_TRY(bf_buffer_printf(b, err, ", \"few\": %d, \"same\": \"x\", \"one\": 1", row / 3));
	if (type > 2)
		BF_TRY(bf_buffer_printf(b, err, ", \"many\": \"v%06d\"", row));
	if (row > d->n / 2 && type > 8)
		BF_TRY(bf_buffer_printf(b, err, ", \"l\\u0061te\": %d.5", docs_below(d, 4)));
	if (type % 2 == 0)
		BF_TRY(bf_buffer_printf(b, err, ", \"o\": {\"x\": %d, \"o\": {\"k%d\": 0}}", type,
								docs_below(d, 5000)));
	BF_TRY(bf_text_put(b, ", \"any\": ", err));
	BF_TRY(docs_any_value(d, b, err));
	return bf_text_put(b, "}", err);
}

/* Generates n documents. One in `odd` documents is NULL, no object, or one that the picker
 * declines. */
static inline BfStatus
docs_make(BfArena *a, Docs *d, int32_t n, int odd, BfError *err)
{
	static const char *const declined[] = {"", "{\"n\": 1, \"n\": 2}", "{\"type\": \"\xff\"}", "{"};
	BfBuffer *b;

	d->n = n;
	BF_NEW(a, d->texts, n, err);
	BF_TRY(bf_buffer_new(a, 4096, &b, err));
	for (int32_t row = 0; row < n; row++)
	{
		const int what = odd > 0 ? docs_below(d, 3 * odd) : 3;

		b->len = 0;
		if (what == 0)
			continue;
		BF_TRY(what == 1   ? docs_any_value(d, b, err)
			   : what == 2 ? bf_text_put(b, declined[docs_below(d, 4)], err)
						   : docs_object(d, row, b, err));
		d->texts[row].len = (uint32_t) b->len;
		BF_TRY_PTR(a, d->texts[row].ptr, bf_arena_memdup(a, b->data, b->len), err);
	}
	return BF_OK;
}

static inline BfSchema
docs_schema(BfField fields[2])
{
	fields[0] = (BfField){.id = 1, .name = "id", .type = BF_TYPE(INT64)};
	fields[1] = (BfField){.id = 2, .name = "doc", .type = BF_TYPE(STRING)};
	return (BfSchema){.n_fields = 2, .fields = fields};
}

static inline BfParquetWriteOptions
docs_options(void)
{
	static const int32_t documents = 1;
	BfParquetWriteOptions o = bf_parquet_write_defaults;

	o.documents.columns = &documents;
	o.documents.n = 1;
	return o;
}

static inline BfStatus
docs_write(BfArena *a, const Docs *d, const BfParquetWriteOptions *o, int32_t batch_rows,
		   BfBuffer *out, BfError *err)
{
	BfField fields[2];
	const BfSchema schema = docs_schema(fields);
	BfParquetWritten written;
	BfParquetWriter *w;
	BfBatch *b;

	BF_TRY(bf_batch_new(a, fields, 2, &b, err));
	BF_TRY(bf_parquet_writer_new(a, bf_output_buffer(out), &schema, o, &w, err));
	for (int32_t first = 0; first < d->n; first += batch_rows)
	{
		b->n_rows = d->n - first < batch_rows ? d->n - first : batch_rows;
		b->cols[0].n = b->cols[1].n = b->n_rows;
		for (int32_t i = 0; i < b->n_rows; i++)
		{
			b->cols[0].data.i64[i] = first + i;
			b->cols[1].data.view[i] = d->texts[first + i];
			bf_validity_set(b->cols[1].validity, i, d->texts[first + i].ptr != NULL);
		}
		BF_TRY(bf_parquet_writer_write(w, b, err));
	}
	return bf_parquet_writer_close(w, &written, err);
}

/* ---- queries ---- */

/* Adds a member, and one inside it unless `inner` is NULL. */
static inline void
docs_want(DocsQuery *q, const char *name, const char *inner, bool whole)
{
	const int32_t at = q->tree.n > 0 ? q->tree.n : 1;

	q->nodes[at] =
		(BfMemberNode){DOCS_TEXT(name), 0, inner != NULL ? 2 : 1, whole && inner == NULL};
	if (inner != NULL)
		q->nodes[at + 1] = (BfMemberNode){DOCS_TEXT(inner), at, 1, whole};
	q->tree = (BfMemberTree){at + q->nodes[at].n_nodes, q->nodes};
	q->nodes[0] = (BfMemberNode){.parent = -1, .n_nodes = q->tree.n};
}

/* Sets the query's filter: a member's part is compared with the value, and declined documents
 * always pass. */
static inline void
docs_where(DocsQuery *q, const char *name, BfMemberPart part, BfPredKind kind, BfValue value)
{
	q->names[0] = DOCS_TEXT(name);
	q->columns[0] = (BfMemberColumn){1, 1, q->names, part, false};
	q->columns[1] = (BfMemberColumn){.field = 1, .part = BF_MEMBER_STRING};
	q->value = value;
	q->leaves[0] = (BfPred){.kind = kind, .n_values = kind < BF_PRED_IS_NULL, .values = &q->value};
	q->leaves[1] = (BfPred){.kind = BF_PRED_NOT_NULL, .field = 1};
	q->children[0] = &q->leaves[0];
	q->children[1] = &q->leaves[1];
	q->pred = (BfPred){.kind = BF_PRED_OR, .field = -1, .n_children = 2, .children = q->children};
	q->filter.member_pred = &q->pred;
	q->filter.member_columns = q->columns;
	q->filter.n_member_columns = 2;
}

static inline void
docs_any_query(Docs *d, DocsQuery *q)
{
	static const char *const names[] = {"n",	"type", "few", "same", "one",
										"many", "late", "any", "o",	   "absent"};
	static const BfPredKind kinds[] = {BF_PRED_EQ, BF_PRED_LT, BF_PRED_GT, BF_PRED_IS_NULL,
									   BF_PRED_NOT_NULL};
	static const char *const texts[] = {"t3", "x", "v000700", "null", "{}"};
	const BfMemberPart part = (BfMemberPart) docs_below(d, BF_MEMBER_PARTS);
	BfValue value = {.type = bf_member_part_type(part), .v.i64 = docs_below(d, d->n)};
	const char *text = texts[docs_below(d, 5)];

	*q = (DocsQuery){.filter.prune =
						 docs_below(d, 2) ? BF_PRUNE_ALL : (uint32_t) docs_below(d, 256)};
	for (int i = docs_below(d, 10), n = docs_below(d, 4); n > 0; n--, i = (i + 3) % 10)
		docs_want(q, names[i], i >= 7 && docs_below(d, 2) ? (docs_below(d, 2) ? "x" : "o") : NULL,
				  docs_below(d, 4) == 0);
	if (part >= BF_MEMBER_STRING)
		value.v.view = DOCS_TEXT(text);
	if (docs_below(d, 4) > 0)
		docs_where(q, names[docs_below(d, 10)], part, kinds[docs_below(d, 5)], value);
}

/* ---- expected results ---- */

/* Sets *out to a part of a node in a document, and returns false if the document is declined.
 * Without `room` each value is in the part JSON, as that of a member from the text is. */
static inline bool
docs_part(BfMemberPicker *picker, BfView text, int32_t node, BfMemberPart part, uint8_t *room,
		  BfValue *out)
{
	const BfMemberHit *hits = NULL;
	const int32_t n = bf_utf8_is_valid(text) ? bf_member_pick(picker, text, &hits) : 0;

	*out = (BfValue){.is_null = true, .type = bf_member_part_type(part)};
	for (int32_t i = 0; i < n; i++)
	{
		int64_t number = 0;
		BfMemberPart is = bf_member_part_of(hits[i].text, &number);

		if (room == NULL || (node == 0 && is == BF_MEMBER_STRING))
			is = BF_MEMBER_JSON;
		if (hits[i].node != node || is != part)
			continue;
		out->is_null = false;
		out->v.i64 = number;
		if (part >= BF_MEMBER_STRING)
			out->v.view =
				part == BF_MEMBER_JSON ? hits[i].text : bf_json_string(hits[i].text, room);
	}
	return n > 0;
}

static inline bool
docs_matches(const DocsQuery *q, BfMemberPicker *picker, BfView text)
{
	const BfPredKind kind = q->leaves[0].kind;
	uint8_t room[64];
	BfValue v;

	if (q->filter.member_pred == NULL)
		return true;
	if (!docs_part(picker, text, 1, q->columns[0].part, room, &v) && text.ptr != NULL)
		return true;
	if (v.is_null || kind >= BF_PRED_IS_NULL)
		return kind == (v.is_null ? BF_PRED_IS_NULL : BF_PRED_NOT_NULL);
	return kind == BF_PRED_EQ	? bf_value_compare(&v, &q->value) == 0
		   : kind == BF_PRED_LT ? bf_value_compare(&v, &q->value) < 0
								: bf_value_compare(&v, &q->value) > 0;
}

static inline bool
docs_is_same(BfMemberPicker *picker, BfView text, const BfVector *v, int32_t row)
{
	uint8_t room[64];
	BfValue got, expected;

	if (bf_vector_get(v, row, &got) != (text.ptr != NULL))
		return false;
	if (v->storage == BF_STORE_VIEW)
		return text.ptr == NULL || bf_view_equal(got.v.view, text);
	if (bf_vector_get(&v->children[BF_MEMBER_STRING], row, &got))
		return text.ptr != NULL && bf_view_equal(got.v.view, text);
	for (int32_t i = 0; i < v->n_children; i++)
	{
		const int32_t node = i / BF_MEMBER_PARTS;
		const bool in_json =
			bf_vector_get(&v->children[BF_MEMBER_PARTS * node + BF_MEMBER_JSON], row, &got);

		if (!docs_part(picker, text, node, (BfMemberPart) (i % BF_MEMBER_PARTS),
					   in_json ? NULL : room, &expected) &&
			text.ptr != NULL)
			return false;
		if (bf_vector_get(&v->children[i], row, &got) == expected.is_null ||
			(!expected.is_null && bf_value_compare(&got, &expected) != 0))
			return false;
	}
	return true;
}

/* Runs a query, and sets q->wrong if a row is wrong or one that matches is missing. */
static inline BfStatus
docs_read(BfArena *a, const Docs *d, BfParquetFile *f, DocsQuery *q, BfError *err)
{
	static const int32_t both[] = {0, 1};
	BfMemberNode nodes[] = {{.parent = -1, .n_nodes = 2}, {.name = q->names[0], .n_nodes = 1}};
	const BfMemberTree tested = {2, nodes};
	BfField fields[2];
	const BfSchema schema = docs_schema(fields);
	const BfProjection projection = {.schema = &schema, .fields = both, .n_fields = 2};
	BfMemberPicker *of_tree, *of_pred;
	const BfBatch *b;
	BfReader *r;
	int64_t next = 0;

	fields[1].members = q->tree.n > 0 ? &q->tree : NULL;
	BF_TRY(bf_member_picker_new(a, q->tree.n > 0 ? &q->tree : &tested, &of_tree, err));
	BF_TRY(bf_member_picker_new(a, &tested, &of_pred, err));
	BF_TRY(bf_exec_parquet_reader_filtered(a, f, &projection, NULL, 0, -1, &q->filter, &q->counters,
										   &r, err));
	for (;;)
	{
		BF_TRY(r->next(r, &b, err));
		for (int32_t row = b != NULL ? bf_batch_next(b, 0) : -1; row >= 0;
			 row = bf_batch_next(b, row + 1), next++, q->n_rows++)
		{
			for (; next < b->first_row + row && next < d->n; next++)
				if (docs_matches(q, of_pred, d->texts[next]))
					q->wrong = "a row that matches is missing";
			if (next >= d->n || !docs_is_same(of_tree, d->texts[next], &b->cols[1], row))
				q->wrong = "a row has other members than its document";
		}
		if (b == NULL)
			break;
	}
	for (; next < d->n; next++)
		if (docs_matches(q, of_pred, d->texts[next]))
			q->wrong = "a row that matches is missing at the end";
	return BF_OK;
}

static inline BfStatus
docs_open(BfArena *a, const BfBuffer *bytes, BfParquetFile **out, BfError *err)
{
	BfSource *source;

	BF_TRY(bf_source_memory(a, bytes->data, bytes->len, "documents", &source, err));
	return bf_parquet_open(a, source, NULL, out, err);
}

/* Returns the offset of the member directory's trailer, in a file that has one. */
static inline size_t
docs_trailer(const BfBuffer *bytes)
{
	return bytes->len - 8 - bf_load32le(bytes->data + bytes->len - 8) - 24;
}

#endif
