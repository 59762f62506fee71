/*
 * pg/convert/out.c: column vectors into Datums; see out.h.
 *
 * A conversion is one function over a run of rows, chosen once per column. By-reference results go
 * into a bump buffer that is emptied at each call; results of dictionary entries go into a second
 * one, which lives as long as the dictionary. Entries are converted when a row first names them, so
 * that a large dictionary costs only what is used of it.
 */
#include "pg/convert/internal.h"

#include "catalog/pg_type.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/convert/literal.h"
#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "scan/rows.h"
#include "vec/digits.h"
#include "vec/null_flags.h"
#include "vec/server_typmod.h"

#define CHUNK_BYTES ((size_t) 64 * 1024)
#define KEPT_BYTES_MAX ((size_t) 16 * 1024 * 1024)

/* Its address counts, since a lake table's column can have any comment. */
const char bifang_out_by_input[] = "input";

/* ---- buffers ---- */

static void
bump_init(BifangBump *b, MemoryContext parent)
{
	memset(b, 0, sizeof *b);
	b->cxt = AllocSetContextCreate(parent, "bifang values", ALLOCSET_SMALL_SIZES);
}

static void
bump_reset(BifangBump *b)
{
	if (!MemoryContextIsEmpty(b->cxt))
		MemoryContextReset(b->cxt);
	b->at = b->kept;
	b->left = b->kept_size;
}

void
bifang_bump_reserve(BifangOut *o, BifangBump *b, size_t size)
{
	if (b->left >= size)
		return;
	if (b->at == b->kept && b->left == b->kept_size) /* empty: a larger one to keep */
	{
		size_t cap = Max(size + size / 4, CHUNK_BYTES);

		if (cap <= KEPT_BYTES_MAX)
		{
			if (b->kept != NULL)
				pfree(b->kept);
			b->kept = NULL;
			b->kept_size = 0;
			b->kept = MemoryContextAlloc(o->cxt, cap);
			b->kept_size = cap;
			b->at = b->kept;
			b->left = cap;
			return;
		}
	}
	Assert(size > 0);
	b->left = Max(size, CHUNK_BYTES);
	b->at = MemoryContextAllocHuge(b->cxt, b->left);
}

/* ---- errors ---- */

void
bifang_out_of_range(BifangOut *o, const char *value)
{
	bool datetime = o->to.typid == DATEOID || o->to.typid == TIMEOID ||
					o->to.typid == TIMESTAMPOID || o->to.typid == TIMESTAMPTZOID ||
					o->to.typid == INTERVALOID;

	Assert(!o->refused);
	if (o->out_of_range == BF_RANGE_NULL)
	{
		o->refused = true;
		return;
	}
	ereport(ERROR, (errcode(datetime ? ERRCODE_DATETIME_FIELD_OVERFLOW
									 : ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE),
					errmsg("value %s of column \"%s\" in \"%s\" does not fit type %s", value,
						   o->column, o->file, bifang_pg_type_text(o->to.typid, o->to.typmod))));
}

void
bifang_out_context(void *arg)
{
	const BifangOut *o = arg;

	errcontext("column \"%s\" of \"%s\"", o->column, o->file);
}

/* ---- which conversion ---- */

static void
nothing_flat(BifangOut *o, const BfVector *vec, int32 first, int32 n, Datum *values, bool *isnull)
{
	(void) o;
	(void) vec;
	(void) first;
	(void) isnull;
	memset(values, 0, (size_t) n * sizeof *values);
}

static BifangChoice
choose(BfType from, Oid typid, bool typmod, bool fits)
{
	switch (bf_type_storage(from))
	{
		case BF_STORE_NONE: return (BifangChoice){nothing_flat, NULL};
		case BF_STORE_VIEW: return bifang_choose_view(from, typid, typmod);
		case BF_STORE_NESTED:
		case BF_STORE_COUNT: return (BifangChoice){NULL, NULL};
		default: return bifang_choose_fixed(from, typid, fits);
	}
}

