/*
 * pg/convert/cast.c: values of plain files and records that are not of their column's type; see
 * out.h.
 *
 * Such a value is read in the type that IMPORT would declare, and then takes the server's
 * assignment cast in the table's time zone. A string goes through the column's input function.
 */
#include "pg/convert/internal.h"

#include <math.h>

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "utils/datum.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"

#include "pg/convert/literal.h"
#include "pg/convert/typemap.h"
#include "vec/server_typmod.h"

/* ---- which values ---- */

static bool
is_integer(Oid typid)
{
	return typid == INT2OID || typid == INT4OID || typid == INT8OID;
}

static bool
is_float(BfKind kind)
{
	return kind >= BF_KIND_FLOAT16 && kind <= BF_KIND_FLOAT64;
}

static bool
is_instant(BfKind kind)
{
	return kind == BF_KIND_TIMESTAMPTZ || kind == BF_KIND_TIMESTAMPTZ_NS;
}

static bool
is_local_timestamp(BfKind kind)
{
	return kind == BF_KIND_TIMESTAMP || kind == BF_KIND_TIMESTAMP_NS;
}

/* The decoder of texts and records has rounded a field whose `doc` is a digit. */
bool
bifang_out_rounds_time(const BfField *f, Oid typid, int32 typmod)
{
	return (typid == TIMEOID || typid == TIMESTAMPOID || typid == TIMESTAMPTZOID) && typmod >= 0 &&
		   typmod < MAX_TIMESTAMP_PRECISION &&
		   (f == NULL || f->doc == NULL || !isdigit((unsigned char) f->doc[0]));
}

static Oid
own_type(const BfField *f, Oid typid, int32 *typmod)
{
	BfField read = *f;
	Oid own;

	*typmod = -1;
	/* As in CSV, 3.0 is an integer. */
	if (f->type.kind == BF_KIND_STRING && is_integer(typid))
		return NUMERICOID;
	/* Its writers store UTC, although the type does not say so. */
	if (f->type.kind == BF_KIND_INT96 && typid == TIMESTAMPTZOID)
		return typid;
	if (!bifang_meaning_applies(f, typid))
		read.meaning.kind = BF_MEANS_ITS_TYPE;
	if (!bifang_type_default(&read, &own, typmod))
		return InvalidOid;
	return read.meaning.kind == BF_MEANS_UTC_TIME ? TIMETZOID : own;
}

bool
bifang_needs_cast(const BfField *f, Oid typid, int32 typmod, const pg_tz *zone)
{
	const BfKind kind = f->type.kind;
	int32 ignored;

	if (kind == BF_KIND_NULL)
		return false;
	if (bifang_meaning_applies(f, typid))
		return typid != own_type(f, typid, &ignored) || typmod >= 0;
	if (bf_type_storage(bf_vector_type(f->type)) == BF_STORE_NESTED)
		return !type_is_array(typid) && !type_is_rowtype(typid) && !bifang_holds_json(typid);
	if (bifang_out_rounds_time(f, typid, typmod) || (kind == BF_KIND_INTERVAL && typmod >= 0) ||
		(kind == BF_KIND_FLOAT64 && typid == FLOAT4OID))
		return true;
	if ((is_instant(kind) && typid == TIMESTAMPOID) ||
		(is_local_timestamp(kind) && typid == TIMESTAMPTZOID))
		return !bifang_zone_is_utc(zone);
	return !(is_float(kind) && typid == NUMERICOID) && !bifang_out_fits(f, typid, NULL, NULL);
}

/* The offset at any time is within a day of this one. */
static int64
zone_offset_us(const pg_tz *zone)
{
	return pg_localtime(&(pg_time_t){0}, zone)->tm_gmtoff * USECS_PER_SEC;
}

bool
bifang_out_keeps_values(const BfField *f, Oid typid, int32 typmod, const pg_tz *zone,
						int64 *slack_us)
{
	const BfKind kind = f->type.kind;

	*slack_us = 0;
	typid = getBaseTypeAndTypmod(typid, &typmod);
	if (f->meaning.kind == BF_MEANS_ROW_INDEX || bifang_meaning_applies(f, typid))
		return false;
	if (typid == NUMERICOID &&
		(is_float(kind) || (kind == BF_KIND_DECIMAL && typmod >= BF_TYPMOD_MIN &&
							bf_typmod_scale(typmod) < f->type.scale)))
		return false;
	if (typid == NUMERICOID && typmod >= BF_TYPMOD_MIN && bf_typmod_scale(typmod) < 0 &&
		kind != BF_KIND_DECIMAL)
		return false;
	if (!bifang_needs_cast(f, typid, typmod, zone) || !bifang_has_cast(f, typid))
		return true;
	if (is_instant(kind) ? typid == TIMESTAMPTZOID
		: is_local_timestamp(kind)
			? typid == TIMESTAMPOID
			: typid == TIMEOID && (kind == BF_KIND_TIME || kind == BF_KIND_TIME_NS))
		*slack_us = USECS_PER_SEC;
	else if ((kind == BF_KIND_DATE || is_instant(kind) || is_local_timestamp(kind)) &&
			 (typid == DATEOID || typid == TIMESTAMPOID || typid == TIMESTAMPTZOID))
		*slack_us = 3 * USECS_PER_DAY + Max(zone_offset_us(zone), -zone_offset_us(zone));
	return *slack_us > 0;
}

/* ---- the cast ---- */

/* Only a superuser can create a base type. The casts to any other type are its owner's code, which
 * must not run for another role. */
