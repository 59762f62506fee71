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

/*
 * A value in a parsed JSON document. Node 0 is the document itself, so 0 also ends a list of
 * children.
 */
typedef struct BfiVariantNode
{
	BfiVariantBasic basic; /* the basic type; short texts count as primitives */
	uint32_t at;		   /* offset of a primitive's encoding in the document's bytes */
	uint32_t size;		   /* size of the encoding; for a container, without its header */
	uint32_t n_parts;
	uint32_t first; /* first child node; members are sorted by name */
	uint32_t next;	/* next child node of the same container */
	uint32_t name;	/* a member's name, as an index into the dictionary */
} BfiVariantNode;

/* The key of an object member in a parsed JSON document. */
typedef struct BfiVariantKey
{
	uint64_t prefix; /* the name's first 8 bytes, big-endian */
	BfView name;
	uint32_t at; /* offset of the name in the document's bytes */
	uint32_t node;
	uint32_t parent;
} BfiVariantKey;

/* A parsed JSON document. Its buffers are reused for the next document. */
typedef struct BfiVariantDocument
{
	BfBuffer *nodes; /* array of BfiVariantNode, each before its children */
	BfBuffer *keys;	 /* array of BfiVariantKey, one for each object member */
	BfBuffer *names; /* array of BfView: the sorted dictionary of member names */
	BfBuffer *bytes; /* the bytes of encoded primitives and names */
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
/*
 * Parses a JSON text into the document's nodes, keys and bytes. Objects have no children yet, and
 * containers no sizes.
 */
extern BfStatus bfi_variant_parse(BfiVariantDocument *d, BfView text, BfError *err) BF_MUST_CHECK;
/*
 * Parses a JSON text into `d`, ready for encoding as a variant: objects have their members, and
 * containers their sizes.
 */
extern BfStatus bfi_variant_read(BfiVariantDocument *d, BfView text, BfError *err) BF_MUST_CHECK;
/* Unlinks the member whose node number is *link from its object, and reduces the object's size. */
extern void bfi_variant_remove(const BfiVariantDocument *d, BfiVariantNode *object, uint32_t *link);
extern BfStatus bfi_variant_metadata(const BfiVariantDocument *d, BfArena *a, BfView *out,
									 BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_variant_encode(const BfiVariantDocument *d, const BfiVariantNode *node,
								   BfArena *a, BfView *out, BfError *err) BF_MUST_CHECK;

/* ---- the columns of a variant ---- */

/*
 * Sets the children of `group` to the Parquet columns of a variant with these shredded members.
 * Their types are the most frequent ones in the sample. `members` NULL: the variant is not
 * shredded.
 */
extern BfStatus bfi_variant_columns(BfArena *a, BfiVariantDocument *d, const BfMemberTree *members,
									const BfView *sample, int32_t n_sample, BfField *group,
									BfError *err) BF_MUST_CHECK;
/* Converts a flat vector of JSON texts to the vector of the variant's group, in the arena. */
extern BfStatus
bfi_variant_vector(BfArena *a, BfiVariantDocument *d, const BfField *group, const BfVector *texts,
				   BfVector *out, BfError *err) BF_MUST_CHECK;

/* ---- the rows of a file ---- */

typedef struct BfiVariantRows BfiVariantRows;

/* Creates the buffer that holds rows until the shredded members are chosen. Sets *out to NULL if
 * the schema has no variant that lacks its columns. The schema and the options are borrowed. */
extern BfStatus
bfi_variant_rows_new(BfArena *a, const BfSchema *schema, const BfParquetWriteOptions *options,
					 BfiVariantRows **out, BfError *err) BF_MUST_CHECK;
/* Copies a row into the buffer. If *is_full is set, the buffer must be drained before the next
 * row. */
extern BfStatus bfi_variant_rows_hold(BfiVariantRows *r, const BfBatch *batch, int32_t row,
									  bool *is_full, BfError *err) BF_MUST_CHECK;
/* Chooses the file's schema from the buffered rows. It is called once, before rows are taken. */
extern BfStatus
bfi_variant_rows_choose(BfiVariantRows *r, const BfSchema **out, BfError *err) BF_MUST_CHECK;
/* Returns the next buffered rows as a batch of the file's schema, valid until the next call. The
 * last batch has no rows. *text_bytes is the size that their variants had as texts. */
extern BfStatus bfi_variant_rows_next(BfiVariantRows *r, BfBatch *out, size_t *text_bytes,
									  BfError *err) BF_MUST_CHECK;
/* Return the number of buffered rows, and their estimated size in the file. `r` may be NULL. */
extern int64_t bfi_variant_rows_count(const BfiVariantRows *r);
extern size_t bfi_variant_rows_bytes(const BfiVariantRows *r);
/* Makes the metrics of each variant's first leaf describe the whole variant; see writer.h. */
extern void bfi_variant_metrics(const BfParquetWriter *w, BfParquetColumnMetrics *columns);

#endif
