/*
 * pg/query/vector/node/aggregate_cache_key.c: the keys of the files of a run; see
 * aggregate_cache.h.
 */
#include "pg/query/vector/node/aggregate_cache.h"

#include "access/xact.h"
#include "miscadmin.h"

#include "base/map.h"
#include "engine/operator/digest.h"
#include "pg/query/executor/node.h"
#include "pg/scan/read/kind.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/stashes.h"
#include "pg/server/storage/storage.h"
#include "pg/query/vector/fragment/fragment.h"

/* No stash takes larger entries than one of this size. */
#define STASH_KB_COUNTED (256 * 1024)

/* What the keys of a source's files share, as digests. */
typedef struct Common
{
	const char *path; /* NULL: nothing is kept */
	List *conditions;
	List *pushed; /* for each condition, its number among the pushed ones, or -1 */
} Common;

typedef struct BifangKeying
{
	BifangGroupCache *cache;
	Common *commons;  /* at the first file of each source */
	List *thresholds; /* their digests */
} Keying;

void
bifang_group_cache_add_fragment(BifangGroupCache *m, const BifangFragment *f)
{
	bifang_foreach (const BifangField, field, f->fields)
	{
		appendStringInfo(&m->forms, "(%u %d %u %d %d %d %d %d)", field->type, field->typmod,
						 field->collation, field->form.kind, field->form.scale, field->form.as_text,
						 field->ragged, field->lane);
		for (int32 i = 0; field->form.members != NULL && i < field->form.members->n; i++)
		{
			const BfMemberNode *node = &field->form.members->nodes[i];

			appendStringInfo(&m->forms, "%d %d %u ", node->parent, node->whole, node->name.len);
			appendBinaryStringInfo(&m->forms, (const char *) node->name.ptr, (int) node->name.len);
		}
	}
	m->exprs = lappend(m->exprs, list_copy(f->outputs));
}

void
bifang_group_cache_add_digest(BifangGroupCache *m, BifangFragment *f)
{
	BfDigest *digest = palloc0(sizeof *digest);

	if (!m->core.may_keep)
		return;
	bifang_group_cache_add_fragment(m, f);
	m->digests = lappend(m->digests, digest);
	BIFANG_CALL(bf_digest_new, f->op, digest, &f->op);
}

static char *
digest_of(StringInfo text)
{
	char *digest = bifang_store_principal(text->data, (size_t) text->len);

	resetStringInfo(text);
	return digest;
}

static const char *
shared_path(const BifangGroupCache *m, StringInfo text)
{
	bifang_foreach (const BfDigest, d, m->digests)
	{
		if (d->rows > BF_DIGEST_ROWS_MAX)
			return NULL;
		appendStringInfo(text, "%lld %llx %llx ", (long long) d->rows,
						 (unsigned long long) d->sums[0], (unsigned long long) d->sums[1]);
	}
	appendStringInfo(text, "%llx ", (unsigned long long) m->core.filters);
	bifang_group_cache_write_settings(text);
	appendBinaryStringInfo(text, m->forms.data, m->forms.len);
	return bifang_group_cache_write(text, m->exprs, &m->aggregate->css.ss.ps) ? digest_of(text)
																			  : NULL;
}

static Common
common_of(const BifangCachedScan *source, const char *shared, StringInfo text)
{
	const ForeignScan *plan = (const ForeignScan *) source->ps->plan;
	Common c = {0};

	/* A condition from above a view removes some rows, and the key would not say which. */
	if (list_difference(plan->fdw_exprs, plan->scan.plan.qual) != NIL)
		return c;
	resetStringInfo(text);
	bifang_foreach (Node, qual, plan->scan.plan.qual)
	{
		if (!bifang_group_cache_write(text, qual, source->ps))
			return c;
		c.conditions = lappend(c.conditions, digest_of(text));
		c.pushed = lappend_int(c.pushed, bifang_position_in(plan->fdw_exprs, qual));
	}
	appendStringInfoString(text, shared);
	if (bifang_group_cache_write(text, source->exprs, source->ps) &&
		bifang_group_cache_write_scan(text, source->choice.scan))
		c.path = digest_of(text);
	return c;
}

