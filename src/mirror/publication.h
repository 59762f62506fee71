/*
 * mirror/publication.h: the replica identities of the tables in our own publication.
 *
 * PostgreSQL refuses UPDATE and DELETE of a published table that has no replica identity, and a
 * migration may drop a primary key at any time. So a table gets REPLICA IDENTITY FULL as it enters
 * the publication, and gets its own back as it leaves. The publication's comment lists those tables
 * and their former indexes, so the list commits with the change. Partitions enter one by one,
 * because a new one would otherwise be published before it has that identity.
 *
 * FULL itself makes UPDATE fail if a publication leaves a column out: by a column list, or from
 * version 18 on a generated one. Such a table is published with its key, or not at all.
 */
#ifndef BF_MIRROR_PUBLICATION_H
#define BF_MIRROR_PUBLICATION_H

#include "base/bytes.h"

/* Its arguments: the publication, the comment's list, whether generated columns count, and tables.
 */
#define BF_PUBLICATION_TABLES_SQL                                                                  \
	"WITH pub AS (SELECT oid FROM pg_publication WHERE pubname = %s), listed AS (SELECT "          \
	"unnest(%s)),"                                                                                 \
	"ours AS (SELECT prrelid FROM pg_publication_rel WHERE prpubid = (TABLE pub)),"                \
	"others AS (SELECT * FROM pg_publication_rel WHERE prpubid NOT IN (TABLE pub))"                \
	" SELECT c.oid, c.oid::regclass, c.relreplident, c.oid IN (TABLE ours),"                       \
	"  EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate"        \
	"   AND indisprimary), i.oid, quote_ident(i.relname),"                                         \
	"  NOT EXISTS (SELECT FROM others r WHERE to_jsonb(r) ->> 'prattrs' IS NOT NULL"               \
	"    AND (prrelid = c.oid OR prrelid IN (SELECT pg_partition_ancestors(c.oid))))"              \
	"  AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped"       \
	"   AND %s AND (attgenerated = 'v' OR attgenerated = 's' AND EXISTS ("                         \
	"    SELECT FROM pg_publication p WHERE to_jsonb(p) ->> 'pubgencols' <> 's')))"                \
	" FROM pg_class c LEFT JOIN pg_class i ON i.oid = (SELECT min(indexrelid) FROM pg_index"       \
	"  WHERE indrelid = c.oid AND indisvalid AND CASE c.relreplident WHEN 'i' THEN indisreplident" \
	"   WHEN 'f' THEN indexrelid IN (TABLE listed) END)"                                           \
	" WHERE c.relkind = 'r' AND (c.oid = ANY (%s) OR c.oid IN (TABLE ours UNION TABLE listed))"

/* Its arguments: the publication, and the table twice. */
#define BF_PUBLICATION_OTHERS_SQL                                                     \
	"SELECT FROM pg_publication_tables p JOIN pg_namespace n ON nspname = schemaname" \
	" JOIN pg_class c ON relnamespace = n.oid AND relname = tablename"                \
	" WHERE pubname <> %s AND (c.oid = %u OR c.oid IN (SELECT pg_partition_ancestors(%u)))"

/* As in pg_class.relreplident. */
#define BF_IDENTITY_DEFAULT 'd'
#define BF_IDENTITY_FULL 'f'
#define BF_IDENTITY_INDEX 'i'

/* A row of BF_PUBLICATION_TABLES_SQL. Names are quoted. */
typedef struct BfPublishedTable
{
	uint32_t relid;
	const char *name;
	char identity;
	bool is_published;
	bool has_primary_key;
	uint32_t index; /* that is its identity, or was before it became FULL; 0: none */
	const char *index_name;
	bool may_be_full;
} BfPublishedTable;

typedef struct BfIdentityChoice
{
	char identity;
	bool publishes;		/* false if it is not wanted, or can have no identity that serves */
	bool unless_others; /* it keeps its identity if BF_PUBLICATION_OTHERS_SQL returns a row */
} BfIdentityChoice;

/* `was_made_full`: the publication's comment lists the table. */
extern BfIdentityChoice
bf_publication_choose(const BfPublishedTable *t, bool is_wanted, bool was_made_full);

#endif
