/*
 * pg/ingest/capture/shape.c: see shape.h.
 */
#include "pg/ingest/capture/shape.h"

#include "catalog/pg_class.h"
#include "utils/builtins.h"

#include "pg/server/version.h"

/* ---- JSON ---- */

static char *
text_of(const JsonbValue *v)
{
	if (v == NULL || v->type == jbvNull || v->type == jbvBinary)
		return NULL;
	if (v->type == jbvBool)
		return pstrdup(v->val.boolean ? "1" : "0");
	if (v->type == jbvNumeric)
		return DatumGetCString(DirectFunctionCall1(numeric_out, NumericGetDatum(v->val.numeric)));
	return pnstrdup(v->val.string.val, (Size) v->val.string.len);
}

static JsonbValue *
member(JsonbContainer *object, const char *key)
{
	if (!JsonContainerIsObject(object))
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("the description of a mirror's source is no object")));
	return getKeyJsonValueFromContainer(object, key, (int) strlen(key), NULL);
}

static char *
text_at(JsonbContainer *object, const char *key)
{
	char *text = text_of(member(object, key));

	return text != NULL ? text : pstrdup("");
}

static int64
number_at(JsonbContainer *object, const char *key)
{
	return strtoll(text_at(object, key), NULL, 10);
}

/* JsonbValue *. Null counts as an empty array. */
static List *
elements_at(JsonbContainer *object, const char *key)
{
	const JsonbValue *array = member(object, key);
	List *elements = NIL;

	if (array == NULL || array->type != jbvBinary || !JsonContainerIsArray(array->val.binary.data))
		return NIL;
	for (uint32 i = 0; i < JsonContainerSize(array->val.binary.data); i++)
		elements = lappend(elements, getIthJsonbValueFromContainer(array->val.binary.data, i));
	return elements;
}

static List *
texts_at(JsonbContainer *object, const char *key)
{
	List *texts = NIL;
	ListCell *lc;

	foreach (lc, elements_at(object, key))
	{
		char *text = text_of(lfirst(lc));

		texts = lappend(texts, makeString(text != NULL ? text : pstrdup("")));
	}
	return texts;
}

static List *
numbers_at(JsonbContainer *object, const char *key)
{
	List *numbers = NIL;
	ListCell *lc;

	foreach (lc, texts_at(object, key))
		numbers = lappend_int(numbers, (int) strtol(strVal(lfirst(lc)), NULL, 10));
	return numbers;
}

static List *
objects_at(JsonbContainer *object, const char *key, void *(*parse)(JsonbContainer *object))
{
	List *parsed = NIL;
	ListCell *lc;

	foreach (lc, elements_at(object, key))
		if (((JsonbValue *) lfirst(lc))->type == jbvBinary)
			parsed = lappend(parsed, parse(((JsonbValue *) lfirst(lc))->val.binary.data));
	return parsed;
}

char *
bifang_shape_member(Jsonb *json, const char *key)
{
	return text_of(member(&json->root, key));
}

bool
bifang_json_equal(const Jsonb *a, const Jsonb *b)
{
	if (a == NULL || b == NULL)
		return a == b;
	return VARSIZE(a) == VARSIZE(b) && memcmp(a, b, VARSIZE(a)) == 0;
}

/* ---- parsing ---- */

static void *
parse_column(JsonbContainer *o)
{
	BifangSourceColumn *c = palloc(sizeof *c);

	*c = (BifangSourceColumn){.attnum = (AttrNumber) number_at(o, "attnum"),
							  .name = text_at(o, "name"),
							  .typid = (Oid) number_at(o, "type"),
							  .typmod = (int32) number_at(o, "typmod"),
							  .collation = (Oid) number_at(o, "collation"),
							  .base = (Oid) number_at(o, "base"),
							  .base_typmod = (int32) number_at(o, "base_typmod"),
							  .n_dims = (int) number_at(o, "dimensions"),
							  .facts = texts_at(o, "facts"),
							  .has_default = number_at(o, "has_default") != 0};
	return c;
}

static void *
parse_bound(JsonbContainer *o)
{
	BifangBound *b = palloc(sizeof *b);

	*b = (BifangBound){texts_at(o, "key"), text_at(o, "values")};
	return b;
}

static void *
parse_leaf(JsonbContainer *o)
{
	BifangLeaf *leaf = palloc(sizeof *leaf);

	*leaf =
		(BifangLeaf){.relid = (Oid) number_at(o, "oid"),
					 .name = quote_qualified_identifier(text_at(o, "schema"), text_at(o, "name")),
					 .filenode = (Oid) number_at(o, "filenode"),
					 .toast_filenode = (Oid) number_at(o, "toast"),
					 .attached = text_at(o, "attached"),
					 .published = text_of(member(o, "published")),
					 .identity = text_at(o, "identity")[0],
					 .logged = numbers_at(o, "logged"),
					 .attnums = numbers_at(o, "attnums"),
					 .bounds = objects_at(o, "bounds", parse_bound)};
	return leaf;
}

