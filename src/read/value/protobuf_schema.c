/*
 * Descriptors as types; see protobuf.h. They are messages themselves, and google/protobuf/
 * descriptor.proto has their numbers. All types are declared first, since a field may name one that
 * comes later; then fields are linked to them.
 */
#include "read/value/protobuf.h"

#include "base/map.h"
#include "base/sort.h"

#define NAME_BYTES_MAX 1000

enum
{
	SET_FILE = BF_PROTO_BYTES(1),
	ANY_NAME = BF_PROTO_BYTES(1),
	FILE_PACKAGE = BF_PROTO_BYTES(2),
	FILE_MESSAGE = BF_PROTO_BYTES(4),
	FILE_ENUM = BF_PROTO_BYTES(5),
	FILE_OPTIONS = BF_PROTO_BYTES(8),
	FILE_SYNTAX = BF_PROTO_BYTES(12),
	FILE_OPTIONS_FEATURES = BF_PROTO_BYTES(50),
	TYPE_MEMBER = BF_PROTO_BYTES(2), /* of a message and of an enum */
	MESSAGE_NESTED = BF_PROTO_BYTES(3),
	MESSAGE_ENUM = BF_PROTO_BYTES(4),
	MESSAGE_OPTIONS = BF_PROTO_BYTES(7),
	MESSAGE_OPTIONS_ENTRY = BF_PROTO_NUMBER(7),
	VALUE_NUMBER = BF_PROTO_NUMBER(2),
	FIELD_NUMBER = BF_PROTO_NUMBER(3),
	FIELD_LABEL = BF_PROTO_NUMBER(4),
	FIELD_KIND = BF_PROTO_NUMBER(5),
	FIELD_TYPE_NAME = BF_PROTO_BYTES(6),
	FIELD_OPTIONS = BF_PROTO_BYTES(8),
	FIELD_ONEOF = BF_PROTO_NUMBER(9),
	FIELD_OPTIONS_FEATURES = BF_PROTO_BYTES(21),
	FEATURES_PRESENCE = BF_PROTO_NUMBER(1)
};

#define LABEL_REPEATED 3
#define PRESENCE_IMPLICIT 2

typedef struct Declared
{
	const BfiProtoType *type;
	BfiProtoMember *members;
	const BfiProtoType *file;
} Declared;

typedef struct Reading
{
	BfArena *arena;
	BfBuffer *declared;
	BfMap by_name; /* -> place in `declared` */
	const BfiProtoType *file;
	bool presence; /* of the file's fields that do not say */
} Reading;

/* ---- fields of a descriptor ---- */

/* The last of that tag; without one, *out is all zero. */
static BfStatus
find(BfView descriptor, uint64_t tag, BfProtoField *out, BfError *err)
{
	BfCursor c = bf_cursor(descriptor.ptr, descriptor.len, 0);
	BfProtoField f;

	*out = (BfProtoField){.bytes = {descriptor.ptr, 0}};
	while (bf_cursor_left(&c) > 0)
	{
		BF_TRY(bf_proto_next(&c, &f, err));
		*out = f.tag == tag ? f : *out;
	}
	return BF_OK;
}

static BfStatus
find_all(Reading *r, BfView descriptor, uint64_t tag, BfView **out, int32_t *n, BfError *err)
{
	BfProtoField f;

	BF_TRY(bf_check_cancel(bf_arena_host(r->arena), err));
	*n = 0;
	for (BfCursor c = bf_cursor(descriptor.ptr, descriptor.len, 0); bf_cursor_left(&c) > 0;)
	{
		BF_TRY(bf_proto_next(&c, &f, err));
		*n += f.tag == tag;
	}
	BF_NEW_RAW(r->arena, *out, *n, err);
	*n = 0;
	for (BfCursor c = bf_cursor(descriptor.ptr, descriptor.len, 0); bf_cursor_left(&c) > 0;)
	{
		BF_TRY(bf_proto_next(&c, &f, err));
		if (f.tag == tag)
			(*out)[(*n)++] = f.bytes;
	}
	return BF_OK;
}

