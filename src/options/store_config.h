/*
 * options/store_config.h: builds a BfStoreConfig from server and user mapping options.
 */
#ifndef BF_OPTIONS_STORE_CONFIG_H
#define BF_OPTIONS_STORE_CONFIG_H

#include "options/list.h"
#include "store/config.h"

/* Appends a serialization of the storage options that is unique to the configuration. With `o` NULL
 * it describes only the credentials, and is empty if there are none. */
extern BfStatus bf_store_options_describe(const BfTableOptions *o, const BfLoginOptions *login,
										  BfBuffer *text, BfError *err) BF_MUST_CHECK;
/* Copies the storage options into out->settings and out->credentials. The strings go into the
 * arena. */
extern BfStatus
bf_store_options_copy(BfArena *a, const BfTableOptions *o, const BfLoginOptions *login,
					  BfStoreConfig *out, BfError *err) BF_MUST_CHECK;
/*
 * Append a configuration without a vendor as bytes, for another process of the same library, and
 * read it from them. The bytes contain the credentials. The strings of *out point into them.
 */
extern BfStatus
bf_store_config_pack(const BfStoreConfig *config, BfBuffer *bytes, BfError *err) BF_MUST_CHECK;
extern void bf_store_config_unpack(const char *bytes, BfStoreConfig *out);

#endif
