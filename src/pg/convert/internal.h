/*
 * pg/convert/internal.h: what the files of the conversion into Datums share; see out.h.
 *
 *   out.c     which conversion, dictionaries, domains, the buffers
 *   fixed.c   numbers, dates and times
 *   views.c   text, bytes and what else has a length
 *   nested.c  arrays and composite types
 *   json.c    nested values as JSON
 *   cast.c    values of plain files and records that take a cast
 *   meaning.c values that a plain file stores as another type
 */
#ifndef BIFANG_PG_CONVERT_INTERNAL_H
#define BIFANG_PG_CONVERT_INTERNAL_H

#include "postgres.h"

#include "access/tupdesc.h"
#include "datatype/timestamp.h"
#include "fmgr.h"
#include "lib/stringinfo.h"

#include "pg/convert/clock.h"
#include "pg/convert/out.h"
#include "pg/server/authors.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* Bump allocation out of chunks; reset keeps the largest one. */
typedef struct BifangBump
{
	MemoryContext cxt; /* everything is in it, palloc'd results too */
	char *at;
	size_t left;
	char *kept; /* outside cxt: survives a reset */
	size_t kept_size;
} BifangBump;

/* Rows [first, first + n) of a flat vector, also row 0 of a constant one. Rows that are NULL may
 * get any Datum; more of them may become NULL: see bifang_out_nulled. */
typedef void (*BifangFlatFn)(BifangOut *o, const BfVector *v, int32 first, int32 n, Datum *values,
							 bool *isnull);
/* One value of VIEW storage, into o->bump. May set o->refused. */
typedef Datum (*BifangViewFn)(BifangOut *o, BfView value);

/* flat = NULL: there is no such conversion. */
typedef struct BifangChoice
{
	BifangFlatFn flat;
	BifangViewFn view;
} BifangChoice;

/* What the column is declared as: from bifang_out_new on. */
typedef struct BifangDeclaredType
{
	Oid typid; /* base type */
	Oid declared;
	int32 typmod;
	Datum numeric_limit; /* what a numeric of the declared type is below; 0: not made yet */
	BifangAuthor author; /* of the domain checks in the declared type */
	bool checks_domain;
	void *domain; /* the server's cache of the constraints */
} BifangDeclaredType;

/* The declared type's input function, if the conversion needs it: from bifang_out_new on. */
typedef struct BifangInputFunction
{
	FmgrInfo fn;
	Oid param;
	int needs; /* of a literal type, as in literal.h; else 0 */
} BifangInputFunction;

/* What became of a dictionary's entries: until a vector comes with another one, over many calls. */
typedef struct BifangEntries
{
	BifangBump bump;
	Datum *values;
	uint8 *states; /* ENTRY_* */
	int32 cap;
	uint64 epoch;
	const BfVector *of; /* NULL: nothing remembered */
} BifangEntries;

/* Arrays: the element; composite types: the attributes in their order. From bifang_out_new on. */
typedef struct BifangNestedParts
{
	int32 n;
	BifangOut **outs;
	int32 *fields; /* number of the child that each attribute is */
	TupleDesc desc;
} BifangNestedParts;

/* How an array is put together: from bifang_out_new on. */
typedef struct BifangArrayForm
{
	int32 n_dims;
	int16 elem_len;
	bool elem_by_value;
	char elem_align;
} BifangArrayForm;

/* The cast from the one part, which reads the value in its own type: from bifang_out_new on. */
typedef struct BifangCast
{
	struct ExprState *state; /* NULL: there is none */
	struct ExprContext *econtext;
	bool may_refuse; /* a value that is out of range becomes NULL */
	bool by_value;
	int16 length;
} BifangCast;

struct BifangOut
{
	/* From bifang_out_new on. */
	MemoryContext cxt;
	const BfField *field;
	BfType from; /* of the vectors: JSON for variants */
	const char *column;
	BfMembers members;
	BfTextPolicy invalid_text;
	BfRangePolicy out_of_range;
	bool hide_values;
	const pg_tz *zone;
	BifangFlatFn flat;
	BifangViewFn view; /* VIEW storage: one value; `flat` is then run by it */
	BifangDeclaredType to;
	BifangInputFunction input;
	BifangNestedParts parts;
	BifangArrayForm array;
	BifangCast cast;

	/* Until bifang_out_begin says that another file comes. */
	const char *file;
	BifangEntries dict;

	/* Until bifang_out_reset. */
	BifangBump row_bump;

	/* During a value: scratch that is kept for the next. */
	StringInfoData json;

	/* During a run. */
	BifangBump *bump; /* where by-reference results go now */
	bool refused;	  /* the value at hand becomes NULL */
	bool nulled;	  /* some value of the run did */
	int32 row;		  /* of the value at hand; -1: not known */
};