static bool
is_by_input(const BfField *f)
{
	return f->type.kind == BF_KIND_STRING && f->doc == bifang_out_by_input;
}

/* Readers make text of variants. */
static BfType
vector_type(const BfField *f)
{
	return f->type.kind == BF_KIND_VARIANT ? BF_TYPE(JSON) : f->type;
}

bool
bifang_out_fits(const BfField *from, Oid typid, const pg_tz *zone, BifangMisfit *why)
{
	BfType type = vector_type(from);

	if (zone != NULL && bifang_needs_cast(from, typid, -1, zone))
	{
		if (bifang_has_cast(from, typid))
			return true;
	}
	else if (bf_type_storage(type) == BF_STORE_NESTED)
		return bifang_members_fit(from, &(BfMembers){.n = 0}, typid, zone, why);
	else if (zone != NULL || is_by_input(from) || choose(type, typid, false, true).flat != NULL)
		return true;
	if (why != NULL)
		*why = (BifangMisfit){"", psprintf("%s cannot be read as %s",
										   bifang_type_text(bf_field_meant_type(from)),
										   bifang_pg_type_text(typid, -1))};
	return false;
}

bool
bifang_out_can_read(const BfField *from, Oid typid, int32 typmod)
{
	return bifang_out_fits(from, getBaseTypeAndTypmod(typid, &typmod), NULL, NULL);
}

static void
no_conversion(const BifangOutWhat *what, const BifangMisfit *why)
{
	Oid typid;
	int32 typmod;
	bool hint = bifang_type_default(what->field, &typid, &typmod);
	bool detail = why->path != NULL && why->path[0] != '\0';

	ereport(ERROR,
			(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
			 what->file == NULL
				 ? errmsg("column \"%s\" of type %s cannot be read as %s", what->column,
						  bifang_type_text(bf_field_meant_type(what->field)),
						  bifang_pg_type_text(what->typid, what->typmod))
				 : errmsg("\"%s\": column \"%s\" of type %s cannot be read as %s", what->file,
						  what->column, bifang_type_text(bf_field_meant_type(what->field)),
						  bifang_pg_type_text(what->typid, what->typmod)),
			 detail ? errdetail("\"%s%s\": %s.", what->column, why->path, why->text) : 0,
			 hint ? errhint("Declare it as %s%s.", bifang_pg_type_text(typid, typmod),
							what->file != NULL && typid != TEXTOID
								? ", or as text if other files have another type"
								: "")
				  : 0));
}

static void
choose_conversion(BifangOut *o, const BifangOutWhat *what)
{
	const bool is_literal = what->is_literal && o->from.kind == BF_KIND_STRING &&
							bifang_type_has_own_field(o->to.typid);
	BifangMisfit why = {0};
	const bool casts =
		o->zone != NULL && bifang_needs_cast(o->field, o->to.typid, o->to.typmod, o->zone);
	BifangChoice c = {0};
	bool fits;

	if (o->from.kind == BF_KIND_STRUCT && !casts
			? !bifang_members_fit(o->field, &o->members, o->to.typid, o->zone, &why)
			: !is_literal && !bifang_out_fits(o->field, o->to.typid, o->zone, &why))
		no_conversion(what, &why);
	if (casts || (o->zone != NULL && bifang_meaning_applies(o->field, o->to.typid)))
	{
		o->flat = casts ? bifang_choose_cast(o, what) : bifang_meant_flat;
		return;
	}
	if (bf_type_storage(o->from) == BF_STORE_NESTED)
	{
		o->flat = bifang_choose_nested(o, what);
		return;
	}
	if (o->from.kind == BF_KIND_DECIMAL)
		fits = bf_typmod_takes(o->to.typmod, o->from.precision, o->from.scale);
	else
		fits = bf_typmod_takes(
			o->to.typmod,
			bf_integer_digits(bf_integer_digits(o->from.kind) > 0 ? o->from.kind : BF_KIND_UINT64),
			0);
	if (is_literal || is_by_input(o->field))
		c = bifang_choose_input();
	else if (o->zone != NULL)
		c = bifang_choose_fixed_of_file(o->from.kind, o->to.typid);
	if (c.flat == NULL)
		c = choose(o->from, o->to.typid, o->to.typmod >= 0, fits);
	Assert(c.flat != NULL); /* bifang_out_fits said so */
	o->flat = c.flat;
	o->view = c.view;
	if (bifang_view_needs_input(c))
	{
		Oid fn;

		getTypeInputInfo(o->to.typid, &fn, &o->input.param);
		fmgr_info_cxt(fn, &o->input.fn, o->cxt);
		if (is_literal || bifang_type_is_literal(o->to.typid))
			o->input.needs = bifang_literal_needs(o->to.typid);
		else if (o->zone != NULL)
			o->input.needs = bifang_literal_needs(o->to.typid) & BIFANG_LITERAL_ZONE;
	}
}

