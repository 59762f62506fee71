/*
 * options/store_config.h: from the options of a server and a user mapping to a store's
 * configuration.
 */
#ifndef BF_OPTIONS_STORE_CONFIG_H
#define BF_OPTIONS_STORE_CONFIG_H

#include "options/list.h"
#include "store/config.h"

/* Appends a text that differs for any two configurations that differ. With `o` NULL it describes
 * only the credentials, and is empty if there are none. */
extern BfStatus bf_store_options_describe(const BfTableOptions *o, const BfLoginOptions *login,
										  BfBuffer *text, BfError *err) BF_MUST_CHECK;
/* Fills the settings and the credentials, with copies of the texts in the arena. */
extern BfStatus
bf_store_options_copy(BfArena *a, const BfTableOptions *o, const BfLoginOptions *login,
					  BfStoreConfig *out, BfError *err) BF_MUST_CHECK;

#endif
