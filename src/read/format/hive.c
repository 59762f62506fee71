/*
 * read/format/hive.c: see hive.h.
 */
#include "read/format/hive.h"

#include "base/ascii.h"
#include "base/civil.h"

#define HIVE_NULL "__HIVE_DEFAULT_PARTITION__"
#define MONTHS_PER_YEAR 12

bool
bf_hive_is_key(const char *name)
{
	return name[0] != '=' && strchr(name, '=') != NULL;
}

/* A percent sign without two hexadecimal digits stands for itself. */
static BfStatus
unescape(BfArena *a, const char *text, size_t n, BfView *view, BfError *err)
{
	uint8_t *out;
	uint32_t len = 0;

	BF_NEW_RAW(a, out, n + 1, err);
	for (size_t i = 0; i < n; i++)
		if (text[i] == '%' && i + 2 < n && bf_ascii_hex(text[i + 1]) >= 0 &&
			bf_ascii_hex(text[i + 2]) >= 0)
		{
			out[len++] = (uint8_t) (bf_ascii_hex(text[i + 1]) * 16 + bf_ascii_hex(text[i + 2]));
			i += 2;
		}
		else
			out[len++] = (uint8_t) text[i];
	out[len] = '\0';
	*view = (BfView){out, len};
	return BF_OK;
}

/* Decodes the directory from `at` to `end`. */
static BfStatus
read_key(BfArena *a, const char *at, const char *equals, const char *end, BfHiveKey *key,
		 BfError *err)
{
	BfView name;

	BF_TRY_PTR(a, key->directory, bf_arena_strndup(a, at, (size_t) (end - at)), err);
	BF_TRY(unescape(a, at, (size_t) (equals - at), &name, err));
	key->name = (const char *) name.ptr;
	BF_TRY(unescape(a, equals + 1, (size_t) (end - equals - 1), &key->value, err));
	if (strcmp(key->directory + (equals - at) + 1, HIVE_NULL) == 0)
		key->value = (BfView){NULL, 0};
	key->may_be_null = key->value.len == 4 && bf_ascii_same((const char *) key->value.ptr, "null");
	return BF_OK;
}

BfStatus
bf_hive_keys(BfArena *a, const BfHiveLayout *layout, const char *path, BfHiveKeys *out,
			 BfError *err)
{
	int32_t n_max = 0;
	const char *end;

	*out = (BfHiveKeys){NULL, 0};
	for (const char *at = strchr(path, '='); at != NULL; at = strchr(at + 1, '='))
		n_max++;
	if (layout->is_off || n_max == 0)
		return BF_OK;
	BF_NEW(a, out->all, n_max, err);
	for (const char *at = path; (end = strchr(at, '/')) != NULL; at = end + 1)
	{
		const char *equals = memchr(at, '=', (size_t) (end - at));
		BfHiveKey *key;

		if (equals == NULL || equals == at)
			continue;
		key = &out->all[out->n++];
		BF_TRY(read_key(a, at, equals, end, key, err));
		key->below = (size_t) (at - path) > layout->base;
		key->wins = layout->always_wins || (layout->is_directory && key->below);
	}
	return BF_OK;
}

const BfHiveKey *
bf_hive_find(BfHiveKeys keys, const char *name)
{
	const BfHiveKey *exact = NULL;
	const BfHiveKey *similar = NULL;

	for (int32_t i = 0; i < keys.n; i++)
		if (strcmp(keys.all[i].name, name) == 0)
			exact = &keys.all[i];
		else if (bf_ascii_same(keys.all[i].name, name))
			similar = &keys.all[i];
	return exact != NULL ? exact : similar;
}

bool
bf_hive_spells_null(const BfHiveKey *key)
{
	return key->value.len == 0 || key->may_be_null;
}

static bool
is_iso_date(BfView v)
{
	int64_t year;
	int64_t month;
	int64_t day;

	return v.len == 10 && v.ptr[4] == '-' && v.ptr[7] == '-' &&
		   bf_ascii_number(v.ptr, 4, 9999, &year) == 4 &&
		   bf_ascii_number(v.ptr + 5, 2, MONTHS_PER_YEAR, &month) == 2 &&
		   bf_ascii_number(v.ptr + 8, 2, 31, &day) == 2 && year > 0 && month > 0 && day > 0 &&
		   bf_civil_from_days(bf_days_from_civil(year, (int) month, day)).day == day;
}

/* Months, days and hours are padded to two digits. Longer ones, like zip=01234, are codes. */
static bool
is_padded_code(BfView v)
{
	return v.len > 2 && v.ptr[0] == '0';
}

BfKind
bf_hive_infer(BfKind kind, const BfHiveKey *key)
{
	BfKind own = BF_KIND_STRING;
	int64_t number;

	if (bf_hive_spells_null(key))
		return kind;
	if (bf_ascii_integer(key->value.ptr, key->value.len, &number) == key->value.len &&
		!is_padded_code(key->value))
		own = number == (int32_t) number ? BF_KIND_INT32 : BF_KIND_INT64;
	else if (is_iso_date(key->value))
		own = BF_KIND_DATE;
	if (kind == BF_KIND_NULL || kind == own)
		return own;
	if ((kind == BF_KIND_INT32 && own == BF_KIND_INT64) ||
		(kind == BF_KIND_INT64 && own == BF_KIND_INT32))
		return BF_KIND_INT64;
	return BF_KIND_STRING;
}
