/*
 * io/recode.h: text of any encoding as UTF-8, by the C library's iconv.
 */
#ifndef BF_IO_RECODE_H
#define BF_IO_RECODE_H

#include "base/bytes.h"

typedef struct BfRecoder BfRecoder;

/* True if iconv has that name for an encoding. A suffix such as //IGNORE makes it none. */
extern bool bf_recode_knows(const char *encoding);
/* The recoder ends with the arena. */
extern BfStatus
bf_recoder_new(BfArena *a, const char *encoding, BfRecoder **out, BfError *err) BF_MUST_CHECK;
/*
 * Moves the text of `from` to the end of `to`. An incomplete last character stays, unless the text
 * ends with it. Bytes that are no character become 0xff, which is no UTF-8 either.
 */
extern BfStatus
bf_recode(BfRecoder *r, BfBuffer *from, bool is_last, BfBuffer *to, BfError *err) BF_MUST_CHECK;

#endif
