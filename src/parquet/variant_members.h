/*
 * parquet/variant_members.h: the members of a variant as parts (json/members.h), for members.c.
 *
 * A member's *pair* is the group of value and typed_value that its path leads to. If the path
 * leaves the shredded members before its end, the rest is looked up in the last pair's binary
 * value. So no document is rebuilt, and only a shredded array makes a member be read from the text.
 *
 *   pair                           its values go to
 *   typed integers, strings        INTEGER, STRING. No binary value goes to the same part.
 *   typed decimals                 DECIMAL where they fit, else JSON
 *   typed objects                  JSON, as "{}". So do the binary values beside them, whole.
 *   other types                    JSON
 *   binary values                  the part that fits; JSON at the top, where STRING means
 * otherwise
 *
 * variant_members.c finds and reads the columns, and variant_stats.c says what their statistics
 * mean for a part. Functions without a comment do what their namesakes in members.h do.
 */
#ifndef BF_PARQUET_VARIANT_MEMBERS_H
#define BF_PARQUET_VARIANT_MEMBERS_H

#include "parquet/internal.h"
#include "vec/powers.h"

#define BFI_VARIANT_INT64_DIGITS 18

/* A Parquet leaf column of a variant, which several members may share. */
typedef struct BfiVariantLeaf
{
	int32_t index;
	bool has_values;   /* the leaf's values are needed; otherwise only its levels are read */
	BfiColumn *column; /* the column's reader; NULL until it is first read */
	bool is_open;
	int64_t row; /* first row of the batch that `column` holds; -1 for none */
} BfiVariantLeaf;

typedef struct BfiVariantMember
{
	const BfMemberColumn *path; /* the member's path; borrowed */
	bool whole;
	bool has_values;	   /* values are needed, not only which rows have a document */
	int32_t n_shredded;	   /* number of path steps that lead through shredded members */
	BfiVariantLeaf *value; /* the binary `value` column; may be NULL, like `typed` and `guide` */
	BfiVariantLeaf *typed; /* the typed_value column, if it is of a primitive type */
	/* A leaf whose levels tell where the documents and the typed objects are. */
	BfiVariantLeaf *guide;
	int16_t object_def; /* definition level of a shredded object; 0 if typed_value is no object */
	bool needs_text;	/* the member is a shredded array, or an object without a `guide` leaf */
	bool in_text;		/* in this row group, the member must be read from the text */
	int64_t row;		/* first row of the batch that `parts` hold; -1 for none */
	BfVector parts[BF_MEMBER_PARTS];
	/* Storage for `parts`, without buffers until a value needs them. */
	BfVector rooms[BF_MEMBER_PARTS];
	uint32_t *codes;   /* dictionary codes of the member's JSON column; NULL until needed */
	BfArena *texts;	   /* holds the current batch's strings; owned */
	size_t text_bytes; /* bytes allocated in `texts` */
	BfiVariantRoom room;
} BfiVariantMember;

typedef struct BfiVariantMembers
{
	BfiShared shared;
	const BfiShape *shape;
	const BfMemberColumn *wanted; /* the requested member columns; borrowed */
	BfiVariantMember **member_of; /* the member of each requested column */
	int32_t n_parts;
	BfiVariantMember *members;
	int32_t n_members;
	BfiVariantLeaf *leaves;
	int32_t n_leaves;
	BfiVariantLeaf *metadata;
	int32_t rg;
	int32_t *announced; /* scratch list of the leaves to prefetch */
	BfBuffer *text;		/* scratch buffer for JSON text */
	BfVector words;		/* the dictionary of the members' JSON columns */
	uint64_t documents[BF_VALIDITY_WORDS];
} BfiVariantMembers;

static inline bool
bfi_variant_is_looked_up(const BfiVariantMember *member)
{
	return member->n_shredded < member->path->n_names;
}

/*
 * Returns which of the member's output columns has exactly the values of its typed_value column, or
 * BF_MEMBER_PARTS if none has.
 */
extern BfMemberPart
bfi_variant_own_part(const BfiVariantMembers *m, const BfiVariantMember *member);
/*
 * Encodes a decimal for a member's DECIMAL column (json/members.h). Returns false if it does not
 * fit.
 */
static inline bool
bfi_variant_decimal(const BfValue *v, int64_t *out)
{
	const int32_t scale = v->type.scale;
	const bf_i128 n = v->type.precision <= BFI_VARIANT_INT64_DIGITS ? v->v.i64 : v->v.i128;
	int64_t limit;

	if (scale < 1 || scale > BF_MEMBER_DECIMAL_SCALE)
		return false;
	limit = bf_powers_of_ten[BFI_VARIANT_INT64_DIGITS - BF_MEMBER_DECIMAL_SCALE + scale];
	if (n <= -limit || n >= limit)
		return false;
	*out = (int64_t) n * bf_powers_of_ten[BF_MEMBER_DECIMAL_SCALE - scale] *
			   (1 << BF_MEMBER_DECIMAL_SHIFT) +
		   scale;
	return true;
}

/* Creates a reader of a variant's members. Sets *out to NULL if the field is no variant that can be
 * read. */
extern BfStatus bfi_variant_members_new(BfArena *a, const BfiShared *shared, int32_t field,
										const BfMemberColumn *parts, int32_t n_parts,
										BfiVariantMembers **out, BfError *err) BF_MUST_CHECK;
extern void bfi_variant_members_seek(BfiVariantMembers *m, int32_t rg);
extern int32_t bfi_variant_members_batch_limit(BfiVariantMembers *m);
extern BfMemberPlace bfi_variant_member_place(const BfiVariantMembers *m, int32_t i);
extern BfStatus bfi_variant_member_read(BfiVariantMembers *m, int32_t i, int64_t row, int32_t n,
										BfVector *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_variant_member_dictionary(BfiVariantMembers *m, int32_t i, const BfVector **out,
											  BfError *err) BF_MUST_CHECK;
extern int64_t bfi_variant_members_prefetch(const BfiVariantMembers *m, const bool *wanted);

extern bool bfi_variant_member_stats(const BfiVariantMembers *m, int32_t i, BfColumnStats *out);
extern BfStatus bfi_variant_member_pages(const BfiVariantMembers *m, BfArena *a, int32_t i,
										 const BfParquetPages **out, BfError *err) BF_MUST_CHECK;

#endif