BifangOut *
bifang_out_new(MemoryContext cxt, const BifangOutWhat *what)
{
	MemoryContext old;
	BifangOut *o;

	cxt = AllocSetContextCreate(cxt, "bifang column", ALLOCSET_SMALL_SIZES);
	old = MemoryContextSwitchTo(cxt);
	o = palloc0(sizeof *o);
	o->cxt = cxt;
	o->field = what->field;
	o->members = what->members;
	o->from = vector_type(what->field);
	o->invalid_text = what->invalid_text;
	o->out_of_range = what->out_of_range;
	o->hide_values = what->hide_values;
	o->zone = what->zone;
	o->to.declared = what->typid;
	o->to.typmod = what->typmod;
	o->to.typid = getBaseTypeAndTypmod(what->typid, &o->to.typmod);
	o->column = pstrdup(what->column);
	o->file = "";
	bump_init(&o->row_bump, cxt);
	bump_init(&o->dict.bump, cxt);
	o->bump = &o->row_bump;
	choose_conversion(o, what);
	o->to.author = bifang_author_of_column(o->to.declared, what->chooser);
	o->to.checks_domain = OidIsValid(o->to.author.role) && o->to.declared != o->to.typid &&
						  !o->to.author.is_contested && !what->is_sample;
	MemoryContextSwitchTo(old);
	return o;
}

void
bifang_out_free(BifangOut *o)
{
	if (o != NULL)
		MemoryContextDelete(o->cxt);
}

void
bifang_out_begin(BifangOut *o, const char *file)
{
	MemoryContext old = MemoryContextSwitchTo(o->cxt);

	o->file = bifang_shown(file);
	MemoryContextSwitchTo(old);
	o->dict.of = NULL;
	for (int32 i = 0; i < o->parts.n; i++)
		bifang_out_begin(o->parts.outs[i], file);
}

int32
bifang_out_fit(const BifangOut *o, const BfVector *v, const BifangRowNumbers *rows, int64 bytes)
{
	if (o->cast.state != NULL)
		o = o->parts.outs[0];
	if (o->view == NULL || v->form != BF_VEC_FLAT)
		return rows->n;
	return bf_scan_views_within(v->data.view, rows->list, rows->first, rows->n, bytes);
}

/* States of entries. */
#define ENTRY_NEW 0
#define ENTRY_DONE 1
#define ENTRY_NULL 2 /* refused */

/* Space for the dictionary's Datums, all unknown. */
static void
dict_begin(BifangOut *o, const BfVector *v)
{
	int32 n = v->dict->n;

	if (n > o->dict.cap)
	{
		o->dict.of = NULL;
		if (o->dict.values != NULL)
		{
			pfree(o->dict.values);
			pfree(o->dict.states);
			o->dict.values = NULL;
		}
		o->dict.values = MemoryContextAllocHuge(o->cxt, (size_t) n * sizeof *o->dict.values);
		o->dict.states = MemoryContextAllocHuge(o->cxt, (size_t) n);
		o->dict.cap = n;
	}
	memset(o->dict.states, ENTRY_NEW, (size_t) n);
	bump_reset(&o->dict.bump);
	o->dict.epoch = v->dict_epoch;
	o->dict.of = v->dict;
}

