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

/* Names of commonly set table properties, and of similarly named properties. NULL ends the list. */
extern const char *const bf_ice_common_properties[];

/*
 * Validates a property's value. Returns a description of the valid values, such as "true or false",
 * or NULL if the value is valid or the property has no rule.
 */
extern const char *bf_ice_property_expects(const char *key, const char *value);

#endif
