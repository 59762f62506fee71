/*
 * pg/dml/apply/key_values.c: see key_values.h.
 *
 * Text is compared by its bytes, as the lake compares it, whatever the column's collation is. A
 * column with the option lake_type 'literal' is compared by its stored text.
 */
#include "pg/dml/apply/key_values.h"

#include "catalog/pg_collation.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "common/hashfn.h"
#include "lib/stringinfo.h"
#include "nodes/makefuncs.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/datum.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/convert/literal.h"
#include "pg/dml/keys/keys.h"
#include "pg/expr/push/pushdown.h"
#include "pg/scan/read/scan.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

static Form_pg_attribute
attribute_of(const BifangKeyColumns *k, int i)
{
	return TupleDescAttr(RelationGetDescr(k->rel), k->attnums[i] - 1);
}

BifangKeyColumns
bifang_row_key_columns(Relation rel)
{
	List *attnums = bifang_key_attnums(rel);
	BifangKeyColumns k = {.rel = rel, .n = list_length(attnums)};

	k.attnums = palloc((Size) k.n * sizeof *k.attnums);
	k.types = (TypeCacheEntry **) palloc((Size) k.n * sizeof(TypeCacheEntry *));
	k.needs = palloc0((Size) k.n * sizeof *k.needs);
	k.outputs = palloc((Size) k.n * sizeof *k.outputs);
	for (int i = 0; i < k.n; i++)
	{
		k.attnums[i] = (AttrNumber) list_nth_int(attnums, i);
		k.types[i] = lookup_type_cache(getBaseType(attribute_of(&k, i)->atttypid),
									   TYPECACHE_EQ_OPR | TYPECACHE_EQ_OPR_FINFO |
										   TYPECACHE_HASH_PROC_FINFO);
		fmgr_info(bifang_output_function(k.types[i]->type_id), &k.outputs[i]);
		if (bifang_column_is_literal(RelationGetRelid(rel), k.attnums[i]))
			k.needs[i] = bifang_literal_needs(k.types[i]->type_id);
		else if (!OidIsValid(k.types[i]->hash_proc_finfo.fn_oid))
			elog(ERROR, "type %u of a key has no hash function", k.types[i]->type_id);
		if (k.needs[i] != 0 && k.texts == NULL)
			k.texts =
				AllocSetContextCreate(CurrentMemoryContext, "bifang key", ALLOCSET_SMALL_SIZES);
	}
	return k;
}

static char *
text_of(const BifangKeyColumns *k, int i, Datum value)
{
	const int level = bifang_literal_begin(k->needs[i]);
	char *text = OutputFunctionCall(&k->outputs[i], value);

	bifang_literal_end(level);
	return text;
}

static uint32
hash_of_text(const BifangKeyColumns *k, int i, Datum value)
{
	MemoryContext caller = MemoryContextSwitchTo(k->texts);
	const char *text = text_of(k, i, value);
	const uint32 hash = hash_bytes((const unsigned char *) text, (int) strlen(text));

	MemoryContextSwitchTo(caller);
	MemoryContextReset(k->texts);
	return hash;
}

static bool
have_same_text(const BifangKeyColumns *k, int i, Datum a, Datum b)
{
	MemoryContext caller = MemoryContextSwitchTo(k->texts);
	const bool is_same = datum_image_eq(a, b, k->types[i]->typbyval, k->types[i]->typlen) ||
						 strcmp(text_of(k, i, a), text_of(k, i, b)) == 0;

	MemoryContextSwitchTo(caller);
	MemoryContextReset(k->texts);
	return is_same;
}

void
bifang_row_key_of(const BifangKeyColumns *k, TupleTableSlot *row, Datum *key)
{
	for (int i = 0; i < k->n; i++)
	{
		bool isnull;

		key[i] = slot_getattr(row, k->attnums[i], &isnull);
		if (isnull)
			ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION),
							errmsg("null value in key column \"%s\" of relation \"%s\"",
								   NameStr(attribute_of(k, i)->attname),
								   RelationGetRelationName(k->rel))));
	}
}

void
bifang_row_key_load(const BifangKeyColumns *k, const Datum *key, TupleTableSlot *row)
{
	ExecStoreAllNullTuple(row);
	for (int i = 0; i < k->n; i++)
	{
		row->tts_values[k->attnums[i] - 1] = key[i];
		row->tts_isnull[k->attnums[i] - 1] = false;
	}
}