static void
convert_entry(BifangOut *o, const BfVector *dict, uint32 code)
{
	bool isnull = false;

	if (o->view != NULL)
	{
		o->dict.values[code] = o->view(o, dict->data.view[code]);
		bifang_out_nulled(o, &isnull);
	}
	else
		o->flat(o, dict, (int32) code, 1, &o->dict.values[code], &isnull);
	o->dict.states[code] = isnull ? ENTRY_NULL : ENTRY_DONE;
}

static void
convert_dict(BifangOut *o, const BfVector *v, int32 first, int32 n, Datum *values, bool *isnull)
{
	const uint32 *codes = v->codes + first;

	if (o->dict.of != v->dict || o->dict.epoch != v->dict_epoch)
		dict_begin(o, v);
	Assert(o->bump == &o->row_bump && v->dict->n <= o->dict.cap);
	o->bump = &o->dict.bump;
	for (int32 i = 0; i < n; i++)
	{
		uint32 code = codes[i];

		Assert(code < (uint32) v->dict->n);
		if (unlikely(o->dict.states[code] != ENTRY_DONE))
		{
			if (isnull[i])
				continue;
			o->row = first + i;
			if (o->dict.states[code] == ENTRY_NEW)
				convert_entry(o, v->dict, code);
			if (o->dict.states[code] == ENTRY_NULL)
				isnull[i] = o->nulled = true;
		}
		values[i] = o->dict.values[code];
	}
	o->bump = &o->row_bump;
}

static void
convert_constant(BifangOut *o, const BfVector *v, int32 n, Datum *values, bool *isnull)
{
	bool is_refused = false;

	if (!bf_valid(v->validity, 0))
		return;
	o->flat(o, v, 0, 1, values, &is_refused);
	for (int32 i = 0; i < n; i++)
	{
		values[i] = values[0];
		isnull[i] |= is_refused;
	}
}

static void
convert_run(BifangOut *o, const BfVector *v, int32 first, int32 n, Datum *values, bool *isnull)
{
	switch (v->form)
	{
		case BF_VEC_FLAT: o->flat(o, v, first, n, values, isnull); break;
		case BF_VEC_DICT: convert_dict(o, v, first, n, values, isnull); break;
		case BF_VEC_CONST: convert_constant(o, v, n, values, isnull); break;
	}
}

/* The error of a bad record is caught without an abort, which would restore the settings. */
static void
convert_literals(BifangOut *o, const BfVector *v, int32 first, int32 n, Datum *values, bool *isnull)
{
	const int level = bifang_literal_begin_in(o->input.needs, o->zone);

	PG_TRY();
	{
		convert_run(o, v, first, n, values, isnull);
	}
	PG_FINALLY();
	{
		bifang_literal_end(level);
	}
	PG_END_TRY();
}

/* Of a NULL struct there are no members, not even NULL ones. */
static void
check_domain(BifangOut *o, int32 n, const Datum *values, const bool *isnull, const bool *parent)
{
	ErrorContextCallback callback = {error_context_stack, bifang_out_context, o};

	error_context_stack = &callback;
	for (int32 i = 0; i < n; i++)
		if (parent == NULL || !parent[i])
			bifang_domain_check(values[i], isnull[i], o->to.declared, &o->to.domain, o->cxt);
	error_context_stack = callback.previous;
}

static bool
run(BifangOut *o, const BfVector *v, int32 first, int32 n, Datum *values, bool *isnull,
	const bool *parent)
{
	bool any_null = false;

	Assert(!o->refused && !o->nulled);
	Assert(first >= 0 && (v->form == BF_VEC_CONST || first + n <= v->n));
	if (v->storage == BF_STORE_NONE) /* of unknown type: NULL whatever the validity says */
	{
		memset(isnull, true, (size_t) n);
		return true;
	}
	if (v->form == BF_VEC_CONST)
		memset(isnull, !bf_valid(v->validity, 0), (size_t) n);
	else
		any_null = bf_vector_null_flags(v, first, n, isnull);
	for (int32 i = 0; parent != NULL && i < n; i++)
	{
		isnull[i] |= parent[i];
		any_null |= isnull[i];
	}
	any_null |= v->form == BF_VEC_CONST && isnull[0];
	o->row = -1;
	if (o->input.needs != 0)
		convert_literals(o, v, first, n, values, isnull);
	else
		convert_run(o, v, first, n, values, isnull);
	any_null |= o->nulled;
	o->nulled = false;
	o->row = -1;
	if (unlikely(o->to.checks_domain))
		check_domain(o, n, values, isnull, parent);
	return any_null;
}

