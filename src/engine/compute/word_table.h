/*
 * engine/compute/word_table.h: a hash table that numbers tuples of 64-bit words.
 *
 * Tuples are numbered from 0 in the order in which they first come, and are stored in that order.
 */
#ifndef BF_ENGINE_COMPUTE_WORD_TABLE_H
#define BF_ENGINE_COMPUTE_WORD_TABLE_H

#include "engine/compute/lane.h"

#define BFI_TUPLE_WORDS_MAX 33

typedef struct BfiWordTable
{
	uint64_t seed;
	int32_t n_words;  /* of a tuple */
	int32_t n_hashed; /* its first words, which tell most tuples apart */
	/* The owner may add tuples to `n` and `words` itself while the table is not indexed. */
	uint32_t n;
	BfBuffer *words;
	BfBuffer *slots;
	bool is_indexed; /* the slots have all tuples */
} BfiWordTable;

/* Allocates the buffers of a table whose seed and numbers of words are set. */
extern BfStatus bfi_word_table_init(BfArena *a, BfiWordTable *t, BfError *err) BF_MUST_CHECK;
/*
 * Sets ids[row] to the number of the tuple words[0][row], words[1][row], ... for each listed row,
 * and adds the tuples that are new. The list ascends and is not empty.
 */
extern BfStatus
bfi_word_table_find(BfiWordTable *t, const int64_t *const *words, const uint16_t *list,
					int32_t n_listed, uint32_t *ids, BfError *err) BF_MUST_CHECK;

/* Forgets the tuples, but keeps the memory. */
static inline void
bfi_word_table_empty(BfiWordTable *t)
{
	t->words->len = t->n = 0;
	t->is_indexed = false;
}

static inline int64_t *
bfi_word_table_tuple(const BfiWordTable *t, uint32_t number)
{
	return (int64_t *) (void *) t->words->data + (size_t) number * (size_t) t->n_words;
}

static inline size_t
bfi_word_table_bytes(const BfiWordTable *t)
{
	return t->words->len + t->slots->len;
}

#endif