/* Entries of a dictionary are no rows. */
static inline void
bifang_out_note_row(BifangOut *o, const BfVector *v, int32 row)
{
	if (v != o->dict.of)
		o->row = row;
}

/* Room for `size` bytes in one piece. */
extern void bifang_bump_reserve(BifangOut *o, BifangBump *b, size_t size);

static inline char *
bifang_bump_alloc(BifangOut *o, BifangBump *b, size_t size)
{
	char *p;

	size = MAXALIGN(size);
	if (unlikely(b->left < size))
		bifang_bump_reserve(o, b, size);
	p = b->at;
	b->at += size;
	b->left -= size;
	return p;
}

/* Raises, or marks the value as refused. */
extern void bifang_out_of_range(BifangOut *o, const char *value);
/* After a value that may have been refused. */
static inline void
bifang_out_nulled(BifangOut *o, bool *isnull)
{
	if (unlikely(o->refused))
	{
		*isnull = true;
		o->nulled = true;
		o->refused = false;
	}
}

/* Rows [first, first + n) into values and isnull; rows of which `parent` (NULL = none) says that
 * what they are part of is NULL are NULL. Says whether any is. Memory lasts until bifang_out_reset.
 */
extern bool bifang_out_run(BifangOut *o, const BfVector *v, int32 first, int32 n, Datum *values,
						   bool *isnull, const bool *parent);
extern void bifang_out_reset(BifangOut *o);

/* The sign of the infinity that a date or a timestamp of that kind is; 0: it is finite. */
extern int bifang_out_infinity(const BifangOut *o, BfKind kind, int64 v);

/* Big-endian two's complement of any length, palloc'd; scale 0 .. 16383. */
extern Datum bifang_numeric_bytes(const uint8 *bytes, uint32 n, int scale);
/* To a declared precision and scale that may not hold the value. */
extern Datum bifang_numeric_fit(BifangOut *o, Datum num);

/* By storage: `fits` says that a numeric needs no check. */
extern BifangChoice bifang_choose_fixed(BfType from, Oid typid, bool fits);
/* What a plain file or a record has in place of that; flat = NULL: the same. */
extern BifangChoice bifang_choose_fixed_of_file(BfKind kind, Oid typid);
/* `typmod`: the declared type has a length. */
extern BifangChoice bifang_choose_view(BfType from, Oid typid, bool typmod);
/* Does the choice go through the type's input function? */
extern BifangChoice bifang_choose_input(void);
extern bool bifang_view_needs_input(BifangChoice c);
/* The bytes as text of the database; o->refused: there is none. */
extern BfView bifang_checked_text(BifangOut *o, BfView v);
/* The same of a whole JSON value. */
extern BfView bifang_checked_json(BifangOut *o, BfView v);
/* Of a text in the database's encoding, with o->members. false: the input function must do it. */
extern bool bifang_jsonb_by_hand(BifangOut *o, BfView text, Datum *out);
/* By the type's input function. */
extern Datum bifang_input_text(BifangOut *o, char *text);

/* Why there is no conversion: of which part, and what is wrong with it. */
typedef struct BifangMisfit
{
	const char *path; /* behind the column's name: `.member`, `[]`; NULL = nothing found yet */
	const char *text;
} BifangMisfit;

/* As bifang_out_can_read, of a base type; `why` (NULL = nobody asks) is filled when there is no
 * conversion. `zone` is as in BifangOutWhat. */
extern bool bifang_out_fits(const BfField *from, Oid typid, const pg_tz *zone, BifangMisfit *why);
/* The same for nested types, or for some members of a struct. */
extern bool bifang_members_fit(const BfField *from, const BfMembers *wanted, Oid typid,
							   const pg_tz *zone, BifangMisfit *why);
/* Does the type take nested values as JSON? */
extern bool bifang_holds_json(Oid typid);
/* Makes the conversions of its parts. */
extern BifangFlatFn bifang_choose_nested(BifangOut *o, const BifangOutWhat *what);

/* These take base types. The first says whether nothing but a cast converts the field. */
extern bool bifang_needs_cast(const BfField *f, Oid typid, int32 typmod, const pg_tz *zone);
extern bool bifang_has_cast(const BfField *f, Oid typid);
extern BifangFlatFn bifang_choose_cast(BifangOut *o, const BifangOutWhat *what);

/* Does a column of the base type get what the field's values mean, and not the stored ones? */
extern bool bifang_meaning_applies(const BfField *f, Oid typid);
/* In the current context. May set o->refused. */
extern Datum bifang_meant_value(BifangOut *o, const BfField *f, const BfValue *v);
extern void bifang_meant_flat(BifangOut *o, const BfVector *vec, int32 first, int32 n,
							  Datum *values, bool *isnull);

/* Appends the row's value; o is what the text is for. */
extern void
bifang_json_value(BifangOut *o, const BfField *f, const BfVector *v, int32 row, StringInfo s);

#endif
