/*
 * store/https/https.h: files on a web server, which can only be read: https://host/path.
 */
#ifndef BF_STORE_HTTPS_HTTPS_H
#define BF_STORE_HTTPS_HTTPS_H

#include "store/driver.h"

extern const BfStoreDriver bf_store_https;

#endif
