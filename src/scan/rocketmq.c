/*
 * scan/rocketmq.c: see rocketmq.h.
 */
#include "scan/rocketmq.h"

#include "read/readers/broker/rocketmq_reader.h"

#define TEXTS_BYTES_MAX ((size_t) 256 << 20)

const BfScanTier bf_scan_rocket_tiers[2] = {{"rocketmq", "RocketMQ Stores", "RocketMQ Rows", true}};

/* Where records begin whose messages the predicate leaves. */
static BfStatus
wanted_records(const BfScanList *l, const BfScanUnit *u, BfRangeSet *out, BfError *err)
{
	const BfScanSource *s = u->source;
	BfRange there = {s->offset_start, s->offset_end >= 0 ? s->offset_end - 1 : BF_ENTRY_MAX};
	BfRangeSet known = {there.first <= there.last, &there};
	BfRangeSet positions;
	BfRange *ranges;

	BF_ASSERT(s->offset_start >= 0);
	BF_TRY(bf_scan_unit_ranges(l, u, BF_ROCKET_POSITION, &positions, err));
	BF_NEW_RAW(l->arena, ranges, positions.n, err);
	for (int32_t i = 0; i < positions.n; i++)
	{
		int64_t first = positions.ranges[i].first - BF_ROCKET_ENVELOPE_BYTES_MAX;

		ranges[i] = (BfRange){first > 0 ? first : 0, positions.ranges[i].last};
	}
	BF_TRY(bf_rangeset_make(l->arena, ranges, positions.n, out, err));
	return bf_rangeset_intersect(l->arena, out, &known, out, err);
}

BfStatus
bf_scan_plan_stores(BfScanList *l, const BfScanPins *pins, BfError *err)
{
	BF_ASSERT(l->n_units == 0);
	BF_TRY(bf_scan_list_reserve(l, pins->n_sources, err));
	for (int32_t i = 0; i < pins->n_sources; i++)
	{
		const BfScanSource *s = &pins->sources[i];
		int32_t first = l->n_units;
		BfScanUnit *u;

		BF_TRY(bf_scan_unit_add(l, 0, s->path, &u, err));
		u->source = s;
		u->rows = s->rows;
		u->bytes = s->bytes;
		BF_TRY(wanted_records(l, u, &u->ranges, err));
		if (u->ranges.n == 0)
			bf_scan_unit_drop(l);
		else if (bf_scan_unit_keep(l) && s->offset_end >= 0)
			BF_TRY(bf_scan_unit_cut_ranges(l, err));
		for (int32_t k = first; k < l->n_units; k++)
			l->units[k].rows = s->rows / (l->n_units - first);
	}
	return BF_OK;
}

/* ---- keys and tags ---- */

/* Appends texts of which a row that passes the leaf has one; *says: there are such. */
typedef BfStatus (*LeafTexts)(const BfPred *p, BfBuffer *texts, bool *says, BfError *err);

static bool
names_texts(const BfPred *p)
{
	return p->n_values > 0 && !p->values[0].is_null &&
		   bf_pred_comparable(p->values[0].type, BF_TYPE(STRING));
}

static BfStatus
leaf_tags(const BfPred *p, BfBuffer *texts, bool *says, BfError *err)
{
	*says = (p->kind == BF_PRED_EQ || p->kind == BF_PRED_IN) && p->field == BF_ROCKET_TAGS &&
			names_texts(p);
	for (int32_t i = 0; *says && i < p->n_values; i++)
		BF_TRY(bf_buffer_append(texts, &p->values[i].v.view, sizeof(BfView), err));
	return BF_OK;
}

static BfStatus
leaf_keys(const BfPred *p, BfBuffer *texts, bool *says, BfError *err)
{
	bool equals = p->kind == BF_PRED_EQ || p->kind == BF_PRED_IN;

	*says = (p->kind == BF_PRED_UNKNOWN
				 ? p->field == BF_ROCKET_KEYS
				 : equals && (p->field == BF_ROCKET_KEY || p->field == BF_ROCKET_UNIQ_KEY)) &&
			names_texts(p);
	for (int32_t i = 0; *says && i < p->n_values; i++)
	{
		BfView key = p->values[i].v.view;
		BfView words = key;

		if (p->field == BF_ROCKET_KEY)
			*says = bf_rocket_key_next(&words, &key);
		BF_TRY(bf_buffer_append(texts, &key, sizeof key, err));
	}
	return BF_OK;
}

/* The same of a tree: of AND those of the first child that has any. */
static BfStatus
tree_texts(const BfPred *p, LeafTexts leaf, int depth, BfBuffer *texts, bool *says, BfError *err)
{
	size_t before = texts->len;
	bool any = p->kind == BF_PRED_OR;

	*says = p->kind == BF_PRED_FALSE;
	if (depth > BF_PRED_DEPTH_MAX || *says)
		return BF_OK;
	if (any || p->kind == BF_PRED_AND)
	{
		*says = any;
		for (int32_t i = 0; i < p->n_children && *says == any; i++)
			BF_TRY(tree_texts(p->children[i], leaf, depth + 1, texts, says, err));
	}
	else
		BF_TRY(leaf(p, texts, says, err));
	if (!*says)
		texts->len = before;
	return BF_OK;
}

static BfStatus
wanted_texts(const BfScanList *l, LeafTexts leaf, BfRocketTexts *out, BfError *err)
{
	BfBuffer *texts;
	bool says;

	*out = (BfRocketTexts){0, NULL};
	if (l->pred == NULL)
		return BF_OK;
	BF_TRY(bf_buffer_new(l->arena, TEXTS_BYTES_MAX, &texts, err));
	BF_TRY(tree_texts(l->pred, leaf, 0, texts, &says, err));
	BF_ASSERT(says || texts->len == 0);
	if (texts->len > 0)
		*out = (BfRocketTexts){(int32_t) (texts->len / sizeof(BfView)), (void *) texts->data};
	return BF_OK;
}

BfStatus
bf_scan_rocket_wants(const BfScanList *l, const BfScanUnit *u, BfRocketWants *out, BfError *err)
{
	BfRangeSet records;

	BF_ASSERT(u->source->offset_end >= 0);
	*out = (BfRocketWants){.records = {0, -1}};
	BF_TRY(wanted_records(l, u, &records, err));
	if (records.n == 0)
		return BF_OK;
	out->records = (BfRange){records.ranges[0].first, records.ranges[records.n - 1].last};
	BF_TRY(bf_scan_unit_ranges(l, u, BF_ROCKET_QUEUE_ID, &out->queues, err));
	BF_TRY(bf_scan_unit_ranges(l, u, BF_ROCKET_QUEUE_OFFSET, &out->offsets, err));
	BF_TRY(wanted_texts(l, leaf_keys, &out->keys, err));
	return wanted_texts(l, leaf_tags, &out->tags, err);
}

bool
bf_scan_rocket_searches(const char *name)
{
	switch (bf_schema_find_name(&bf_rocket_schema, name))
	{
		case BF_ROCKET_QUEUE_ID:
		case BF_ROCKET_QUEUE_OFFSET:
		case BF_ROCKET_POSITION:
		case BF_ROCKET_UNIQ_KEY:
		case BF_ROCKET_KEY:
		case BF_ROCKET_KEYS: return true;
		default: return false;
	}
}
