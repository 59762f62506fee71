/*
 * lake/inspect/findings.c: see findings.h.
 */
#include "lake/inspect/findings.h"

#include <stdio.h>

#define TEXT_BYTES_MAX 1024
#define RANGES_TEXT_ENOUGH 200

BfStatus
bf_findings_add(BfFindings *f, BfError *err, const char *severity, const char *subject,
				const char *fmt, ...)
{
	char text[TEXT_BYTES_MAX];
	BfFinding *one;
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof text, fmt, args);
	va_end(args);
	BF_NEW(f->arena, one, 1, err);
	one->severity = severity;
	BF_TRY_PTR(f->arena, one->subject, bf_arena_strdup(f->arena, subject), err);
	BF_TRY_PTR(f->arena, one->text, bf_arena_strdup(f->arena, text), err);
	*(f->first == NULL ? &f->first : &f->last->next) = one;
	f->last = one;
	return BF_OK;
}

BfShortText
bf_ledger_subject(int64_t id)
{
	BfShortText out;

	snprintf(out.text, sizeof out.text, "ledger %lld", (long long) id);
	return out;
}

BfShortText
bf_ranges_text(const BfRangeSet *s)
{
	BfShortText out = {""};
	size_t n = 0;

	for (int32_t i = 0; i < s->n && n < RANGES_TEXT_ENOUGH; i++)
		n += (size_t) snprintf(out.text + n, sizeof out.text - n, "%s%lld-%lld", i == 0 ? "" : ", ",
							   (long long) s->ranges[i].first, (long long) s->ranges[i].last);
	if (n >= RANGES_TEXT_ENOUGH)
		snprintf(out.text + n, sizeof out.text - n, ", ...");
	return out;
}
