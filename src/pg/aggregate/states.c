/*
 * pg/aggregate/states.c: the server's aggregates, and their partial states; see internal.h.
 *
 * Serialized states are what parallel workers send to their leader, all of it big-endian:
 *
 *   int64 count, number sum [, number squares]
 *   of numerics then: int32 greatest scale, int64 values of that scale, NaNs, +Infinity, -Infinity
 *   number: what numeric_send gives, with 32 bits for each of its first four fields
 */
#include "pg/aggregate/internal.h"

#include <math.h>

#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/pg_type.h"
#include "funcapi.h"
#include "libpq/pqformat.h"
#include "utils/array.h"
#include "utils/fmgroids.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "exec/compute/numbers.h"
#include "pg/server/version.h"

#define SUM(name, type, state, squares)                             \
	{                                                               \
		name, type##OID, BF_FOLD_SUM, BIFANG_STATE_##state, squares \
	}
#define SPREAD(name)                                                                 \
	SUM(name, INT2, INT_SUMS, true), SUM(name, INT4, INT_SUMS, true),                \
		SUM(name, INT8, NUMERIC_SUMS, true), SUM(name, NUMERIC, NUMERIC_SUMS, true), \
		{name, FLOAT4OID, BF_FOLD_SPREAD, BIFANG_STATE_FLOAT_ARRAY},                 \
	{                                                                                \
		name, FLOAT8OID, BF_FOLD_SPREAD, BIFANG_STATE_FLOAT_ARRAY                    \
	}

static const BifangAggregateFunction functions[] = {
	{"count", InvalidOid, BF_FOLD_COUNT, BIFANG_STATE_COUNT},
	{"min", InvalidOid, BF_FOLD_MIN},
	{"max", InvalidOid, BF_FOLD_MAX},
	{"bool_and", BOOLOID, BF_FOLD_MIN},
	{"every", BOOLOID, BF_FOLD_MIN},
	{"bool_or", BOOLOID, BF_FOLD_MAX},
	{"bit_and", InvalidOid, BF_FOLD_BIT_AND},
	{"bit_or", InvalidOid, BF_FOLD_BIT_OR},
	{"bit_xor", InvalidOid, BF_FOLD_BIT_XOR},
	{"sum", FLOAT4OID, BF_FOLD_SUM_SINGLE},
	SUM("sum", FLOAT8, VALUE, false),
	SUM("sum", INT2, SUM, false),
	SUM("sum", INT4, SUM, false),
	SUM("sum", INT8, INT_SUMS, false),
	SUM("sum", NUMERIC, NUMERIC_SUMS, false),
	SUM("avg", FLOAT4, FLOAT_ARRAY, false),
	SUM("avg", FLOAT8, FLOAT_ARRAY, false),
	SUM("avg", INT2, INT_ARRAY, false),
	SUM("avg", INT4, INT_ARRAY, false),
	SUM("avg", INT8, INT_SUMS, false),
	SUM("avg", NUMERIC, NUMERIC_SUMS, false),
	SPREAD("variance"),
	SPREAD("var_samp"),
	SPREAD("var_pop"),
	SPREAD("stddev"),
	SPREAD("stddev_samp"),
	SPREAD("stddev_pop"),
};

static const BifangAggregateFunction percentile = {"percentile", InvalidOid, BF_FOLD_PERCENTILE};

static const BifangAggregateFunction mode = {"mode", InvalidOid, BF_FOLD_PICK};
const BifangAggregateFunction bifang_one_value = {"value", InvalidOid, BF_FOLD_PICK};
const BifangAggregateFunction bifang_distinct_count = {"count", InvalidOid, BF_FOLD_SUM,
													   BIFANG_STATE_COUNT};

bool
bifang_is_mode(const BifangAggregateFunction *f)
{
	return f == &mode;
}

int
bifang_sort_direction(Oid type, const SortGroupClause *order)
{
	const TypeCacheEntry *t = lookup_type_cache(type, TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);

	return order->sortop == t->lt_opr ? 0 : order->sortop == t->gt_opr ? BF_FOLD_DESCENDING : -1;
}

/* Only of one constant fraction. */
static bool
is_plain_percentile(const Aggref *a)
{
	const Const *fraction;

	if (a->aggfnoid != F_PERCENTILE_CONT_FLOAT8_FLOAT8 &&
		a->aggfnoid != F_PERCENTILE_DISC_FLOAT8_ANYELEMENT)
		return false;
	fraction = linitial(a->aggdirectargs);
	return IsA(fraction, Const) && !fraction->constisnull &&
		   DatumGetFloat8(fraction->constvalue) >= 0 && DatumGetFloat8(fraction->constvalue) <= 1;
}

BfFold
bifang_percentile_fold(const Aggref *a)
{
	const int flags = bifang_sort_direction(a->aggtype, linitial(a->aggorder)) |
					  (a->aggfnoid == F_PERCENTILE_CONT_FLOAT8_FLOAT8 ? BF_FOLD_CONTINUOUS : 0);

	return (BfFold){BF_FOLD_PERCENTILE, .flags = (int16) flags,
					.fraction = DatumGetFloat8(linitial_node(Const, a->aggdirectargs)->constvalue)};
}