typedef struct Run
{
	BifangOut *o;
	const BfVector *v;
	int32 first;
	int32 n;
	Datum *values;
	bool *isnull;
	const bool *parent;
	bool any_null;
} Run;

static void
run_checked(void *arg)
{
	Run *r = arg;

	r->any_null = run(r->o, r->v, r->first, r->n, r->values, r->isnull, r->parent);
}

/* The input function of an array or a range checks the domains in it too. */
bool
bifang_out_run(BifangOut *o, const BfVector *v, int32 first, int32 n, Datum *values, bool *isnull,
			   const bool *parent)
{
	Run r = {o, v, first, n, values, isnull, parent};

	if (likely(!OidIsValid(o->to.author.role)))
		return run(o, v, first, n, values, isnull, parent);
	bifang_run_as_author(o->to.author, run_checked, &r);
	return r.any_null;
}

int32
bifang_out_failed_row(const BifangOut *o)
{
	return o->row;
}

void
bifang_out_reset(BifangOut *o)
{
	bump_reset(&o->row_bump);
	for (int32 i = 0; i < o->parts.n; i++)
		bifang_out_reset(o->parts.outs[i]);
}

static bool
convert_rows(BifangOut *o, const BfVector *v, const BifangRowNumbers *rows, Datum *values,
			 bool *isnull)
{
	const uint16 *list = rows->list;
	int32 n = rows->n;
	bool any_null = false;

	Assert(n > 0);
	bifang_out_reset(o);
	if (list == NULL)
		return bifang_out_run(o, v, rows->first, n, values, isnull, NULL);
	if (v->form == BF_VEC_CONST || list[n - 1] - list[0] == n - 1)
		return bifang_out_run(o, v, list[0], n, values, isnull, NULL);
	for (int32 i = 0; i < n;)
	{
		int32 end = i + 1;

		Assert(end == n || list[end] > list[end - 1]);
		while (end < n && list[end] == list[end - 1] + 1)
			end++;
		any_null |= bifang_out_run(o, v, list[i], end - i, values + i, isnull + i, NULL);
		i = end;
	}
	return any_null;
}

/* Input functions of any type may quote the value, so the error is replaced as a whole. */
static void
raise_without_value(const BifangOut *o, MemoryContext cxt)
{
	int code = geterrcode();

	if (ERRCODE_TO_CATEGORY(code) != ERRCODE_DATA_EXCEPTION &&
		ERRCODE_TO_CATEGORY(code) != ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION)
		return;
	MemoryContextSwitchTo(cxt);
	FlushErrorState();
	ereport(ERROR, (errcode(code),
					errmsg("a value of column \"%s\" cannot be read as type %s", o->column,
						   bifang_pg_type_text(o->to.declared, o->to.typmod)),
					errhint("A role with SELECT on the foreign table is shown the value.")));
}

bool
bifang_out_convert(BifangOut *o, const BfVector *v, const BifangRowNumbers *rows, Datum *values,
				   bool *isnull)
{
	MemoryContext cxt = CurrentMemoryContext;
	volatile bool any_null = false;

	if (!o->hide_values)
		return convert_rows(o, v, rows, values, isnull);
	PG_TRY();
	{
		any_null = convert_rows(o, v, rows, values, isnull);
	}
	PG_CATCH();
	{
		raise_without_value(o, cxt);
		PG_RE_THROW();
	}
	PG_END_TRY();
	return any_null;
}
