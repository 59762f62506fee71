/*
 * mirror/statements.h: what mirrors ask a source about itself, and this database about its objects.
 */
#ifndef BF_MIRROR_STATEMENTS_H
#define BF_MIRROR_STATEMENTS_H

/* ---- for a source on another server ---- */

/* Is the WAL logical, and can the user have the publication whose name is the argument? */
#define BF_SOURCE_CHECK_SQL                                 \
	"SELECT current_setting('wal_level') = 'logical',"      \
	" has_database_privilege(current_database(), 'CREATE')" \
	" OR EXISTS (SELECT FROM pg_publication WHERE pubname = %s)"

/* True if the server cannot take a mirror for a synchronous standby. */
#define BF_SOURCE_STANDBY_NAMES_SQL \
	"SELECT strpos(current_setting('synchronous_standby_names'), '*') = 0 OR pg_is_in_recovery()"

/* Its arguments: one of the two lists of positions below, the name of the publication, and that of
 * the slot. */
#define BF_SOURCE_POSITION_SQL                                         \
	"SELECT %s, wal_status, restart_lsn, pg_is_in_recovery(),"         \
	" (SELECT NOT pubtruncate FROM pg_publication WHERE pubname = %s)" \
	" FROM (SELECT) one LEFT JOIN pg_replication_slots ON slot_name = %s"
#define BF_PRIMARY_POSITIONS "pg_current_wal_insert_lsn(), pg_current_wal_flush_lsn()"
#define BF_STANDBY_POSITIONS "NULL, pg_last_wal_replay_lsn()"

/* How far has a standby replayed, and is that all that it has received? */
#define BF_STANDBY_REPLAY_SQL \
	"SELECT pg_last_wal_replay_lsn(), pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn()"

/* Is the slot of this name invalid, and what has it confirmed? */
#define BF_SOURCE_SLOT_SQL                                                       \
	"SELECT wal_status = 'lost' OR restart_lsn IS NULL"                          \
	" OR to_jsonb(s) ->> 'invalidation_reason' IS NOT NULL, confirmed_flush_lsn" \
	" FROM pg_replication_slots s"                                               \
	" WHERE slot_name = %s AND database = current_database() AND NOT temporary"

#define BF_SOURCE_READER_SQL "SELECT 1 FROM pg_replication_slots WHERE slot_name = %s AND active"
#define BF_SOURCE_END_READER_SQL \
	"SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = %s"

/* Prepares a connection for streaming. Returns the sender's timeout and the encoding. */
#define BF_SOURCE_STREAM_SQL                                                    \
	"SET lock_timeout = 0; SELECT setting,"                                     \
	" set_config('client_encoding', current_setting('server_encoding'), false)" \
	" FROM pg_settings WHERE name = 'wal_sender_timeout'"

/* The publication of an OID, if its name has the second argument as its beginning. */
#define BF_PUBLICATION_NAME_SQL \
	"SELECT pubname FROM pg_publication WHERE oid = %u AND starts_with(pubname, %s)"
/* Does the publication of this name send all changes of rows, and TRUNCATE? */
#define BF_PUBLICATION_ACTIONS_SQL                                   \
	"SELECT oid, pubinsert AND pubupdate AND pubdelete, pubtruncate" \
	" FROM pg_publication WHERE pubname = %s"
/* The publications whose names begin with the argument. */
#define BF_PUBLICATION_COMMENTS_SQL                          \
	"SELECT pubname, obj_description(oid, 'pg_publication')" \
	" FROM pg_publication WHERE starts_with(pubname, %s)"

/* ---- for this database ---- */

/* The type $1 of the extension $2, if the role $3 may use it. */
#define BF_EXTENSION_TYPE_SQL                                                                  \
	"SELECT t.oid FROM pg_type t"                                                              \
	" JOIN pg_depend ON classid = 'pg_type'::regclass AND objid = t.oid AND deptype = 'e'"     \
	" JOIN pg_extension e ON e.oid = refobjid WHERE typname = $1::name AND extname = $2::name" \
	" AND has_schema_privilege($3::oid, typnamespace, 'USAGE')"                                \
	" AND has_type_privilege($3::oid, t.oid, 'USAGE')"

/* The catalog and the OID of the extensions that go with the object $1, if the current user may
 * drop it. */
#define BF_EXTENSIONS_SQL(condition)                                      \
	"WITH RECURSIVE e AS (SELECT oid FROM pg_extension WHERE " condition  \
	" UNION SELECT objid FROM pg_depend JOIN e ON refobjid = e.oid"       \
	" WHERE classid = 'pg_extension'::regclass AND refclassid = classid)" \
	" SELECT 'pg_extension'::regclass::oid, oid FROM e"
/* The same with the enums and domains. */
#define BF_DROPPED_SQL(extensions, types) \
	BF_EXTENSIONS_SQL(extensions)         \
	" UNION ALL SELECT tableoid, oid FROM pg_type WHERE typtype IN ('e', 'd') AND " types
#define BF_EXTENSIONS_NAMED_SQL \
	BF_EXTENSIONS_SQL("extname = $1::name AND pg_has_role(extowner, 'USAGE')")
#define BF_OWNED_SQL(owner, schema)                                     \
	"pg_has_role($1::oid, 'USAGE') AND (" owner " = $1::oid OR " schema \
	" IN (SELECT oid FROM pg_namespace WHERE nspowner = $1::oid))"
#define BF_DROPPED_WITH_OWNER_SQL                            \
	BF_DROPPED_SQL(BF_OWNED_SQL("extowner", "extnamespace"), \
				   BF_OWNED_SQL("typowner", "typnamespace"))
#define BF_OWN_SCHEMA_SQL \
	"(SELECT oid FROM pg_namespace WHERE nspname = $1::name AND pg_has_role(nspowner, 'USAGE'))"
#define BF_DROPPED_WITH_SCHEMA_SQL \
	BF_DROPPED_SQL("extnamespace = " BF_OWN_SCHEMA_SQL, "typnamespace = " BF_OWN_SCHEMA_SQL)

/* A search path for the operators of the rule whose OID is the argument. USING, CASE, NULLIF and
 * IS DISTINCT FROM cannot name the schema of theirs. */
#define BF_RULE_SEARCH_PATH_SQL                                                          \
	"SELECT concat_ws(',', 'pg_catalog',"                                                \
	" string_agg(DISTINCT oprnamespace::regnamespace::text, ','), 'pg_temp')"            \
	" FROM pg_depend JOIN pg_operator o ON (refclassid, refobjid) = (o.tableoid, o.oid)" \
	" WHERE classid = 'pg_rewrite'::regclass AND objid = %u"

/* The roles but the owner that have privileges on the table $1. */
#define BF_GRANTEES_SQL                                                     \
	"SELECT DISTINCT coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')" \
	" FROM pg_class, aclexplode(relacl) WHERE oid = $1::oid AND grantee <> relowner"

/* Deletes the rows whose texts are in $1, and counts them by text. Its arguments: the table, a
 * condition, and the columns twice. */
#define BF_DELETE_EQUAL_ROWS_SQL                                                       \
	"WITH taken (line) AS (DELETE FROM ONLY %s WHERE %s AND ROW(%s)::text = ANY ($1) " \
	"RETURNING ROW(%s)::text) SELECT line, count(*) FROM taken GROUP BY 1"

#endif
