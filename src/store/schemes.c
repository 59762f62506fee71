/*
 * store/schemes.c: the table of schemes. It is the only file that knows every driver.
 */
#include "store/driver.h"

const BfStoreScheme bf_store_schemes[] = {
	{NULL, NULL, NULL},
};
