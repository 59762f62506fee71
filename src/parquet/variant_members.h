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

/* A leaf that members share. */
typedef struct BfiVariantLeaf
{
	int32_t index;
	bool has_values;   /* false: only its levels are read */
	BfiColumn *column; /* NULL: it has not been read */
	bool is_open;
	int64_t row; /* the first of the batch that the column has; -1: none */
} BfiVariantLeaf;

typedef struct BfiVariantMember
{
	const BfMemberColumn *path; /* borrowed */
	bool whole;
	bool has_values;	   /* more is wanted than which rows have a document */
	int32_t n_shredded;	   /* names that lead to the pair */
	BfiVariantLeaf *value; /* each of the three may be NULL */
	BfiVariantLeaf *typed; /* of a primitive type */
	BfiVariantLeaf *guide; /* its levels tell where the documents and the typed objects are */
	int16_t object_def;	   /* the level of a typed object; 0: the pair has none */
	bool needs_text;	   /* it is a shredded array, or an object without a guide */
	bool in_text;		   /* in this row group */
	int64_t row;		   /* the first of the batch that `parts` have; -1: none */
	BfVector parts[BF_MEMBER_PARTS];
	BfVector rooms[BF_MEMBER_PARTS]; /* without buffers until a value needs them */
	uint32_t *codes;				 /* of the JSON part; NULL until it needs them */
	BfArena *texts;					 /* owned; of the batch */
	size_t text_bytes;				 /* in `texts` */
	BfiVariantRoom room;
} BfiVariantMember;

typedef struct BfiVariantMembers
{
	BfiShared shared;
	const BfiShape *shape;
	const BfMemberColumn *wanted; /* borrowed */
	BfiVariantMember **member_of; /* by wanted part */
	int32_t n_parts;
	BfiVariantMember *members;
	int32_t n_members;
	BfiVariantLeaf *leaves;
	int32_t n_leaves;
	BfiVariantLeaf *metadata;
	int32_t rg;
	int32_t *announced; /* scratch: leaves */
	BfBuffer *text;		/* scratch */
	BfVector words;		/* the dictionary of JSON parts */
	uint64_t documents[BF_VALIDITY_WORDS];
} BfiVariantMembers;

static inline bool
bfi_variant_is_looked_up(const BfiVariantMember *member)
{
	return member->n_shredded < member->path->n_names;
}

/* Returns the part that has all values of the typed column and no others, or BF_MEMBER_PARTS. */
extern BfMemberPart
bfi_variant_own_part(const BfiVariantMembers *m, const BfiVariantMember *member);
/* Returns false if the part DECIMAL cannot hold a decimal. */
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

/* Sets *out to NULL if the field is no variant that can be read. */
extern BfStatus bfi_variant_members_new(BfArena *a, const BfiShared *shared, int32_t field,
										const BfMemberColumn *parts, int32_t n_parts,
										BfiVariantMembers **out, BfError *err) BF_MUST_CHECK;
extern void bfi_variant_members_seek(BfiVariantMembers *m, int32_t rg);
extern int32_t bfi_variant_members_room(BfiVariantMembers *m);
extern BfMemberPlace bfi_variant_member_place(const BfiVariantMembers *m, int32_t i);
extern BfStatus bfi_variant_member_read(BfiVariantMembers *m, int32_t i, int64_t row, int32_t n,
										BfVector *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_variant_member_dictionary(BfiVariantMembers *m, int32_t i, const BfVector **out,
											  BfError *err) BF_MUST_CHECK;
extern int64_t bfi_variant_members_announce(const BfiVariantMembers *m, const bool *wanted);

extern bool bfi_variant_member_stats(const BfiVariantMembers *m, int32_t i, BfColumnStats *out);
extern BfStatus bfi_variant_member_pages(const BfiVariantMembers *m, BfArena *a, int32_t i,
										 const BfParquetPages **out, BfError *err) BF_MUST_CHECK;

#endif
