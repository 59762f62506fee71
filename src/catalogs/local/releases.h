/*
 * catalogs/local/releases.h: the tables that each release added, and the statements of an update.
 *
 * A release is named by its number: 4 stands for 0.4.
 */
#ifndef BF_CATALOGS_LOCAL_RELEASES_H
#define BF_CATALOGS_LOCAL_RELEASES_H

#define BF_RELEASE_LAST 6

/* Returns 100 * major + minor of an extension's version, or 0 if it has no such form. */
extern int bf_release_of_version(const char *version);
/* A table that came with the release; NULL for the last release. */
extern const char *bf_release_first_table(int release);
/* The release that added a table or sequence to those that pg_dump takes along. */
extern int bf_release_of_dumped(const char *name);

/* Gives the foreign table $1 the option $2 with the value $3, unless it has that option. */
extern const char bf_release_add_option[];
/* Removes the option again if it has that value. */
extern const char bf_release_drop_option[];
/* The dumped tables and sequences: oid, name, and the xmin of their membership in the extension. */
extern const char bf_release_dumped[];
/* All roles, first those with grants of their own on such tables. */
extern const char bf_release_dumpers[];
/* Raises the release of restored tables to $1. Returns each table, and its release before. */
extern const char bf_release_assume[];
/* The xmin of the foreign table $1, and that of its dependency on its server. */
extern const char bf_release_table_xmins[];
/* The lake tables that have lost their names, each with the xmin of its alias. */
extern const char bf_release_nameless_tables[];

/* A format. The pids of the sessions that began before a time of the server. */
#define BF_RELEASE_OLD_SESSIONS                                                        \
	"SELECT string_agg(pid::text, ', ' ORDER BY pid) FROM pg_stat_activity "           \
	"WHERE datname = current_database() AND pid <> pg_backend_pid() AND backend_type " \
	"<> 'autovacuum worker'"                                                           \
	"  AND backend_type <> 'walsender' AND backend_start < '2000-01-01 "               \
	"00:00+00'::timestamptz + interval '%lld microseconds'"

/* A format. Prepared transactions: with "true" all, else those that have locked our tables. */
#define BF_RELEASE_PREPARED                                          \
	"SELECT gid FROM pg_prepared_xacts p WHERE database = "          \
	"current_database() AND (%s OR EXISTS ("                         \
	"  SELECT FROM pg_locks own JOIN pg_locks l USING "              \
	"(virtualtransaction) JOIN pg_class c ON c.oid = l.relation"     \
	"  WHERE own.transactionid = p.transaction AND own.granted AND " \
	"c.relnamespace = 'bifang'::regnamespace)) ORDER BY prepared"

#endif
