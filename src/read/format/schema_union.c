/*
 * read/format/schema_union.c: see schema_union.h.
 */
#include "read/format/schema_union.h"

#include "base/ascii.h"
#include "base/minmax.h"

typedef struct Column
{
	BfField field;
	BfColumnPresence in;
	int32_t last_file;
	struct Column *next;
} Column;

typedef struct Columns
{
	Column *first;
	Column *last;
	int32_t n;
} Columns;

struct BfSchemaUnion
{
	BfArena *arena;
	const BfFileSet *set;
	BfTypeReads reads;
	int32_t n_added;
	int32_t n_files;	/* that have columns */
	int32_t first_file; /* that has columns */
	int32_t *
		links; /* by file: an earlier one that common names lead to, itself, or -1 if it is empty */
	BfFileSchema **nameless; /* by file: its columns if it has no header, else NULL */
	Columns columns;		 /* of the files */
	Columns keys;			 /* of the directories */
};

static BfStatus
copy_field(BfArena *a, const BfField *from, BfField *to, BfError *err)
{
	*to = (BfField){.type = from->type, .n_children = from->n_children, .meaning = from->meaning};
	BF_TRY_PTR(a, to->name, bf_arena_strdup(a, from->name), err);
	BF_NEW(a, to->children, from->n_children, err);
	for (int32_t i = 0; i < from->n_children; i++)
		BF_TRY(copy_field(a, &from->children[i], &to->children[i], err));
	return BF_OK;
}

/* ---- names ---- */

static bool
has_name(const BfSchema *schema, const char *name)
{
	for (int32_t i = 0; i < schema->n_fields; i++)
		if (strcmp(schema->fields[i].name, name) == 0)
			return true;
	return false;
}

/* Finds a column as the scan does, among those that file number `file` has not matched yet. `own`
 * has that file's columns, and is NULL for the key of a directory. */
static Column *
find_column(const BfSchemaUnion *u, const Columns *among, const char *name, const BfSchema *own,
			int32_t file)
{
	const BfFileFormat *format = u->set->format;

	for (Column *c = among->first; c != NULL; c = c->next)
		if (c->last_file != file && strcmp(c->field.name, name) == 0)
			return c;
	for (Column *c = among->first; c != NULL; c = c->next)
		if (c->last_file != file &&
			(format->same_name != NULL && own != NULL
				 ? format->same_name(u->set->declared.options, c->field.name, name)
				 : bf_ascii_same(c->field.name, name)) &&
			(own == NULL || !has_name(own, c->field.name)))
			return c;
	return NULL;
}

/* ---- types ---- */

/* Decimal digits before the point; -1: the type is no integer or decimal. */
static int32_t
whole_digits(BfType t)
{
	static const int32_t digits[] = {
		[BF_KIND_INT8] = 3,	 [BF_KIND_INT16] = 5,  [BF_KIND_INT32] = 10,  [BF_KIND_INT64] = 19,
		[BF_KIND_UINT8] = 3, [BF_KIND_UINT16] = 5, [BF_KIND_UINT32] = 10, [BF_KIND_UINT64] = 20};

	if (t.kind == BF_KIND_DECIMAL)
		return BF_MAX(t.precision - t.scale, 0);
	return t.kind >= BF_KIND_INT8 && t.kind <= BF_KIND_UINT64 ? digits[t.kind] : -1;
}

/* A decimal without a precision stands for numeric of any size. */
static BfType
wider_exact(BfType a, BfType b)
{
	const BfType any = BF_TYPE(DECIMAL);
	int32_t scale = BF_MAX(BF_MAX(a.scale, b.scale), 0);
	int32_t digits = BF_MAX(whole_digits(a), whole_digits(b));

	if (bf_type_equal(a, any) || bf_type_equal(b, any))
		return any;
	if (a.kind == BF_KIND_DECIMAL || b.kind == BF_KIND_DECIMAL || digits > 19)
		return (BfType){.kind = BF_KIND_DECIMAL, .precision = digits + scale, .scale = scale};
	if (digits < 10)
		return a.kind == BF_KIND_UINT16 || b.kind == BF_KIND_UINT16 ? BF_TYPE(INT32)
																	: BF_TYPE(INT16);
	return digits > 10 || a.kind == BF_KIND_UINT32 || b.kind == BF_KIND_UINT32 ? BF_TYPE(INT64)
																			   : BF_TYPE(INT32);
}

