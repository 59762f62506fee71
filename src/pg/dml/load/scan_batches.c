/*
 * pg/dml/load/scan_batches.c: see scan_batches.h.
 */
#include "pg/dml/load/scan_batches.h"

#include "catalog/pg_type.h"
#include "datatype/timestamp.h"
#include "mb/pg_wchar.h"
#include "utils/rel.h"

#include "pg/query/executor/node.h"
#include "pg/server/settings.h"

/* The years 1 to 9999, in days since 1970. */
#define FIRST_DAY (-719162)
#define LAST_DAY 2932896
#define DECIMAL_DIGITS_MAX 38

/* Where a column of the lake table comes from, and which of its values pass. */
typedef struct Column
{
	const BfField *field;
	const BifangColumn *from; /* NULL: the column is always NULL */
	bool not_null;
	bool is_text;
	uint32 length_max; /* the longest text that passes, in bytes */
	bool has_range;
	bf_i128 low;
	bf_i128 high;
} Column;

struct BifangScanBatches
{
	ForeignScanState *node;
	BifangScan *scan;
	Column *columns;
	BfBatch batch;
	bool stopped;
};

/* ---- the statement ---- */

static bool
set_range(Column *c, bool suits, bf_i128 low, bf_i128 high)
{
	c->has_range = true;
	c->low = low;
	c->high = high;
	return suits;
}

static bool
plan_decimal(Column *c, int32 typmod)
{
	const BfType type = c->field->type;
	bf_i128 limit = 1;

	if (type.kind != BF_KIND_DECIMAL || type.precision > DECIMAL_DIGITS_MAX || type.scale < 0)
		return false;
	for (int i = 0; i < type.precision; i++)
		limit *= 10;
	return set_range(c, typmod < 0 || typmod == (type.precision << 16 | type.scale) + VARHDRSZ,
					 1 - limit, limit - 1);
}

/* Sets which values of the type pass as they are. Returns false if none do. */
static bool
plan_type(Column *c, Oid typid, int32 typmod)
{
	const BfKind kind = c->field->type.kind;

	switch (typid)
	{
		case BOOLOID: return kind == BF_KIND_BOOL;
		case INT2OID: return set_range(c, kind == BF_KIND_INT32, PG_INT16_MIN, PG_INT16_MAX);
		case INT4OID: return kind == BF_KIND_INT32;
		case INT8OID: return kind == BF_KIND_INT64;
		case FLOAT4OID: return kind == BF_KIND_FLOAT32;
		case FLOAT8OID: return kind == BF_KIND_FLOAT64;
		case UUIDOID: return kind == BF_KIND_UUID;
		case BYTEAOID: return kind == BF_KIND_BINARY;
		case NUMERICOID: return plan_decimal(c, typmod);
		case DATEOID: return set_range(c, kind == BF_KIND_DATE, FIRST_DAY, LAST_DAY);
		case TIMESTAMPOID:
		case TIMESTAMPTZOID:
			return set_range(
				c,
				kind == (typid == TIMESTAMPOID ? BF_KIND_TIMESTAMP : BF_KIND_TIMESTAMPTZ) &&
					(typmod < 0 || typmod == MAX_TIMESTAMP_PRECISION),
				FIRST_DAY * USECS_PER_DAY, LAST_DAY * USECS_PER_DAY);
		case TEXTOID:
		case VARCHAROID:
			c->is_text = true;
			c->length_max = typmod >= VARHDRSZ ? (uint32) (typmod - VARHDRSZ) : PG_INT32_MAX;
			return kind == BF_KIND_STRING && GetDatabaseEncoding() == PG_UTF8;
		default: return false;
	}
}

static const Expr *
value_of(const BifangScanBatches *p, AttrNumber attnum)
{
	return list_nth_node(TargetEntry, p->node->ss.ps.plan->targetlist, attnum - 1)->expr;
}

static bool
is_null(const Expr *e)
{
	return IsA(e, Const) && ((const Const *) e)->constisnull;
}

static bool
plan_column(const BifangScanBatches *p, const BifangColumnIn *to, TupleDesc desc, Column *c)
{
	const Expr *e = to->attnum != 0 ? value_of(p, to->attnum) : NULL;

	*c = (Column){.field = to->field, .not_null = to->field->required};
	if (e == NULL)
		return !c->not_null && to->field->write_default == NULL;
	c->not_null |= TupleDescAttr(desc, to->attnum - 1)->attnotnull;
	if (is_null(e))
		return !c->not_null;
	c->from = IsA(e, Var) ? bifang_scan_column(p->scan, ((const Var *) e)->varattno) : NULL;
	return c->from != NULL && c->from->kind != BIFANG_FROM_META &&
		   plan_type(c, c->from->typid, c->from->typmod);
}

static bool
needs_rows(const ResultRelInfo *rri)
{
	const TupleConstr *constr = RelationGetDescr(rri->ri_RelationDesc)->constr;

	return rri->ri_TrigDesc != NULL || rri->ri_projectReturning != NULL ||
		   rri->ri_WithCheckOptions != NIL || rri->ri_RelationDesc->rd_rel->relispartition ||
		   (constr != NULL && (constr->num_check > 0 || constr->has_generated_stored));
}

