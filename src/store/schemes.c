/*
 * store/schemes.c: the table of schemes. It is the only file that knows every driver.
 */
#include "store/driver.h"

#include "store/azure/azure.h"
#include "store/gcs/gcs.h"
#include "store/https/https.h"
#include "store/s3/s3.h"
#include "store/test/test.h"
#include "store/webhdfs/webhdfs.h"

const BfStoreScheme bf_store_schemes[] = {
	{"s3", "s3", &bf_store_s3},
	{"s3a", "s3", &bf_store_s3},
	{"s3n", "s3", &bf_store_s3},
	{"gs", "gs", &bf_store_gcs},
	{"gcs", "gs", &bf_store_gcs},
	{"abfss", "abfss", &bf_store_azure},
	{"abfs", "abfss", &bf_store_azure},
	{"wasbs", "abfss", &bf_store_azure},
	{"wasb", "abfss", &bf_store_azure},
	{"hdfs", "hdfs", &bf_store_webhdfs},
	{"webhdfs", "webhdfs", &bf_store_webhdfs},
	{"swebhdfs", "swebhdfs", &bf_store_webhdfs},
	{"https", "https", &bf_store_https},
	{"http", "http", &bf_store_https},
	{BF_STORE_TEST_SCHEME, BF_STORE_TEST_SCHEME, &bf_store_test},
	{NULL, NULL, NULL},
};
