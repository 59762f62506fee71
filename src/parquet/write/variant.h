/*
 * parquet/write/variant.h: writing variants, for the files of this folder.
 *
 *   JSON text --variant_parse.c--> document --variant_encode.c--> metadata, binary values
 *                                      '------variant_columns.c--> the vectors of a shredded group
 *
 * variant_rows.c holds rows back until the members are chosen. From then on the writer's schema
 * has the columns of each variant as its children.
 */
#ifndef BF_PARQUET_WRITE_VARIANT_H
#define BF_PARQUET_WRITE_VARIANT_H

#include "json/members.h"
#include "parquet/variant.h"
#include "parquet/write/writer.h"

/* ---- one document ---- */

/* A value of the document. Node 0 is the document, so 0 also ends a list of parts. */
typedef struct BfiVariantNode
{
	BfiVariantBasic basic; /* short texts count as primitives */
	uint32_t at;		   /* of a primitive's encoding in the document's bytes */
	uint32_t size;		   /* of the encoding; of a container without its header */
	uint32_t n_parts;
	uint32_t first; /* part; members are in the order of their names */
	uint32_t next;	/* part of the same container */
	uint32_t name;	/* of a member, as a number of the dictionary */
} BfiVariantNode;

/* The key of a member. */
typedef struct BfiVariantKey
{
	uint64_t prefix; /* the first 8 bytes, big-endian */
	BfView name;
	uint32_t at; /* of the name in the document's bytes */
	uint32_t node;
	uint32_t parent;
} BfiVariantKey;

/* The buffers serve one document after another. */
typedef struct BfiVariantDocument
{
	BfBuffer *nodes; /* BfiVariantNode, each before its parts */
	BfBuffer *keys;	 /* BfiVariantKey */
	BfBuffer *names; /* BfView: the dictionary, sorted */
	BfBuffer *bytes; /* primitives and names */
	uint32_t id_size;
} BfiVariantDocument;

static inline BfiVariantNode *
bfi_variant_node(const BfiVariantDocument *d, uint32_t node)
{
	return (BfiVariantNode *) (void *) d->nodes->data + node;
}

static inline BfView
bfi_variant_name(const BfiVariantDocument *d, uint32_t name)
{
	return ((const BfView *) (const void *) d->names->data)[name];
}

extern BfStatus
bfi_variant_document_new(BfArena *a, BfiVariantDocument *d, BfError *err) BF_MUST_CHECK;
/* Fills the nodes, keys and bytes. Objects have no parts yet, and containers no sizes. */
extern BfStatus bfi_variant_parse(BfiVariantDocument *d, BfView text, BfError *err) BF_MUST_CHECK;
/* Parses a text, and completes the document. */
extern BfStatus bfi_variant_read(BfiVariantDocument *d, BfView text, BfError *err) BF_MUST_CHECK;
/* Takes the member that *link names out of its object. */
extern void bfi_variant_remove(const BfiVariantDocument *d, BfiVariantNode *object, uint32_t *link);
extern BfStatus bfi_variant_metadata(const BfiVariantDocument *d, BfArena *a, BfView *out,
									 BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_variant_encode(const BfiVariantDocument *d, const BfiVariantNode *node,
								   BfArena *a, BfView *out, BfError *err) BF_MUST_CHECK;

/* ---- the columns of a variant ---- */

/* Sets the children of `group` to the columns for these members. Their types are the most frequent
 * ones in the sample. `members` NULL: the variant is not shredded. */
extern BfStatus bfi_variant_columns(BfArena *a, BfiVariantDocument *d, const BfMemberTree *members,
									const BfView *sample, int32_t n_sample, BfField *group,
									BfError *err) BF_MUST_CHECK;
/* Makes the group's vector, in the arena, of a flat vector of texts. */
extern BfStatus
bfi_variant_vector(BfArena *a, BfiVariantDocument *d, const BfField *group, const BfVector *texts,
				   BfVector *out, BfError *err) BF_MUST_CHECK;

/* ---- the rows of a file ---- */

typedef struct BfiVariantRows BfiVariantRows;

/* Sets *out to NULL if the schema has no variant that lacks its columns. The schema and the options
 * are borrowed. */
extern BfStatus
bfi_variant_rows_new(BfArena *a, const BfSchema *schema, const BfParquetWriteOptions *options,
					 BfiVariantRows **out, BfError *err) BF_MUST_CHECK;
/* Copies a row. If *is_full is set, the rows have to be taken before the next one comes. */
extern BfStatus bfi_variant_rows_hold(BfiVariantRows *r, const BfBatch *batch, int32_t row,
									  bool *is_full, BfError *err) BF_MUST_CHECK;
/* Makes the file's schema of the rows that are held. It is called once, before rows are taken. */
extern BfStatus
bfi_variant_rows_choose(BfiVariantRows *r, const BfSchema **out, BfError *err) BF_MUST_CHECK;
/* Takes the next held rows, as a batch of that schema, until the next call. The last has no rows.
 * *text_bytes is the size that their variants had as texts. */
extern BfStatus bfi_variant_rows_next(BfiVariantRows *r, BfBatch *out, size_t *text_bytes,
									  BfError *err) BF_MUST_CHECK;
/* The number of held rows, and about their bytes in the file. `r` may be NULL. */
extern int64_t bfi_variant_rows_count(const BfiVariantRows *r);
extern size_t bfi_variant_rows_bytes(const BfiVariantRows *r);
/* Makes the first leaf of each variant stand for all of it, as writer.h describes. */
extern void bfi_variant_metrics(const BfParquetWriter *w, BfParquetColumnMetrics *columns);

#endif
