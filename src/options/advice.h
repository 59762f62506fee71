/*
 * options/advice.h: what to do if a catalog refuses a step of bifang.check_server().
 */
#ifndef BF_OPTIONS_ADVICE_H
#define BF_OPTIONS_ADVICE_H

#include "options/options.h"
#include "store/access_check.h"

/* `is_remote`: the catalog is that of another database. NULL if there is no advice. */
extern const char *bf_catalog_advice(const BfTableOptions *o, bool is_remote, BfAccessStep step);

#endif
