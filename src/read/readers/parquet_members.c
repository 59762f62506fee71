/*
 * Members of JSON documents in the Parquet reader (parquet/members.h).
 *
 * For each column of documents the reader has one list of parts: those of the wanted tree in the
 * order of a member vector's children, then the documents' validity, then the parts that only the
 * predicate has. A part is read once for each batch, whoever wants it. Members that a row group
 * has no columns for are searched in the texts (json/search.h).
 *
 * The predicate's member columns become further fields of the schema. So the filter and the pruning
 * treat the two predicates as one.
 */
#include "read/readers/parquet_internal.h"

/* ---- the predicate ---- */

static BfStatus
shifted(BfArena *a, const BfPred *p, int32_t by, int depth, BfPred **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	**out = depth < BF_PRED_DEPTH_MAX ? *p : (BfPred){.kind = BF_PRED_UNKNOWN, .field = -1};
	if ((*out)->kind <= BF_PRED_UNKNOWN)
		(*out)->field = -1;
	else if (p->kind != BF_PRED_AND && p->kind != BF_PRED_OR)
		(*out)->field += by;
	else
	{
		BF_NEW(a, (*out)->children, p->n_children, err);
		for (int32_t i = 0; i < p->n_children; i++)
			BF_TRY(shifted(a, p->children[i], by, depth + 1, &(*out)->children[i], err));
	}
	return BF_OK;
}

static BfStatus
join_predicates(BfArena *a, int32_t n_fields, BfRowFilter *filter, BfError *err)
{
	BfPred *both;

	BF_NEW(a, both, 1, err);
	*both = (BfPred){.kind = BF_PRED_AND, .field = -1};
	BF_NEW(a, both->children, 2, err);
	if (filter->pred != NULL)
		both->children[both->n_children++] = (BfPred *) (uintptr_t) filter->pred;
	BF_TRY(shifted(a, filter->member_pred, n_fields, 1, &both->children[both->n_children++], err));
	filter->pred = both;
	return BF_OK;
}

BfStatus
bfi_parquet_add_member_pred(BfArena *a, BfiParquetReader *r, BfProjection *projection,
							BfRowFilter *filter, BfError *err)
{
	const BfSchema *table = projection->schema;
	BfSchema *schema;

	r->pred.first_member = table->n_fields;
	if (filter->member_pred == NULL || !bf_parquet_has_members(r->file))
		return BF_OK;
	r->pred.members = filter->member_columns;
	r->pred.n_members = filter->n_member_columns;
	BF_NEW(a, schema, 1, err);
	*schema = *table;
	BF_NEW(a, schema->fields, table->n_fields + r->pred.n_members, err);
	memcpy(schema->fields, table->fields, (size_t) table->n_fields * sizeof *table->fields);
	for (const BfMemberColumn *c = r->pred.members; c < r->pred.members + r->pred.n_members; c++)
		schema->fields[schema->n_fields++] =
			(BfField){.name = table->fields[c->field].name, .type = bf_member_part_type(c->part)};
	projection->schema = schema;
	return join_predicates(a, table->n_fields, filter, err);
}

/* ---- the parts of a column ---- */

static int32_t
validity_part(const BfiDocuments *d)
{
	return d->tree != NULL ? BF_MEMBER_PARTS * d->tree->n : 0;
}

static BfStatus
list_parts(BfArena *a, BfiDocuments *d, int32_t n_more, BfError *err)
{
	const int32_t room = validity_part(d) + 1 + n_more;

	BF_NEW(a, d->parts, room, err);
	BF_NEW(a, d->in_pred, room, err);
	BF_NEW(a, d->marked, room, err);
	for (BfiLook look = 0; look < BFI_LOOKS; look++)
		BF_NEW(a, d->lacking[look], validity_part(d) / BF_MEMBER_PARTS, err);
	for (int32_t node = 0; d->tree != NULL && node < d->tree->n; node++)
	{
		const BfMemberNode *is = &d->tree->nodes[node];
		const BfMemberColumn *outer =
			node > 0 ? d->parts + BF_MEMBER_PARTS * (size_t) is->parent : NULL;
		const int32_t n_names = outer != NULL ? outer->n_names + 1 : 0;
		BfView *names;

		BF_NEW(a, names, n_names, err);
		for (int32_t i = 0; i < n_names; i++)
			names[i] = i + 1 < n_names ? outer->names[i] : is->name;
		for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
			d->parts[d->n_parts++] = (BfMemberColumn){d->field, n_names, names, part, is->whole};
	}
	d->parts[d->n_parts++] = (BfMemberColumn){.field = d->field, .part = BF_PARQUET_DOCUMENTS};
	return BF_OK;
}

