/*
 * lake/maintain/damage.c: see damage.h.
 */
#include "lake/maintain/damage.h"

#include <string.h>

#include "base/names.h"
#include "store/uri.h"
#include "lake/write/file_names.h"

/* A disk that fails does so where the ledger lies, or elsewhere: then the work itself fails. */
static bool
is_of(const char *place, bool is_load, const char *path)
{
	if (is_load && strchr(path, '/') != NULL && bf_is_data_file(bf_path_name(path)))
		return true;
	return strcmp(path, place) == 0 || bf_path_is_below(place, path);
}

bool
bf_ledger_is_damaged(const char *place, bool is_load, const BfError *err)
{
	/* A store that fails or refuses says nothing about the ledger. */
	if (bf_is_uri(err->object))
		return (err->code == BF_ERR_CORRUPT || err->code == BF_ERR_NOTFOUND) &&
			   is_of(place, is_load, err->object);
	switch (err->code)
	{
		case BF_ERR_CORRUPT:
		case BF_ERR_NOTFOUND: return true;
		case BF_ERR_UNSUPPORTED:
		case BF_ERR_IO:
		case BF_ERR_AUTH: return is_of(place, is_load, err->object);
		default: return false;
	}
}

bool
bf_ledger_row_is_damaged(const BfLedgerRow *l, const BfError *err)
{
	return bf_ledger_is_damaged(bf_ledger_path(l), bf_ledger_is_load(l), err);
}