static void *
parse_unique(JsonbContainer *o)
{
	BifangUnique *u = palloc(sizeof *u);

	*u = (BifangUnique){.id = (Oid) number_at(o, "id"),
						.attnums = numbers_at(o, "attnums"),
						.is_primary = number_at(o, "primary") != 0,
						.is_identity = number_at(o, "identity") != 0,
						.has_no_nulls = number_at(o, "not_null") != 0};
	return u;
}

static List *
attnums_of(const BifangShape *shape)
{
	List *attnums = NIL;
	ListCell *lc;

	foreach (lc, shape->columns)
		attnums = lappend_int(attnums, ((const BifangSourceColumn *) lfirst(lc))->attnum);
	return attnums;
}

/* A leaf that numbers its columns as the source does has no list of them. */
static void
order_columns(BifangLeaf *leaf, List *of_source)
{
	List *sorted;
	ListCell *lc;

	if (list_length(leaf->attnums) != list_length(of_source))
	{
		leaf->attnums = leaf->order = of_source;
		return;
	}
	sorted = list_copy(leaf->attnums);
	list_sort(sorted, list_int_cmp);
	foreach (lc, sorted)
		for (int i = 0; i < list_length(of_source); i++)
			if (list_nth_int(leaf->attnums, i) == lfirst_int(lc))
				leaf->order = lappend_int(leaf->order, list_nth_int(of_source, i));
}

BifangShape *
bifang_shape_parse(Jsonb *json)
{
	JsonbContainer *o = &json->root;
	BifangShape *shape = palloc(sizeof *shape);
	List *attnums;
	ListCell *lc;

	*shape = (BifangShape){.json = json,
						   .relid = (Oid) number_at(o, "oid"),
						   .schema = text_at(o, "schema"),
						   .name = text_at(o, "name"),
						   .natts = (int) number_at(o, "natts"),
						   .via_root = number_at(o, "via_root") != 0,
						   .problem = text_of(member(o, "problem")),
						   .columns = objects_at(o, "columns", parse_column),
						   .leaves = objects_at(o, "leaves", parse_leaf),
						   .uniques = objects_at(o, "uniques", parse_unique)};
	attnums = attnums_of(shape);
	foreach (lc, shape->leaves)
		order_columns(lfirst(lc), attnums);
	return shape;
}

/* ---- looking ---- */

BifangSourceColumn *
bifang_shape_column(const BifangShape *shape, int attnum)
{
	ListCell *lc;

	foreach (lc, shape->columns)
		if (((BifangSourceColumn *) lfirst(lc))->attnum == attnum)
			return lfirst(lc);
	return NULL;
}

BifangSourceColumn *
bifang_shape_column_named(const BifangShape *shape, const char *name)
{
	ListCell *lc;

	foreach (lc, shape->columns)
		if (strcmp(((BifangSourceColumn *) lfirst(lc))->name, name) == 0)
			return lfirst(lc);
	return NULL;
}

const BifangLeaf *
bifang_shape_leaf(const BifangShape *shape, Oid relid)
{
	ListCell *lc;

	foreach (lc, shape->leaves)
		if (((const BifangLeaf *) lfirst(lc))->relid == relid)
			return lfirst(lc);
	return NULL;
}

List *
bifang_shape_leaf_oids(const BifangShape *shape)
{
	List *oids = NIL;
	ListCell *lc;

	foreach (lc, shape->leaves)
		oids = lappend_oid(oids, ((const BifangLeaf *) lfirst(lc))->relid);
	return oids;
}

List *
bifang_shape_key(const BifangShape *shape)
{
	const BifangUnique *best = NULL;
	bool is_full = shape->leaves != NIL;
	ListCell *lc;

	foreach (lc, shape->leaves)
		is_full &= ((const BifangLeaf *) lfirst(lc))->identity == REPLICA_IDENTITY_FULL;
	foreach (lc, shape->uniques)
	{
		const BifangUnique *u = lfirst(lc);

		if (u->is_identity)
			return u->attnums;
		if (u->is_primary || (best == NULL && is_full && u->has_no_nulls))
			best = u;
	}
	return best != NULL ? best->attnums : NIL;
}

bool
bifang_shape_leaves_log(const BifangShape *shape, const List *attnums)
{
	ListCell *lc;

	foreach (lc, shape->leaves)
	{
		const List *logged = ((const BifangLeaf *) lfirst(lc))->logged;

		if (logged != NIL && (attnums == NIL || list_difference_int(attnums, logged) != NIL))
			return false;
	}
	return true;
}

List *
bifang_shape_uniques(const BifangShape *shape, const List *attnums)
{
	List *ids = NIL;
	ListCell *lc;

	foreach (lc, shape->uniques)
		if (list_difference_int(((const BifangUnique *) lfirst(lc))->attnums, attnums) == NIL)
			ids = lappend_oid(ids, ((const BifangUnique *) lfirst(lc))->id);
	return ids;
}

