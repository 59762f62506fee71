/*
 * options/options.h: the rows of list.h as one table: finding, parsing and checking options.
 *
 * The validator, hints for misspelt names, bifang.options() and the structs of list.h all come from
 * this table.
 */
#ifndef BF_OPTIONS_OPTIONS_H
#define BF_OPTIONS_OPTIONS_H

#include "options/list.h"
#include "options/refusal.h"
#include "options/spelling.h"

/* The kinds of SQL object on which an option may be set. Each place has its own struct of values:
 * BfTableOptions for servers, tables and IMPORT, BfColumnOptions, BfLoginOptions. */
typedef enum BfOptionPlace
{
	BF_ON_SERVER = 1,
	BF_ON_TABLE = 2,
	BF_ON_COLUMN = 4,
	BF_ON_IMPORT = 8,
	BF_ON_MAPPING = 16
} BfOptionPlace;

/* The kinds of table to which an option applies. A source type belongs to several scopes. */
typedef enum BfOptionScope
{
	BF_SCOPE_ALL = 0,
	BF_SCOPE_LAKES = 1 << 0,
	BF_SCOPE_LOGS = 1 << 1,
	BF_SCOPE_TRANSACTIONS = 1 << 2,
	BF_SCOPE_CLUSTERS = 1 << 3,
	BF_SCOPE_PARQUET = 1 << 4,
	BF_SCOPE_FILES = 1 << 5,
	BF_SCOPE_FLAT = 1 << 6,
	BF_SCOPE_DELIMITED = 1 << 7,
	BF_SCOPE_MEMBERS = 1 << 8,
	BF_SCOPE_DECODED = 1 << 9,
	BF_SCOPE_RECORDS = 1 << 10,
	BF_SCOPE_LEDGERS = 1 << 11,
	BF_SCOPE_DATABASES = 1 << 12,
	BF_SCOPE_JSON_FILES = 1 << 13,
	BF_SCOPE_IMPORTED = 1 << 14 /* plain files and records */
} BfOptionScope;

/* Who may set an option. */
typedef enum BfOptionSetter
{
	BF_SETTER_ANYONE,
	BF_SETTER_READERS, /* roles that may read the server's files */
	BF_SETTER_SUPERUSERS
} BfOptionSetter;

/* The part of parsing an option that is left to the PostgreSQL layer, which knows the encodings,
 * source types and SQL types. */
typedef enum BfOptionRest
{
	BF_REST_NONE,
	BF_REST_LOCATION,  /* normalize a copy of the value (location.h), and convert it to UTF-8 */
	BF_REST_UTF8,	   /* convert the value to UTF-8 */
	BF_REST_ENCODING,  /* look up the named encoding; the core has stored no value */
	BF_REST_FORMAT,	   /* look up the named source type */
	BF_REST_INT8,	   /* validate the value as a bigint when the option is set */
	BF_REST_TIME,	   /* validate the value as a timestamptz when it is set */
	BF_REST_ZONE,	   /* validate the value as a time zone when it is set */
	BF_REST_AGE,	   /* validate the value as an interval when it is set */
	BF_REST_GOOGLE_KEY /* validate the value as a service account key when it is set */
} BfOptionRest;

typedef struct BfOption BfOption;

/* One allowed value of an enumerated option. */
typedef struct BfOptionWord
{
	const char *text; /* the keyword; NULL ends an array */
	int value;
} BfOptionWord;

typedef struct BfOptionType
{
	const char *kind; /* the type's name in bifang.options(); NULL = show `words` instead */
	BfAmountUnit unit;
	const BfOptionWord *words;
	/* Parses `value` and stores the result at `at`. The result may point into `value`. */
	BfStatus (*take)(const BfOption *d, const char *value, void *at, BfRefusal *r);
	/* Additional validation that runs when the option is set. May be NULL. */
	BfStatus (*check)(const BfOption *d, const char *value, BfRefusal *r);
	BfOptionRest rest;
} BfOptionType;

struct BfOption
{
	const char *name; /* the option's SQL name; NULL ends the table */
	const BfOptionType *type;
	int places;		   /* BfOptionPlace bits */
	const char *value; /* the default value; NULL if there is none, or if `told` describes it */
	const char *told;  /* describes the default behaviour, for bifang.options() */
	BfOptionSetter setter;
	BfOptionScope scope;
	const char *about;
	size_t offset; /* offset of the value in BfTableOptions, BfColumnOptions or BfLoginOptions */
};

extern const BfOption bf_options[];

/* Finds an option by name among the BfOptionPlace bits `places`. Returns NULL if there is none. */
extern const BfOption *bf_option_find(const char *name, int places);
/* Finds an option by name, or fills *r with an error whose hint suggests the intended option. Place
 * 0 has no options. */
extern BfStatus
bf_option_expect(const char *name, int place, const BfOption **out, BfRefusal *r) BF_MUST_CHECK;
/* Returns the name of a BfOptionPlace: "server", "foreign table" and so on. */
extern const char *bf_option_place_text(int place);
/* Finds `value` among an enumerated option's keywords, ignoring case. */
extern BfStatus bf_option_word(const BfOption *d, const BfOptionWord *words, const char *value,
							   const BfOptionWord **out, BfRefusal *r) BF_MUST_CHECK;
/* Formats the keywords for a message, in the form "a", "b" or "c". Returns NULL if out of
 * memory. */
extern const char *bf_option_words_text(BfArena *a, const BfOptionWord *words);

#endif
