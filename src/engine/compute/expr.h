/*
 * engine/compute/expr.h: expressions over the rows of a batch.
 *
 * A program is a set of expressions by number; equal ones are one, and are computed once. Rules are
 * SQL's: NULL in, NULL out; three-valued logic; NaN above all numbers and equal to itself. What a
 * condition guards is computed only for the rows that reach it.
 *
 * A result is exact or there is none: BF_ERR_VALUE says that for some row a number left its range
 * or was divided by zero. Whether that is an error, and which, the caller finds out row by row.
 */
#ifndef BF_ENGINE_COMPUTE_EXPR_H
#define BF_ENGINE_COMPUTE_EXPR_H

#include "engine/compute/lane.h"

#define BF_EXPR_ARGS_MAX 8
/* Bounds a program's memory and the depth of its recursion. */
#define BF_PROGRAM_EXPRS_MAX 2048
#define BF_EXPR_NONE (-1)

typedef enum BfOp
{
	BF_OP_INPUT, /* the program's input number value.v.i */
	BF_OP_CONST, /* value; not of TRUTH */
	/* Of two INTs, with a result from low to high, or of two FLOATs. */
	BF_OP_ADD,
	BF_OP_SUBTRACT,
	BF_OP_MULTIPLY,
	BF_OP_DIVIDE,
	BF_OP_MODULO,	/* INT only */
	BF_OP_FLOOR,	/* an INT from low to high, down to a multiple of value.v.i; others stay */
	BF_OP_MATH,		/* the function `low` of numbers.h */
	BF_OP_QUOTIENT, /* of two INTs, rounded in the way `low` (numbers.h) */
	BF_OP_FITTING,	/* an INT that is no extreme of 64 bits (numeric.h) */
	BF_OP_NUMERIC,	/* the function `low` of numbers.h */
	BF_OP_DECIMAL,	/* a FLOAT's numeric, rounded in the way `low` to the scale `high`; unscaled */
	BF_OP_STEP,		/* an INT or FLOAT to the INT of its step (numbers.h) in value.v.view */
	BF_OP_CONVERT,	/* INT to FLOAT, TRUTH to INT */
	BF_OP_LENGTH,	/* BYTES to INT: how many */
	BF_OP_TEXT,		/* the function `low` of text.h */
	BF_OP_PRINT,	/* the function `low` of print.h */
	BF_OP_INTERVAL, /* the function `low` of interval.h */
	BF_OP_ARRAY,	/* the function `low` of array.h, with the packed layout `high` */
	BF_OP_NETWORK,	/* the function `low` of network.h */
	BF_OP_JSON,		/* the call `json` (json.h) */
	BF_OP_CALENDAR, /* the field `low` (calendar.h) of microseconds, or of days if `single` */
	/* Of two of one kind, but TRUTH. */
	BF_OP_EQUAL,
	BF_OP_LESS,
	BF_OP_LIKE, /* BYTES; in the pattern value.v.view a zero byte stands for any bytes */
	BF_OP_IN, /* value.v.view has INTs of 8 bytes, or BYTES that each follow a length of 4 bytes */
	BF_OP_AND,
	BF_OP_NOT,
	BF_OP_IS_TRUE,
	BF_OP_IS_NULL,
	BF_OP_IF,  /* the second argument where the first is true, else the third; not of TRUTH */
	BF_OP_CALL /* function, called once for each combination of arguments; none is of TRUTH */
} BfOp;

typedef struct BfFunction
{
	/* Runs on the owner's thread. Bytes of the result have to stay until the next call. */
	BfStatus (*call)(struct BfFunction *f, const BfCell *args, BfCell *out, BfError *err);
} BfFunction;

typedef struct BfExpr
{
	BfOp op;
	BfLaneKind kind; /* of the result */
	int32_t n_args;
	int32_t args[BF_EXPR_ARGS_MAX];
	BfCell value; /* the program copies its bytes */
	int64_t low;
	int64_t high;
	bool single; /* a FLOAT result is rounded to 32 bits; DECIMAL: the argument has 32 bits */
	BfFunction *function;		   /* borrowed */
	const struct BfJsonCall *json; /* likewise */
} BfExpr;

typedef struct BfProgram BfProgram;

/* `memo_bytes`: about how much all calls together may remember. */
extern BfStatus
bf_program_new(BfArena *a, size_t memo_bytes, BfProgram **out, BfError *err) BF_MUST_CHECK;
/* *number = BF_EXPR_NONE when the program is full, or an argument is BF_EXPR_NONE. */
extern BfStatus
bf_program_add(BfProgram *p, const BfExpr *e, int32_t *number, BfError *err) BF_MUST_CHECK;
/* The same expressions under the same numbers, for one thread. It borrows their bytes. */
extern BfStatus
bf_program_copy(BfArena *a, const BfProgram *p, BfProgram **out, BfError *err) BF_MUST_CHECK;
/* From now on, rows without a result are noted as doubtful, and the others are computed. */
extern void bf_program_tolerate(BfProgram *p);
/* The doubtful rows of the batch. No lane has a meaning there. */
extern const uint64_t *bf_program_doubts(const BfProgram *p);

extern const BfExpr *bf_program_expr(const BfProgram *p, int32_t number);
/* Functions may give other results from now on. */
extern void bf_program_forget(BfProgram *p);

/* The next batch, of n >= 1 rows; inputs are borrowed until the one after it. */
extern void bf_program_begin(BfProgram *p, const BfLane *inputs, int32_t n);
/* *out is right for the rows whose bits are set, until the next batch. */
extern BfStatus bf_program_compute(BfProgram *p, int32_t number, const uint64_t *rows,
								   const BfLane **out, BfError *err) BF_MUST_CHECK;
/* Clears the rows for which a condition is not true; none for BF_EXPR_NONE. */
extern BfStatus
bf_program_narrow(BfProgram *p, int32_t condition, uint64_t *rows, BfError *err) BF_MUST_CHECK;

#endif
