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

/* As in pg_class.relreplident. */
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
	uint32_t index; /* that is its identity, or was before it became FULL; 0: none */
	const char *index_name;
	bool may_be_full;
	bool has_key_of_root; /* its own identity, if it has one, is the key of the mirrored table */
	const char *version;
	bool had_nothing; /* it has, or had before it became FULL, REPLICA IDENTITY NOTHING */
} BfPublishedTable;

/* What a mirror needs to find the row of an UPDATE or DELETE. */
typedef enum BfIdentityNeed
{
	BF_NEEDS_NOTHING, /* the table is not mirrored */
	BF_NEEDS_KEY,
	BF_NEEDS_SAME_KEY, /* the mirror leaves out columns, which another key might have */
	BF_NEEDS_ROWS
} BfIdentityNeed;

typedef struct BfIdentityChoice
{
	char identity;
	bool unless_others; /* it keeps its identity if another publication depends on it */
} BfIdentityChoice;

/* `was_made_full`: the publication's comment lists the table. */
extern BfIdentityChoice
bf_publication_choose(const BfPublishedTable *t, BfIdentityNeed need, bool was_made_full);
/* Would its UPDATE and DELETE work in a publication, if it had that identity? */
extern bool bf_publication_is_safe(const BfPublishedTable *t, char identity);

/* The comment begins with this, and each number of its list follows a space. */
#define BF_PUBLICATION_COMMENT "bifang_fdw gives these relations their replica identity back:"

/* Returns BfPublishedTable.had_nothing, by the comment's list. */
extern bool bf_publication_had_nothing(const BfPublishedTable *t, BfSourceIds listed);
/* The OID that is the second word of a set's history, which may be NULL. 0: it has none. */
extern uint32_t bf_publication_of_history(const char *history);
/* Appends the statement that gives the table an identity. */
extern BfStatus bf_publication_identity_sql(const BfPublishedTable *t, char identity, BfBuffer *out,
											BfError *err) BF_MUST_CHECK;
/* The same, and the statement that stores the list in the comment of the quoted publication. */
extern BfStatus
bf_publication_change_sql(const BfPublishedTable *t, char identity, const char *publication,
						  BfSourceIds listed, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