Datum *
bifang_row_key_copy(const BifangKeyColumns *k, const Datum *key)
{
	Datum *copy = palloc((Size) k->n * sizeof *copy);

	for (int i = 0; i < k->n; i++)
		copy[i] = datumCopy(key[i], k->types[i]->typbyval, k->types[i]->typlen);
	return copy;
}

uint32
bifang_row_key_hash(const BifangKeyColumns *k, const Datum *key)
{
	uint32 hash = 0;

	for (int i = 0; i < k->n; i++)
		hash = hash_combine(
			hash, k->needs[i] != 0 ? hash_of_text(k, i, key[i])
								   : DatumGetUInt32(FunctionCall1Coll(&k->types[i]->hash_proc_finfo,
																	  C_COLLATION_OID, key[i])));
	return murmurhash32(hash);
}

bool
bifang_row_key_equal(const BifangKeyColumns *k, const Datum *a, const Datum *b)
{
	for (int i = 0; i < k->n; i++)
		if (k->needs[i] != 0 ? !have_same_text(k, i, a[i], b[i])
							 : !DatumGetBool(FunctionCall2Coll(&k->types[i]->eq_opr_finfo,
															   C_COLLATION_OID, a[i], b[i])))
			return false;
	return true;
}

char *
bifang_row_key_describe(const BifangKeyColumns *k, const Datum *key)
{
	StringInfoData names;
	StringInfoData values;

	initStringInfo(&names);
	initStringInfo(&values);
	for (int i = 0; i < k->n; i++)
	{
		appendStringInfo(&names, "%s%s", i > 0 ? ", " : "", NameStr(attribute_of(k, i)->attname));
		appendStringInfo(&values, "%s%s", i > 0 ? ", " : "", text_of(k, i, key[i]));
	}
	return psprintf("(%s)=(%s)", names.data, values.data);
}

char *
bifang_row_key_text(const BifangKeyColumns *k, TupleTableSlot *row)
{
	Datum *key = palloc((Size) k->n * sizeof *key);

	for (int i = 0; i < k->n; i++)
		if (slot_attisnull(row, k->attnums[i]))
			return NULL;
	bifang_row_key_of(k, row, key);
	return k->n > 0 ? bifang_row_key_describe(k, key) : NULL;
}

/* ---- look-up ---- */

#define COMBINED_KEYS_MIN 1000

static Expr *
as_type(Expr *e, Oid from, Oid to)
{
	if (from == to || IsPolymorphicType(to))
		return e;
	return (Expr *) makeRelabelType(e, to, -1, get_typcollation(to), COERCE_IMPLICIT_CAST);
}

/* A scan takes no conditions on these types, but the index has the text that we have written. */
static bool
is_found_as_text(const BifangKeyColumns *k, int i)
{
	return k->needs[i] != 0 || k->types[i]->type_id == BPCHAROID ||
		   k->types[i]->typtype == TYPTYPE_ENUM;
}

static Expr *
equality_of_text(Form_pg_attribute att, const char *text)
{
	OpExpr *op =
		(OpExpr *) make_opclause(TextEqualOperator, BOOLOID, false,
								 (Expr *) makeVar(1, att->attnum, TEXTOID, -1, C_COLLATION_OID, 0),
								 (Expr *) makeConst(TEXTOID, -1, C_COLLATION_OID, -1,
													CStringGetTextDatum(text), false, false),
								 InvalidOid, C_COLLATION_OID);

	op->opfuncid = F_TEXTEQ;
	return (Expr *) op;
}

/* Builds the clause column = value, as the parser would. */
static Expr *
equality(const BifangKeyColumns *k, int i, Datum value)
{
	Form_pg_attribute att = attribute_of(k, i);
	const TypeCacheEntry *type = k->types[i];
	Var *column = makeVar(1, att->attnum, att->atttypid, att->atttypmod, att->attcollation, 0);
	Oid left;
	Oid right;
	OpExpr *op;

	if (is_found_as_text(k, i))
		return equality_of_text(att, text_of(k, i, value));
	op_input_types(type->eq_opr, &left, &right);
	op = (OpExpr *) make_opclause(
		type->eq_opr, BOOLOID, false, as_type((Expr *) column, att->atttypid, left),
		(Expr *) makeConst(IsPolymorphicType(right) ? type->type_id : right, -1, att->attcollation,
						   type->typlen, value, false, type->typbyval),
		InvalidOid, OidIsValid(att->attcollation) ? C_COLLATION_OID : InvalidOid);
	op->opfuncid = type->eq_opr_finfo.fn_oid;
	return (Expr *) op;
}

