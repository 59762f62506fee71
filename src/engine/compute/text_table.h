/*
 * engine/compute/text_table.h: a hash table that numbers byte strings densely, and keeps copies.
 */
#ifndef BF_ENGINE_COMPUTE_TEXT_TABLE_H
#define BF_ENGINE_COMPUTE_TEXT_TABLE_H

#include "engine/compute/word_table.h"

typedef struct BfiTextTable
{
	BfiWordTable hashes; /* a word for each text */
	BfBuffer *texts;	 /* BfView by number */
	BfArena *bytes;		 /* of the texts; borrowed */
} BfiTextTable;

extern BfStatus bfi_text_table_init(BfArena *a, BfArena *bytes, uint64_t seed, BfiTextTable *t,
									BfError *err) BF_MUST_CHECK;
/* Sets ids[i] to the number of texts[i] for each selected row, and adds the texts that are new. */
extern BfStatus bfi_text_table_find(BfiTextTable *t, const BfView *texts, const uint64_t *rows,
									int32_t n, uint32_t *ids, BfError *err) BF_MUST_CHECK;

/* Forgets the texts. The caller resets the arena of their bytes. */
static inline void
bfi_text_table_empty(BfiTextTable *t)
{
	bfi_word_table_empty(&t->hashes);
	t->texts->len = 0;
}

static inline BfView *
bfi_text_table_texts(const BfiTextTable *t)
{
	return (BfView *) (void *) t->texts->data;
}

#endif