static bool
is_same_part(const BfMemberColumn *a, const BfMemberColumn *b)
{
	if (a->part != b->part || a->n_names != b->n_names)
		return false;
	for (int32_t i = 0; i < a->n_names; i++)
		if (!bf_view_equal(a->names[i], b->names[i]))
			return false;
	return true;
}

/* Does the predicate ask more of a field than whether it is NULL? */
static bool
compares(const BfPred *p, int32_t field, int depth)
{
	if (p == NULL || depth > BF_PRED_DEPTH_MAX || p->kind <= BF_PRED_UNKNOWN)
		return false;
	if (p->kind != BF_PRED_AND && p->kind != BF_PRED_OR)
		return p->field == field && p->kind != BF_PRED_IS_NULL && p->kind != BF_PRED_NOT_NULL;
	for (int32_t i = 0; i < p->n_children; i++)
		if (compares(p->children[i], field, depth + 1))
			return true;
	return false;
}

static BfStatus
add_documents(BfArena *a, BfiParquetReader *r, int32_t field, int32_t column, int32_t input,
			  BfError *err)
{
	BfiDocuments *d = &r->documents.all[r->documents.n++];

	*d = (BfiDocuments){.field = field, .column = column, .input = input, .arena = a};
	if (input >= 0 && !compares(r->pred.tree, field, 0) && !bf_filter_is_key(r->filter, input))
		d->tree = r->inputs[input].is.want->members;
	if (input >= 0)
		r->inputs[input].documents = d;
	return bf_parquet_has_members(r->file) ? list_parts(a, d, r->pred.n_members, err) : BF_OK;
}

/* Makes an input of the predicate one of the parts of its documents. */
static BfStatus
add_predicate_part(BfArena *a, BfiParquetReader *r, BfiInput *in, BfError *err)
{
	BfiDocuments *d = r->documents.all;

	while (d < r->documents.all + r->documents.n && d->field != in->member->field)
		d++;
	if (d == r->documents.all + r->documents.n)
		BF_TRY(add_documents(a, r, in->member->field, in->is.column, -1, err));
	BF_ASSERT(d->parts != NULL);
	in->documents = d;
	for (in->part = 0; in->part < d->n_parts; in->part++)
		if (is_same_part(&d->parts[in->part], in->member))
			break;
	if (in->part == d->n_parts)
		d->parts[d->n_parts++] = *in->member;
	d->in_pred[in->part] = true;
	return BF_OK;
}

BfStatus
bfi_parquet_members_new(BfArena *a, BfiParquetReader *r, BfError *err)
{
	const BfProjection *p = bf_filter_projection(r->filter);
	int32_t n = 0;

	for (const BfiInput *in = r->inputs; in < r->inputs + r->n_inputs; in++)
		n += in->member != NULL || in->is.want->members != NULL;
	BF_NEW(a, r->documents.all, n, err);
	for (int32_t i = 0; i < r->n_columns; i++)
		if (r->inputs[i].is.mapping != NULL && r->inputs[i].is.want->members != NULL)
			BF_TRY(add_documents(a, r, p->fields[i], r->inputs[i].is.column, i, err));
	if (!bf_parquet_has_members(r->file))
		return BF_OK;
	for (BfiInput *in = r->inputs; in < r->inputs + r->n_inputs; in++)
		if (in->member != NULL && in->is.column >= 0)
			BF_TRY(add_predicate_part(a, r, in, err));
	for (BfiDocuments *d = r->documents.all; d < r->documents.all + r->documents.n; d++)
	{
		BF_NEW(a, d->vectors, d->n_parts, err);
		for (BfiLook look = 0; look < BFI_LOOKS; look++)
			BF_TRY(bf_parquet_members_new(a, r->file, d->column, d->parts, d->n_parts,
										  r->pred.prune, r->counters, &d->readers[look], err));
		if (r->pred.only != NULL)
			bf_parquet_members_set_sparse(d->readers[BFI_LOOK_HERE]);
	}
	return BF_OK;
}

