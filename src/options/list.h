/*
 * options/list.h: the options, one row each, and the structs that the rows make.
 *
 *   X(member, name, type, where it may stand, default, who may set it, which tables, help)
 *
 * A row makes a member of a struct and an entry of the table in table.c, so there is no member
 * without a row, no row that goes nowhere and none of another C type than its value. Adding an
 * option is adding a row; adding a type is a BF_OPTION_TYPE_... here and a row in parse.c.
 *
 *   default   VALUE("true") is what the member has when the option is not given; TOLD("...") only
 *             says what is done then
 *   tables    a BfOptionScope (options.h): such tables make use of it, and on no others it may be
 *             set; ALL
 */
#ifndef BF_OPTIONS_LIST_H
#define BF_OPTIONS_LIST_H

#include "read/value/format.h"
#include "options/list_files.h"
#include "options/words.h"
#include "manifest/facts.h"

/* Types of options, as C types. Pointers are NULL where there is neither option nor default. */
#define BF_OPTION_TYPE_TEXT const char * /* not empty */
#define BF_OPTION_TYPE_ANY const char *	 /* any text, also an empty one */
#define BF_OPTION_TYPE_PATH                                              \
	const char * /* absolute and local; file:// is allowed and gone here \
				  */
#define BF_OPTION_TYPE_LOCATION const char *  /* a path, or the URI of a place in a store */
#define BF_OPTION_TYPE_PREFIXES const char *  /* such URIs, with commas between them */
#define BF_OPTION_TYPE_URL_STYLE const char * /* a word of S3's */
#define BF_OPTION_TYPE_SSE const char *		  /* likewise */
#define BF_OPTION_TYPE_INT int32_t			  /* positive */
#define BF_OPTION_TYPE_SECONDS int32_t		  /* positive; it may be written in another unit */
#define BF_OPTION_TYPE_BYTES int32_t		  /* likewise */
#define BF_OPTION_TYPE_MEGABYTES int32_t	  /* likewise */
#define BF_OPTION_TYPE_PORT const char *	  /* 1 to 65535, as text */
#define BF_OPTION_TYPE_MODE int32_t			  /* permissions of a file; 0 = none are given */
#define BF_OPTION_TYPE_BOOL bool
#define BF_OPTION_TYPE_INT8 const char *		/* a bigint, as text */
#define BF_OPTION_TYPE_TIME const char *		/* a timestamptz, as text */
#define BF_OPTION_TYPE_AGE const char *			/* a positive interval, as text */
#define BF_OPTION_TYPE_MAP const char *			/* prefixes and directories */
#define BF_OPTION_TYPE_SSLMODE const char *		/* a word of libpq's */
#define BF_OPTION_TYPE_PROTOCOL const char *	/* a word of Kafka's */
#define BF_OPTION_TYPE_MECHANISM const char *	/* likewise */
#define BF_OPTION_TYPE_COMPRESSION const char * /* likewise */
#define BF_OPTION_TYPE_URL const char *			/* of HTTP, with nothing secret in it */
#define BF_OPTION_TYPE_URLS const char *		/* such ones, with commas between them */
#define BF_OPTION_TYPE_TOKEN const char *		/* fit for a header of HTTP */
#define BF_OPTION_TYPE_GOOGLE_KEY const char *	/* the key file of a service account */
#define BF_OPTION_TYPE_IDS const char *			/* of ledgers, with commas between them */
#define BF_OPTION_TYPE_CHARACTER uint8_t		/* of ASCII; 0 = none is given */
#define BF_OPTION_TYPE_QUOTE BfQuoteOption
#define BF_OPTION_TYPE_ENCODING const char * /* iconv's name; NULL for UTF-8 */
/* Texts that are checked when they are set, or converted to UTF-8 when they are read. */
#define BF_OPTION_TYPE_UTF8 const char *
#define BF_OPTION_TYPE_ZONE const char *
#define BF_OPTION_TYPE_COUNT const char *
#define BF_OPTION_TYPE_DATE_FORMAT const char *
/* One of some words each. */
#define BF_OPTION_TYPE_HEADER BfFlatHeader
#define BF_OPTION_TYPE_DATE_ORDER BfDateOrder
#define BF_OPTION_TYPE_DECIMAL_SEPARATOR int
#define BF_OPTION_TYPE_DIRECT_LOAD BfDirectLoad
#define BF_OPTION_TYPE_ALTER_COLUMNS BfAlterColumns
#define BF_OPTION_TYPE_CATALOG BfCatalogType
#define BF_OPTION_TYPE_CATALOG_AUTH BfCatalogAuth
#define BF_OPTION_TYPE_REGISTRY_AUTH BfRegistryAuth
#define BF_OPTION_TYPE_MAINTENANCE BfMaintenance
#define BF_OPTION_TYPE_DELIVER BfDeliver
#define BF_OPTION_TYPE_FORMAT const char *
#define BF_OPTION_TYPE_HIVE_MODE BfHiveMode
#define BF_OPTION_TYPE_MISSING_COLUMNS BfMissingColumns
#define BF_OPTION_TYPE_ISOLATION BfIsolation
#define BF_OPTION_TYPE_LAG_ACTION BfLagAction
#define BF_OPTION_TYPE_LAKE_TYPE BfLakeType
#define BF_OPTION_TYPE_LOG_STORAGE BfLogStorage
#define BF_OPTION_TYPE_ON_CONFLICT BfOnConflict
#define BF_OPTION_TYPE_TEXT_POLICY BfTextPolicy
#define BF_OPTION_TYPE_RANGE_POLICY BfRangePolicy
#define BF_OPTION_TYPE_META BfFact
#define BF_OPTION_TYPE_VALUE_FORMAT BfValueFormat
#define BF_OPTION_TYPE_FRAMING BfValueFraming
#define BF_OPTION_TYPE_VALUE_ROWS BfValueRows
#define BF_OPTION_TYPE_ENVELOPE BfEnvelope
#define BF_OPTION_TYPE_SNAPSHOTS BfSnapshots
#define BF_OPTION_TYPE_TIME_UNIT BfTimeUnit
#define BF_OPTION_TYPE_BROKERS_DOWN BfBrokersDown
#define BF_OPTION_TYPE_BAD_MEMBERS BfBadMembers
#define BF_OPTION_TYPE_BAD_RECORDS BfBadRecords
#define BF_OPTION_TYPE_BAD_VALUES BfBadValues
#define BF_OPTION_TYPE_DROPPED_PARTITIONS BfDroppedPartitions
#define BF_OPTION_TYPE_REPLICA_IDENTITY BfReplicaIdentity