static BfStatus
find_name(Reading *r, BfView descriptor, uint64_t tag, const char *scope, const char **out,
		  BfError *err)
{
	BfProtoField f;

	BF_TRY(find(descriptor, tag, &f, err));
	BF_DATA(err, strlen(scope) + f.bytes.len < NAME_BYTES_MAX, -1, "a name is too long");
	for (uint32_t i = 0; i < f.bytes.len; i++)
		BF_DATA(err, f.bytes.ptr[i] > ' ' && f.bytes.ptr[i] < 0x7f, -1, "a name is no identifier");
	BF_TRY_PTR(r->arena, *out,
			   bf_arena_printf(r->arena, "%s%s%.*s", scope, scope[0] != '\0' ? "." : "",
							   (int) f.bytes.len, (const char *) f.bytes.ptr),
			   err);
	return BF_OK;
}

/* In editions, where the options of a file or a field say so. */
static BfStatus
find_presence(BfView descriptor, uint64_t options, uint64_t features, bool *presence, BfError *err)
{
	BfProtoField f;

	BF_TRY(find(descriptor, options, &f, err));
	BF_TRY(find(f.bytes, features, &f, err));
	BF_TRY(find(f.bytes, FEATURES_PRESENCE, &f, err));
	if (f.tag != 0)
		*presence = f.number != PRESENCE_IMPLICIT;
	return BF_OK;
}

/* ---- declaring ---- */

static BfStatus
read_field(Reading *r, BfView descriptor, const BfiProtoType *of, BfiProtoMember *m, BfError *err)
{
	BfProtoField kind, label, oneof;

	BF_TRY(find(descriptor, FIELD_KIND, &kind, err));
	BF_TRY(find(descriptor, FIELD_LABEL, &label, err));
	BF_TRY(find(descriptor, FIELD_ONEOF, &oneof, err));
	BF_DATA(err, m->number > 0 && kind.number < BFI_PROTO_KINDS, -1,
			"field %s of %s has no number or no type", m->name, of->name);
	m->kind = (BfiProtoKind) kind.number;
	m->repeated = label.number == LABEL_REPEATED;
	BF_DATA(err, oneof.tag == 0 || (oneof.number < (uint64_t) of->n_members && !m->repeated), -1,
			"field %s of %s cannot be in that oneof", m->name, of->name);
	m->oneof = oneof.tag != 0 ? (int32_t) oneof.number + 1 : 0;
	m->presence = r->presence;
	BF_TRY(find_presence(descriptor, FIELD_OPTIONS, FIELD_OPTIONS_FEATURES, &m->presence, err));
	return find_name(r, descriptor, FIELD_TYPE_NAME, "", &m->type_name, err);
}

/* Of an enum's aliases the first one counts; `oneof` has their order. */
static int
by_number(const void *x, const void *y)
{
	const BfiProtoMember *a = x, *b = y;

	return a->number != b->number ? (a->number > b->number) - (a->number < b->number)
								  : a->oneof - b->oneof;
}