const BifangAggregateFunction *
bifang_aggregate_function(const Aggref *a)
{
	const char *name = get_func_name(a->aggfnoid);
	Oid argument = a->aggargtypes == NIL ? InvalidOid : getBaseType(linitial_oid(a->aggargtypes));

	if (a->aggsplit == AGGSPLIT_SIMPLE && (is_plain_percentile(a) || a->aggfnoid == F_MODE) &&
		bifang_sort_direction(a->aggtype, linitial(a->aggorder)) >= 0)
		return a->aggfnoid == F_MODE ? &mode : &percentile;
	if (a->aggfnoid >= FirstGenbkiObjectId || a->aggorder != NIL || a->aggdistinct != NIL)
		return NULL;
	for (const BifangAggregateFunction *f = functions; f < functions + lengthof(functions); f++)
		if (strcmp(f->name, name) == 0 && (!OidIsValid(f->argument) || f->argument == argument))
			return f->state < BIFANG_STATE_INT_SUMS || BIFANG_KNOWS_SERIALIZED_SUMS ? f : NULL;
	return NULL;
}

static void
send_number(StringInfo to, Datum numeric)
{
	bytea *sent = DatumGetByteaP(DirectFunctionCall1(numeric_send, numeric));
	const char *p = VARDATA(sent);

	Assert(VARSIZE(sent) >= VARHDRSZ + 8);
	pq_sendint32(to, bf_load16be(p));
	for (int field = 1; field < 4; field++)
		pq_sendint32(to, (int16) bf_load16be(p + 2 * field));
	pq_sendbytes(to, p + 8, VARSIZE(sent) - VARHDRSZ - 8);
}

static Datum
serialize(const BifangOutput *o, int64 n, Datum sum, Datum squares)
{
	const BifangAggregateFunction *f = o->function;
	int scale = bifang_numeric_scale(sum);
	double special = scale < 0 ? DatumGetFloat8(DirectFunctionCall1(numeric_float8, sum)) : 0;
	StringInfoData to;

	if (o->finished)
		return sum;
	if (scale < 0)
	{
		Assert(f->state == BIFANG_STATE_NUMERIC_SUMS);
		n = scale = 0;
		sum = squares = bifang_numeric_of(0, 0);
	}
	pq_begintypsend(&to);
	pq_sendint64(&to, n);
	send_number(&to, sum);
	if (f->squares)
		send_number(&to, squares);
	if (f->state == BIFANG_STATE_NUMERIC_SUMS)
	{
		pq_sendint32(&to, scale);
		pq_sendint64(&to, n);
		pq_sendint64(&to, isnan(special) != 0);
		pq_sendint64(&to, special > 0);
		pq_sendint64(&to, special < 0);
	}
	return PointerGetDatum(pq_endtypsend(&to));
}

static Datum
array_of(Oid type, Datum *values, int n)
{
	return PointerGetDatum(construct_array(values, n, type, 8, true, TYPALIGN_DOUBLE));
}

/* Of n values. avg does not look at deviations, and its sum begins with 0, so it is never -0. */
static Datum
plain_state(BifangStateKind state, int64 n, BfFolded r)
{
	if (state == BIFANG_STATE_SUM)
		return Int64GetDatum((int64) r.sum);
	if (state == BIFANG_STATE_INT_ARRAY)
		return array_of(INT8OID, (Datum[]){Int64GetDatum(n), Int64GetDatum((int64) r.sum)}, 2);
	Assert(state == BIFANG_STATE_FLOAT_ARRAY);
	return array_of(FLOAT8OID,
					(Datum[]){Float8GetDatum((double) n), Float8GetDatum(0.0 + r.f),
							  Float8GetDatum(isfinite(r.f) ? r.deviations : NAN)},
					3);
}

static Datum
shortened(bf_i128 unscaled, int scale, int digits)
{
	Assert(digits <= scale && unscaled % bf_power_of_ten(scale - digits) == 0);
	if (digits == scale)
		return bifang_numeric_of(unscaled, scale);
	return bifang_numeric_of(unscaled / bf_power_of_ten(scale - digits), digits);
}

static Datum
sum_of_quotients(const BifangOutput *o, const BfStates *g, int32 group)
{
	BfFolded parts[BF_QUOTIENT_PARTS];
	Datum sum;

	for (int i = 0; i < BF_QUOTIENT_PARTS; i++)
		bf_states_result(g, group, o->quotient[i], &parts[i]);
	sum = DirectFunctionCall2(numeric_mul,
							  bifang_numeric_of(parts[BF_QUOTIENT_LOW].sum, BF_QUOTIENT_DIGITS),
							  bifang_numeric_of(1, BF_QUOTIENT_DIGITS));
	sum = DirectFunctionCall2(numeric_add, sum,
							  bifang_numeric_of(parts[BF_QUOTIENT_HIGH].sum, BF_QUOTIENT_DIGITS));
	sum = DirectFunctionCall2(numeric_add, sum, bifang_numeric_of(parts[BF_QUOTIENT_WHOLE].sum, 0));
	return DirectFunctionCall2(numeric_round, sum,
							   Int32GetDatum((int32) parts[BF_QUOTIENT_SCALE].i));
}