/* clang-format off */

/* What the table is and where. */
#define BF_PLACE_OPTIONS(X) \
	X(format_name, "format", FORMAT, ON_SERVER | ON_TABLE | ON_IMPORT, \
	  VALUE("iceberg"), ANYONE, ALL, \
	  "Source type: {formats}. On a server it is the default for its tables.")                     \
	X(location, "location", LOCATION, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, READERS, ALL, \
	  "{locations}")                                                                               \
	X(ns, "namespace", TEXT, ON_TABLE, \
	  TOLD("the schema's name at creation"), ANYONE, LAKES, \
	  "Namespace of the lake table in the server's catalog.")                                      \
	X(table, "table", TEXT, ON_TABLE, \
	  TOLD("the relation's name at creation"), ANYONE, LAKES, \
	  "Name of the lake table in the server's catalog.")                                           \
	X(automatic, "automatic", BOOL, ON_TABLE, \
	  VALUE("false"), ANYONE, LAKES, \
	  "Marks a managed table that the REST catalog created for an engine. Its key follows the "    \
	  "engine's identifier fields, and DROP FOREIGN TABLE keeps its lake table.")                  \
	X(managed, "managed", BOOL, ON_SERVER | ON_TABLE, \
	  VALUE("false"), ANYONE, LAKES, \
	  "Whether the foreign table owns its lake table: DROP drops it, RENAME renames it, and "      \
	  "CREATE never binds to an existing one. On a server it is the default for new tables.")

/* What of a log counts. */
#define BF_LOG_OPTIONS(X) \
	X(topic, "topic", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LOGS, \
	  "The topic to read. With a location, it is needed only if the location has several "         \
	  "topics.")                                                                                   \
	X(ledgers, "ledgers", IDS, ON_TABLE, \
	  TOLD("all that hold messages"), ANYONE, LEDGERS, \
	  "Ids of the ledgers to read. A missing ledger is an error.")                                 \
	X(feeds_parent, "feeds_parent", BOOL, ON_TABLE, \
	  VALUE("false"), ANYONE, CLUSTERS, \
	  "The topic feeds the lake table that this table inherits from. This table then shows "       \
	  "only the records that are not ingested yet.")                                               \
	X(feed_paused, "feed_paused", BOOL, ON_TABLE, \
	  VALUE("false"), ANYONE, CLUSTERS, \
	  "The topic is not ingested. If the feed inherits, queries still show its records.")          \
	X(consumer_group, "consumer_group", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "A consumer group to which a feed reports its offsets, for monitors of lag.")                \
	X(envelope, "envelope", ENVELOPE, ON_TABLE, \
	  VALUE("none"), ANYONE, CLUSTERS, \
	  "With debezium, the values of a topic that feeds a lake table are Debezium's change " \
	  "events.") \
	X(ignored_members, "ignored_members", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "Members that a feed leaves out, with commas between them. Any other member of a change " \
	  "event needs a column.") \
	X(dropped_columns, "dropped_columns", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "The names of columns that only older change events have, each with the time until which " \
	  "it counts. Semicolons stand between the columns. DROP COLUMN sets it on a feed.") \
	X(accept_reuse, "accept_reuse", INT8, ON_TABLE, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "A time in milliseconds since 1970. Where change events do not show when a name passed to " \
	  "another column, the lake table's ALTER counts if it was no later.") \
	X(custom_keys, "custom_keys", BOOL, ON_TABLE, \
	  VALUE("false"), ANYONE, CLUSTERS, \
	  "The keys of change events may have other columns than the lake table's primary key, as " \
	  "with Debezium's message.key.columns.") \
	X(may_be_absent, "may_be_absent", BOOL, ON_TABLE, \
	  VALUE("false"), ANYONE, CLUSTERS, \
	  "Any member may be absent from a change event, as with a producer that leaves out NULLs. " \
	  "The feed then notices no dropped or moved column.") \
	X(snapshots, "snapshots", SNAPSHOTS, ON_TABLE, \
	  VALUE("error"), ANYONE, CLUSTERS, \
	  "What a feed does when Debezium sends its table again: stop, replace all rows, or keep " \
	  "the rows that the snapshot lacks.") \
	X(fixed_scales, "fixed_scales", BOOL, ON_TABLE, \
	  VALUE("false"), ANYONE, CLUSTERS, \
	  "Lets a feed use base64_scale. If the source then changes a scale, the feed stores wrong " \
	  "numbers.") \
	X(brokers_down, "brokers_down", BROKERS_DOWN, ON_SERVER | ON_TABLE, \
	  VALUE("error"), ANYONE, CLUSTERS, \
	  "With warn, a query of a fed table whose brokers cannot be reached returns the ingested "    \
	  "rows with a warning.")                                                                      \
	X(isolation, "isolation", ISOLATION, ON_TABLE | ON_IMPORT, \
	  VALUE("read_committed"), ANYONE, TRANSACTIONS, \
	  "With read_uncommitted, records of aborted and open transactions are shown.")

