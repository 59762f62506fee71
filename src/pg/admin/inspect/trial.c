/*
 * pg/admin/inspect/trial.c: the rows of bifang.check_server(); see check_server.h.
 */
#include "pg/admin/inspect/check_server.h"

#include "utils/builtins.h"

static void
add_row(BifangTrial *t, BfTrialStep step, const char *result, const char *message, const char *hint)
{
	static const char *const steps[BF_TRIAL_STEPS] = {"login", "list", "read", "write", "remove"};
	const char *const texts[] = {t->part, t->target, steps[step], result, message, hint};

	for (size_t i = 0; i < lengthof(texts); i++)
		if (texts[i] != NULL)
			bifang_show(&t->rows, CStringGetTextDatum(texts[i]));
		else
			bifang_show_null(&t->rows);
	bifang_show_end_row(&t->rows);
}

void
bifang_trial_passed(BifangTrial *t, BfTrialStep step, const char *remark)
{
	add_row(t, step, "ok", remark, NULL);
}

void
bifang_trial_skipped(BifangTrial *t, BfTrialStep step, const char *why)
{
	add_row(t, step, "skipped", why, NULL);
}

void
bifang_trial_failed(BifangTrial *t, BfTrialStep step, const ErrorData *error, const char *hint)
{
	add_row(t, step, "failed",
			error->detail != NULL ? psprintf("%s: %s", error->message, error->detail)
								  : error->message,
			error->hint != NULL ? error->hint : hint);
}
