/*
 * lake/maintain/warnings.h: detects duplicate warnings of a table's jobs.
 */
#ifndef BF_LAKE_MAINTAIN_WARNINGS_H
#define BF_LAKE_MAINTAIN_WARNINGS_H

#include "base/status.h"

/* Do two messages differ only in numbers that are not part of a quoted name? */
extern bool bf_warnings_are_alike(const char *a, const char *b);

#endif
