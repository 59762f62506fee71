/*
 * store/azure/azure.h: Azure Blob Storage and Data Lake Storage through the Blob API.
 *
 *   abfss://container@account.dfs.core.windows.net/key
 *   wasbs://container@account.blob.core.windows.net/key
 */
#ifndef BF_STORE_AZURE_AZURE_H
#define BF_STORE_AZURE_AZURE_H

#include "store/driver.h"

extern const BfStoreDriver bf_store_azure;

#endif
