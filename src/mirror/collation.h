/*
 * mirror/collation.h: matches a source's collations (shape.h) with the collations of this server.
 */
#ifndef BF_MIRROR_COLLATION_H
#define BF_MIRROR_COLLATION_H

#include "mirror/shape.h"

#define BF_COLLATION_NAME_BYTES 64

/* True if the collation is equivalent to C or POSIX, which every server has. */
extern bool bf_collation_is_c(const BfSourceCollation *c);
/* True if the collation sorts by code points. */
extern bool bf_collation_is_bytewise(const BfSourceCollation *c);
/*
 * True if two collations sort alike and classify characters alike (LC_CTYPE). A locale may be
 * spelled as en_US.UTF-8 or as en_US.utf8.
 */
extern bool bf_collations_agree(const BfSourceCollation *a, const BfSourceCollation *b);
/*
 * True if a citext column may fold case differently in the mirror: the column uses the source
 * database's default collation, whose LC_CTYPE differs from the local default `here`.
 */
extern bool bf_column_folds_otherwise(const BfSourceColumn *c, const BfSourceCollation *here);
/* Writes the name for a local copy of the collation. The name ends in a hash of the definition. */
extern void bf_collation_name(const BfSourceCollation *c, char out[BF_COLLATION_NAME_BYTES]);

#endif
