/*
 * engine/operator/known_texts.h: the values of the texts that one worker of a scan has met in a
 * column.
 *
 * Only the host can read the text of an enum, a range or an extension's type. It is asked once for
 * each text, and the lane is a dictionary of its answers. A column whose texts seldom repeat gains
 * nothing, so it is left to the host altogether.
 */
#ifndef BF_ENGINE_OPERATOR_KNOWN_TEXTS_H
#define BF_ENGINE_OPERATOR_KNOWN_TEXTS_H

#include "engine/operator/scan_split.h"

typedef struct BfiKnownTexts BfiKnownTexts;

/* Has the host convert the rows of the feed. */
typedef BfStatus (*BfiAskHost)(void *arg, BfScanConversion *c, BfError *err);

extern BfStatus bfi_known_texts_new(BfArena *a, const BfFeedRule *rule, BfiKnownTexts **out,
									BfError *err) BF_MUST_CHECK;

/*
 * Fills the lane that `c` asks for, all of whose rows count. It stays valid until the next call.
 * Clears *loaded if the host must convert all rows.
 */
extern BfStatus bfi_known_texts_load(BfiKnownTexts *k, BfScanConversion *c, BfiAskHost convert,
									 void *arg, bool *loaded, BfError *err) BF_MUST_CHECK;

#endif
