/*
 * read/flat/list.c: the lists in options, such as "NA, N/A"; see internal.h.
 */
#include "read/flat/internal.h"

BfView
bfi_list_next(const char **rest)
{
	const size_t n = strcspn(*rest, ",");
	const BfiCell item = {.ptr = (const uint8_t *) *rest, .len = (uint32_t) n};

	*rest = (*rest)[n] != '\0' ? *rest + n + 1 : NULL;
	return bfi_cell_trimmed(&item);
}

bool
bf_flat_list_has(const char *list, BfView item)
{
	while (list != NULL && item.len > 0)
	{
		const BfView own = bfi_list_next(&list);

		if (own.len == item.len && memcmp(own.ptr, item.ptr, item.len) == 0)
			return true;
	}
	return false;
}

bool
bfi_list_add(char list[BF_FLAT_LIST_BYTES], BfView item)
{
	size_t n = strlen(list);

	if (item.len == 0 || bf_flat_list_has(list, item))
		return true;
	if (n + strlen(", ") + item.len >= BF_FLAT_LIST_BYTES ||
		memchr(item.ptr, ',', item.len) != NULL || memchr(item.ptr, 0, item.len) != NULL)
		return false;
	if (n > 0)
	{
		list[n++] = ',';
		list[n++] = ' ';
	}
	memcpy(list + n, item.ptr, item.len);
	list[n + item.len] = '\0';
	return true;
}
