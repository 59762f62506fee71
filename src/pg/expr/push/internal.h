/*
 * pg/expr/push/internal.h: what the files of pushdown.h share.
 *
 *   clause --parse.c--> BifangCond --build.c--> BfPred
 *                          |                |
 *                     pushdown.c         value.c ---------------------------> monotonic.c
 *                     (values)           (leaves of columns and values)       (functions of times)
 */
#ifndef BIFANG_PG_EXPR_PUSH_INTERNAL_H
#define BIFANG_PG_EXPR_PUSH_INTERNAL_H

#include "pg/expr/push/pushdown.h"

#include "json/pred.h"
#include "pg/expr/json/use.h"

/* One comparison: `domain` is the type in which it is made, the column's or what it was cast to. */
typedef struct BifangComparison
{
	Oid domain;
	BfPredKind op; /* BF_PRED_EQ to BF_PRED_GE */
	List *steps;   /* of BifangMonotonicStep: the function of the column that is compared
					  (monotonic.h) */
	Oid value_type;
} BifangComparison;

typedef enum BifangCondKind
{
	BIFANG_COND_UNKNOWN,
	BIFANG_COND_AND,
	BIFANG_COND_OR,
	BIFANG_COND_VALUE, /* a condition without columns */
	BIFANG_COND_NULL,  /* column IS NULL */
	BIFANG_COND_NOT_NULL,
	BIFANG_COND_COMPARE,  /* column op value */
	BIFANG_COND_DISTINCT, /* NULL is a value like others; op is = or <> */
	BIFANG_COND_ARRAY,	  /* column op ANY/ALL (array) */
	BIFANG_COND_LIKE,
	BIFANG_COND_PREFIX,
	BIFANG_COND_TEST, /* a member passes the test of its use */
	BIFANG_COND_HAS	  /* the column is an array with the text, or with any or all of the texts */
} BifangCondKind;

typedef struct BifangCond
{
	BifangCondKind kind;
	bool negate;   /* VALUE */
	bool any;	   /* ARRAY, HAS: any, not all */
	bool loose;	   /* COMPARE, ARRAY: it only approximates the clause, so it has no opposite */
	bool or_null;  /* ARRAY: a row also passes where the comparison is NULL */
	bool by_parts; /* the column is a numeric that may be stored as the parts of a member too */
	AttrNumber attnum;
	const BifangJsonUse *member; /* of the column, which it stands in place of; else NULL */
	BifangComparison cmp;
	int value;	 /* number of the value */
	List *names; /* of BifangPushValue: the units and zones of cmp.steps */
	List *children;
} BifangCond;

typedef struct BifangPushValue
{
	Expr *expr;
	ExprState *state;
	int16 len;
	bool by_value;
	bool needs_run; /* known only when the query runs */
	bool is_built_in;
	bool can_change; /* while the query runs, by a stable function */
	bool seen;		 /* in this evaluation */
	bool known;
	bool isnull;
	Datum datum;
} BifangPushValue;

struct BifangPushdown
{
	MemoryContext cxt;
	MemoryContext value_cxt; /* of the values */
	PlanState *node;
	Index varno;
	List *clauses; /* borrowed */
	List *conds;   /* one for each clause */
	List *values;  /* of BifangPushValue * */
	bool evaluated;
	bool reads_zone;		  /* its predicate depends on the session's time zone */
	const struct pg_tz *zone; /* the session's, at the last evaluation */
	bool begins_qual;		  /* its first clause is the first that the executor tests */
};

typedef struct BifangPushParse
{
	Index varno;
	List *values;
} BifangPushParse;

/* parse.c: negate = NOT of the node. */
extern BifangCond *bifang_push_parse(BifangPushParse *p, Node *node, bool negate);
/* Could it ever leave out a row, by columns or else by members? `lists` is as in pushdown.h. */
extern bool bifang_push_is_useful(const BifangCond *c, bool lists, bool members);

/* early_subqueries.c: gives the value's parameters their values. Returns false if a subquery would
 * fail, or if that cannot be tried. */
extern bool bifang_push_run_subqueries(Expr *value, ExprContext *context);

/* members.c */
typedef struct BifangPushMembers
{
	BfMemberFields parts;
	Bitmapset *fields; /* that have the documents */
} BifangPushMembers;

/* `value` is one that is not NULL, if the condition has any. For an array it is one element. */
extern BfPred *
bifang_push_member(BifangPushMembers *all, int32 field, const BifangCond *c, Datum value);
/* The same for a comparison, but it may also match a row in which the comparison is NULL. */
extern BfPred *
bifang_push_member_or_null(BifangPushMembers *all, int32 field, const BifangCond *c, Datum value);
/* Gives the complete predicate and its columns to the filter. */
extern void bifang_push_members_finish(BifangPushMembers *all, BfPred *pred, BfRowFilter *filter);

/* number.c */
extern bool bifang_push_is_number(Oid type);
/* Is it a cast that keeps value and order? */
extern bool bifang_push_is_exact_cast(Oid fn);
/* A number times 10^scale, rounded down. The scale of a float is 0. */
extern BfFloor bifang_push_floor(Oid type, Datum value, int scale);

/* value.c */
/* Can values of that type be compared in that domain? */
extern bool bifang_push_comparable(Oid domain, Oid value_type);

/* A value that is not NULL. */
extern BfPred *
bifang_push_compare(BfPredMaker *m, const BifangPushColumn *c, BifangComparison cmp, Datum value);
/* Texts that begin with a prefix, or may match a pattern of LIKE. */
extern BfPred *
bifang_push_pattern(BfPredMaker *m, const BifangPushColumn *c, Datum pattern, bool is_prefix);
/* Lists that have one of n > 0 texts. */
extern BfPred *
bifang_push_has(BfPredMaker *m, const BifangPushColumn *c, const Datum *texts, int32 n);

#endif