void
bifang_shape_check(const BifangShape *shape)
{
	if (shape->problem != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE), errmsg("cannot mirror \"%s\"", shape->name),
				 errdetail_internal("%s", shape->problem)));
}

/* The fact of a label is "<OID>:<xmin>:<label>". */
static bool
has_label(const BifangSourceColumn *c, const char *text)
{
	ListCell *lc;

	foreach (lc, c->facts)
	{
		const char *xmin = strchr(strVal(lfirst(lc)), ':');
		const char *label = xmin != NULL ? strchr(xmin + 1, ':') : NULL;

		if (label != NULL && strcmp(label + 1, text) == 0)
			return true;
	}
	return false;
}

/* An element in quotes is no label. */
bool
bifang_column_has_labels(const BifangSourceColumn *c, const char *text)
{
	char *rest = NULL;

	if (c->n_dims == 0)
		return has_label(c, text);
	for (char *e = strtok_r(pstrdup(text), "{,}", &rest); e != NULL;
		 e = strtok_r(NULL, "{,}", &rest))
		if (strcmp(e, "NULL") != 0 && !has_label(c, e))
			return false;
	return true;
}

/* ---- comparing ---- */

static bool
same_text(const char *a, const char *b)
{
	return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

/* A leaf may get a TOAST table at any time. */
static bool
leaves_follow(const BifangShape *old, const BifangShape *now, const List *pending)
{
	ListCell *lc;

	foreach (lc, old->leaves)
	{
		const BifangLeaf *a = lfirst(lc);
		const BifangLeaf *b = bifang_shape_leaf(now, a->relid);

		if (b != NULL && !list_member_oid(pending, a->relid) &&
			(a->filenode != b->filenode || !same_text(a->attached, b->attached) ||
			 !same_text(a->published, b->published) ||
			 (OidIsValid(a->toast_filenode) && a->toast_filenode != b->toast_filenode)))
			return false;
	}
	return true;
}

/* Both lists have the same order. A new label of an enum changes no value. */
static bool
facts_remain(const List *old, const List *now)
{
	int found = 0;
	ListCell *lc;

	foreach (lc, now)
		found += found < list_length(old) && equal(list_nth(old, found), lfirst(lc));
	return found == list_length(old);
}

/* A change names its columns, but does not number them. Their positions tell them apart as long as
 * columns were only dropped, or only added, and none has come and gone unseen. */
static bool
columns_follow(const BifangShape *old, const BifangShape *now)
{
	int n_added = 0;
	int n_kept = 0;
	ListCell *lc;

	foreach (lc, now->columns)
	{
		const BifangSourceColumn *b = lfirst(lc);
		const BifangSourceColumn *a = bifang_shape_column(old, b->attnum);

		if (a == NULL && b->attnum <= old->natts)
			return false;
		if (a != NULL && a->target != 0 &&
			(a->typid != b->typid || !facts_remain(a->facts, b->facts)))
			return false;
		n_added += a == NULL;
		n_kept += a != NULL;
	}
	return n_added == now->natts - old->natts &&
		   (n_added == 0 || n_kept == list_length(old->columns));
}

bool
bifang_shape_follows(const BifangShape *old, const BifangShape *now, const List *pending)
{
	return old->json != NULL && now->problem == NULL && old->relid == now->relid &&
		   leaves_follow(old, now, pending) && columns_follow(old, now);
}

/* NIL: the shape has no such table. */
static List *
order_of(const BifangShape *shape, Oid relid)
{
	const BifangLeaf *leaf = bifang_shape_leaf(shape, relid);

	return leaf != NULL ? leaf->order : relid == shape->relid ? attnums_of(shape) : NIL;
}

static bool
is_column(const BifangSourceColumn *c, const BfPgColumn *named)
{
	return c != NULL && strcmp(c->name, named->name) == 0 &&
		   (c->target == 0 || c->typid == named->typid);
}

int *
bifang_shape_place(const BifangShape *old, const BifangShape *now, const BfPgLayout *layout)
{
	const List *before = order_of(old, layout->relid);
	const List *after = order_of(now, layout->relid);
	const List *order = layout->n == list_length(before) ? before : after;
	int *positions = palloc((Size) layout->n * sizeof *positions);

	if (layout->n != list_length(order) &&
		(layout->n < list_length(before) || layout->n > list_length(after)))
		return NULL;
	for (int i = 0; i < layout->n; i++)
	{
		const BifangSourceColumn *c = bifang_shape_column(now, list_nth_int(order, i));

		if (!is_column(c, &layout->columns[i]) &&
			!is_column(bifang_shape_column(old, list_nth_int(order, i)), &layout->columns[i]))
			return NULL;
		positions[i] = c == NULL ? -1 : 0;
		while (c != NULL && list_nth(now->columns, positions[i]) != c)
			positions[i]++;
	}
	return positions;
}