/* ---- row groups ---- */

static bool
has_node(const BfParquetMembers *m, const BfMemberTree *tree, int32_t node)
{
	const int32_t part = BF_MEMBER_PARTS * node;

	return bf_parquet_member_place(m, part) != BF_MEMBER_IN_TEXT &&
		   !(tree->nodes[node].whole && bf_parquet_member_has_objects(m, part));
}

/* Sets the nodes that only the texts have, and returns whether there is one. */
static bool
find_lacking(const BfParquetMembers *m, const BfMemberTree *tree, bool *lacking)
{
	bool any = false;

	for (int32_t node = 0; node < tree->n; node++)
		any |= lacking[node] =
			(node > 0 && lacking[tree->nodes[node].parent]) || !has_node(m, tree, node);
	return any;
}

static bool
is_lacking(const BfiDocuments *d, BfiLook look, int32_t part)
{
	return part < validity_part(d) && d->lacking[look][part / BF_MEMBER_PARTS];
}

BfStatus
bfi_parquet_members_seek(BfiParquetReader *r, BfiLook look, int32_t rg, BfError *err)
{
	BfStatus status = BF_OK;

	for (BfiDocuments *d = r->documents.all; d < r->documents.all + r->documents.n; d++)
	{
		if (d->readers[look] == NULL)
			continue;
		/* A look ahead goes on without the members that failed. */
		if (bf_parquet_members_seek(d->readers[look], rg, err) != BF_OK)
			status = err->code;
		if (d->tree == NULL)
			continue;
		d->reads_text[look] = find_lacking(d->readers[look], d->tree, d->lacking[look]);
		d->by_members[look] = !d->lacking[look][0];
		bf_parquet_scan_omit(r->scan, r->inputs[d->input].scan_column, !d->reads_text[look]);
	}
	return status;
}

BfParquetMembers *
bfi_parquet_member_reader(const BfiInput *in, BfiLook look)
{
	BfParquetMembers *m = in->documents != NULL ? in->documents->readers[look] : NULL;

	BF_ASSERT(in->member != NULL);
	return m != NULL && bf_parquet_member_place(m, in->part) != BF_MEMBER_IN_TEXT ? m : NULL;
}

void
bfi_parquet_members_count(const BfiParquetReader *r)
{
	for (const BfiDocuments *d = r->documents.all; d < r->documents.all + r->documents.n; d++)
	{
		const bool alone = d->by_members[BFI_LOOK_HERE] && !d->reads_text[BFI_LOOK_HERE];

		r->counters->row_groups_by_members += alone;
		r->counters->row_groups_by_text += d->input >= 0 && !alone;
	}
}

int64_t
bfi_parquet_members_announce(const BfiParquetReader *r, BfiLook look, bool of_pred)
{
	int64_t bytes = 0;

	for (const BfiDocuments *d = r->documents.all; d < r->documents.all + r->documents.n; d++)
	{
		if (d->readers[look] == NULL)
			continue;
		for (int32_t i = 0; i < d->n_parts; i++)
			d->marked[i] = of_pred ? d->in_pred[i]
								   : !d->in_pred[i] && d->by_members[look] &&
										 i <= validity_part(d) && !is_lacking(d, look, i);
		bytes += bf_parquet_members_prefetch(d->readers[look], d->marked);
	}
	return bytes;
}

/* ---- batches ---- */

void
bfi_parquet_members_begin_batch(const BfiParquetReader *r)
{
	for (const BfiDocuments *d = r->documents.all; d < r->documents.all + r->documents.n; d++)
		for (int32_t i = 0; i < d->n_parts; i++)
			d->vectors[i].n = 0;
}