static Node *
cast_of(const BfField *f, Oid typid, int32 typmod)
{
	CaseTestExpr *value = makeNode(CaseTestExpr);
	Node *cast = (Node *) value;

	value->typeId = own_type(f, typid, &value->typeMod);
	/* That cast would drop the whole days of a duration, and its sign. */
	if (value->typeId == INTERVALOID && typid == TIMEOID)
		return NULL;
	if (!OidIsValid(value->typeId) ||
		(value->typeId != TEXTOID && (get_typtype(typid) != TYPTYPE_BASE || type_is_array(typid))))
		return NULL;
	if (value->typeId == TEXTOID)
		cast = (Node *) BIFANG_NEW(CoerceViaIO, {T_CoerceViaIO}, (Expr *) value, typid, InvalidOid,
								   COERCE_IMPLICIT_CAST, -1);
	return coerce_to_target_type(NULL, cast, value->typeId == TEXTOID ? typid : value->typeId,
								 typid, typmod, COERCION_ASSIGNMENT, COERCE_IMPLICIT_CAST, -1);
}

bool
bifang_has_cast(const BfField *f, Oid typid)
{
	return cast_of(f, typid, -1) != NULL;
}

/* The cast would round a fraction away, which COPY refuses in a text. */
static void
check_whole(BifangOut *o, Datum value)
{
	const Oid own = o->parts.outs[0]->to.typid;
	bool is_whole = true;
	Oid output;
	bool ignored;

	if (own == FLOAT4OID || own == FLOAT8OID)
	{
		const double d = own == FLOAT4OID ? DatumGetFloat4(value) : DatumGetFloat8(value);

		is_whole = isfinite(d) && d == rint(d);
	}
	else if (own == NUMERICOID)
		is_whole = DatumGetBool(DirectFunctionCall2(
			numeric_eq, value, DirectFunctionCall2(numeric_trunc, value, Int32GetDatum(0))));
	if (is_whole)
		return;
	getTypeOutputInfo(own, &output, &ignored);
	bifang_out_of_range(o, OidOutputFunctionCall(output, value));
}

static Datum
evaluate(BifangOut *o, Datum value)
{
	ErrorContextCallback callback = {error_context_stack, bifang_out_context, o};
	Datum result;

	o->cast.econtext->caseValue_datum = value;
	error_context_stack = &callback;
	result = ExecEvalExpr(o->cast.state, o->cast.econtext, &o->refused);
	error_context_stack = callback.previous;
	/* The result of a dictionary's entry outlives the value. */
	return result == value && !o->refused ? datumCopy(result, o->cast.by_value, o->cast.length)
										  : result;
}

/* The server's own casts to numbers and times hold no resources when they fail. */
static Datum
evaluate_or_refuse(BifangOut *o, Datum value)
{
	MemoryContext cxt = CurrentMemoryContext;
	volatile Datum result = 0;

	PG_TRY();
	{
		result = evaluate(o, value);
	}
	PG_CATCH();
	{
		if (geterrcode() != ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE &&
			geterrcode() != ERRCODE_DATETIME_FIELD_OVERFLOW)
			PG_RE_THROW();
		MemoryContextSwitchTo(cxt);
		FlushErrorState();
		o->refused = true;
	}
	PG_END_TRY();
	return result;
}

static void
cast_flat(BifangOut *o, const BfVector *vec, int32 first, int32 n, Datum *values, bool *isnull)
{
	BifangOut *own = o->parts.outs[0];
	MemoryContext old;

	own->flat(own, vec, first, n, values, isnull);
	o->nulled |= own->nulled;
	own->nulled = false;
	old = MemoryContextSwitchTo(o->bump->cxt);
	for (int32 i = 0; i < n; i++)
	{
		if (isnull[i])
			continue;
		bifang_out_note_row(o, vec, first + i);
		if (is_integer(o->to.typid))
			check_whole(o, values[i]);
		if (!o->refused)
			values[i] =
				o->cast.may_refuse ? evaluate_or_refuse(o, values[i]) : evaluate(o, values[i]);
		bifang_out_nulled(o, &isnull[i]);
	}
	MemoryContextSwitchTo(old);
}

BifangFlatFn
bifang_choose_cast(BifangOut *o, const BifangOutWhat *what)
{
	const char category = TypeCategory(o->to.typid);
	BifangOutWhat own = *what;

	own.typid = own_type(o->field, o->to.typid, &own.typmod);
	own.typmod = -1;
	o->parts.outs = palloc(sizeof *o->parts.outs);
	o->parts.outs[0] = bifang_out_new(o->cxt, &own);
	o->parts.n = 1;
	o->cast.state = ExecInitExpr(
		expression_planner((Expr *) cast_of(o->field, o->to.typid, o->to.typmod)), NULL);
	o->cast.econtext = CreateStandaloneExprContext();
	o->cast.econtext->caseValue_isNull = false;
	o->cast.may_refuse = o->out_of_range == BF_RANGE_NULL && o->to.typid < FirstGenbkiObjectId &&
						 (category == TYPCATEGORY_NUMERIC || category == TYPCATEGORY_DATETIME);
	get_typlenbyval(o->to.typid, &o->cast.length, &o->cast.by_value);
	o->input.needs = BIFANG_LITERAL_STYLES |
					 ((bifang_literal_needs(own.typid) | bifang_literal_needs(o->to.typid)) &
					  BIFANG_LITERAL_ZONE);
	return cast_flat;
}