/* The state of n equal numerics. */
static NullableDatum
repeated(const BifangOutput *o, NullableDatum x, int64 n)
{
	Datum sum = x.value;

	Assert(n > 0 && o->function->state >= BIFANG_STATE_INT_SUMS);
	if (x.isnull)
		return x;
	if (n > 1)
		sum = DirectFunctionCall2(numeric_mul, x.value, bifang_numeric_of(n, 0));
	return (NullableDatum){serialize(
		o, n, sum, o->function->squares ? DirectFunctionCall2(numeric_mul, sum, x.value) : sum)};
}

NullableDatum
bifang_output_of_group(const BifangOutput *o, const BfStates *g, int32 group)
{
	BfFolded digits = {.i = o->form.scale};
	BfFolded squares = {0};
	BfFolded r;
	int64 n;

	if (o->set >= 0 && o->fold < 0)
		return (NullableDatum){.isnull = true};
	if (o->set >= 0 || o->function == &bifang_one_value)
		return bifang_form_datum(&o->form,
								 bf_lane_cell(bf_states_part(g, o->fold, BF_STATE_RESULT), group));
	n = o->fold < 0 ? 0 : bf_states_result(g, group, o->fold, &r);
	if (o->key >= 0)
	{
		NullableDatum key = bifang_form_datum(&o->form, bf_lane_cell(&g->lanes[o->key], group));

		return o->fold < 0 ? key : repeated(o, key, n);
	}
	if (o->function->state == BIFANG_STATE_COUNT)
		return (NullableDatum){Int64GetDatum(n)};
	if (n == 0 || o->function->state == BIFANG_STATE_VALUE)
		return bifang_form_datum(&o->form, (BfCell){.is_null = n == 0, .v.i = r.i});
	if (o->function->state < BIFANG_STATE_INT_SUMS)
		return (NullableDatum){plain_state(o->function->state, n, r)};
	if (o->quotient != NULL)
		return (NullableDatum){serialize(o, n, sum_of_quotients(o, g, group), 0)};
	if (o->digits >= 0)
		bf_states_result(g, group, o->digits, &digits);
	if (o->squares >= 0)
		bf_states_result(g, group, o->squares, &squares);
	return (NullableDatum){
		serialize(o, n, shortened(r.sum, o->form.scale, (int) digits.i),
				  shortened(squares.sum, 2 * o->form.scale, 2 * (int) digits.i))};
}

static NullableDatum
row_of_set(const BifangOutput *o, const BfStates *g, int32 group)
{
	Datum values[BF_GROUPS_KEYS_MAX];
	bool nulls[BF_GROUPS_KEYS_MAX];

	for (int i = 0; i < o->row->natts; i++)
	{
		const NullableDatum d = bifang_form_datum(
			&o->fields[i], bf_lane_cell(&g->lanes[g->n_keys - o->row->natts + i], group));

		values[i] = d.value;
		nulls[i] = d.isnull;
	}
	return (NullableDatum){HeapTupleGetDatum(heap_form_tuple(o->row, values, nulls))};
}

NullableDatum
bifang_output_of_set(const BifangOutput *o, int32 set, const BfStates *g, int32 group)
{
	if (o->function == NULL)
		return bifang_form_datum(&o->form, bf_lane_cell(&g->lanes[o->key], group));
	if (o->set == set && o->function != &bifang_distinct_count)
		return o->row != NULL
				   ? row_of_set(o, g, group)
				   : bifang_form_datum(&o->form, bf_lane_cell(&g->lanes[g->n_keys - 1], group));
	return bifang_output_of_row(o, (NullableDatum){.isnull = true});
}

NullableDatum
bifang_output_of_row(const BifangOutput *o, NullableDatum value)
{
	const BifangAggregateFunction *f = o->function;
	Datum number = value.value;

	if (f != NULL && f->state == BIFANG_STATE_COUNT)
		return (NullableDatum){Int64GetDatum(!value.isnull && o->set < 0)};
	if (f == NULL || f->state == BIFANG_STATE_VALUE || value.isnull)
		return value;
	if (f->argument != NUMERICOID)
	{
		BfCell cell;

		bifang_form_cell(&o->form, value, &cell);
		if (f->state < BIFANG_STATE_INT_SUMS)
			return (NullableDatum){plain_state(f->state, 1,
											   o->form.kind == BF_LANE_INT
												   ? (BfFolded){.sum = cell.v.i}
												   : (BfFolded){.f = cell.v.f})};
		number = bifang_numeric_of(cell.v.i, 0);
	}
	return repeated(o, (NullableDatum){number}, 1);
}
