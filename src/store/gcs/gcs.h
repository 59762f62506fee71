/*
 * store/gcs/gcs.h: Google Cloud Storage through its XML API: gs://bucket/key.
 */
#ifndef BF_STORE_GCS_GCS_H
#define BF_STORE_GCS_GCS_H

#include "store/driver.h"

extern const BfStoreDriver bf_store_gcs;

#endif
