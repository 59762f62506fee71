/*
 * pg/server/settings.c: see settings.h.
 */
#include "pg/server/settings.h"

#include <limits.h>

#include "catalog/namespace.h"
#include "utils/datetime.h"
#include "utils/guc.h"
#include "utils/rls.h"
#include "utils/timestamp.h"

#include "base/names.h"
#include "kernels/kernels.h"
#include "pg/server/host.h"
#include "pg/server/setters.h"
#include "scan/position.h"
#include "store/test/test.h"
#include "pg/server/version.h"
#include "lake/policy/pool.h"

StaticAssertDecl(MAX_KILOBYTES == INT_MAX && BF_SETTING_WORKERS_MAX == BF_POOL_WORKERS_MAX,
				 "the table of settings has the right limits");

BfSettings bifang_settings;

const char *const bifang_printing_settings[] = {"TimeZone",
												"timezone_abbreviations",
												"DateStyle",
												"IntervalStyle",
												"extra_float_digits",
												"bytea_output",
												"lc_time",
												"lc_numeric",
												"lc_monetary",
												"array_nulls",
												"quote_all_identifiers",
												NULL};

static const char *const log_codec_words[] = {"zstd", "lz4", "none", NULL};
static const BfCodec log_codecs[] = {BF_CODEC_ZSTD, BF_CODEC_LZ4_FRAME, BF_CODEC_NONE};

static bool
check_test_faults(char **value, void **extra, GucSource source)
{
	BfStoreFaults faults;

	GUC_check_errdetail("The items are latency=MS, down, fail=N, lose=N and stall=N.");
	return bf_store_test_faults(*value, &faults);
}

static void
assign_simd(bool value, void *extra)
{
	bf_kernels_use_simd(value);
}

/* What is set is looked at in configuration files too, at a start and without a transaction: these
 * say no and raise nothing, where the types' own functions raise. */

static bool
check_snapshot(char **value, void **extra, GucSource source)
{
	const char *from = *value;
	char *end;

	if (from[0] == '\0')
		return true;
	errno = 0;
	(void) strtoi64(from, &end, 10);
	if (end == from || errno != 0 || end[strspn(end, " \t\n")] != '\0')
	{
		GUC_check_errdetail("A snapshot is named by its number, a bigint.");
		return false;
	}
	return bifang_setters_note(value, extra, source);
}

static bool
check_word(const char *value, const char *const *words, const char *detail)
{
	if (bf_word_number(value, words) >= 0)
		return true;
	GUC_check_errdetail("%s", detail);
	return false;
}

static bool
check_log_storage(char **value, void **extra, GucSource source)
{
	return check_word(*value, (const char *[]){"wal", "files", NULL}, "It is wal or files.");
}

static bool
check_log_compression(char **value, void **extra, GucSource source)
{
	return check_word(*value, log_codec_words, "It is zstd, lz4 or none.");
}

static bool
check_lag_action(char **value, void **extra, GucSource source)
{
	return check_word(*value, (const char *[]){"warn", "wait", "error", NULL},
					  "It is \"warn\", \"wait\" or \"error\".");
}

/* As of words like "now" and "yesterday" only that they are such: when it is read they are a time.
 */
static bool
is_timestamp(const char *text)
{
	char fields_text[MAXDATELEN + MAXDATEFIELDS];
	char *field[MAXDATEFIELDS];
	int ftype[MAXDATEFIELDS];
	int n, kind, zone;
	struct pg_tm tm;
	fsec_t fsec;
	TimestampTz t;

	if (ParseDateTime(text, fields_text, sizeof fields_text, field, ftype, MAXDATEFIELDS, &n) != 0)
		return false;
	if (bifang_decode_date_time(field, ftype, n, &kind, &tm, &fsec, &zone) != 0)
		return false;
	return kind != DTK_DATE || tm2timestamp(&tm, fsec, &zone, &t) == 0;
}

static bool
check_timestamp(char **value, void **extra, GucSource source)
{
	if ((*value)[0] == '\0' || is_timestamp(*value))
		return bifang_setters_note(value, extra, source);
	GUC_check_errdetail("It is read as a value of type timestamp with time zone.");
	return false;
}

static bool
check_position(char **value, void **extra, GucSource source)
{
	BfArena *arena;
	BfPosition *tables;
	int32_t n;
	BfError err = {0};
	bool good;

	if ((*value)[0] == '\0')
		return true;
	arena = bifang_arena(CurrentMemoryContext, "position", BIFANG_ARENA_MAX_METADATA);
	good = bf_position_parse(arena, *value, &tables, &n, &err) != BF_ERR_CORRUPT;
	bifang_arena_free(arena);
	if (good)
		return bifang_setters_note(value, extra, source);
	GUC_check_errmsg("changes_since is not a valid position: %s", err.text);
	GUC_check_errhint("Use a result of bifang.position().");
	return false;
}

BfCodec
bifang_log_codec(void)
{
	int i = bf_word_number(bifang_settings.writing.log_compression, log_codec_words);

	Assert(i >= 0 && i < (int) lengthof(log_codecs));
	return log_codecs[i];
}

uint32
bifang_prune_flags(void)
{
	return bf_settings_prune_flags(&bifang_settings);
}

static void
define(const BfSetting *s)
{
	static const GucStringCheckHook checks[BF_SETTING_CHECKS] = {
		[BF_SETTING_CHECK_SNAPSHOT] = check_snapshot,
		[BF_SETTING_CHECK_TIMESTAMP] = check_timestamp,
		[BF_SETTING_CHECK_POSITION] = check_position,
		[BF_SETTING_CHECK_TEST_FAULTS] = check_test_faults,
		[BF_SETTING_CHECK_LOG_STORAGE] = check_log_storage,
		[BF_SETTING_CHECK_LOG_COMPRESSION] = check_log_compression,
		[BF_SETTING_CHECK_LAG_ACTION] = check_lag_action,
	};
	void *value = (char *) &bifang_settings + s->offset;
	const GucStringCheckHook check = value == &bifang_ref ? bifang_setters_note : checks[s->check];
	GucContext who = s->configured					 ? PGC_SIGHUP
					 : s->seconds || s->administered ? PGC_SUSET
													 : PGC_USERSET;

	if (s->type == BF_SETTING_FLAG)
		DefineCustomBoolVariable(s->name, s->about, s->more, value, s->on, who,
								 s->prune != 0 ? GUC_EXPLAIN : 0, NULL,
								 s->chooses_kernels ? assign_simd : NULL, NULL);
	else if (s->type == BF_SETTING_NUMBER)
		DefineCustomIntVariable(s->name, s->about, s->more, value, s->size, s->least, s->most, who,
								s->plain		  ? 0
								: s->milliseconds ? GUC_UNIT_MS
								: s->seconds	  ? GUC_UNIT_S
												  : GUC_UNIT_KB,
								NULL, NULL, NULL);
	else
		DefineCustomStringVariable(s->name, s->about, s->more, value,
								   s->initial != NULL ? s->initial : "", who, 0, check,
								   bifang_setters_assigner(s->name), NULL);
}

void
bifang_settings_define(void)
{
	for (const BfSetting *s = bf_settings; s->name != NULL; s++)
		define(s);
	MarkGUCPrefixReserved("bifang");
}
