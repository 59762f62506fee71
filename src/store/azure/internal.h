/*
 * store/azure/internal.h: what the files of the Azure driver share.
 */
#ifndef BF_STORE_AZURE_INTERNAL_H
#define BF_STORE_AZURE_INTERNAL_H

#include "store/remote/request.h"

/* protocol.c: members of BfProtocol. */
extern BfStatus bfi_azure_address(BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_azure_authorize(BfRemote *r, BfArena *a, const BfStoreCredentials *c,
									BfHttpRequest *attempt, BfError *err) BF_MUST_CHECK;

#endif
