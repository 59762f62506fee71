/*
 * net/aws/region.h: names of AWS regions.
 */
#ifndef BF_NET_AWS_REGION_H
#define BF_NET_AWS_REGION_H

#include "base/bytes.h"

#define BF_AWS_DEFAULT_REGION "us-east-1"

/* True if the text is safe as a region name in a host name and a signature. False for NULL. */
static inline bool
bf_aws_is_region(const char *region)
{
	size_t n = region == NULL ? 0 : strlen(region);

	return n > 0 && n < 64 &&
		   strspn(region, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") == n;
}

static inline const char *
bf_aws_domain(const char *region)
{
	if (strncmp(region, "eusc-", 5) == 0)
		return "amazonaws.eu";
	return strncmp(region, "cn-", 3) == 0 ? "amazonaws.com.cn" : "amazonaws.com";
}

#endif
