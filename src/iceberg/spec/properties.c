/*
 * iceberg/spec/properties.c: see properties.h.
 */
#include "iceberg/spec/properties.h"

#include <stdio.h>
#include <string.h>

#include "base/ascii.h"
#include "base/wildcard.h"

#define NAMES_MAX 6
#define WORDS_MAX 8
#define PATTERN_BYTES 64

/* The first rule that has a property's name counts. */
typedef struct Rule
{
	const char *names[NAMES_MAX]; /* patterns for the end of the key, after a dot */
	const char *in_words;
	const char *words[WORDS_MAX]; /* none: the value is a number */
	size_t digits_max;
	bool is_positive;
} Rule;

static const Rule rules[] = {
	{{"max-snapshot-age-ms", "dict-size-bytes", "previous-versions-max"},
	 "a whole number",
	 .digits_max = 19},
	{{"*-bytes", "*-limit", "*-age-ms", "*-to-keep", "*-to-merge"},
	 "a positive whole number",
	 .digits_max = 19,
	 .is_positive = true},
	{{"enabled"}, "true or false", .words = {"true", "false"}},
	{{"parquet?compression-codec"},
	 "a codec of Parquet, such as zstd or snappy",
	 .words = {"zstd", "gzip", "snappy", "lz4", "lz4_raw", "brotli", "uncompressed"}},
	{{"parquet?encodings"}, "basic, delta or all", .words = {"basic", "delta", "all"}},
	{{"delete?mode", "update?mode", "merge?mode"},
	 "copy-on-write or merge-on-read",
	 .words = {"copy-on-write", "merge-on-read"}},
	{{"delete?isolation-level", "update?isolation-level", "merge?isolation-level"},
	 "serializable or snapshot",
	 .words = {"serializable", "snapshot"}},
	{{"flushes"}, "short or full", .words = {"short", "full"}},
	{{"distribution-mode"}, "none, hash or range", .words = {"none", "hash", "range"}},
	{{"retry?num-retries", "retry?min-wait-ms", "retry?max-wait-ms", "retry?total-timeout-ms"},
	 "a whole number",
	 .digits_max = 9},
};

const char *const bf_ice_common_properties[] = {
	"comment",
	"commit.manifest-merge.enabled",
	"commit.manifest.min-count-to-merge",
	"commit.manifest.target-size-bytes",
	"commit.retry.max-wait-ms",
	"commit.retry.min-wait-ms",
	"commit.retry.num-retries",
	"commit.retry.total-timeout-ms",
	"format-version",
	"gc.enabled",
	"history.expire.max-ref-age-ms",
	"history.expire.max-snapshot-age-ms",
	"history.expire.min-snapshots-to-keep",
	"history.flushes",
	"schema.name-mapping.default",
	"write.data.path",
	"write.delete.format.default",
	"write.delete.isolation-level",
	"write.delete.mode",
	"write.distribution-mode",
	"write.format.default",
	"write.merge.isolation-level",
	"write.merge.mode",
	"write.metadata.delete-after-commit.enabled",
	"write.metadata.metrics.default",
	"write.metadata.path",
	"write.metadata.previous-versions-max",
	"write.object-storage.enabled",
	"write.parquet.compression-codec",
	"write.parquet.compression-level",
	"write.parquet.dict-size-bytes",
	"write.parquet.encodings",
	"write.parquet.json-members.enabled",
	"write.parquet.page-row-limit",
	"write.parquet.page-size-bytes",
	"write.parquet.row-group-size-bytes",
	"write.parquet.shred-variants",
	"write.target-file-size-bytes",
	"write.update.isolation-level",
	"write.update.mode",
	NULL,
};

/* A key that names a column is the user's text, and has no rule. */
static bool
may_have_rule(const char *key)
{
	static const char *const groups[] = {"write.*", "history.*", "commit.*", "gc.*"};

	for (size_t i = 0; i < sizeof groups / sizeof *groups; i++)
		if (bf_wildcard_match_loosely(groups[i], key))
			return !bf_wildcard_match_loosely("*.column.*", key);
	return false;
}

static bool
is_for(const Rule *rule, const char *key)
{
	for (const char *const *name = rule->names; *name != NULL; name++)
	{
		char pattern[PATTERN_BYTES];

		snprintf(pattern, sizeof pattern, "*.%s", *name);
		if (bf_wildcard_match_loosely(pattern, key))
			return true;
	}
	return false;
}

static bool
accepts(const Rule *rule, const char *value)
{
	const size_t digits = strspn(value, "0123456789");

	for (const char *const *word = rule->words; *word != NULL; word++)
		if (bf_ascii_same(*word, value))
			return true;
	return digits > 0 && digits <= rule->digits_max && value[digits] == '\0' &&
		   !(rule->is_positive && value[0] == '0');
}

const char *
bf_ice_property_expects(const char *key, const char *value)
{
	for (size_t i = 0; may_have_rule(key) && i < sizeof rules / sizeof *rules; i++)
		if (is_for(&rules[i], key))
			return accepts(&rules[i], value) ? NULL : rules[i].in_words;
	return NULL;
}
