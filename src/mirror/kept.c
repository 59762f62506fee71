/*
 * mirror/kept.c: see kept.h.
 */
#include "mirror/kept.h"

#include <stdio.h>
#include <string.h>

#define MARK_BYTES sizeof "/* 4294967295 */"

BfStatus
bf_kept_add(const char *kept, uint32_t leaf, const char *condition, BfBuffer *out, BfError *err)
{
	if (kept != NULL)
		BF_TRY(bf_buffer_printf(out, err, "%s OR ", kept));
	return bf_buffer_printf(out, err, BF_KEPT_MARK " %s", leaf, condition);
}

bool
bf_kept_has(const char *kept, uint32_t leaf)
{
	char mark[MARK_BYTES];

	(void) snprintf(mark, sizeof mark, BF_KEPT_MARK, leaf);
	return kept != NULL && strstr(kept, mark) != NULL;
}

char *
bf_kept_unmark(char *kept, uint32_t leaf)
{
	char mark[MARK_BYTES];

	(void) snprintf(mark, sizeof mark, BF_KEPT_MARK, leaf);
	for (char *at; (at = strstr(kept, mark)) != NULL;)
		memset(at, ' ', strlen(mark));
	return kept;
}

bool
bf_kept_may_meet(const char *kept, const char *condition)
{
	return kept != NULL && (strstr(kept, "IS NOT TRUE") != NULL || strstr(kept, condition) != NULL);
}
