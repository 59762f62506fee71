/*
 * iceberg/table/ledger_deletes.c: see ledger_deletes.h.
 */
#include "iceberg/table/ledger_deletes.h"

#include "base/ascii.h"
#include "base/sort.h"
#include "iceberg/table/private.h"

/* A number and the character behind it. */
static BfStatus
take_number(const char *text, size_t len, size_t *at, char behind, int64_t *out, BfError *err)
{
	size_t digits;

	BF_ASSERT(*at <= len);
	digits = bf_ascii_number(text + *at, len - *at, INT64_MAX, out);
	BF_DATA(err, digits > 0 && *out >= 0 && text[*at + digits] == behind, (int64_t) *at,
			BF_ICE_DELETED_ENTRIES " is no list of ledger:number:length:rows");
	*at += digits + 1;
	return BF_OK;
}

static BfStatus
parse(BfArena *a, const char *text, BfIceLedgerDeletes *out, BfError *err)
{
	size_t len = strlen(text), at = 0;

	out->n = 1;
	for (size_t i = 0; i < len; i++)
		out->n += text[i] == ';';
	BF_NEW(a, out->items, out->n, err);
	for (int32_t i = 0; i < out->n; i++)
	{
		BfIceLedgerVector *v = &out->items[i];

		BF_TRY(take_number(text, len, &at, ':', &v->ledger_id, err));
		BF_DATA(err, i == 0 || v[-1].ledger_id < v->ledger_id, (int64_t) at,
				"ledgers of " BF_ICE_DELETED_ENTRIES " do not ascend");
		BF_TRY(take_number(text, len, &at, ':', &v->number, err));
		BF_TRY(take_number(text, len, &at, ':', &v->length, err));
		BF_TRY(take_number(text, len, &at, i < out->n - 1 ? ';' : '\0', &v->rows, err));
	}
	BF_ASSERT(at == len + 1);
	return BF_OK;
}

BfStatus
bf_ice_ledger_deletes(BfArena *a, const BfIceMetadata *m, const BfIceSnapshot *s,
					  BfIceLedgerDeletes *out, BfError *err)
{
	const char *text = s == NULL ? bf_ice_property(m, BF_ICE_DELETED_ENTRIES) : NULL;

	/* Another engine may have removed the property. */
	if (s == NULL && text == NULL)
		s = bf_ice_ref(m, BF_ICE_BRANCH_BIFANG);
	if (s != NULL)
		text = bf_ice_summary(s, BF_ICE_DELETED_ENTRIES);
	*out = (BfIceLedgerDeletes){0, NULL};
	return text == NULL || text[0] == '\0' ? BF_OK : parse(a, text, out, err);
}

const BfIceLedgerVector *
bf_ice_ledger_vector(const BfIceLedgerDeletes *d, int64_t ledger_id)
{
	int32_t at;

	BF_SEARCH(int32_t, at, d->n, i, d->items[i].ledger_id < ledger_id);
	return at < d->n && d->items[at].ledger_id == ledger_id ? &d->items[at] : NULL;
}

BfStatus
bf_ice_ledger_vector_path(BfArena *a, const BfIceTable *t, int64_t number, const char **out,
						  BfError *err)
{
	BF_ASSERT(number >= 0);
	BF_TRY_PTR(
		a, *out,
		bf_arena_printf(a, "%s/%s/" BF_ICE_LEDGER_VECTOR_PREFIX "%lld" BF_ICE_LEDGER_VECTOR_SUFFIX,
						t->location.found, bf_ice_private_dir(t), (long long) number),
		err);
	return BF_OK;
}

BfStatus
bf_ice_ledger_vector_format(const BfIceLedgerVector *v, BfBuffer *list, BfError *err)
{
	BF_ASSERT(v->ledger_id >= 0 && v->number >= 0 && v->length >= 0 && v->rows >= 0);
	return bf_buffer_printf(list, err, "%s%lld:%lld:%lld:%lld", list->len > 0 ? ";" : "",
							(long long) v->ledger_id, (long long) v->number, (long long) v->length,
							(long long) v->rows);
}

int64_t
bf_ice_beyond_vectors(const BfIceMetadata *m)
{
	const char *text = bf_ice_property(m, BF_ICE_DELETED_ENTRIES);
	int64_t last = -1;

	if (text == NULL)
		return 0;
	if (strrchr(text, ';') != NULL)
		text = strrchr(text, ';') + 1;
	(void) bf_ascii_number(text, strlen(text), INT64_MAX - 1, &last);
	return last + 1;
}
