/*
 * options/advice.h: hints for when a catalog refuses a step of bifang.check_server().
 */
#ifndef BF_OPTIONS_ADVICE_H
#define BF_OPTIONS_ADVICE_H

#include "options/options.h"
#include "store/access_check.h"

/* Returns the hint for a failed step of the catalog check, or NULL. `is_remote` means that the
 * catalog belongs to another database. */
extern const char *bf_catalog_advice(const BfTableOptions *o, bool is_remote, BfAccessStep step);

#endif
