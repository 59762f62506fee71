/*
 * pg/ingest/mirror/enums.c: the copies of a source's enums; see types.h.
 */
#include "pg/ingest/mirror/types.h"

#include "access/htup_details.h"
#include "catalog/pg_enum.h"
#include "catalog/pg_type.h"
#include "commands/comment.h"
#include "commands/defrem.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "mirror/catalog_query.h"
#include "pg/server/sql.h"

/* How an enum's labels compare with those of the source. */
typedef enum Fit
{
	FIT_ALL,
	FIT_SOME, /* it lacks labels */
	FIT_NONE  /* it has another order, or is no enum */
} Fit;

static Oid
type_named(Oid schema, const char *name)
{
	return GetSysCacheOid2(TYPENAMENSP, Anum_pg_type_oid, CStringGetDatum(name),
						   ObjectIdGetDatum(schema));
}

static bool
find_label(Oid typid, const char *label, float4 *order)
{
	HeapTuple tuple =
		SearchSysCache2(ENUMTYPOIDNAME, ObjectIdGetDatum(typid), CStringGetDatum(label));

	if (tuple == NULL)
		return false;
	*order = ((Form_pg_enum) GETSTRUCT(tuple))->enumsortorder;
	ReleaseSysCache(tuple);
	return true;
}

static Fit
fit_of(Oid typid, BfSourceTexts labels)
{
	Fit fit = type_is_enum(typid) ? FIT_ALL : FIT_NONE;
	bool is_first = true;
	float4 last = 0;

	for (int i = 0; fit != FIT_NONE && i < labels.n; i++)
	{
		float4 order;

		if (!find_label(typid, labels.all[i], &order))
		{
			fit = FIT_SOME;
			continue;
		}
		if (!is_first && order < last)
			fit = FIT_NONE;
		last = order;
		is_first = false;
	}
	return fit;
}

static bool
is_copy(Oid typid)
{
	const char *comment = type_is_enum(typid) ? GetComment(typid, TypeRelationId, 0) : NULL;

	return comment != NULL && strcmp(comment, BF_OWN_TYPE_COMMENT) == 0;
}

/* The source's name, unless a type of somebody else has that. */
static const char *
name_of_copy(Oid schema, const BfSourceType *type)
{
	const Oid other = type_named(schema, type->name);

	return !OidIsValid(other) || is_copy(other) ? type->name
												: makeObjectName("bifang", type->name, NULL);
}

Oid
bifang_enum_find(Oid schema, const BfSourceType *type, Oid had)
{
	const Oid named = type_named(schema, name_of_copy(schema, type));

	return fit_of(named, type->labels) == FIT_ALL ? named
		   : fit_of(had, type->labels) == FIT_ALL ? had
												  : InvalidOid;
}

/* ---- changes ---- */

static void
alter(Oid typid, const char *action)
{
	(void) bifang_capture_execute(
		psprintf("ALTER TYPE %s %s", format_type_be_qualified(typid), action));
}

static void
create(Oid schema, const BfSourceType *type)
{
	const char *name =
		quote_qualified_identifier(get_namespace_name(schema), name_of_copy(schema, type));
	StringInfoData labels;

	initStringInfo(&labels);
	for (int i = 0; i < type->labels.n; i++)
		appendStringInfo(&labels, "%s%s", i > 0 ? ", " : "",
						 quote_literal_cstr(type->labels.all[i]));
	(void) bifang_capture_execute(
		psprintf("CREATE TYPE %s AS ENUM (%s); COMMENT ON TYPE %s IS '" BF_OWN_TYPE_COMMENT "'",
				 name, labels.data, name));
}

/* Each label goes before the next one, which exists by then. */
static void
add_labels(Oid typid, BfSourceTexts labels)
{
	float4 ignored;

	for (int i = labels.n - 1; i >= 0; i--)
		if (!find_label(typid, labels.all[i], &ignored))
			alter(typid, psprintf("ADD VALUE %s%s%s", quote_literal_cstr(labels.all[i]),
								  i + 1 < labels.n ? " BEFORE " : "",
								  i + 1 < labels.n ? quote_literal_cstr(labels.all[i + 1]) : ""));
}

/* The server refuses a new label until it is committed, because an index would keep its OID after a
 * rollback. Mirrors store the text, and need it at once. So the server's list of such labels is put
 * back as it was. */
static void
follow_labels(Oid typid, BfSourceTexts labels)
{
	const Size bytes = EstimateUncommittedEnumsSpace();
	void *uncommitted = palloc(bytes);

	SerializeUncommittedEnums(uncommitted, bytes);
	add_labels(typid, labels);
	AtEOXact_Enum();
	RestoreUncommittedEnums(uncommitted);
}

void
bifang_enum_make_room(Oid schema, const char *name)
{
	const Oid typid = type_named(schema, name);

	if (is_copy(typid))
		alter(typid, psprintf("RENAME TO bifang_replaced_%u", typid));
}

void
bifang_enum_provide(Oid schema, const BfSourceType *type, Oid had)
{
	const char *name = name_of_copy(schema, type);
	Oid typid = type_named(schema, name);

	if (!OidIsValid(typid) && is_copy(had))
		alter(typid = had, psprintf("RENAME TO %s", quote_identifier(name)));
	if (fit_of(typid, type->labels) == FIT_SOME && is_copy(typid))
		follow_labels(typid, type->labels);
	if (fit_of(typid, type->labels) != FIT_ALL)
	{
		bifang_enum_make_room(schema, name);
		create(schema, type);
	}
}
