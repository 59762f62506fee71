/*
 * pg/query/planner/sample_rows.c: see sample_rows.h.
 *
 * A reference is an indirect TOAST pointer to an expanded object, which the server "flattens" when
 * it needs the value. A direct pointer to the object would be flattened by heap_form_tuple, and
 * taken for an expanded array by the functions of arrays.
 */
#include "pg/query/planner/sample_rows.h"

#include "access/detoast.h"
#include "access/heaptoast.h"
#include "access/sysattr.h"
#include "access/toast_internals.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_statistic_ext.h"
#include "catalog/pg_type.h"
#include "optimizer/optimizer.h"
#include "storage/fd.h"
#include "utils/builtins.h"
#include "utils/expandeddatum.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/syscache.h"
#include "utils/wait_event.h"

#include "pg/server/cache.h"
#include "pg/server/lists.h"

/* ANALYZE reads no larger value: WIDTH_THRESHOLD of commands/analyze.c, and ARRAY_WIDTH_THRESHOLD
 * of array_typanalyze.c. */
#define READ_BYTES_MAX 1024
#define ARRAY_READ_BYTES_MAX 65536
#define ROW_BYTES_MAX (TOAST_TUPLE_TARGET - MAXALIGN(SizeofHeapTupleHeader))
/* If so much of a value's beginning does not compress into a row, the rest is not tried. */
#define TRIAL_BYTES 8192

struct BifangSampleRows
{
	MemoryContext cxt;
	MemoryContext scratch; /* of one row */
	TupleDesc desc;
	Size *read_bytes_max; /* for each column, the largest value that some statistics read */
	File file;			  /* -1: there is none yet */
	off_t file_bytes;
	MemoryContextCallback at_end;
};

/* A value in the file. */
typedef struct Spilled
{
	ExpandedObjectHeader header;
	File file;
	int32 bytes; /* without a header */
	off_t position;
} Spilled;

/* ---- which values are read ---- */

/* Columns are matched by name, because a parent may number them otherwise. A whole row or a
 * generated column may stand for any other. */
static void
note_read(BifangSampleRows *s, Oid relid, AttrNumber attnum)
{
	const char *name =
		attnum > 0 && !get_attgenerated(relid, attnum) ? get_attname(relid, attnum, false) : NULL;

	for (int i = 0; i < s->desc->natts; i++)
		if (name == NULL || strcmp(name, NameStr(TupleDescAttr(s->desc, i)->attname)) == 0)
			s->read_bytes_max[i] = SIZE_MAX;
}

static void
note_statistics_object(BifangSampleRows *s, Oid oid)
{
	HeapTuple row = SearchSysCache1(STATEXTOID, ObjectIdGetDatum(oid));
	const FormData_pg_statistic_ext *object;
	Bitmapset *used = NULL;
	Datum expressions;
	bool isnull;

	if (!HeapTupleIsValid(row))
		return;
	object = (Form_pg_statistic_ext) GETSTRUCT(row);
	for (int i = 0; i < object->stxkeys.dim1; i++)
		note_read(s, object->stxrelid, object->stxkeys.values[i]);
	expressions = SysCacheGetAttr(STATEXTOID, row, Anum_pg_statistic_ext_stxexprs, &isnull);
	if (!isnull)
		pull_varattnos(stringToNode(TextDatumGetCString(expressions)), 1, &used);
	for (int i = -1; (i = bms_next_member(used, i)) >= 0;)
		note_read(s, object->stxrelid, (AttrNumber) (i + FirstLowInvalidHeapAttributeNumber));
	ReleaseSysCache(row);
}

/* The sample may be for any of the table's ancestors. */
static void
note_extended_statistics(BifangSampleRows *s, Oid relid)
{
	List *tables = list_make1_oid(relid);

	bifang_foreach_oid (table, tables)
	{
		bifang_foreach (const FormData_pg_statistic_ext, object,
						bifang_system_rows(StatisticExtRelationId, StatisticExtRelidIndexId,
										   Anum_pg_statistic_ext_stxrelid, table))
			note_statistics_object(s, object->oid);
		bifang_foreach (const FormData_pg_inherits, link,
						bifang_system_rows(InheritsRelationId, InheritsRelidSeqnoIndexId,
										   Anum_pg_inherits_inhrelid, table))
			tables = list_append_unique_oid(tables, link->inhparent);
	}
}

