/*
 * iceberg/spec/properties.h: the table properties that Iceberg defines, and the values that they
 * take (https://iceberg.apache.org/docs/latest/configuration/).
 *
 * Any text is a valid property, so readers pass over a wrong value. This is for telling a user who
 * sets one.
 */
#ifndef BF_ICEBERG_SPEC_PROPERTIES_H
#define BF_ICEBERG_SPEC_PROPERTIES_H

#include "base/status.h"

/* Properties that are often set, and those with a similar name. NULL ends the list. */
extern const char *const bf_ice_common_properties[];

/* Returns what the value must be, such as "true or false". NULL: the value is right, or the
 * property has no rule. */
extern const char *bf_ice_property_expects(const char *key, const char *value);

#endif
