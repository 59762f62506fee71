/*
 * pg/ddl/tables/comments.h: comments go both ways between a foreign table and its lake table.
 *
 *   property `comment` of the table      COMMENT ON FOREIGN TABLE
 *   `doc` of a column's field            COMMENT ON COLUMN
 *
 * A comment is a convenience, so it fails no statement. A text that the database's encoding cannot
 * hold is left out, and a lake table that cannot be changed gives a WARNING.
 */
#ifndef BIFANG_PG_DDL_TABLES_COMMENTS_H
#define BIFANG_PG_DDL_TABLES_COMMENTS_H

#include "postgres.h"

#include "nodes/parsenodes.h"

#include "iceberg/spec/metadata.h"

/* False if the two states of a lake table are certain to have the same comments. */
extern bool bifang_comments_differ(const BfIceMetadata *before, const BfIceMetadata *after);
/* Gives a locked foreign table the comments that differ between two states of its lake table.
 * `before` may be NULL. Without `removes`, a comment that `after` lacks stays. */
extern void bifang_comments_follow(Oid relid, const BfIceMetadata *before,
								   const BfIceMetadata *after, bool removes);
/* Gives an imported table its comments, unless its metadata cannot be read. */
extern void bifang_comments_import(Oid relid);
/* Gives the lake table those comments of its main foreign table that it lacks. */
extern void bifang_comments_publish(Oid relid);
/*
 * Notes a COMMENT, whose text replaces or removes the lake table's. That happens just before the
 * transaction commits, because flushes wait for a transaction that has changed the lake table.
 */
extern void bifang_comment_note(const CommentStmt *stmt);
extern void bifang_comments_before_commit(void);
/* Forgets the noted comments at the transaction's end. */
extern void bifang_comments_end(void);

#endif
