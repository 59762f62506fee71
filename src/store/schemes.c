/*
 * store/schemes.c: the table of schemes. It is the only file that knows every driver.
 */
#include "store/driver.h"

#include "store/test/test.h"

const BfStoreScheme bf_store_schemes[] = {
	{BF_STORE_TEST_SCHEME, BF_STORE_TEST_SCHEME, &bf_store_test},
	{NULL, NULL, NULL},
};
