/*
 * mirror/publication.h: the replica identities of the tables in our own publication.
 *
 * PostgreSQL refuses UPDATE and DELETE of a published table that has no replica identity. A table
 * with a key keeps its identity. Any other gets REPLICA IDENTITY FULL before it enters the
 * publication, and gets its own back when it has a key or leaves. The publication's comment lists
 * those tables with their former indexes, and twice if they had NOTHING, so the list commits with
 * the change. Partitions enter one by one, because a new one would otherwise be published before it
 * has an identity.
 *
 * FULL itself makes UPDATE fail if a publication leaves a column out: by a column list, or from
 * version 18 on a generated one. Such a table is published with its key, or not at all.
 */
#ifndef BF_MIRROR_PUBLICATION_H
#define BF_MIRROR_PUBLICATION_H

#include "mirror/shape.h"

/* The kinds of replica identity, as in pg_class.relreplident. */
#define BF_IDENTITY_DEFAULT 'd'
#define BF_IDENTITY_FULL 'f'
#define BF_IDENTITY_INDEX 'i'
#define BF_IDENTITY_NOTHING 'n'

/* A table as the source's catalog describes it. Names are quoted. */
typedef struct BfPublishedTable
{
	uint32_t relid;
	const char *name;
	char identity;
	bool is_published;
	bool has_primary_key;
	uint32_t index; /* OID of the replica identity index, now or before we set FULL; 0: none */
	const char *index_name;
	bool may_be_full;
	/* the table's own replica identity, if any, is the key of the mirrored root table */
	bool has_key_of_root;
	const char *version;
	bool had_nothing; /* the table has REPLICA IDENTITY NOTHING, or had it before we set FULL */
} BfPublishedTable;

/* The replica identity that a mirror needs to find the row of an UPDATE or DELETE. */
typedef enum BfIdentityNeed
{
	BF_NEEDS_NOTHING, /* the table is not mirrored */
	BF_NEEDS_KEY,
	/* the key must stay the same, since another might use columns that the mirror excludes */
	BF_NEEDS_SAME_KEY,
	BF_NEEDS_ROWS
} BfIdentityNeed;

typedef struct BfIdentityChoice
{
	char identity;
	bool unless_others; /* skip the change if another publication depends on the present identity */
} BfIdentityChoice;

/*
 * Chooses the replica identity that the table should have. `was_made_full` says that we have set it
 * to FULL, so the publication's comment lists the table.
 */
extern BfIdentityChoice
bf_publication_choose(const BfPublishedTable *t, BfIdentityNeed need, bool was_made_full);
/* True if UPDATE and DELETE would work on the table if it were published with this identity. */
extern bool bf_publication_is_safe(const BfPublishedTable *t, char identity);

/* Start of the COMMENT on our publication. A list of OIDs follows, each after a space. */
#define BF_PUBLICATION_COMMENT "bifang_fdw gives these relations their replica identity back:"

/*
 * True if the table has REPLICA IDENTITY NOTHING, or had it before we set FULL. `listed` has the
 * OIDs in the publication's comment.
 */
extern bool bf_publication_had_nothing(const BfPublishedTable *t, BfSourceIds listed);
/*
 * Returns the publication's OID, which is the second word of BifangMirrorSet.history. Returns 0 if
 * `history` is NULL or has no such word.
 */
extern uint32_t bf_publication_of_history(const char *history);
/* Appends the ALTER TABLE statement that sets the table's replica identity. */
extern BfStatus bf_publication_identity_sql(const BfPublishedTable *t, char identity, BfBuffer *out,
											BfError *err) BF_MUST_CHECK;
/*
 * Appends the statements that set the table's replica identity and store the OIDs `listed` in the
 * publication's comment. `publication` is a quoted name.
 */
extern BfStatus
bf_publication_change_sql(const BfPublishedTable *t, char identity, const char *publication,
						  BfSourceIds listed, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