static Size
read_bytes_of_type(Oid type)
{
	HeapTuple row = SearchSysCache1(TYPEOID, ObjectIdGetDatum(type));
	Oid analysis;

	/* The column was dropped. */
	if (!HeapTupleIsValid(row))
		return 0;
	analysis = ((Form_pg_type) GETSTRUCT(row))->typanalyze;
	ReleaseSysCache(row);
	return !OidIsValid(analysis)			? READ_BYTES_MAX
		   : analysis == F_ARRAY_TYPANALYZE ? ARRAY_READ_BYTES_MAX
											: SIZE_MAX;
}

BifangSampleRows *
bifang_sample_rows_new(Relation relation)
{
	BifangSampleRows *s = palloc0(sizeof *s);

	s->cxt = CurrentMemoryContext;
	s->scratch = AllocSetContextCreate(s->cxt, "bifang sampled row", ALLOCSET_DEFAULT_SIZES);
	s->desc = RelationGetDescr(relation);
	s->file = -1;
	s->read_bytes_max = palloc((Size) s->desc->natts * sizeof *s->read_bytes_max);
	for (int i = 0; i < s->desc->natts; i++)
		s->read_bytes_max[i] = read_bytes_of_type(TupleDescAttr(s->desc, i)->atttypid);
	note_extended_statistics(s, RelationGetRelid(relation));
	return s;
}

/* ---- values outside their row ---- */

static Size
spilled_size(ExpandedObjectHeader *header)
{
	return (Size) ((Spilled *) header)->bytes + VARHDRSZ;
}

static void
read_spilled(ExpandedObjectHeader *header, void *room, Size bytes)
{
	const Spilled *v = (Spilled *) header;

	SET_VARSIZE(room, bytes);
	if (FileRead(v->file, VARDATA(room), v->bytes, v->position, WAIT_EVENT_BUFFILE_READ) !=
		v->bytes)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not read file \"%s\": %m", FilePathName(v->file))));
}

static void
close_file(void *arg)
{
	FileClose(((BifangSampleRows *) arg)->file);
}

static Datum
toast_pointer(vartag_external tag, const void *content)
{
	char *pointer = palloc(VARHDRSZ_EXTERNAL + VARTAG_SIZE(tag));

	SET_VARTAG_EXTERNAL(pointer, tag);
	memcpy(VARDATA_EXTERNAL(pointer), content, VARTAG_SIZE(tag));
	return PointerGetDatum(pointer);
}

/* The memory context closes the file, because ANALYZE does not say when it is done. So the file
 * must have no resource owner. */
static Datum
reference_to(BifangSampleRows *s, struct varlena *value)
{
	static const ExpandedObjectMethods methods = {spilled_size, read_spilled};
	Spilled *v = MemoryContextAlloc(s->cxt, sizeof *v);

	if (s->file < 0)
	{
		s->file = OpenTemporaryFile(true);
		s->at_end = (MemoryContextCallback){close_file, s};
		MemoryContextRegisterResetCallback(s->cxt, &s->at_end);
	}
	*v = (Spilled){
		.file = s->file, .bytes = (int32) VARSIZE_ANY_EXHDR(value), .position = s->file_bytes};
	EOH_init_header(&v->header, &methods, s->cxt);
	if (FileWrite(v->file, VARDATA_ANY(value), v->bytes, v->position, WAIT_EVENT_BUFFILE_WRITE) !=
		v->bytes)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not write to file \"%s\": %m", FilePathName(v->file))));
	s->file_bytes += v->bytes;
	return toast_pointer(VARTAG_INDIRECT,
						 &(varatt_indirect){(struct varlena *) v->header.eoh_ro_ptr});
}

static Datum
move_out(BifangSampleRows *s, int column, Datum datum)
{
	const Size bytes = toast_raw_datum_size(datum);

	if (bytes <= s->read_bytes_max[column])
		return reference_to(s, PG_DETOAST_DATUM_PACKED(datum));
	return toast_pointer(VARTAG_ONDISK, &(varatt_external){.va_rawsize = (int32) bytes,
														   .va_extinfo = bytes - VARHDRSZ});
}