/* How a lake table is written. */
#define BF_WRITE_OPTIONS(X) \
	X(log_storage, "log_storage", LOG_STORAGE, ON_SERVER | ON_TABLE, \
	  TOLD("files with live_dir, else setting bifang.log_storage"), ANYONE, LAKES, \
	  "Where new rows stay until they are offloaded. With wal they are in the database, so "       \
	  "standbys and backups have them. With files they are in live_dir.")                          \
	X(direct_load, "direct_load", DIRECT_LOAD, ON_SERVER | ON_TABLE, \
	  VALUE("auto"), ANYONE, LAKES, \
	  "Whether large writes skip the log and go straight to Parquet. With auto they do, "         \
	  "unless the option log_storage is wal and the warehouse is not embedded.")                   \
	X(alter_columns, "alter_columns", ALTER_COLUMNS, ON_SERVER | ON_TABLE, \
	  VALUE("lake"), ANYONE, LAKES, \
	  "Whether DROP COLUMN and RENAME COLUMN also change the lake table.")                         \
	X(partition_by, "partition_by", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Partitioning of the lake table's new files, such as 'day(ts), bucket(16, user_id)'.")       \
	X(primary_key, "primary_key", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Columns that identify a row, such as 'tenant, id'.")                                        \
	X(indexes, "indexes", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "What CREATE INDEX has declared, such as 'by_user (user_id), by_place (country, city)'.")    \
	X(on_conflict, "on_conflict", ON_CONFLICT, ON_TABLE, \
	  VALUE("error"), ANYONE, LAKES, \
	  "What INSERT and COPY do with a row whose primary key already exists.")                      \
	X(key_column, "key_column", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Column that gets an index for look-ups.")

/* What the values of records are. */
#define BF_RECORD_OPTIONS(X) \
	X(value, "value", VALUE_FORMAT, ON_TABLE | ON_IMPORT, \
	  VALUE("bytes"), ANYONE, RECORDS, \
	  "Format of record values. With JSON, Avro and Protobuf, members of the value can be "        \
	  "columns.")                                                                                  \
	X(value_framing, "value_framing", FRAMING, ON_TABLE | ON_IMPORT, \
	  VALUE("none"), ANYONE, RECORDS, \
	  "With confluent, each value begins with a zero byte and a schema id.")                       \
	X(value_schema, "value_schema", TEXT, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "The writer's schema: an Avro schema or a Protobuf descriptor set in base64, or a JSON "     \
	  "object with one of these for each schema id.")                                              \
	X(value_subject, "value_subject", TEXT, ON_TABLE | ON_IMPORT, \
	  TOLD("the topic, followed by -value"), ANYONE, RECORDS, \
	  "The registry's subject for values. Schema ids are looked up in its context first.")         \
	X(value_message, "value_message", TEXT, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "Full name of the Protobuf message type. The default is the type that the framing names, "   \
	  "or else the first type in the schema's last file.")                                         \
	X(value_rows, "value_rows", VALUE_ROWS, ON_TABLE | ON_IMPORT, \
	  VALUE("record"), ANYONE, RECORDS, \
	  "What a row is: a record, each element of a value that is an array, or each line.")          \
	X(key, "key", VALUE_FORMAT, ON_TABLE, \
	  VALUE("bytes"), ANYONE, RECORDS, \
	  "Format of record keys. The column option key_member reads their members.")                  \
	X(key_framing, "key_framing", FRAMING, ON_TABLE, \
	  VALUE("none"), ANYONE, RECORDS, \
	  "As value_framing, for keys.")                                                               \
	X(key_schema, "key_schema", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "As value_schema, for keys.")                                                                \
	X(key_subject, "key_subject", TEXT, ON_TABLE, \
	  TOLD("the topic, followed by -key"), ANYONE, RECORDS, \
	  "As value_subject, for keys.")                                                               \
	X(key_message, "key_message", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "As value_message, for keys.")                                                               \
	X(bad_members, "bad_members", BAD_MEMBERS, ON_TABLE | ON_IMPORT, \
	  VALUE("record"), ANYONE, RECORDS, \
	  "Handling of a member that does not fit its column: its record is bad, or only this "        \
	  "column is NULL.")                                                                           \
	X(bad_records, "bad_records", BAD_RECORDS, ON_TABLE | ON_IMPORT, \
	  VALUE("error"), ANYONE, DECODED, \
	  "Handling of a value that cannot be decoded: raise an error, return NULLs with the "         \
	  "reason in the column value_error, or skip the record.")

/* What background workers do for a lake table. */
#define BF_WORKER_OPTIONS(X) \
	X(worker, "worker", BOOL, ON_SERVER | ON_TABLE, \
	  VALUE("true"), ANYONE, LAKES, \
	  "Whether background workers maintain the table.")                                            \
	X(freshness, "freshness", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.worker_freshness"), ANYONE, LAKES, \
	  "Seconds after which rows are written as Parquet, where other engines see them.")            \
	X(thin_age, "thin_age", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.worker_thin_age"), ANYONE, LAKES, \
	  "Age from which only some of the workers' snapshots are kept.")                              \
	X(retention, "retention", AGE, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Background workers delete the rows that are older than this, such as '90 days'.")           \
	X(retention_column, "retention_column", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "The date or timestamp column by which retention measures a row's age.")                     \
	X(ingest_age, "ingest_age", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.worker_ingest_age"), ANYONE, LAKES, \
	  "The least number of seconds between two ingestions of the topics that feed the table.")     \
	X(verify_interval, "verify_interval", SECONDS, ON_SERVER | ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Seconds between two comparisons of a mirror with its source, or of a fed table with its "   \
	  "topics.")                                                                                   \
	X(settle_age, "settle_age", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.worker_settle_age"), ANYONE, LAKES, \
	  "Seconds after which the rows of small transactions move from bifang.tail to files.")        \
	X(roll_age, "roll_age", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.worker_roll_age"), ANYONE, LAKES, \
	  "Seconds after which an open ledger is closed and offloaded.")                               \
	X(commit_age, "commit_age", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.worker_commit_age"), ANYONE, LAKES, \
	  "Seconds after which new rows are committed to the lake.")                                   \
	X(optimize_age, "optimize_age", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.worker_optimize_age"), ANYONE, LAKES, \
	  "Seconds after which committed rows are written as Parquet.")

/* How far the lake may be behind, and what INSERT does then. */
#define BF_LAG_OPTIONS(X) \
	X(lag_rows_max, "lag_rows_max", INT, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.lag_rows_max"), ANYONE, LAKES, \
	  "Maximum number of rows that are not yet committed to the lake.")                            \
	X(lag_size_max, "lag_size_max", MEGABYTES, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.lag_size_max"), ANYONE, LAKES, \
	  "Maximum megabytes of rows that are not yet committed to the lake.")                         \
	X(lag_age_max, "lag_age_max", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.lag_age_max"), ANYONE, LAKES, \
	  "Maximum age in seconds of a row that is not yet committed to the lake.")                    \
	X(lag_action, "lag_action", LAG_ACTION, ON_SERVER | ON_TABLE, \
	  TOLD("setting bifang.lag_action"), ANYONE, LAKES, \
	  "What INSERT and COPY do when a lag limit is exceeded: warn, wait for the lake, or "         \
	  "fail.")

/* Where in the table's history: at most one of the first four; without them, the settings
 * say. */
#define BF_HISTORY_OPTIONS(X) \
	X(as_of_snapshot, "as_of_snapshot", INT8, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Id of the snapshot to read. Makes the table read-only.")                                    \
	X(as_of_timestamp, "as_of_timestamp", TIME, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "A past time as of which the table is read, stored in UTC. Makes the table read-only.")      \
	X(ref, "ref", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Branch or tag to read. Makes the table read-only.")                                         \
	X(changes_since, "changes_since", TEXT, ON_TABLE, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "A result of bifang.position(). Only later changes are read. Makes the table read-only.")    \
	X(time_travel, "time_travel", BOOL, ON_SERVER | ON_TABLE, \
	  VALUE("true"), ANYONE, LAKES, \
	  "Whether deleted rows can be read: by the settings of time travel, consumers, read points "  \
	  "and other engines.")

/* What becomes of what was recorded: paths, values, bytes. */
#define BF_VALUE_OPTIONS(X) \
	X(location_map, "location_map", MAP, ON_SERVER | ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, READERS, LAKES, \
	  "Maps path prefixes in the metadata to directories or URIs, such as "                        \
	  "'hdfs://nn:8020/wh=/data/wh,s3://b/x=/mnt/x'.")                                             \
	X(invalid_text, "invalid_text", TEXT_POLICY, ON_SERVER | ON_TABLE, \
	  VALUE("error"), ANYONE, ALL, \
	  "Handling of text that the database cannot hold: raise an error, replace the bad "           \
	  "characters with U+FFFD, or return NULL.")                                                   \
	X(out_of_range, "out_of_range", RANGE_POLICY, ON_SERVER | ON_TABLE, \
	  VALUE("error"), ANYONE, ALL, \
	  "Handling of numbers, dates and times that the declared type cannot hold: raise an "         \
	  "error or return NULL.")                                                                     \
	X(time_zone, "time_zone", ZONE, ON_TABLE | ON_IMPORT, \
	  TOLD("the session's TimeZone at creation"), ANYONE, IMPORTED, \
	  "Time zone in which a time without a zone becomes a timestamptz, and the reverse.")          \
	X(convert_offsets, "convert_offsets", BOOL, ON_TABLE | ON_IMPORT, \
	  VALUE("false"), ANYONE, DECODED, \
	  "Converts a text such as 23:30-05 to time_zone for a timestamp column. Otherwise its "       \
	  "offset is ignored, as in COPY.")                                                            \
	X(verify_checksums, "verify_checksums", BOOL, ON_SERVER | ON_TABLE, \
	  VALUE("true"), ANYONE, PARQUET, \
	  "Verifies the checksums of Parquet pages that have one, and each file's row count "          \
	  "against its manifest entry.")

/* Where the server keeps its tables. */
#define BF_SERVER_OPTIONS(X) \
	X(warehouse, "warehouse", LOCATION, ON_SERVER, \
	  TOLD("the embedded warehouse"), READERS, ALL, \
	  "Directory or URI that holds the server's lake tables.")                                     \
	X(offload_location, "offload_location", LOCATION, ON_SERVER, \
	  TOLD("each table's own directory"), READERS, ALL, \
	  "Directory or URI for the offload files of the tables that are created from now on.")        \
	X(file_mode, "file_mode", MODE, ON_SERVER, \
	  TOLD("the mode of PostgreSQL's own files"), READERS, ALL, \
	  "Permissions of the tables' files, such as '0640' or '0660'. Directories get matching "      \
	  "ones.")                                                                                     \
	X(live_dir, "live_dir", PATH, ON_SERVER, \
	  TOLD("bifang/live/<database oid> in the data directory"), READERS, ALL, \
	  "Directory that holds the files of live ledgers.")                                           \
	X(catalog_name, "catalog_name", TEXT, ON_SERVER, \
	  TOLD("the server's name"), ANYONE, ALL, \
	  "Name of the server's Iceberg catalog.")

/* Mirrors, and the server that they follow. */
#define BF_MIRROR_OPTIONS(X) \
	X(bad_values, "bad_values", BAD_VALUES, ON_SERVER | ON_TABLE, \
	  VALUE("error"), ANYONE, LAKES, \
	  "What a mirror does with a value that the lake cannot hold, such as infinity: stop, store "  \
	  "NULL, or store the type's limit.")                                                          \
	X(dropped_partitions, "dropped_partitions", DROPPED_PARTITIONS, ON_SERVER | ON_TABLE, \
	  VALUE("delete"), ANYONE, LAKES, \
	  "Whether a mirror keeps the rows of a partition that its source drops or detaches.")         \
	X(read_only, "read_only", BOOL, ON_TABLE, \
	  VALUE("false"), ANYONE, LAKES, \
	  "Refuses INSERT, UPDATE, DELETE and TRUNCATE. Every mirror has it.")                         \
	X(replica_identity, "replica_identity", REPLICA_IDENTITY, ON_SERVER, \
	  VALUE("key"), ANYONE, DATABASES, \
	  "With key, source tables that have a key keep their replica identity. With full, all "       \
	  "source tables in the mirrors' own publication get REPLICA IDENTITY FULL.")                  \
	X(host, "host", TEXT, ON_SERVER, \
	  NO_DEFAULT, READERS, DATABASES, \
	  "Host, address or socket directory of the source. From a list, the primary is used.")        \
	X(port, "port", PORT, ON_SERVER, \
	  TOLD("5432"), ANYONE, DATABASES, \
	  "Port of host.")                                                                             \
	X(dbname, "dbname", TEXT, ON_SERVER, \
	  TOLD("the remote user's name"), ANYONE, DATABASES, \
	  "Database on host.")                                                                         \
	X(sslmode, "sslmode", SSLMODE, ON_SERVER, \
	  TOLD("prefer"), ANYONE, DATABASES, \
	  "libpq's sslmode for the connections to host.")                                              \
	X(sslrootcert, "sslrootcert", PATH, ON_SERVER, \
	  NO_DEFAULT, READERS, DATABASES, \
	  "File with the CA certificates for verifying host.")                                         \
	X(timeout, "timeout", SECONDS, ON_SERVER, \
	  VALUE("60"), ANYONE, DATABASES, \
	  "Seconds of silence after which a connection to host counts as lost.")

/* Where another database has the server's catalog. All of it needs the host. */
#define BF_REMOTE_OPTIONS(X) \
	X(catalog_host, "catalog_host", TEXT, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "Host, address or socket directory of another PostgreSQL server that holds the catalog."     \
	  " Its tables are read-only here, unless option catalog is sql.")                             \
	X(remote, "remote", TEXT, ON_SERVER, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Name of a bifang_fdw server in the remote database. Its tables are read with their "        \
	  "live rows, which come over the connection.")                                                \
	X(catalog_port, "catalog_port", PORT, ON_SERVER, \
	  TOLD("5432"), ANYONE, ALL, \
	  "Port of catalog_host.")                                                                     \
	X(catalog_dbname, "catalog_dbname", TEXT, ON_SERVER, \
	  TOLD("the remote user's name"), ANYONE, ALL, \
	  "Database on catalog_host that has the table iceberg_tables.")                               \
	X(catalog_schema, "catalog_schema", TEXT, ON_SERVER, \
	  TOLD("the remote search_path"), ANYONE, ALL, \
	  "Schema of the remote table iceberg_tables.")                                                \
	X(catalog_sslmode, "catalog_sslmode", SSLMODE, ON_SERVER, \
	  TOLD("prefer"), ANYONE, ALL, \
	  "libpq's sslmode for the connection to catalog_host.")                                       \
	X(catalog_sslrootcert, "catalog_sslrootcert", PATH, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "File with the CA certificates for verifying catalog_host or catalog_uri.")                  \
	X(catalog_timeout, "catalog_timeout", SECONDS, ON_SERVER, \
	  VALUE("10"), ANYONE, ALL, \
	  "Seconds to wait for the connection to a catalog, and for each response.")

/* Which outside catalog has the server's tables. */
#define BF_OUTSIDE_OPTIONS(X) \
	X(catalog, "catalog", CATALOG, ON_SERVER, \
	  VALUE("local"), ANYONE, ALL, \
	  "Where the server's tables are registered: in this database, an Iceberg REST catalog, a "    \
	  "Hive Metastore, or a writable SQL catalog on catalog_host.")                                \
	X(catalog_uri, "catalog_uri", TEXT, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "URL of the REST catalog, or the metastore's addresses, such as 'thrift://host:9083'.")      \
	X(catalog_warehouse, "catalog_warehouse", TEXT, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "Warehouse that a REST catalog is asked for. With other catalogs, the directory or URI "     \
	  "below which new tables are placed.")                                                        \
	X(catalog_auth, "catalog_auth", CATALOG_AUTH, ON_SERVER, \
	  VALUE("oauth2"), ANYONE, ALL, \
	  "How requests to a REST catalog are authenticated: with the user mapping's token or "        \
	  "client secret, if it has one, or with its login for S3, Azure or Google Cloud Storage.")    \
	X(catalog_oauth_uri, "catalog_oauth_uri", URL, ON_SERVER, \
	  TOLD("the catalog's /v1/oauth/tokens"), READERS, ALL, \
	  "URL of the OAuth server's token endpoint.")                                                 \
	X(catalog_scope, "catalog_scope", ANY, ON_SERVER, \
	  TOLD("catalog, or the scope of Azure Storage or Google Cloud"), ANYONE, ALL, \
	  "OAuth scope that is asked for. With catalog_auth 'oauth2', an empty text asks for none.")   \
	X(catalog_signing_name, "catalog_signing_name", TOKEN, ON_SERVER, \
	  VALUE("glue"), ANYONE, ALL, \
	  "AWS service for which requests are signed, such as glue or s3tables.")                      \
	X(catalog_region, "catalog_region", TOKEN, ON_SERVER, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "AWS region for which requests are signed.")                                                 \
	X(catalog_delegation, "catalog_delegation", BOOL, ON_SERVER, \
	  VALUE("true"), ANYONE, ALL, \
	  "Asks a REST catalog for vended credentials or remote signing.")                             \
	X(catalog_proxy, "catalog_proxy", URL, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "HTTP proxy through which a REST catalog and its OAuth server are reached.")                 \
	X(catalog_headers, "catalog_headers", TEXT, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "More headers for each request to a REST catalog, such as 'Polaris-Realm: shop, X-Team: "    \
	  "sales'. Every role can read them.")                                                         \
	X(catalog_updatable, "catalog_updatable", BOOL, ON_SERVER, \
	  VALUE("true"), ANYONE, ALL, \
	  "With false, the tables of an outside catalog are only read.")                               \
	X(catalog_locks, "catalog_locks", BOOL, ON_SERVER, \
	  VALUE("true"), ANYONE, ALL, \
	  "Whether a commit takes the Hive Metastore's lock. The table property "                      \
	  "engine.hive.lock-enabled overrides it.")                                                    \
	X(catalog_staleness, "catalog_staleness", SECONDS, ON_SERVER | ON_TABLE, \
	  TOLD("no reuse"), ANYONE, LAKES, \
	  "Seconds for which a session reuses a table's state from an outside catalog.")               \
	X(lake_maintenance, "lake_maintenance", MAINTENANCE, ON_SERVER | ON_TABLE, \
	  VALUE("auto"), ANYONE, LAKES, \
	  "Compacts a table of an outside catalog, expires its snapshots and removes their files. "    \
	  "With auto, only tables that were created from this database are maintained.")               \
	X(table_location, "table_location", TEXT, ON_TABLE, \
	  TOLD("the catalog's choice"), READERS, LAKES, \
	  "Directory or URI of a new table in an outside catalog. Used only at creation.")

/* Where the brokers of a cluster are. */
#define BF_BROKER_OPTIONS(X) \
	X(brokers, "brokers", TEXT, ON_SERVER, \
	  NO_DEFAULT, READERS, CLUSTERS, \
	  "Bootstrap brokers of the cluster, such as 'host:9092,other:9092'.")                         \
	X(broker_protocol, "broker_protocol", PROTOCOL, ON_SERVER, \
	  VALUE("plaintext"), ANYONE, CLUSTERS, \
	  "Kafka's security.protocol.")                                                                \
	X(broker_mechanism, "broker_mechanism", MECHANISM, ON_SERVER, \
	  VALUE("PLAIN"), ANYONE, CLUSTERS, \
	  "Kafka's sasl.mechanism.")                                                                   \
	X(broker_region, "broker_region", TOKEN, ON_SERVER, \
	  TOLD("the region in the first broker's name"), ANYONE, CLUSTERS, \
	  "AWS region of the cluster, for broker_mechanism 'AWS_MSK_IAM'.")                            \
	X(broker_sslrootcert, "broker_sslrootcert", PATH, ON_SERVER, \
	  TOLD("the system's"), SUPERUSERS, CLUSTERS, \
	  "File with the CA certificates for verifying the brokers.")                                  \
	X(broker_timeout, "broker_timeout", SECONDS, ON_SERVER, \
	  VALUE("30"), ANYONE, CLUSTERS, \
	  "Seconds to wait for brokers that do not answer, or for a new leader.")                      \
	X(broker_batch_size, "broker_batch_size", BYTES, ON_SERVER | ON_TABLE, \
	  TOLD("the topic's max.message.bytes, at most 1000000"), ANYONE, CLUSTERS, \
	  "Bytes in a batch of INSERT's records. Needed only where the topic's configuration cannot "  \
	  "be read.")                                                                                  \
	X(broker_idempotence, "broker_idempotence", BOOL, ON_SERVER, \
	  VALUE("true"), ANYONE, CLUSTERS, \
	  "Whether INSERT uses an idempotent producer. Without one, a record that is sent again may "  \
	  "arrive twice.")                                                                             \
	X(broker_compression, "broker_compression", COMPRESSION, ON_SERVER | ON_TABLE, \
	  VALUE("none"), ANYONE, CLUSTERS, \
	  "Compression of the batches that INSERT sends.")                                             \
	X(broker_client_id, "broker_client_id", TEXT, ON_SERVER, \
	  VALUE("bifang_fdw"), ANYONE, CLUSTERS, \
	  "Kafka's client.id, by which brokers log requests and apply quotas.")                        \
	X(broker_client_rack, "broker_client_rack", TEXT, ON_SERVER, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "Kafka's client.rack, which lets scans fetch from a nearby replica.")                        \
	X(oauth_token_url, "oauth_token_url", URL, ON_SERVER, \
	  NO_DEFAULT, READERS, RECORDS, \
	  "Token endpoint for OAUTHBEARER and for registry_auth 'oauth2'. The client id and secret "   \
	  "are broker_user and broker_password.")                                                      \
	X(oauth_scope, "oauth_scope", TEXT, ON_SERVER, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "Scope to request from the token endpoint.")                                                 \
	X(oauth_audience, "oauth_audience", TEXT, ON_SERVER, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Audience to request with OAuth client credentials, for a REST catalog, brokers and a "      \
	  "schema registry.")                                                                          \
	X(oauth_resource, "oauth_resource", TEXT, ON_SERVER, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Resource (RFC 8707) to request with OAuth client credentials, for a REST catalog, "         \
	  "brokers and a schema registry.")                                                            \
	X(oauth_extensions, "oauth_extensions", TEXT, ON_SERVER, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "SASL extensions for OAUTHBEARER, such as 'logicalCluster=lkc-1,identityPoolId=pool-1'.")    \
	X(oauth_sslrootcert, "oauth_sslrootcert", PATH, ON_SERVER, \
	  TOLD("the system's"), SUPERUSERS, RECORDS, \
	  "File with the CA certificates for the token endpoint.")                                     \
	X(deliver, "deliver", DELIVER, ON_SERVER | ON_TABLE, \
	  VALUE("commit"), ANYONE, CLUSTERS, \
	  "When inserted records are sent: at commit, or at the end of each statement even if the"     \
	  " transaction rolls back later.")

/* Where schemas of values are. */
#define BF_REGISTRY_OPTIONS(X) \
	X(schema_registry, "schema_registry", URLS, ON_SERVER, \
	  NO_DEFAULT, READERS, RECORDS, \
	  "Registry that has the schemas of framed values, for tables without value_schema. "          \
	  "Separate several addresses with commas.")                                                   \
	X(registry_auth, "registry_auth", REGISTRY_AUTH, ON_SERVER, \
	  VALUE("basic"), ANYONE, RECORDS, \
	  "With 'oauth2', the registry gets a token from oauth_token_url. The client id and secret "   \
	  "are registry_user and registry_password, or else those for the brokers.")                   \
	X(registry_proxy, "registry_proxy", URL, ON_SERVER, \
	  NO_DEFAULT, READERS, RECORDS, \
	  "HTTP proxy through which the registry is reached.")                                         \
	X(registry_cache, "registry_cache", BOOL, ON_SERVER, \
	  VALUE("true"), ANYONE, RECORDS, \
	  "Whether a session keeps the registry's schemas for five minutes.")                          \
	X(registry_sslrootcert, "registry_sslrootcert", PATH, ON_SERVER, \
	  TOLD("the system's"), SUPERUSERS, RECORDS, \
	  "File with the CA certificates for verifying the registry.")                                 \
	X(registry_timeout, "registry_timeout", SECONDS, ON_SERVER, \
	  VALUE("10"), ANYONE, RECORDS, \
	  "Seconds to wait for each answer of the registry, and the time limit for retries.")

/* Who asks catalog, brokers and registry. */
#define BF_LOGIN_OPTIONS(X) \
	X(user, "user", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "User name for the connection to host or catalog_host.")                                     \
	X(password, "password", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Password for the connection to host or catalog_host.")                                      \
	X(password_required, "password_required", BOOL, ON_MAPPING, \
	  VALUE("true"), SUPERUSERS, ALL, \
	  "Non-superusers must connect to host or catalog_host with a password.")                      \
	X(sslcert, "sslcert", PATH, ON_MAPPING, \
	  NO_DEFAULT, SUPERUSERS, ALL, \
	  "File with the client certificate for host or catalog_host.")                                \
	X(sslkey, "sslkey", PATH, ON_MAPPING, \
	  NO_DEFAULT, SUPERUSERS, ALL, \
	  "File with the private key of sslcert.")                                                     \
	X(catalog_token, "catalog_token", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Bearer token for a REST catalog.")                                                          \
	X(catalog_client_id, "catalog_client_id", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "OAuth client id for a REST catalog.")                                                       \
	X(catalog_client_secret, "catalog_client_secret", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "OAuth client secret for a REST catalog. It is used instead of catalog_token.")              \
	X(broker_user, "broker_user", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "SASL user name.")                                                                           \
	X(broker_password, "broker_password", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "SASL password.")                                                                            \
	X(broker_sslcert, "broker_sslcert", PATH, ON_MAPPING, \
	  NO_DEFAULT, SUPERUSERS, CLUSTERS, \
	  "File with the client certificate for the brokers.")                                         \
	X(broker_sslkey, "broker_sslkey", PATH, ON_MAPPING, \
	  NO_DEFAULT, SUPERUSERS, CLUSTERS, \
	  "File with the private key of broker_sslcert.")                                              \
	X(broker_sslpassword, "broker_sslpassword", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, CLUSTERS, \
	  "Password of broker_sslkey.")                                                                \
	X(registry_user, "registry_user", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "User name for basic authentication at the schema registry.")                                \
	X(registry_password, "registry_password", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "Password of registry_user.")                                                                \
	X(registry_token, "registry_token", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "Bearer token for the schema registry, used instead of registry_user.")                      \
	X(registry_sslcert, "registry_sslcert", PATH, ON_MAPPING, \
	  NO_DEFAULT, SUPERUSERS, RECORDS, \
	  "File with a client certificate for the schema registry.")                                   \
	X(registry_sslkey, "registry_sslkey", PATH, ON_MAPPING, \
	  NO_DEFAULT, SUPERUSERS, RECORDS, \
	  "File with the key of registry_sslcert.")                                                    \
	X(registry_sslpassword, "registry_sslpassword", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "Password of registry_sslkey.")                                                              \
	X(registry_proxy_user, "registry_proxy_user", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "User for basic authentication at registry_proxy.")                                          \
	X(registry_proxy_password, "registry_proxy_password", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "Password of registry_proxy_user.")

/* How stores are reached. Each row has a member of its name in BfStoreSettings. */
#define BF_STORE_OPTIONS(X) \
	X(allowed_locations, "allowed_locations", PREFIXES, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "URI prefixes that the server may reach besides its warehouse and offload_location. "        \
	  "Without it, a table's metadata may name only files below the table's own location.")        \
	X(store_sslrootcert, "store_sslrootcert", PATH, ON_SERVER, \
	  TOLD("the system's"), SUPERUSERS, ALL, \
	  "File with the CA certificates for verifying stores.")                                       \
	X(store_proxy, "store_proxy", URL, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "HTTP proxy through which stores are reached.")                                              \
	X(store_timeout, "store_timeout", SECONDS, ON_SERVER, \
	  VALUE("30"), ANYONE, ALL, \
	  "Seconds without progress after which a request to a store fails.")                          \
	X(s3_endpoint, "s3_endpoint", URL, ON_SERVER, \
	  TOLD("Amazon S3"), READERS, ALL, \
	  "Address of an S3-compatible store.")                                                        \
	X(s3_region, "s3_region", TOKEN, ON_SERVER, \
	  TOLD("us-east-1, or what the store answers"), ANYONE, ALL, \
	  "Region for which S3 requests are signed.")                                                  \
	X(s3_sts_endpoint, "s3_sts_endpoint", URL, ON_SERVER, \
	  TOLD("s3_endpoint, else the region's"), READERS, ALL, \
	  "Address of the Security Token Service for s3_role_arn and s3_vend_keys.")                   \
	X(s3_url_style, "s3_url_style", URL_STYLE, ON_SERVER, \
	  TOLD("path with s3_endpoint, else virtual"), ANYONE, ALL, \
	  "Whether the bucket is part of the path or of the host name.")                               \
	X(s3_sse, "s3_sse", SSE, ON_SERVER, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Server-side encryption of new S3 objects.")                                                 \
	X(s3_sse_kms_key_id, "s3_sse_kms_key_id", TOKEN, ON_SERVER, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Key for s3_sse 'aws:kms'.")                                                                 \
	X(s3_requester_pays, "s3_requester_pays", BOOL, ON_SERVER, \
	  VALUE("false"), ANYONE, ALL, \
	  "Accepts the charges of a Requester Pays bucket.")                                           \
	X(gcs_endpoint, "gcs_endpoint", URL, ON_SERVER, \
	  TOLD("Google Cloud Storage"), READERS, ALL, \
	  "Address of the XML API for gs:// locations.")                                               \
	X(azure_endpoint, "azure_endpoint", URL, ON_SERVER, \
	  TOLD("the account's Blob endpoint"), READERS, ALL, \
	  "Address of the Blob service for abfss:// and wasbs:// locations.")                          \
	X(hdfs_namenodes, "hdfs_namenodes", URLS, ON_SERVER, \
	  NO_DEFAULT, READERS, ALL, \
	  "WebHDFS addresses of the namenodes for hdfs:// locations.")

/* Who asks stores. Each row has a member of its name in BfStoreCredentials. */
#define BF_STORE_LOGIN_OPTIONS(X) \
	X(anonymous, "anonymous", BOOL, ON_MAPPING, \
	  VALUE("false"), ANYONE, ALL, \
	  "Sends requests to stores without credentials.")                                             \
	X(use_server_identity, "use_server_identity", BOOL, ON_MAPPING, \
	  VALUE("false"), SUPERUSERS, ALL, \
	  "Uses the identity that the PostgreSQL server's own process has in AWS, Azure or Google "    \
	  "Cloud, such as its instance role or workload identity.")                                    \
	X(s3_access_key_id, "s3_access_key_id", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Access key for S3.")                                                                        \
	X(s3_secret_access_key, "s3_secret_access_key", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Secret of s3_access_key_id.")                                                               \
	X(s3_session_token, "s3_session_token", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Session token of temporary S3 credentials.")                                                \
	X(s3_role_arn, "s3_role_arn", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Role that is assumed with the other S3 credentials.")                                       \
	X(s3_external_id, "s3_external_id", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "External id for assuming s3_role_arn.")                                                     \
	X(s3_vend_keys, "s3_vend_keys", BOOL, ON_MAPPING, \
	  VALUE("false"), ANYONE, ALL, \
	  "Lets the REST catalog give engines temporary keys for one table's files.")                  \
	X(s3_sse_customer_key, "s3_sse_customer_key", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Key in base64 for server-side encryption with a customer's key.")                           \
	X(gcs_access_key_id, "gcs_access_key_id", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "HMAC key for Google Cloud Storage.")                                                        \
	X(gcs_secret_access_key, "gcs_secret_access_key", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Secret of gcs_access_key_id.")                                                              \
	X(gcs_token, "gcs_token", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "OAuth access token for Google Cloud Storage.")                                              \
	X(gcs_service_account_key, "gcs_service_account_key", GOOGLE_KEY, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Content of the JSON key file of a Google service account, for Google Cloud Storage and "    \
	  "catalog_auth 'google'.")                                                                    \
	X(azure_account_key, "azure_account_key", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Shared Key of the Azure storage account, in base64.")                                       \
	X(azure_sas_token, "azure_sas_token", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Shared access signature for Azure.")                                                        \
	X(azure_token, "azure_token", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "OAuth access token for Azure.")                                                             \
	X(azure_tenant_id, "azure_tenant_id", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Microsoft Entra tenant of azure_client_id.")                                                \
	X(azure_client_id, "azure_client_id", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Id of an application in Microsoft Entra. With use_server_identity, it chooses one of the "  \
	  "server's identities.")                                                                      \
	X(azure_client_secret, "azure_client_secret", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Secret of azure_client_id, for Azure Storage and catalog_auth 'azure'.")                    \
	X(hdfs_user, "hdfs_user", TEXT, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "User name for HDFS with simple authentication.")                                            \
	X(hdfs_delegation_token, "hdfs_delegation_token", TOKEN, ON_MAPPING, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Delegation token for HDFS.")

/* What a column is. */
#define BF_COLUMN_OPTIONS(X) \
	X(field_id, "field_id", INT, ON_COLUMN, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Iceberg field id of the column. Without it, the column is matched by name.")                \
	X(lake_type, "lake_type", LAKE_TYPE, ON_COLUMN, \
	  NO_DEFAULT, ANYONE, LAKES, \
	  "Stores jsonb as Iceberg's variant, or any type as text that can be in a primary key.")      \
	X(column_name, "column_name", ANY, ON_COLUMN, \
	  TOLD("the column's name in SQL"), ANYONE, ALL, \
	  "Name of the column in the source, if it differs from the SQL name. CSV files need a " \
	  "header for it.") \
	X(occurrence, "occurrence", INT, ON_COLUMN, \
	  VALUE("1"), ANYONE, FILES, \
	  "Selects among several columns of the same name in a file, counting from 1.")                \
	X(inferred, "inferred", TEXT, ON_COLUMN, \
	  NO_DEFAULT, ANYONE, FLAT, \
	  "The type that was inferred from CSV or JSON files. Drop the option to confirm the type.")   \
	X(decimal_separator, "decimal_separator", DECIMAL_SEPARATOR, ON_COLUMN, \
	  TOLD("the table's option"), ANYONE, DELIMITED, \
	  "The character before the decimals of this column's numbers.") \
	X(date_order, "date_order", DATE_ORDER, ON_COLUMN, \
	  TOLD("the table's option"), ANYONE, FLAT, \
	  "Whether the day or the month comes first in this column's dates.") \
	X(inferred_options, "inferred_options", TEXT, ON_COLUMN, \
	  NO_DEFAULT, ANYONE, FLAT, \
	  "The column's options that were inferred at creation. The extension sets it.") \
	X(member, "member", TEXT, ON_COLUMN, \
	  TOLD("the column's name"), ANYONE, MEMBERS, \
	  "Member of the record, such as '/customer/phones/0' or 'customer.phones[0]'.")       \
	X(key_member, "key_member", TEXT, ON_COLUMN, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "As member, for the record's key.")                                                          \
	X(former_names, "former_names", TEXT, ON_COLUMN, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "Names under which older records have the member, the newest first. RENAME COLUMN sets " \
	  "it on a feed.") \
	X(may_be_absent, "may_be_absent", BOOL, ON_COLUMN, \
	  VALUE("false"), ANYONE, CLUSTERS, \
	  "A change event may lack the member although stored rows have it, so the column can " \
	  "outlive that of its source. The member may also change its place.") \
	X(if_absent, "if_absent", TEXT, ON_COLUMN, \
	  TOLD("null; on a feed the column's default"), ANYONE, RECORDS, \
	  "The member's value in records that lack it, as JSON. ADD COLUMN sets it on a feed of " \
	  "change events.") \
	X(unit, "unit", TIME_UNIT, ON_COLUMN, \
	  TOLD("the schema's, else ms; days for a date"), ANYONE, DECODED, \
	  "Unit of a date, time or interval that records give as a number.")                           \
	X(base64_scale, "base64_scale", INT8, ON_COLUMN, \
	  NO_DEFAULT, ANYONE, RECORDS, \
	  "Scale of a decimal that Kafka Connect wrote in base64 without a schema.")                   \
	X(meta, "meta", META, ON_COLUMN, \
	  NO_DEFAULT, ANYONE, ALL, \
	  "Makes this a metadata column, which shows a fact about the row, such as its tier or "       \
	  "file. Plain files have no log and no lineage, and CSV and JSON have no pos.")

/* Options of tables, by subject. */
#define BF_TABLE_OPTION_PARTS(PART) \
	PART(BF_PLACE_OPTIONS) \
	PART(BF_FOLDER_OPTIONS) \
	PART(BF_TEXT_FILE_OPTIONS) \
	PART(BF_LOG_OPTIONS) \
	PART(BF_WRITE_OPTIONS) \
	PART(BF_RECORD_OPTIONS) \
	PART(BF_WORKER_OPTIONS) \
	PART(BF_LAG_OPTIONS) \
	PART(BF_HISTORY_OPTIONS) \
	PART(BF_VALUE_OPTIONS) \
	PART(BF_SERVER_OPTIONS) \
	PART(BF_STORE_OPTIONS) \
	PART(BF_MIRROR_OPTIONS) \
	PART(BF_REMOTE_OPTIONS) \
	PART(BF_OUTSIDE_OPTIONS) \
	PART(BF_BROKER_OPTIONS) \
	PART(BF_REGISTRY_OPTIONS)

/* clang-format on */

#define BF_OPTION_MEMBER(member, name, type, ...) BF_OPTION_TYPE_##type member;
#define BF_OPTION_PART(LIST)   \
	struct                     \
	{                          \
		LIST(BF_OPTION_MEMBER) \
	};

/* Options of a foreign table and of its server, or of a server alone. */
typedef struct BfTableOptions
{
	BF_TABLE_OPTION_PARTS(BF_OPTION_PART)
} BfTableOptions;

/* Options of a user mapping. */
typedef struct BfLoginOptions
{
	BF_LOGIN_OPTIONS(BF_OPTION_MEMBER)
	BF_STORE_LOGIN_OPTIONS(BF_OPTION_MEMBER)
} BfLoginOptions;

/* Options of a column; field_id 0 = match by name. */
typedef struct BfColumnOptions
{
	BF_COLUMN_OPTIONS(BF_OPTION_MEMBER)
} BfColumnOptions;

#endif
