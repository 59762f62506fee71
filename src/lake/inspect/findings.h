/*
 * lake/inspect/findings.h: the problems that a check has found, as rows for bifang.check().
 */
#ifndef BF_LAKE_INSPECT_FINDINGS_H
#define BF_LAKE_INSPECT_FINDINGS_H

#include "base/rangeset.h"

typedef struct BfFinding
{
	struct BfFinding *next;
	const char *severity; /* "error", "warning" or "notice" */
	const char *subject;
	const char *text;
} BfFinding;

/* A list of findings in the order of discovery. Initialize it with only `arena` set. */
typedef struct BfFindings
{
	BfArena *arena;
	BfFinding *first;
	BfFinding *last;
} BfFindings;

/* Adds a finding. `severity` is a literal, and the other texts are copied. */
extern BfStatus
bf_findings_add(BfFindings *f, BfError *err, const char *severity, const char *subject,
				const char *fmt, ...) BF_PRINTF(5, 6) BF_MUST_CHECK;

/* A short text by value, so that it can be an argument without an allocation. */
typedef struct BfShortText
{
	char text[256];
} BfShortText;

/* Returns a finding's subject for a ledger, such as "ledger 7". */
extern BfShortText bf_ledger_subject(int64_t id);
/* Formats ranges as in "0-4, 9-9". The text is cut with ", ..." after about 200 characters. */
extern BfShortText bf_ranges_text(const BfRangeSet *s);

#endif