BifangScanBatches *
bifang_scan_batches_new(const BifangLoadSpec *spec)
{
	const BifangBinding *to = spec->to;
	TupleDesc desc = RelationGetDescr(spec->rri->ri_RelationDesc);
	BifangScanBatches *p = palloc0(sizeof *p);
	bool passes = true;

	if (!bifang_enable_batch_load || spec->node == NULL || needs_rows(spec->rri))
		return NULL;
	p->node = (ForeignScanState *) outerPlanState(spec->node);
	p->scan = bifang_scan_of(outerPlanState(spec->node));
	if (p->scan == NULL || list_length(p->node->ss.ps.plan->targetlist) != desc->natts)
		return NULL;
	/* Not plain palloc: the members are aligned to 16 bytes. */
	p->columns = (Column *) TYPEALIGN(16, palloc(sizeof *p->columns * (Size) to->n_cols + 16));
	for (int i = 0; i < to->n_cols; i++)
		passes &= plan_column(p, &to->cols[i], desc, &p->columns[i]);
	for (int i = 0; i < to->n_meta; i++)
		passes &= is_null(value_of(p, to->meta[i]));
	p->batch.n_cols = to->n_cols;
	p->batch.cols = palloc(sizeof *p->batch.cols * (Size) to->n_cols);
	return passes ? p : NULL;
}

/* ---- values ---- */

static bool
is_plain_text(BfView text, uint32 length_max)
{
	const uint64 ones = UINT64CONST(0x0101010101010101);
	uint64 odd = 0; /* has a high bit for a byte that is 0 or no ASCII */
	uint32 at = 0;

	if (text.len >= 8)
	{
		for (; at + 8 < text.len; at += 8)
			odd |= bf_load64le(text.ptr + at) | (bf_load64le(text.ptr + at) - ones);
		at = text.len - 8;
		odd |= bf_load64le(text.ptr + at) | (bf_load64le(text.ptr + at) - ones);
	}
	else
		for (; at < text.len; at++)
			odd |= text.ptr[at] | (uint8) (text.ptr[at] - 1);
	return text.len <= length_max &&
		   ((odd & ones << 7) == 0 || pg_encoding_verifymbstr(PG_UTF8, (const char *) text.ptr,
															  (int) text.len) == (int) text.len);
}

static bool
texts_pass(const Column *c, const BfVector *v, int32 n, const uint64 *rows)
{
	bool all = true;

	for (int32 i = 0; i < n; i++)
		if (bf_valid(rows, i) && bf_valid(v->validity, i))
			all &= is_plain_text(v->form == BF_VEC_DICT ? v->dict->data.view[v->codes[i]]
														: v->data.view[i],
								 c->length_max);
	return all;
}

static bool
numbers_pass(const Column *c, const BfVector *v, int32 n, const uint64 *rows)
{
	const BfVector *values = v->form == BF_VEC_DICT ? v->dict : v;
	bool all = true;

	if (v->storage != BF_STORE_I32 && v->storage != BF_STORE_I64 && v->storage != BF_STORE_I128)
		return false;
	for (int32 i = 0; i < n; i++)
	{
		uint32 at;
		bf_i128 x;

		if (!bf_valid(rows, i) || !bf_valid(v->validity, i))
			continue;
		at = v->form == BF_VEC_DICT ? v->codes[i] : (uint32) i;
		x = v->storage == BF_STORE_I32	 ? values->data.i32[at]
			: v->storage == BF_STORE_I64 ? values->data.i64[at]
										 : values->data.i128[at];
		all &= x >= c->low && x <= c->high;
	}
	return all;
}

static bool
has_null(const BfVector *v, int32 n, const uint64 *rows)
{
	bool any = false;

	for (int32 i = 0; v->validity != NULL && i < n; i++)
		any |= bf_valid(rows, i) && !bf_valid(v->validity, i);
	return any;
}

static bool
vector_passes(const Column *c, const BfVector *v, const BfBatch *b)
{
	int32 n = v->form == BF_VEC_CONST ? 1 : b->n_rows;
	const uint64 *rows = v->form == BF_VEC_CONST ? NULL : b->selected;

	if (!bf_type_equal(v->type, c->field->type) || (c->not_null && has_null(v, n, rows)))
		return false;
	if (v->form == BF_VEC_DICT && v->dict->n < n)
	{
		v = v->dict;
		n = v->n;
		rows = NULL;
	}
	return c->is_text ? texts_pass(c, v, n, rows) : !c->has_range || numbers_pass(c, v, n, rows);
}

static bool
take(BifangScanBatches *p, const BfBatch *b)
{
	for (int32 i = 0; i < p->batch.n_cols; i++)
	{
		const Column *c = &p->columns[i];

		if (c->from == NULL)
			bf_vector_set_null(&p->batch.cols[i], c->field->type, b->n_rows);
		else if (c->from->vector >= 0 && vector_passes(c, &b->cols[c->from->vector], b))
			p->batch.cols[i] = b->cols[c->from->vector];
		else
			return false;
	}
	p->batch.n_rows = b->n_rows;
	p->batch.selected = b->selected;
	p->batch.n_selected = b->n_selected;
	return true;
}

/* ---- batches ---- */

bool
bifang_scan_batches_is_ready(const BifangScanBatches *p)
{
	return bifang_scan_batch_is_done(p->scan);
}

void
bifang_scan_batches_stop(BifangScanBatches *p)
{
	p->stopped = true;
}

const BfBatch *
bifang_scan_batches_next(BifangScanBatches *p)
{
	bool is_filtered;
	const BfBatch *b = bifang_node_next_batch(p->node, &is_filtered);

	if (b == NULL || p->stopped || !is_filtered || !take(p, b))
		return NULL;
	bifang_node_take_batch(p->node);
	return &p->batch;
}
