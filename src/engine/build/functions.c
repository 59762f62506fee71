/*
 * engine/build/functions.c: see functions.h.
 */
#include "engine/build/functions.h"

#define SAMPLE(root) "C A1- /" root " A1- ? A ?", "AC* BB* - AA1-* /" root " AC* BB* - ? 0| AA1-* ?"
#define POPULATION(root) "C A /" root " A ?", "AC* BB* - AA* /" root " AC* BB* - ? 0| A ?"

static const BfNamedFunction aggregates[] = {
	{"count", .kind = BF_CALL_COUNT},
	{"sum", .kind = BF_CALL_SUM},
	{"avg", BF_CALL_SUM, "B0+ A /", "B A /"},
	{"min", .kind = BF_CALL_MIN},
	{"max", .kind = BF_CALL_MAX},
	{"bool_and", .kind = BF_CALL_MIN},
	{"every", .kind = BF_CALL_MIN},
	{"bool_or", .kind = BF_CALL_MAX},
	{"variance", BF_CALL_VARIANCE, SAMPLE("")},
	{"var_samp", BF_CALL_VARIANCE, SAMPLE("")},
	{"var_pop", BF_CALL_VARIANCE, POPULATION("")},
	{"stddev", BF_CALL_VARIANCE, SAMPLE("r")},
	{"stddev_samp", BF_CALL_VARIANCE, SAMPLE("r")},
	{"stddev_pop", BF_CALL_VARIANCE, POPULATION("r")},
	{"regr_count", .kind = BF_CALL_REGRESSION},
	{"regr_avgx", BF_CALL_REGRESSION, .formula = "B A /"},
	{"regr_avgy", BF_CALL_REGRESSION, .formula = "D A /"},
	{"regr_sxx", BF_CALL_REGRESSION, .formula = "C A ?"},
	{"regr_syy", BF_CALL_REGRESSION, .formula = "E A ?"},
	{"regr_sxy", BF_CALL_REGRESSION, .formula = "F A ?"},
	{"regr_slope", BF_CALL_REGRESSION, .formula = "F C / C ?"},
	{"regr_intercept", BF_CALL_REGRESSION, .formula = "D BF* C / - A / C ?"},
	{"regr_r2", BF_CALL_REGRESSION, .formula = "FF* CE* / E ? 1| C ?"},
	{"covar_pop", BF_CALL_REGRESSION, .formula = "F A / A ?"},
	{"covar_samp", BF_CALL_REGRESSION, .formula = "F A1- / A1- ? A ?"},
	{"corr", BF_CALL_REGRESSION, .formula = "F CE* r / C ? E ?"},
	{"bit_and", .kind = BF_CALL_BIT_AND},
	{"bit_or", .kind = BF_CALL_BIT_OR},
	{"bit_xor", .kind = BF_CALL_BIT_XOR},
	{"percentile_cont", .kind = BF_CALL_PERCENTILE},
	{"percentile_disc", .kind = BF_CALL_PERCENTILE},
	{"mode", .kind = BF_CALL_MODE},
	{"string_agg", .kind = BF_CALL_CONCAT},
	{"json_agg", .kind = BF_CALL_JSON_ARRAY},
	{"array_agg", .kind = BF_CALL_ARRAY},
	{.name = NULL},
};

static const BfNamedFunction window_functions[] = {
	{"row_number", .kind = BF_CALL_ROW_NUMBER}, {"rank", .kind = BF_CALL_RANK},
	{"dense_rank", .kind = BF_CALL_DENSE_RANK}, {"percent_rank", .kind = BF_CALL_PERCENT_RANK},
	{"cume_dist", .kind = BF_CALL_CUME_DIST},	{"ntile", .kind = BF_CALL_NTILE},
	{"lag", .kind = BF_CALL_LEAD_LAG},			{"lead", .kind = BF_CALL_LEAD_LAG},
	{"first_value", .kind = BF_CALL_NTH},		{"nth_value", .kind = BF_CALL_NTH},
	{"last_value", .kind = BF_CALL_LAST},		{.name = NULL},
};

const BfNamedFunction *
bf_function_named(const char *name, bool is_aggregate)
{
	const BfNamedFunction *f = is_aggregate ? aggregates : window_functions;

	while (f->name != NULL && strcmp(f->name, name) != 0)
		f++;
	return f->name != NULL ? f : NULL;
}
