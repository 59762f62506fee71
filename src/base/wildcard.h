/*
 * base/wildcard.h: matching names against patterns in which * stands for any text.
 */
#ifndef BF_BASE_WILDCARD_H
#define BF_BASE_WILDCARD_H

#include "base/status.h"

extern bool bf_wildcard_match(const char *pattern, const char *name);
/* Matches a name against a pattern in which * stands for any text and ? for any byte. ASCII letters
 * match in either case. */
extern bool bf_wildcard_match_loosely(const char *pattern, const char *name);

#endif