static bool
is_local_time(BfType t)
{
	return t.kind == BF_KIND_DATE || t.kind == BF_KIND_TIMESTAMP ||
		   t.kind == BF_KIND_TIMESTAMP_NS || t.kind == BF_KIND_INT96;
}

static bool
is_instant(BfType t)
{
	return t.kind == BF_KIND_TIMESTAMPTZ || t.kind == BF_KIND_TIMESTAMPTZ_NS;
}

/* Returns a type whose column reads the values of both types. Text reads all. */
static BfType
wider_type(BfTypeReads can_read_as, BfType a, BfType b)
{
	bool a_float = a.kind >= BF_KIND_FLOAT16 && a.kind <= BF_KIND_FLOAT64;
	bool b_float = b.kind >= BF_KIND_FLOAT16 && b.kind <= BF_KIND_FLOAT64;

	if (bf_type_equal(a, b))
		return a;
	if (whole_digits(a) >= 0 && whole_digits(b) >= 0)
		return wider_exact(a, b);
	if (a_float && b_float)
		return a.kind > b.kind ? a : b;
	if ((a_float && whole_digits(b) >= 0) || (b_float && whole_digits(a) >= 0))
		return can_read_as(a_float ? b : a, BF_TYPE(FLOAT64)) ? BF_TYPE(FLOAT64) : BF_TYPE(DECIMAL);
	if ((is_instant(a) && is_local_time(b)) || (is_instant(b) && is_local_time(a)))
		return BF_TYPE(TIMESTAMPTZ);
	/* A string can be declared as a number or a time, but few strings are such. */
	if ((a.kind == BF_KIND_STRING && !can_read_as(b, a)) ||
		(b.kind == BF_KIND_STRING && !can_read_as(a, b)) || whole_digits(a) >= 0 ||
		whole_digits(b) >= 0 || a.kind == BF_KIND_INTERVAL || b.kind == BF_KIND_INTERVAL)
		return BF_TYPE(STRING);
	return can_read_as(b, a) ? a : can_read_as(a, b) ? b : BF_TYPE(STRING);
}

/* A time with a zone reads a plain one too. */
static void
widen_leaf(const BfSchemaUnion *u, BfField *f, const BfField *other)
{
	const bool has_zone =
		f->meaning.kind == BF_MEANS_ZONED_TIME || other->meaning.kind == BF_MEANS_ZONED_TIME;

	*f =
		(BfField){.name = f->name,
				  .type = wider_type(u->reads, bf_field_meant_type(f), bf_field_meant_type(other))};
	if (has_zone && (f->type.kind == BF_KIND_TIME || f->type.kind == BF_KIND_TIME_NS))
		f->meaning.kind = BF_MEANS_ZONED_TIME;
}

static BfStatus
widen(const BfSchemaUnion *u, BfField *f, const BfField *other, BfError *err)
{
	if (f->type.kind == BF_KIND_NULL)
	{
		const char *name = f->name;

		BF_TRY(copy_field(u->arena, other, f, err));
		f->name = name;
	}
	else if (f->type.kind == BF_KIND_LIST && other->type.kind == BF_KIND_LIST)
		return widen(u, f->children, other->children, err);
	else if (f->n_children == 0 && other->n_children == 0 && other->type.kind != BF_KIND_NULL)
		widen_leaf(u, f, other);
	else if ((f->n_children == 0) != (other->n_children == 0) && other->type.kind != BF_KIND_NULL)
		*f = (BfField){.name = f->name, .type = BF_TYPE(STRING)};
	else if (f->type.kind == BF_KIND_LIST && other->type.kind != BF_KIND_NULL)
		*f = (BfField){.name = f->name, .type = BF_TYPE(VARIANT)};
	return BF_OK;
}

/* ---- adding files ---- */

/* The first of the files that are linked with this one. */
static int32_t
first_linked(const BfSchemaUnion *u, int32_t file)
{
	while (u->links[file] != file)
	{
		u->links[file] = u->links[u->links[file]];
		file = u->links[file];
	}
	return file;
}

