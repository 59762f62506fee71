/*
 * pg/query/vector/fragment/collation.c: the orders of texts and of jsonbs; see keys.h.
 *
 * Threads compare texts with the collator or the locale that the server itself has opened, and
 * keeps for the session. Both are only read. Any other order is a call of the server, on its own
 * thread.
 */
#include "pg/query/vector/fragment/keys.h"

#include <dlfcn.h>
#ifdef USE_ICU
#include <unicode/ucol.h>
#endif

#include "access/htup_details.h"
#include "catalog/pg_collation.h"
#include "catalog/pg_database.h"
#include "mb/pg_wchar.h"
#include "utils/jsonb.h"
#include "utils/syscache.h"
#include "utils/varlena.h"

#include "engine/compute/interval.h"
#include "engine/compute/network.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

#define SHORT_TEXTS_BYTES 1024

typedef struct Collation
{
	BfCollation core; /* first: it stands for the whole */
	Oid oid;
	bool ignores_padding;
	bool of_jsonb;
	locale_t libc; /* borrowed, as is the next; at most one is set */
	const struct UCollator *icu;
} Collation;

static BfView
text_of(const Collation *c, BfView v)
{
	while (c->ignores_padding && v.len > 0 && v.ptr[v.len - 1] == ' ')
		v.len--;
	return v.len == 0 ? (BfView){(const uint8_t *) "", 0} : v;
}

/* The server ---------------------------------------------------------------------------------- */

/* The value of a NULL row is empty. */
static int
compare_jsonbs(BfView a, BfView b)
{
	const BifangScratch scratch = bifang_scratch_begin_small("bifang comparison");
	const int order = a.len == 0 || b.len == 0
						  ? bf_view_compare(a, b)
						  : compareJsonbContainers(memcpy(palloc(a.len), a.ptr, a.len),
												   memcpy(palloc(b.len), b.ptr, b.len));

	bifang_scratch_end(scratch);
	return order;
}

static BfStatus
compare_by_server(const BfCollation *core, BfView a, BfView b, int *order, BfError *err)
{
	const Collation *c = (const Collation *) core;
	const BfView x = text_of(c, a);
	const BfView y = text_of(c, b);

	return BIFANG_GUARD(*order = c->of_jsonb
									 ? compare_jsonbs(a, b)
									 : varstr_cmp((const char *) x.ptr, (int) x.len,
												  (const char *) y.ptr, (int) y.len, c->oid),
						err);
}

/* ICU ----------------------------------------------------------------------------------------- */

#ifdef USE_ICU

/* In a sort key, this byte follows the weights of the letters themselves. */
#define LEVEL_SEPARATOR 1

/* ICU's names carry its version. Looking them up finds the library that the server has loaded. */
static typeof(ucol_strcollUTF8) *icu_compare;
static typeof(ucol_nextSortKeyPart) *icu_sort_key;
static typeof(uiter_setUTF8) *icu_iterate;

static BfStatus
icu_status(UErrorCode code, BfError *err)
{
	return U_FAILURE(code)
			   ? bf_error(err, BF_ERR_HOST, "collation failed with ICU's error %d", code)
			   : BF_OK;
}

static BfStatus
compare_by_icu(const BfCollation *core, BfView a, BfView b, int *order, BfError *err)
{
	const Collation *c = (const Collation *) core;
	UErrorCode code = U_ZERO_ERROR;

	a = text_of(c, a);
	b = text_of(c, b);
	*order = icu_compare(c->icu, (const char *) a.ptr, (int32) a.len, (const char *) b.ptr,
						 (int32) b.len, &code);
	*order = *order != 0 ? *order : bf_view_compare(a, b);
	return icu_status(code, err);
}

/* The server's own sort also goes by the first bytes of this key. */
static BfStatus
abbreviate_by_icu(const BfCollation *core, BfView text, uint8_t *to, uint32_t *n, BfError *err)
{
	const Collation *c = (const Collation *) core;
	UErrorCode code = U_ZERO_ERROR;
	uint32_t state[2] = {0};
	UCharIterator letters;
	const uint8_t *end;

	text = text_of(c, text);
	icu_iterate(&letters, (const char *) text.ptr, (int32) text.len);
	*n = (uint32_t) icu_sort_key(c->icu, &letters, state, to, BF_ABBREVIATION_BYTES_MAX, &code);
	end = memchr(to, LEVEL_SEPARATOR, *n);
	*n = end != NULL ? (uint32_t) (end - to) : *n;
	return icu_status(code, err);
}

