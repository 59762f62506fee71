/*
 * scan/read_point.c: see read_point.h.
 */
#include "scan/read_point.h"

#include <string.h>

#include "base/ascii.h"

static bool
take_last_number(char *text, int64_t *out)
{
	char *dot = strrchr(text, '.');

	if (dot == NULL || dot[1] == '\0' ||
		bf_ascii_number(dot + 1, strlen(dot + 1), INT64_MAX / 4, out) != strlen(dot + 1))
		return false;
	*dot = '\0';
	return true;
}

bool
bf_read_point_parse(BfArena *a, char *text, BfReadPointToken *out)
{
	BfPosition *tables;
	BfError err = {0};
	int32_t n = 0;

	if (!take_last_number(text, &out->n_pending) || !take_last_number(text, &out->n_entries) ||
		bf_position_parse(a, text, &tables, &n, &err) != BF_OK || n != 1)
		return false;
	out->position = tables[0];
	return true;
}
