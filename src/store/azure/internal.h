/*
 * store/azure/internal.h: declarations that the files of the Azure driver share.
 */
#ifndef BF_STORE_AZURE_INTERNAL_H
#define BF_STORE_AZURE_INTERNAL_H

#include "store/remote/request.h"

/*
 * Azure's BfProtocol callbacks, which set a request's URL and add its credentials. See protocol.c.
 */
extern BfStatus bfi_azure_address(BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_azure_authorize(BfRemote *r, BfArena *a, const BfStoreCredentials *c,
									BfHttpRequest *attempt, BfError *err) BF_MUST_CHECK;

#endif
