/*
 * store/local/local.h: the driver of local files, on the calls of base/host.h.
 *
 * A new file is written as `<path>.tmp.<random>`, synced, and renamed into place, and then its
 * directory is synced. Missing parent directories are made.
 */
#ifndef BF_STORE_LOCAL_LOCAL_H
#define BF_STORE_LOCAL_LOCAL_H

#include "store/driver.h"

/* Prefix for the temporary name of a file whose final name is long. Base backups skip files with
 * this prefix; they would fail on a path of more than 99 bytes. */
#define BF_PUBLISH_HIDDEN "pgsql_tmp."

extern const BfStoreDriver bf_store_local;

#endif
