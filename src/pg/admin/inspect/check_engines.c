/*
 * pg/admin/inspect/check_engines.c: the part of bifang.check() that asks whether other engines can
 * read the table, and whether its properties let it be written here.
 */
#include "pg/admin/inspect/check.h"

#include "miscadmin.h"
#include "utils/builtins.h"

#include "exec/read/parquet_reader.h"
#include "iceberg/table/private.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/remove.h"
#include "pg/table/write/choices.h"

typedef struct Refused
{
	BifangCheck *check;
	int64 n_files;
	const char *path; /* of the first one */
	const char *encoding;
} Refused;

/* One that Iceberg's vectorized reader lacks in some version from 1.9 on; NULL = none. */
static const char *
refused_encoding(const BfParquetChunkInfo *chunk)
{
	static const char *const names[] = {"DELTA_BINARY_PACKED", "DELTA_BYTE_ARRAY",
										"DELTA_LENGTH_BYTE_ARRAY", "BYTE_STREAM_SPLIT"};

	for (size_t i = 0; i < lengthof(names); i++)
		if (strstr(chunk->encodings, names[i]) != NULL)
			return names[i];
	/* RLE is listed for the levels of every column, so it is the absence of PLAIN that tells. */
	if (strcmp(chunk->physical_type, "BOOLEAN") == 0 && strstr(chunk->encodings, "PLAIN") == NULL)
		return "RLE";
	return NULL;
}

static BfStatus
find_encoding(BfArena *a, BfFileRef ref, const char **out, BfError *err)
{
	BfParquetFile *file;

	BF_TRY(bf_exec_parquet_open(a, ref, NULL, &file, err));
	for (int32_t group = 0; *out == NULL && group < bf_parquet_n_row_groups(file); group++)
		for (int32_t leaf = 0; *out == NULL && leaf < bf_parquet_n_leaves(file); leaf++)
		{
			BfArenaMark mark = bf_arena_mark(a);
			BfParquetChunkInfo chunk;

			BF_TRY(bf_check_cancel(bf_arena_host(a), err));
			BF_TRY(bf_parquet_chunk_info(file, a, group, leaf, &chunk, err));
			*out = refused_encoding(&chunk);
			bf_arena_rewind(a, mark);
		}
	return BF_OK;
}

/* A file that cannot be opened is check_lake.c's to tell of. */
static BfStatus
look_at(void *arg, const BfIceAuditFile *f, BfError *err)
{
	Refused *r = arg;
	const char *encoding = NULL;
	BfStatus status;

	if (f->log != NULL || f->content != BF_ICE_DATA ||
		!bifang_is_data_file(strrchr(f->path, '/') + 1))
		return BF_OK;
	bf_arena_reset(r->check->scratch);
	status = find_encoding(r->check->scratch, bf_ice_file(r->check->t.ice, f->path, f->file_size),
						   &encoding, err);
	bf_arena_reset(r->check->scratch);
	if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM || status == BF_ERR_HOST)
		return status;
	bf_error_clear(err);
	if (encoding != NULL && r->n_files++ == 0)
	{
		r->encoding = encoding;
		BF_TRY_PTR(r->check->arena, r->path, bf_arena_strdup(r->check->arena, f->path), err);
	}
	return BF_OK;
}

/* Version 0.2 wrote such encodings by default. A table that asks for them knows its readers. */
static void
check_encodings(BifangCheck *c)
{
	const char *asked = bf_ice_property(c->t.ice->metadata, "write.parquet.encodings");
	Refused r = {.check = c};
	BfIceAudit ignored;
	BfError err = {0};

	if (asked != NULL && (pg_strcasecmp(asked, "delta") == 0 || pg_strcasecmp(asked, "all") == 0))
		return;
	BIFANG_CHECK(bf_ice_audit(c->arena, c->t.ice, look_at, &r, &ignored, &err), &err);
	if (r.n_files > 0)
		bifang_check_found(c, "warning", "data file",
						   "encoding: Spark's Iceberg reader refuses " INT64_FORMAT
						   " of the data files; write "
						   "them again with bifang.optimize(%s, rewrite => 'all'); \"%s\" has %s",
						   r.n_files,
						   quote_literal_cstr(DatumGetCString(
							   DirectFunctionCall1(regclassout, ObjectIdGetDatum(c->relid)))),
						   r.path, r.encoding);
}

static void
check_private_branch(BifangCheck *c)
{
	const BfIceTable *t = c->t.ice;
	int64 number = bf_ice_private_number(t->metadata);
	const char *path;
	BfError err = {0};

	if (number == 0 || bf_ice_ref(t->metadata, BF_ICE_BRANCH_BIFANG) != NULL)
		return;
	BIFANG_CHECK(bf_ice_private_path(c->arena, t, number, &path, &err), &err);
	bifang_check_found(c, "warning", "private branch",
					   "lost: \"%s\" does not exist; no row is lost, but the history of rows that "
					   "were not yet Parquet is",
					   path);
}

static void
check_choices(BifangCheck *c)
{
	ListCell *lc;

	foreach (lc, bifang_choices_refused(&c->t))
		bifang_check_found(c, "warning", "table",
						   "refuses %s; bifang.set_property() changes the property",
						   bifang_to_utf8(lfirst(lc)));
}

void
bifang_check_engines(BifangCheck *c)
{
	check_choices(c);
	check_encodings(c);
	check_private_branch(c);
}