/* Builds column = ANY (values). */
static Expr *
equality_with_any(const BifangKeyColumns *k, int i, const List *keys)
{
	const OpExpr *first = (OpExpr *) equality(k, i, ((const Datum *) linitial(keys))[i]);
	const Const *value = lsecond(first->args);
	ArrayBuildState *values = initArrayResult(value->consttype, CurrentMemoryContext, false);
	ScalarArrayOpExpr *any = makeNode(ScalarArrayOpExpr);

	bifang_foreach (const Datum, key, keys)
		(void) accumArrayResult(
			values, is_found_as_text(k, i) ? CStringGetTextDatum(text_of(k, i, key[i])) : key[i],
			false, value->consttype, CurrentMemoryContext);
	*any = (ScalarArrayOpExpr){.xpr = any->xpr,
							   .opno = first->opno,
							   .opfuncid = first->opfuncid,
							   .useOr = true,
							   .inputcollid = first->inputcollid,
							   .location = -1};
	any->args = list_make2(linitial(first->args),
						   makeConst(get_array_type(value->consttype), -1, value->constcollid, -1,
									 makeArrayResult(values, CurrentMemoryContext), false, false));
	return (Expr *) any;
}

static BifangScan *
begin_look_up(const BifangKeyColumns *k, const List *keys, const Bitmapset *attnums)
{
	List *clauses = NIL;
	List *attrs = NIL;

	for (int i = 0; i < k->n; i++)
	{
		clauses = lappend(clauses, list_length(keys) == 1
									   ? equality(k, i, ((const Datum *) linitial(keys))[i])
									   : equality_with_any(k, i, keys));
		attrs = lappend_int(attrs, k->attnums[i]);
	}
	for (int a = bms_next_member(attnums, -1); a >= 0; a = bms_next_member(attnums, a))
		attrs = list_append_unique_int(attrs, a);
	return bifang_scan_new(CurrentMemoryContext, k->rel, attrs,
						   bifang_pushdown_new(clauses, 1, NULL), NULL);
}

/* Takes the scan's current row. False: a part of its key is NULL. */
static bool
take_row(const BifangKeyColumns *k, BifangScan *scan, Datum *key, TupleTableSlot *row)
{
	const int64 at = bifang_scan_slice(scan)->row;
	int32 n;
	const BifangColumn *columns = bifang_scan_columns(scan, &n);

	for (int i = 0; i < n; i++)
	{
		row->tts_values[columns[i].attnum - 1] = columns[i].values[at];
		row->tts_isnull[columns[i].attnum - 1] = columns[i].isnull[at];
		if (i < k->n && columns[i].isnull[at])
			return false;
		if (i < k->n)
			key[i] = columns[i].values[at];
	}
	if (k->wants_places)
		row->tts_tid = bifang_scan_slice(scan)->ctids[at];
	return true;
}

static void
scan_for(const BifangKeyColumns *k, Snapshot snap, Oid userid, const List *keys,
		 const Bitmapset *attnums, BifangFoundFn found, void *arg)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang look-up");
	BifangScan *scan = begin_look_up(k, keys, attnums);
	BifangSlice *slice = bifang_scan_slice(scan);
	TupleTableSlot *row = MakeSingleTupleTableSlot(RelationGetDescr(k->rel), &TTSOpsVirtual);
	Datum *key = palloc((Size) k->n * sizeof *key);
	bool goes_on = true;

	bifang_scan_read_as(scan, userid);
	if (k->wants_places)
		bifang_scan_want_ctids(scan, false);
	while (goes_on && bifang_scan_fill(scan, snap))
		for (; goes_on && slice->row < slice->n; slice->row++)
			goes_on = !take_row(k, scan, key, row) || found(arg, key, row);
	bifang_scan_stop(scan);
	ExecDropSingleTupleTableSlot(row);
	bifang_scratch_end(scratch);
}

/* The values of several columns stand for all their combinations, for which a large table is read
 * whole. That pays only for many keys. */
void
bifang_row_keys_fetch(const BifangKeyColumns *k, Snapshot snap, Oid userid, const List *keys,
					  const Bitmapset *attnums, BifangFoundFn found, void *arg)
{
	if (k->n == 1 || list_length(keys) >= COMBINED_KEYS_MIN)
		scan_for(k, snap, userid, keys, attnums, found, arg);
	else
		bifang_foreach (Datum, key, keys)
			scan_for(k, snap, userid, list_make1(key), attnums, found, arg);
}