static BfStatus
declare(Reading *r, BfView descriptor, const char *scope, BfiProtoType *t, BfError *err)
{
	bool is_enum = t->form == BFI_FORM_ENUM;
	Declared d = {.type = t, .file = r->file};
	int64_t *place;
	BfView *each;

	BF_TRY(find_name(r, descriptor, ANY_NAME, scope, &t->name, err));
	BF_TRY(find_all(r, descriptor, TYPE_MEMBER, &each, &t->n_members, err));
	BF_NEW(r->arena, d.members, t->n_members, err);
	t->members = d.members;
	for (int32_t i = 0; i < t->n_members; i++)
	{
		BfiProtoMember *m = &d.members[i];
		BfProtoField number;

		BF_TRY(find_name(r, each[i], ANY_NAME, "", &m->name, err));
		BF_TRY(find(each[i], is_enum ? VALUE_NUMBER : FIELD_NUMBER, &number, err));
		m->number = (int32_t) number.number;
		m->oneof = i;
		if (!is_enum)
			BF_TRY(read_field(r, each[i], t, m, err));
	}
	bf_sort(d.members, (size_t) t->n_members, sizeof *d.members, by_number);
	/* Sets that were joined have files twice. */
	BF_TRY(bf_map_put_borrowed(&r->by_name, t->name, strlen(t->name),
							   bf_map_hash(&r->by_name, t->name, strlen(t->name)), 0, &place, err));
	*place = (int64_t) (r->declared->len / sizeof d);
	return bf_buffer_append(r->declared, &d, sizeof d, err);
}

/* The enums and messages of a file (at depth 0) or of a message. */
static BfStatus
declare_inside(Reading *r, BfView descriptor, int depth, BfiProtoType *outer, BfError *err)
{
	BfiProtoType *types;
	BfView *each;
	int32_t n;

	BF_DATA(err, depth <= BFI_PROTO_DEPTH_MAX, -1, "messages are declared too deep in others");
	BF_TRY(find_all(r, descriptor, depth == 0 ? FILE_ENUM : MESSAGE_ENUM, &each, &n, err));
	BF_NEW(r->arena, types, n, err);
	for (int32_t i = 0; i < n; i++)
	{
		types[i].form = BFI_FORM_ENUM;
		BF_TRY(declare(r, each[i], outer->name, &types[i], err));
	}
	BF_TRY(find_all(r, descriptor, depth == 0 ? FILE_MESSAGE : MESSAGE_NESTED, &each, &n, err));
	BF_NEW(r->arena, types, n, err);
	outer->nested = types;
	outer->n_nested = n;
	for (int32_t i = 0; i < n; i++)
	{
		BfProtoField entry;

		BF_TRY(find(each[i], MESSAGE_OPTIONS, &entry, err));
		BF_TRY(find(entry.bytes, MESSAGE_OPTIONS_ENTRY, &entry, err));
		types[i].form = entry.number != 0 ? BFI_FORM_ENTRY : BFI_FORM_OBJECT;
		BF_TRY(declare(r, each[i], outer->name, &types[i], err));
		BF_TRY(declare_inside(r, each[i], depth + 1, &types[i], err));
	}
	return BF_OK;
}

static BfStatus
declare_file(Reading *r, BfView descriptor, BfError *err)
{
	BfiProtoType *file;
	const char *syntax;

	BF_NEW(r->arena, file, 1, err);
	BF_TRY(find_name(r, descriptor, FILE_PACKAGE, "", &file->name, err));
	BF_TRY(find_name(r, descriptor, FILE_SYNTAX, "", &syntax, err));
	r->file = file;
	r->presence = strcmp(syntax, "proto3") != 0;
	BF_TRY(find_presence(descriptor, FILE_OPTIONS, FILE_OPTIONS_FEATURES, &r->presence, err));
	return declare_inside(r, descriptor, 0, file, err);
}

/* ---- linking ---- */

static const Declared *
declared_as(const Reading *r, const char *name)
{
	size_t n = strlen(name);
	int64_t *place = bf_map_find(&r->by_name, name, n, bf_map_hash(&r->by_name, name, n));

	return place != NULL ? (const Declared *) (const void *) r->declared->data + *place : NULL;
}

/* protoc writes whole names, behind a dot. Registries leave them as the author wrote them, to be
 * looked for from the innermost scope outwards. */
