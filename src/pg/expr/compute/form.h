/*
 * pg/expr/compute/form.h: how values of a type stand in a lane (engine/compute/lane.h).
 *
 *   real, double precision              FLOAT
 *   other types passed by value         INT: the Datum
 *   numeric of a known, small scale     INT: unscaled
 *   all others                          BYTES: what the Datum points to, without a length word
 *
 * So every type has a form, and a value that went into a lane comes back as it was.
 */
#ifndef BIFANG_PG_EXPR_COMPUTE_FORM_H
#define BIFANG_PG_EXPR_COMPUTE_FORM_H

#include "postgres.h"

#include "catalog/pg_type_d.h"
#include "nodes/nodes.h"

#include "engine/build/decimals.h"
#include "engine/compute/array.h"
#include "engine/compute/json.h"

#define BIFANG_FORM_SCALE_MAX BF_DECIMAL_LANE_SCALE_MAX

typedef struct BifangForm
{
	BfLaneKind kind;
	Oid type; /* no domain */
	int16 length;
	int scale;	  /* 0 but for numeric */
	bool as_text; /* a jsonb stands as its text, from which members are taken faster */
	const BfMemberTree *members; /* a field has only these of a jsonb, as member lanes; or NULL */
	bool is_array;
} BifangForm;

extern BifangForm bifang_form(Oid type, int32 typmod);
extern BifangForm bifang_form_numeric(int scale);
/* The cell borrows from the Datum, or from the current context. false: a numeric of another scale,
 * or too large. */
extern bool bifang_form_cell(const BifangForm *f, NullableDatum d, BfCell *out);
/* In the current context. */
extern NullableDatum bifang_form_datum(const BifangForm *f, BfCell cell);

/* Are lanes equal as the type's values are, and in their order but for the collation? */
extern bool bifang_form_is_plain(const BifangForm *f, Oid collation);
/* Do comparisons of lanes say what the type's own = does, and its own <? */
extern bool bifang_form_equates(const BifangForm *f, Oid collation);
extern bool bifang_form_orders(const BifangForm *f, Oid collation);
/* Are values of the expression equal exactly when their bits in a lane of this form are? */
extern bool bifang_equal_by_bits(const BifangForm *f, const Node *e, Oid collation);

/* Digits behind the point; -1 for NaN and the infinities. */
extern int bifang_numeric_scale(Datum numeric);

/* A column of chunks (engine/compute/chunk.h). A numeric in an INT lane has its overflow lane
 * (engine/compute/numeric.h) next. If it is ragged, a third lane says how many digits it shows. */
typedef struct BifangField
{
	Oid type; /* as it is declared */
	int32 typmod;
	Oid collation;
	BifangForm form;
	bool ragged;
	int32 lane; /* the first */
} BifangField;

static inline bool
bifang_form_is_scaled(const BifangForm *f)
{
	return f->type == NUMERICOID && f->kind == BF_LANE_INT;
}

static inline bool
bifang_form_is_network(const BifangForm *f)
{
	return f->type == INETOID || f->type == CIDROID;
}

static inline int32
bifang_field_lanes(const BifangField *f)
{
	if (f->form.members != NULL)
		return BF_MEMBER_PARTS * f->form.members->n;
	return 1 + bifang_form_is_scaled(&f->form) + f->ragged;
}

/* Of the field's lane with this number, from 0. */
static inline BfLaneKind
bifang_field_kind(const BifangField *f, int32 lane)
{
	if (f->form.members != NULL)
		return bf_member_lane_kind(lane);
	return lane == 1 ? BF_LANE_BYTES : f->form.kind;
}

/* A field for the values of an expression, by their declared type. */
extern BifangField bifang_field_of(const Node *e);
/* Sets a cell for each of the field's lanes. They borrow as in bifang_form_cell. */
extern void bifang_field_cells(const BifangField *f, NullableDatum d, BfCell *cells);
/* `lanes` are those of the chunk. The result is in the current context. */
extern NullableDatum bifang_field_datum(const BifangField *f, const BfLane *lanes, int32 row);

extern BfArrayLayout bifang_array_layout(Oid element);

#endif
