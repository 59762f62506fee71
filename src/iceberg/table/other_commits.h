/*
 * iceberg/table/other_commits.h: other engines' changes to main since a sequence number, as far as
 * the summaries of snapshots tell.
 */
#ifndef BF_ICEBERG_TABLE_OTHER_COMMITS_H
#define BF_ICEBERG_TABLE_OTHER_COMMITS_H

#include "iceberg/table/table.h"

/* A summary of other engines' commits to main after some sequence number. */
typedef struct BfIceOtherCommits
{
	/* The newest snapshot that deletes or updates rows, or else the newest that rewrites files;
	 * NULL = there is none. */
	const BfIceSnapshot *culprit;
	bool deletes;			 /* true if a snapshot deletes or updates rows */
	bool updates;			 /* true if a snapshot adds rows in place of deleted rows */
	bool appends;			 /* true if a snapshot only adds rows */
	bool replaces;			 /* true if the table was replaced, and has none of its earlier rows */
	bool has_unknown_parent; /* true if the parent of a snapshot that updates rows has expired */
	/*
	 * True if snapshots in the range have expired, so their changes are unknown; always in format
	 * version 1.
	 */
	bool is_cut;
	int64_t before; /* sequence number of main's last snapshot before the range; -1 if unknown */
} BfIceOtherCommits;

extern BfIceOtherCommits bf_ice_others_since(const BfIceMetadata *m, int64_t sequence_number);

/* True if the snapshot's summary suggests an update: it adds rows in place of deleted rows. */
extern bool bf_ice_updates_rows(const BfIceSnapshot *s);
/*
 * Returns the last snapshot of another database's flush, which commits its deletes and its new rows
 * separately. That is that database's next snapshot after `s` if it is an append, or else `s`
 * itself.
 */
extern const BfIceSnapshot *bf_ice_flush_end(const BfIceMetadata *m, const BfIceSnapshot *s);

/* True if other engines may have deleted or updated a row. */
static inline bool
bf_ice_others_change_rows(const BfIceOtherCommits *o)
{
	return o->deletes || o->is_cut;
}

#endif
