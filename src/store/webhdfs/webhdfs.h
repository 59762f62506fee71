/*
 * store/webhdfs/webhdfs.h: HDFS through WebHDFS: hdfs://nameservice/path, webhdfs://host:port/path.
 */
#ifndef BF_STORE_WEBHDFS_WEBHDFS_H
#define BF_STORE_WEBHDFS_WEBHDFS_H

#include "store/driver.h"

extern const BfStoreDriver bf_store_webhdfs;

#endif