static void
link_files(const BfSchemaUnion *u, int32_t a, int32_t b)
{
	a = first_linked(u, a);
	b = first_linked(u, b);
	u->links[BF_MAX(a, b)] = BF_MIN(a, b);
}

static BfStatus
add_field(const BfSchemaUnion *u, Columns *to, const BfField *f, const BfSchema *own, int32_t file,
		  Column **out, BfError *err)
{
	Column *c = find_column(u, to, f->name, own, file);

	if (c != NULL && own != NULL)
		link_files(u, c->last_file, file);
	if (c == NULL)
	{
		BF_NEW(u->arena, c, 1, err);
		BF_TRY(copy_field(u->arena, f, &c->field, err));
		c->in.first_without = file != u->first_file ? u->first_file : -1;
		*(to->last != NULL ? &to->last->next : &to->first) = c;
		to->last = c;
		to->n++;
	}
	else if (u->set->format->wider_guess != NULL)
		c->field.type = u->set->format->wider_guess(c->field.type, f->type);
	else if (f->type.kind != BF_KIND_NULL)
		BF_TRY(widen(u, &c->field, f, err));
	c->in.n_files++;
	c->last_file = file;
	*out = c;
	return BF_OK;
}

static BfStatus
add_keys(BfSchemaUnion *u, BfArena *scratch, int32_t file, BfError *err)
{
	BfHiveKeys keys;

	BF_TRY(bf_hive_keys(scratch, &u->set->layout, u->set->files[file].uri, &keys, err));
	for (int32_t i = 0; i < keys.n; i++)
	{
		const BfHiveKey *key = &keys.all[i];
		Column *c;

		if (!key->below || bf_hive_find(keys, key->name) != key)
			continue;
		BF_TRY(add_field(u, &u->keys, &(BfField){.name = key->name}, NULL, file, &c, err));
		c->field.type.kind = bf_hive_infer(c->field.type.kind, key);
	}
	return BF_OK;
}

static BfStatus
add_columns(BfSchemaUnion *u, const BfFileSchema *own, int32_t file, BfError *err)
{
	const BfSchema *schema = &own->schema;
	Column *c;

	if (u->columns.n == 0)
		u->first_file = file;
	for (int32_t i = 0; i < schema->n_fields; i++)
	{
		BF_TRY(add_field(u, &u->columns, &schema->fields[i], schema, file, &c, err));
		if (c->in.obstacles.first[0] == '\0')
			c->in.first_obstacle = file;
		if (own->obstacles == NULL)
			continue;
		u->set->format->add_obstacles(&c->in.obstacles, &own->obstacles[i]);
		c->in.readings |= own->readings[i];
	}
	for (c = u->columns.first; c != NULL; c = c->next)
		if (c->last_file != file && c->in.first_without < 0)
			c->in.first_without = file;
	return BF_OK;
}

static BfStatus
keep_nameless(BfSchemaUnion *u, const BfFileSchema *own, int32_t file, BfError *err)
{
	const int32_t n = own->schema.n_fields;
	BfFileSchema *copy;

	BF_NEW(u->arena, copy, 1, err);
	copy->schema.n_fields = n;
	BF_NEW(u->arena, copy->schema.fields, n, err);
	for (int32_t i = 0; i < n; i++)
		BF_TRY(copy_field(u->arena, &own->schema.fields[i], &copy->schema.fields[i], err));
	BF_TRY_PTR(u->arena, copy->obstacles,
			   bf_arena_memdup(u->arena, own->obstacles, (size_t) n * sizeof *own->obstacles), err);
	BF_TRY_PTR(u->arena, copy->readings,
			   bf_arena_memdup(u->arena, own->readings, (size_t) n * sizeof *own->readings), err);
	u->nameless[file] = copy;
	return BF_OK;
}

BfStatus
bf_schema_union_new(BfArena *a, const BfFileSet *set, BfTypeReads reads, BfSchemaUnion **out,
					BfError *err)
{
	BF_NEW(a, *out, 1, err);
	**out = (BfSchemaUnion){.arena = a, .set = set, .reads = reads};
	BF_NEW(a, (*out)->links, set->n_files, err);
	BF_NEW(a, (*out)->nameless, set->n_files, err);
	return BF_OK;
}

