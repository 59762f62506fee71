/*
 * options/maintenance.c: see maintenance.h.
 */
#include "options/maintenance.h"

bool
bf_table_is_maintained(BfMaintenance option, const BfIceMetadata *m)
{
	if (!bf_ice_is_local_copy(m) || option == BF_MAINTENANCE_ON)
		return true;
	return option == BF_MAINTENANCE_AUTO && bf_ice_property(m, BF_ICE_LOCAL_CREATED) != NULL;
}
