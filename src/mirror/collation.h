/*
 * mirror/collation.h: the collations of a source (shape.h), on another server.
 */
#ifndef BF_MIRROR_COLLATION_H
#define BF_MIRROR_COLLATION_H

#include "mirror/shape.h"

#define BF_COLLATION_NAME_BYTES 64

/* Is it C or POSIX, which every server has? */
extern bool bf_collation_is_c(const BfSourceCollation *c);
/* Does it sort by code points? */
extern bool bf_collation_is_bytewise(const BfSourceCollation *c);
/* Do both sort alike, and know the same letters? A locale may be spelled as en_US.UTF-8 or as
 * en_US.utf8. */
extern bool bf_collations_agree(const BfSourceCollation *a, const BfSourceCollation *b);
/* Does the column's type ignore case by the default collation of its database, which knows other
 * letters than `here`? */
extern bool bf_column_folds_otherwise(const BfSourceColumn *c, const BfSourceCollation *here);
/* Writes a name for a copy of it. Another definition gets another name. */
extern void bf_collation_name(const BfSourceCollation *c, char out[BF_COLLATION_NAME_BYTES]);

#endif