static void
use_icu(Collation *c, pg_locale_t locale)
{
	if (icu_compare == NULL)
	{
		icu_compare = dlsym(RTLD_DEFAULT, CppAsString2(ucol_strcollUTF8));
		icu_sort_key = dlsym(RTLD_DEFAULT, CppAsString2(ucol_nextSortKeyPart));
		icu_iterate = dlsym(RTLD_DEFAULT, CppAsString2(uiter_setUTF8));
	}
	c->icu = bifang_locale_handles(locale)->icu.ucol;
	if (GetDatabaseEncoding() == PG_UTF8 && icu_compare != NULL && icu_sort_key != NULL &&
		icu_iterate != NULL)
		c->core = (BfCollation){compare_by_icu, false, abbreviate_by_icu};
}

#else
#define use_icu(c, locale) ((void) 0)
#endif

/* The C library ------------------------------------------------------------------------------- */

/* There are no abbreviations, because strxfrm() has often disagreed with strcoll(). */
static BfStatus
compare_by_libc(const BfCollation *core, BfView a, BfView b, int *order, BfError *err)
{
	const Collation *c = (const Collation *) core;
	const size_t bytes = (size_t) a.len + b.len + 2;
	char room[SHORT_TEXTS_BYTES];
	char *both = bytes <= sizeof room ? room : malloc(bytes);

	if (both == NULL)
		return bf_error(err, BF_ERR_NOMEM, "out of memory");
	a = text_of(c, a);
	b = text_of(c, b);
	memcpy(both, a.ptr, a.len);
	memcpy(both + a.len + 1, b.ptr, b.len);
	both[a.len] = both[a.len + 1 + b.len] = '\0';
	*order = c->libc == NULL ? 0 : strcoll_l(both, both + a.len + 1, c->libc);
	*order = *order != 0 ? *order : bf_view_compare(a, b);
	if (both != room)
		free(both);
	return BF_OK;
}

static char
provider_of(Oid collation)
{
	const bool is_default = collation == DEFAULT_COLLATION_OID;
	HeapTuple row = is_default ? SearchSysCache1(DATABASEOID, ObjectIdGetDatum(MyDatabaseId))
							   : SearchSysCache1(COLLOID, ObjectIdGetDatum(collation));
	char provider;

	if (row == NULL)
		elog(ERROR, "cache lookup failed for collation %u", collation);
	if (is_default)
		provider = ((Form_pg_database) GETSTRUCT(row))->datlocprovider;
	else
		provider = ((Form_pg_collation) GETSTRUCT(row))->collprovider;
	ReleaseSysCache(row);
	return provider;
}

/* Before PostgreSQL 18 the database's locale is that of the process, which threads do not use. */
static void
use_libraries(Collation *c)
{
	static locale_t of_process;
	const bool is_c = bifang_collation_is_c(c->oid);
	pg_locale_t locale = is_c ? NULL : pg_newlocale_from_collation(c->oid);

	if (locale != NULL && !locale->deterministic)
		return;
	if (locale == NULL && of_process == NULL)
		of_process = duplocale(LC_GLOBAL_LOCALE);
	if (locale != NULL && provider_of(c->oid) == COLLPROVIDER_ICU)
		use_icu(c, locale);
	else if (!is_c && (locale == NULL || provider_of(c->oid) == COLLPROVIDER_LIBC))
		c->libc = locale != NULL ? bifang_locale_handles(locale)->lt : of_process;
	if (is_c || c->libc != NULL)
		c->core = (BfCollation){compare_by_libc, false};
}

const BfCollation *
bifang_collation_of(const BifangField *field, Oid collation)
{
	Collation *c;

	if (field->form.kind != BF_LANE_BYTES || bifang_form_orders(&field->form, collation))
		return NULL;
	if (field->form.type == NUMERICOID)
		return &bf_numeric_order;
	if (bifang_form_is_network(&field->form))
		return &bf_network_order;
	if (field->form.type == INTERVALOID)
		return &bf_interval_order;
	c = BIFANG_NEW(Collation, {compare_by_server, true}, collation, field->form.type == BPCHAROID,
				   field->form.type == JSONBOID);
	if (bifang_threads && !c->of_jsonb && OidIsValid(collation))
		use_libraries(c);
	return &c->core;
}
