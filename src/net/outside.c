/*
 * net/outside.c: see outside.h.
 */
#include "net/outside.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

_Static_assert(sizeof(void *) == sizeof(void (*)(void)), "addresses of functions are void *");

BfStatus
bf_net_load(const BfNetHost *net, const char *library, const BfNetFunction *functions, size_t n,
			BfError *err)
{
	BF_ASSERT(n > 0);
	for (size_t i = 0; i < n; i++)
	{
		void *address;

		BF_TRY(net->function(library, functions[i].name, &address, err));
		if (address == NULL)
			BF_FAIL(err, BF_ERR_UNSUPPORTED, "%s is too old: it lacks %s", library,
					functions[i].name);
		memcpy(functions[i].pointer, &address, sizeof address);
	}
	return BF_OK;
}

BfStatus
bf_net_unreachable(BfError *err, const char *fmt, ...)
{
	char text[BF_ERROR_TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof text, fmt, args);
	va_end(args);
	bf_error(err, BF_ERR_IO, "%s", text);
	err->sys_errno = ENOTCONN;
	return BF_ERR_IO;
}
