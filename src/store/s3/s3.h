/*
 * store/s3/s3.h: Amazon S3 and the stores that are compatible with it: s3://bucket/key.
 */
#ifndef BF_STORE_S3_S3_H
#define BF_STORE_S3_S3_H

#include "store/driver.h"

extern const BfStoreDriver bf_store_s3;

#endif