static void
find_commons(void *keying)
{
	Keying *k = keying;
	MemoryContext caller = MemoryContextSwitchTo(k->cache->cxt);
	StringInfo text = makeStringInfo();
	const char *shared = shared_path(k->cache, text);

	bifang_foreach (const BifangThreshold, t, k->cache->thresholds)
	{
		k->thresholds =
			lappend(k->thresholds, bifang_group_cache_threshold_digest(k->cache, t->test));
		shared = llast(k->thresholds) != NULL ? shared : NULL;
	}
	for (int32 i = 0; shared != NULL && i < k->cache->core.n_files; i++)
	{
		const BifangCachedScan *source = list_nth(k->cache->of_file, i);

		if (source->first_file == i)
			k->commons[i] = common_of(source, shared, text);
	}
	MemoryContextSwitchTo(caller);
}

/* Returns the key of file number i, or of `u` if that is a part of it. */
static BfView
key_of(const Keying *k, int32 i, const BfScanUnit *u, StringInfo text, uint64_t *question)
{
	const BifangCachedScan *source = list_nth(k->cache->of_file, i);
	const Common *c = &k->commons[source->first_file];
	BifangScan *scan = bifang_scan_of(source->ps);
	const BifangFileCalls *files = bifang_scan_worklist(scan)->kind->files;
	const char *digest;

	bifang_group_cache_write_thresholds(text, k->cache, k->thresholds, u);
	appendStringInfoString(text, c->path);
	for (int j = 0; j < list_length(c->conditions); j++)
	{
		const int pushed = list_nth_int(c->pushed, j);

		if (pushed < 0 || pushed >= BIFANG_FIRST_ASKED || (u->matches >> pushed & 1) == 0)
			appendStringInfoString(text, list_nth(c->conditions, j));
	}
	appendStringInfoChar(text, '|');
	*question = files->is_changing(scan, u) ? 0 : bf_hash(0, text->data, (size_t) text->len);
	(void) files->identify_unit(scan, u, text);
	digest = digest_of(text);
	return (BfView){(const uint8 *) digest, (uint32) strlen(digest)};
}

/* An error in a value may be one that the query never meets. */
void
bifang_group_cache_make_keys(BifangGroupCache *m)
{
	Keying *k = BIFANG_NEW(Keying, m, palloc0((Size) m->core.n_files * sizeof *k->commons));
	StringInfo text = makeStringInfo();

	m->keying = k;
	m->core.stash =
		!m->core.may_keep || IsInParallelMode() ? NULL : bifang_stash(BIFANG_STASH_AGGREGATES);
	m->core.stash_bytes = (int64) Min(bifang_aggregate_cache_kb, STASH_KB_COUNTED) * 1024;
	if (m->core.stash == NULL || bifang_attempt(find_commons, k) != NULL)
		return;
	for (int32 i = 0; i < m->core.n_files; i++)
	{
		const BifangCachedScan *source = list_nth(m->of_file, i);
		BfCachedFile *f = &m->core.files[i];

		CHECK_FOR_INTERRUPTS();
		if (k->commons[source->first_file].path != NULL)
			f->key = key_of(k, i, list_nth(m->files, i), text, &f->question);
	}
}

/* The scan may have stopped after an earlier file, but it keeps its list of tasks. */
static void
find_parts(const BifangGroupCache *m, int32 i, const BfCachedPart **out, int32 *n)
{
	MemoryContext caller = MemoryContextSwitchTo(m->cxt);
	BifangScan *scan = bifang_scan_of(((const BifangCachedScan *) list_nth(m->of_file, i))->ps);
	const List *origins =
		bifang_scan_worklist(scan)->kind->files->origins(scan, list_nth(m->files, i));
	BfCachedPart *parts = palloc(sizeof *parts * (Size) list_length(origins));
	StringInfo text = origins != NIL ? makeStringInfo() : NULL;

	*out = parts;
	*n = 0;
	bifang_foreach (const BifangOrigin, o, origins)
		parts[(*n)++] =
			(BfCachedPart){key_of(m->keying, i, &o->section, text, &(uint64_t){0}), o->rows};
	MemoryContextSwitchTo(caller);
}

BfStatus
bifang_group_cache_list_parts(BfGroupCache *core, int32_t file, const BfCachedPart **out,
							  int32_t *n, BfError *err)
{
	return BIFANG_GUARD(find_parts((BifangGroupCache *) core, file, out, n), err);
}