static const BfiProtoType *
resolve(const Reading *r, const char *scope, const char *name)
{
	size_t n = name[0] == '.' ? 0 : strlen(scope);
	char whole[2 * NAME_BYTES_MAX + 2];

	BF_ASSERT(strlen(scope) <= NAME_BYTES_MAX && strlen(name) < NAME_BYTES_MAX);
	memcpy(whole, scope, n);
	for (name += name[0] == '.';;)
	{
		const BfiProtoType *known;
		const Declared *d;

		whole[n] = '.';
		memcpy(whole + n + (n > 0), name, strlen(name) + 1);
		known = bfi_proto_known(whole);
		d = declared_as(r, whole);
		/* What is declared may be newer, but has no form of its own. */
		if (d != NULL && (known == NULL || known->form == d->type->form))
			return d->type;
		if (known != NULL || n == 0)
			return known;
		while (n > 0 && scope[--n] != '.')
			;
	}
}

static void
link_field(const Reading *r, const BfiProtoType *of, BfiProtoMember *m)
{
	if (m->kind == BFI_PROTO_MISSING || m->kind == BFI_PROTO_MESSAGE || m->kind == BFI_PROTO_ENUM)
	{
		m->type = resolve(r, of->name, m->type_name);
		m->kind = m->type == NULL ? BFI_PROTO_MISSING
				  : m->type->form == BFI_FORM_ENUM || m->type->form == BFI_FORM_NULL
					  ? BFI_PROTO_ENUM
					  : BFI_PROTO_MESSAGE;
	}
	m->presence |= m->oneof > 0 || m->kind == BFI_PROTO_MESSAGE || m->kind == BFI_PROTO_MISSING ||
				   m->kind == BFI_PROTO_GROUP;
	m->presence &= !m->repeated;
}

static bool
can_be_key(const BfiProtoMember *m)
{
	return m->type == NULL && m->kind >= BFI_PROTO_INT64 && m->kind != BFI_PROTO_BYTES;
}

static BfStatus
link_type(const Reading *r, const Declared *d, BfError *err)
{
	const BfiProtoType *t = d->type;
	BfiProtoMember *m = d->members;

	for (int32_t i = 0; i < t->n_members && t->form != BFI_FORM_ENUM; i++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(r->arena), err));
		BF_DATA(err, i == 0 || m[i - 1].number < m[i].number, -1, "%s has two fields of number %d",
				t->name, m[i].number);
		link_field(r, t, &m[i]);
	}
	BF_DATA(err,
			t->form != BFI_FORM_ENTRY ||
				(t->n_members == 2 && !m[0].repeated && !m[1].repeated && can_be_key(&m[0])),
			-1, "%s is no entry of a map", t->name);
	return BF_OK;
}

BfStatus
bfi_proto_schema(BfArena *a, BfView set, const char *wanted, BfiProtoSchema *out, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	Reading r = {.arena = a};
	const Declared *d;
	BfView *files;
	uint64_t seed;
	int32_t n;

	BF_TRY(host->random(host, &seed, sizeof seed, err));
	bf_map_init(&r.by_name, a, seed);
	/* A declaration takes two bytes at least. */
	BF_TRY(bf_buffer_new(a, (set.len / 2 + 1) * sizeof *d, &r.declared, err));
	BF_TRY(find_all(&r, set, SET_FILE, &files, &n, err));
	BF_DATA(err, n > 0, -1, "there is no descriptor of a file");
	for (int32_t i = 0; i < n; i++)
		BF_TRY(declare_file(&r, files[i], err));
	for (size_t at = 0; at < r.declared->len; at += sizeof *d)
		BF_TRY(link_type(&r, (const Declared *) (const void *) (r.declared->data + at), err));

	*out = (BfiProtoSchema){.file = r.file, .wanted = wanted};
	if (wanted == NULL && r.file->n_nested > 0)
		out->message = r.file->nested;
	if (wanted != NULL && (d = declared_as(&r, wanted)) != NULL && d->type->form != BFI_FORM_ENUM)
		*out = (BfiProtoSchema){d->file, wanted, d->type};
	return BF_OK;
}