/* ---- rows ---- */

/* Returns the value itself if compression does not bring it into a row. */
static Datum
compressed(const FormData_pg_attribute *column, Datum datum)
{
	const struct varlena *value = (struct varlena *) DatumGetPointer(datum);
	Datum smaller;

	if (column->attstorage == TYPSTORAGE_EXTERNAL || VARATT_IS_COMPRESSED(value))
		return datum;
	if (VARSIZE_ANY_EXHDR(value) > (Size) 2 * TRIAL_BYTES &&
		VARSIZE_ANY(DatumGetPointer(compressed(
			column, PointerGetDatum(cstring_to_text_with_len(VARDATA_ANY(value), TRIAL_BYTES))))) >
			ROW_BYTES_MAX)
		return datum;
	smaller = toast_compress_datum(datum, column->attcompression);
	return DatumGetPointer(smaller) != NULL ? smaller : datum;
}

/* Returns the column with the largest value that could leave the row, and is not `passed`; or -1.
 */
static int
largest_of(const BifangSampleRows *s, const Datum *values, const bool *passed)
{
	Size most = MAXALIGN(TOAST_POINTER_SIZE);
	int largest = -1;

	for (int i = 0; i < s->desc->natts; i++)
		if (!passed[i] && TupleDescAttr(s->desc, i)->attlen == -1 &&
			TupleDescAttr(s->desc, i)->attstorage != TYPSTORAGE_PLAIN &&
			VARSIZE_ANY(DatumGetPointer(values[i])) > most)
			most = VARSIZE_ANY(DatumGetPointer(values[largest = i]));
	return largest;
}

static bool
is_too_large(const BifangSampleRows *s, Datum *values, bool *isnull)
{
	return heap_compute_data_size(s->desc, values, isnull) > ROW_BYTES_MAX;
}

/* In the order of heap_toast_insert_or_update. */
static void
shrink(BifangSampleRows *s, Datum *values, bool *isnull)
{
	bool *tried = memcpy(palloc((Size) s->desc->natts), isnull, (Size) s->desc->natts);
	int i;

	while (is_too_large(s, values, isnull) && (i = largest_of(s, values, tried)) >= 0)
	{
		const Datum smaller = compressed(TupleDescAttr(s->desc, i), values[i]);

		tried[i] = true;
		values[i] = VARSIZE_ANY(DatumGetPointer(smaller)) > ROW_BYTES_MAX
						? move_out(s, i, values[i])
						: smaller;
	}
	while (is_too_large(s, values, isnull) && (i = largest_of(s, values, isnull)) >= 0)
		values[i] = move_out(s, i, values[i]);
}

HeapTuple
bifang_sample_row_form(BifangSampleRows *s, Datum *values, bool *isnull)
{
	MemoryContext caller;
	HeapTuple row;

	if (!is_too_large(s, values, isnull))
		return heap_form_tuple(s->desc, values, isnull);
	caller = MemoryContextSwitchTo(s->scratch);
	shrink(s, values, isnull);
	MemoryContextSwitchTo(caller);
	row = heap_form_tuple(s->desc, values, isnull);
	MemoryContextReset(s->scratch);
	return row;
}

void
bifang_sample_row_free(BifangSampleRows *s, HeapTuple row)
{
	for (int i = 0; HeapTupleHasExternal(row) && s->file >= 0 && i < s->desc->natts; i++)
	{
		bool isnull;
		const Datum value = heap_getattr(row, i + 1, s->desc, &isnull);
		varatt_indirect reference;

		if (isnull || TupleDescAttr(s->desc, i)->attlen != -1 ||
			!VARATT_IS_EXTERNAL_INDIRECT(DatumGetPointer(value)))
			continue;
		memcpy(&reference, VARDATA_EXTERNAL(DatumGetPointer(value)), sizeof reference);
		pfree(DatumGetEOHP(PointerGetDatum(reference.pointer)));
	}
	heap_freetuple(row);
}
