/*
 * iceberg/table/former.c: see former.h.
 */
#include "iceberg/table/former.h"

const BfField *
bf_ice_former_column(const BfIceMetadata *m, int32_t field_id, const char *name)
{
	for (int32_t i = m->schemas.n - 1; i >= 0; i--)
	{
		const BfSchema *s = &m->schemas.all[i];
		int32_t at = field_id > 0 ? bf_schema_find_id(s, field_id) : bf_schema_find_name(s, name);

		if (at >= 0)
			return &s->fields[at];
	}
	return NULL;
}

bool
bf_ice_column_had_name(const BfIceMetadata *m, int32_t field_id, const char *name)
{
	for (int32_t i = 0; i < m->schemas.n; i++)
	{
		const int32_t at = bf_schema_find_name(&m->schemas.all[i], name);

		if (at >= 0 && m->schemas.all[i].fields[at].id == field_id)
			return true;
	}
	return false;
}
