/*
 * pg/catalog/hidden_history.c: see hidden_history.h.
 */
#include "pg/catalog/hidden_history.h"

#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"

bool
bifang_hides_history(const BifangOptions *o)
{
	BifangOptions of_writer;
	BifangLakeTable row;
	Oid writer;

	if (!o->time_travel)
		return true;
	writer = bifang_is_second_name(o, &row) ? bifang_lake_writer(&row) : InvalidOid;
	return OidIsValid(writer) && bifang_binding_options(writer, &of_writer) &&
		   !of_writer.time_travel;
}
