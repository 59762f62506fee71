/*
 * options/words.h: the values of options that take one of a few words. parse.c has the words.
 */
#ifndef BF_OPTIONS_WORDS_H
#define BF_OPTIONS_WORDS_H

#include <stdbool.h>
#include <stdint.h>

typedef enum BfIsolation
{
	BF_READ_COMMITTED, /* default */
	BF_READ_UNCOMMITTED
} BfIsolation;

typedef enum BfDeliver
{
	BF_DELIVER_AT_COMMIT,
	BF_DELIVER_AT_STATEMENT
} BfDeliver;

typedef enum BfBrokersDown
{
	BF_DOWN_ERROR,
	BF_DOWN_WARN
} BfBrokersDown;

typedef enum BfLagAction
{
	BF_LAG_AS_SET, /* the setting says */
	BF_LAG_WARN,
	BF_LAG_WAIT,
	BF_LAG_ERROR
} BfLagAction;

typedef enum BfAlterColumns
{
	BF_ALTER_LAKE,
	BF_ALTER_LOCAL
} BfAlterColumns;

typedef enum BfDirectLoad
{
	BF_DIRECT_AUTO,
	BF_DIRECT_ON,
	BF_DIRECT_OFF
} BfDirectLoad;

typedef enum BfLakeType
{
	BF_LAKE_TYPE_USUAL, /* the column's type in SQL says */
	BF_LAKE_TYPE_VARIANT,
	BF_LAKE_TYPE_LITERAL /* a string with the text of the value */
} BfLakeType;

typedef enum BfLogStorage
{
	BF_LOG_AS_SET, /* by live_dir and the setting; none is left so (options.c) */
	BF_LOG_FILES,
	BF_LOG_WAL
} BfLogStorage;

typedef enum BfOnConflict
{
	BF_CONFLICT_ERROR,
	BF_CONFLICT_UPDATE,
	BF_CONFLICT_IGNORE
} BfOnConflict;

typedef enum BfCatalogType
{
	BF_CATALOG_LOCAL,
	BF_CATALOG_REST,
	BF_CATALOG_HIVE,
	BF_CATALOG_SQL
} BfCatalogType;

typedef enum BfCatalogAuth
{
	BF_AUTH_OAUTH,
	BF_AUTH_SIGV4,
	BF_AUTH_AZURE,
	BF_AUTH_GOOGLE
} BfCatalogAuth;

typedef enum BfRegistryAuth
{
	BF_REGISTRY_BASIC,
	BF_REGISTRY_OAUTH
} BfRegistryAuth;

typedef enum BfMaintenance
{
	BF_MAINTENANCE_AUTO, /* for tables that were created from here */
	BF_MAINTENANCE_ON,
	BF_MAINTENANCE_OFF
} BfMaintenance;

typedef enum BfMissingColumns
{
	BF_MISSING_ERROR,
	BF_MISSING_PER_FILE, /* NULL, but a CSV record must have all fields of its file */
	BF_MISSING_NULL
} BfMissingColumns;

typedef enum BfBadValues
{
	BF_BAD_VALUE_ERROR,
	BF_BAD_VALUE_NULL,
	BF_BAD_VALUE_LIMIT
} BfBadValues;

typedef enum BfDroppedPartitions
{
	BF_DROPPED_DELETE,
	BF_DROPPED_KEEP
} BfDroppedPartitions;

typedef enum BfReplicaIdentity
{
	BF_REPLICA_KEY,
	BF_REPLICA_FULL
} BfReplicaIdentity;

typedef struct BfQuoteOption
{
	bool is_set;
	uint8_t character; /* 0: no field is quoted */
} BfQuoteOption;

typedef enum BfHiveMode
{
	BF_HIVE_AUTO,
	BF_HIVE_ON,
	BF_HIVE_OFF
} BfHiveMode;

/* What becomes of a text that the database cannot hold: bytes that are no UTF-8, NUL. */
typedef enum BfTextPolicy
{
	BF_INVALID_TEXT_ERROR,
	BF_INVALID_TEXT_REPLACE, /* what is wrong becomes U+FFFD */
	BF_INVALID_TEXT_NULL
} BfTextPolicy;

/* What becomes of a number, date or time that the declared type cannot hold. */
typedef enum BfRangePolicy
{
	BF_RANGE_ERROR,
	BF_RANGE_NULL
} BfRangePolicy;

#endif