BfStatus
bf_schema_union_add(BfSchemaUnion *u, BfArena *scratch, BfFileSchema *own, BfError *err)
{
	const BfFileSet *set = u->set;
	const int32_t file = u->n_added++;
	bool is_empty;

	BF_ASSERT(file < set->n_files);
	if (set->format->schema(scratch, set->files[file], set->declared.options, u->n_files, own,
							err) != BF_OK)
		return bf_error_object(err, set->files[file].uri);
	is_empty = set->format->is_text && own->schema.n_fields == 0;
	u->links[file] = is_empty ? -1 : file;
	u->n_files += !is_empty;
	if (!is_empty && own->delimiter != 0 && !own->has_header &&
		set->declared.options->header == BF_HEADER_AUTO)
		BF_TRY(keep_nameless(u, own, file, err));
	else if (!is_empty)
		BF_TRY(add_columns(u, own, file, err));
	return add_keys(u, scratch, file, err);
}

/* ---- the result ---- */

/* The scan reads a file without a header by position, so it has the columns of those with one. */
static BfStatus
add_nameless(BfSchemaUnion *u, BfError *err)
{
	const int32_t n_named = u->columns.n;

	for (int32_t file = 0; file < u->n_added; file++)
	{
		const BfFileSchema *own = u->nameless[file];
		const Column *c = u->columns.first;

		if (own == NULL)
			continue;
		for (int32_t i = 0; i < n_named && own->schema.n_fields == n_named; i++, c = c->next)
			own->schema.fields[i].name = c->field.name;
		BF_TRY(add_columns(u, own, file, err));
	}
	return BF_OK;
}

static BfStatus
check_linked(const BfSchemaUnion *u, BfError *err)
{
	for (int32_t i = 0; i < u->n_added; i++)
		if (u->links[i] >= 0 && first_linked(u, i) != first_linked(u, u->first_file))
		{
			const char *first = u->set->files[u->first_file].uri;
			const char *slash = strrchr(first, '/');

			bf_error(err, BF_ERR_VALUE, "the file has no column in common with \"%s\"",
					 slash != NULL ? slash + 1 : first);
			err->hint =
				"Choose the table's files by a pattern such as *.csv. Set option \"header\" "
				"to false if they have no header, or option \"missing_columns\" to "
				"'per_file' to combine them anyway.";
			return bf_error_object(err, u->set->files[i].uri);
		}
	return BF_OK;
}

static void
append_column(BfUnionResult *r, BfColumnPresence *presence, const Column *c)
{
	presence[r->schema.n_fields] = c->in;
	r->schema.fields[r->schema.n_fields++] = c->field;
}

BfStatus
bf_schema_union_finish(BfSchemaUnion *u, BfUnionResult *out, BfError *err)
{
	const BfFileFormat *format = u->set->format;
	BfColumnPresence *presence;

	BF_TRY(add_nameless(u, err));
	if (format->needs_common_columns && !u->set->declared.options->allows_narrow)
		BF_TRY(check_linked(u, err));
	BF_NEW(u->arena, presence, u->columns.n + u->keys.n, err);
	*out = (BfUnionResult){
		.presence = presence, .n_file_columns = u->columns.n, .n_files = u->n_files};
	BF_NEW(u->arena, out->schema.fields, u->columns.n + u->keys.n, err);
	/* A key that the files also have as a column keeps the column's place and type. */
	for (const Column *key = u->keys.first; key != NULL; key = key->next)
	{
		Column *same = find_column(u, &u->columns, key->field.name, NULL, -1);

		if (same != NULL)
			same->in.n_files = BF_MAX(same->in.n_files, key->in.n_files);
	}
	for (const Column *c = u->columns.first; c != NULL; c = c->next)
		append_column(out, presence, c);
	for (const Column *key = u->keys.first; key != NULL; key = key->next)
		if (find_column(u, &u->columns, key->field.name, NULL, -1) == NULL)
			append_column(out, presence, key);
	for (int32_t i = 0; i < out->schema.n_fields; i++)
		out->is_uneven |= presence[i].n_files < u->n_files && !format->is_sparse;
	return BF_OK;
}