static BfStatus
read_part(const BfiParquetReader *r, const BfiDocuments *d, int32_t i, const uint64_t *rows,
		  BfError *err)
{
	const int64_t row =
		r->batch.first_row - bf_parquet_row_group_first_row(r->file, r->group.number);

	if (d->vectors[i].n > 0)
		return BF_OK;
	return bf_parquet_member_read(d->readers[BFI_LOOK_HERE], i, row, r->batch.n_rows, rows,
								  &d->vectors[i], err);
}

BfStatus
bfi_parquet_member_column(const BfiParquetReader *r, const BfiInput *in, BfVector *out,
						  BfError *err)
{
	const BfiDocuments *d = in->documents;
	const BfVector *validity;

	if (in->member != NULL)
	{
		out->n = 0;
		if (bfi_parquet_member_reader(in, BFI_LOOK_HERE) == NULL)
			return BF_OK;
		BF_TRY(read_part(r, d, in->part, NULL, err));
		*out = d->vectors[in->part];
		return BF_OK;
	}
	BF_TRY(read_part(r, d, validity_part(d), NULL, err));
	validity = &d->vectors[validity_part(d)];
	/* The validity of a NULL constant has a clear bit for every row. */
	*out = (BfVector){.type = BF_MEMBER_VECTOR_TYPE,
					  .storage = BF_STORE_NESTED,
					  .n = r->batch.n_rows,
					  .validity = validity->validity,
					  .n_children = validity_part(d),
					  .children = d->vectors};
	return BF_OK;
}

static BfStatus
read_tree(const BfiParquetReader *r, BfiDocuments *d, const BfBatch *from, BfError *err)
{
	BfiInput *in = &r->inputs[d->input];
	BfVector texts;

	for (int32_t i = 0; i < validity_part(d); i++)
		if (!is_lacking(d, BFI_LOOK_HERE, i))
			BF_TRY(read_part(r, d, i, r->batch.selected, err));
	if (!d->reads_text[BFI_LOOK_HERE])
		return BF_OK;
	if (d->search == NULL)
		BF_TRY(bf_member_search_new(d->arena, d->tree, &d->search, err));
	BF_TRY(bfi_resolved_vector(&in->is, &from->cols[in->scan_column], from->n_rows, &texts, err));
	return bf_member_search(d->search, d->lacking[BFI_LOOK_HERE], &texts, r->batch.selected,
							d->vectors, err);
}

BfStatus
bfi_parquet_members_read(const BfiParquetReader *r, const BfBatch *from, BfError *err)
{
	for (BfiDocuments *d = r->documents.all; d < r->documents.all + r->documents.n; d++)
		if (d->by_members[BFI_LOOK_HERE] && d->input < r->n_outputs)
			BF_TRY(read_tree(r, d, from, err));
	return BF_OK;
}

/* ---- for EXPLAIN ---- */

BfStatus
bf_exec_parquet_member_places(BfArena *a, BfParquetFile *file, const BfField *field,
							  bool *in_columns, bool *in_text, BfError *err)
{
	const BfiColumns columns = bfi_parquet_columns(file);
	BfiDocuments d = {.tree = field->members};
	BfParquetMembers *m;
	BfiResolved is;

	BF_TRY(bfi_resolve(a, &columns, field, NULL, &is, err));
	if (is.column < 0)
		return BF_OK;
	BF_TRY(list_parts(a, &d, 0, err));
	BF_TRY(bf_parquet_members_new(a, file, is.column, d.parts, d.n_parts, 0, NULL, &m, err));
	for (int32_t rg = 0; rg < bf_parquet_n_row_groups(file); rg++)
	{
		BF_TRY(bf_parquet_members_seek(m, rg, err));
		(void) find_lacking(m, d.tree, *d.lacking);
		for (int32_t node = 0; node < d.tree->n; node++)
			(!(*d.lacking)[node] ? in_columns : in_text)[node] = true;
	}
	return BF_OK;
}
