/*
 * options/internal.h: the types of options, which parse.c defines and table.c uses.
 */
#ifndef BF_OPTIONS_INTERNAL_H
#define BF_OPTIONS_INTERNAL_H

#include "options/options.h"

extern const BfOptionType bfi_option_TEXT;
extern const BfOptionType bfi_option_ANY;
extern const BfOptionType bfi_option_UTF8;
extern const BfOptionType bfi_option_COUNT;
extern const BfOptionType bfi_option_DATE_FORMAT;
extern const BfOptionType bfi_option_PATH;
extern const BfOptionType bfi_option_LOCATION;
extern const BfOptionType bfi_option_PREFIXES;
extern const BfOptionType bfi_option_INT;
extern const BfOptionType bfi_option_SECONDS;
extern const BfOptionType bfi_option_BYTES;
extern const BfOptionType bfi_option_MEGABYTES;
extern const BfOptionType bfi_option_PORT;
extern const BfOptionType bfi_option_MODE;
extern const BfOptionType bfi_option_CHARACTER;
extern const BfOptionType bfi_option_QUOTE;
extern const BfOptionType bfi_option_ENCODING;
extern const BfOptionType bfi_option_BOOL;
extern const BfOptionType bfi_option_INT8;
extern const BfOptionType bfi_option_TIME;
extern const BfOptionType bfi_option_AGE;
extern const BfOptionType bfi_option_ZONE;
extern const BfOptionType bfi_option_MAP;
extern const BfOptionType bfi_option_IDS;
extern const BfOptionType bfi_option_SSLMODE;
extern const BfOptionType bfi_option_PROTOCOL;
extern const BfOptionType bfi_option_MECHANISM;
extern const BfOptionType bfi_option_COMPRESSION;
extern const BfOptionType bfi_option_URL_STYLE;
extern const BfOptionType bfi_option_SSE;
extern const BfOptionType bfi_option_URL;
extern const BfOptionType bfi_option_URLS;
extern const BfOptionType bfi_option_TOKEN;
extern const BfOptionType bfi_option_GOOGLE_KEY;
extern const BfOptionType bfi_option_FORMAT;
extern const BfOptionType bfi_option_ISOLATION;
extern const BfOptionType bfi_option_DELIVER;
extern const BfOptionType bfi_option_TEXT_POLICY;
extern const BfOptionType bfi_option_RANGE_POLICY;
extern const BfOptionType bfi_option_MISSING_COLUMNS;
extern const BfOptionType bfi_option_HIVE_MODE;
extern const BfOptionType bfi_option_HEADER;
extern const BfOptionType bfi_option_DATE_ORDER;
extern const BfOptionType bfi_option_DECIMAL_SEPARATOR;
extern const BfOptionType bfi_option_LAG_ACTION;
extern const BfOptionType bfi_option_DIRECT_LOAD;
extern const BfOptionType bfi_option_LAKE_TYPE;
extern const BfOptionType bfi_option_ALTER_COLUMNS;
extern const BfOptionType bfi_option_CATALOG;
extern const BfOptionType bfi_option_CATALOG_AUTH;
extern const BfOptionType bfi_option_REGISTRY_AUTH;
extern const BfOptionType bfi_option_MAINTENANCE;
extern const BfOptionType bfi_option_LOG_STORAGE;
extern const BfOptionType bfi_option_ON_CONFLICT;
extern const BfOptionType bfi_option_VALUE_FORMAT;
extern const BfOptionType bfi_option_FRAMING;
extern const BfOptionType bfi_option_BAD_RECORDS;
extern const BfOptionType bfi_option_BAD_MEMBERS;
extern const BfOptionType bfi_option_BAD_VALUES;
extern const BfOptionType bfi_option_DROPPED_PARTITIONS;
extern const BfOptionType bfi_option_REPLICA_IDENTITY;
extern const BfOptionType bfi_option_VALUE_ROWS;
extern const BfOptionType bfi_option_ENVELOPE;
extern const BfOptionType bfi_option_SNAPSHOTS;
extern const BfOptionType bfi_option_TIME_UNIT;
extern const BfOptionType bfi_option_BROKERS_DOWN;
extern const BfOptionType bfi_option_META;

#endif
