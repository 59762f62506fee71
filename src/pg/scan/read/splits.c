/*
 * pg/scan/read/splits.c: see splits.h.
 */
#include "pg/scan/read/splits.h"

#include "utils/memutils.h"

#include "pg/scan/read/internal.h"
#include "pg/scan/read/unit.h"
#include "pg/scan/read/worklist.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/scan/read/kind.h"

/* Where footers are likely to answer, only logs are work. Several files may be what pruning has
 * left already. */
double
bifang_scan_thread_rows(const BifangScan *s)
{
	const BfScanList *l = &s->work->list;
	const bool by_footers = s->use.extremes && bifang_learned_exact_bounds(s->relid);
	double rows = 0;

	if (!s->use.threads || s->again || !bifang_reads_on_threads(s->work->kind))
		return 0;
	for (int i = 0; l->tiers[i].name != NULL; i++)
		if (l->tiers[i].log)
			rows += bifang_scan_by_key(s) ? 0 : (double) l->totals.rows_of_tier[i];
		else if (bifang_format_takes(s->options.format, BIFANG_OPTIONS_TEXT) ||
				 (!by_footers && s->cols.n_vectors > 0))
			rows += (double) l->totals.rows_of_tier[i] * (l->n_units == 1 ? 1 - s->use.pruned : 1);
	return rows;
}

BifangPieces *
bifang_pieces_new(BifangScan *s, int32 n)
{
	MemoryContext cxt = AllocSetContextCreate(s->cxt, "bifang pieces", ALLOCSET_SMALL_SIZES);
	BifangPieces *p = MemoryContextAlloc(cxt, sizeof *p);
	BfError err = {0};

	*p = (BifangPieces){s, cxt, s->open, s->work->list};
	if (n > 0)
		BIFANG_CHECK(bf_scan_list_cut(&s->work->list,
									  bifang_arena(cxt, "pieces", BIFANG_ARENA_MAX_METADATA), n,
									  &p->list, &err),
					 &err);
	if (s->slice.rows == NULL)
		bifang_scan_make_room(s);
	return p;
}

static BfPathInfo
file_of(const BfScanUnit *u)
{
	BfPathInfo info;
	BfError err = {0};

	BIFANG_CHECK(bifang_host()->stat(bifang_host(), u->path, &info, &err), &err);
	return info;
}

/* Each piece opens its file anew, and somebody may replace a plain one meanwhile. A store checks
 * the version itself. */
static void
check_same_file(const BifangPieces *p, const BfScanUnit *u)
{
	const BfPathInfo now = file_of(u);

	if (!bf_same_file(&p->file, &now))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("file \"%s\" has changed while it was read", u->path),
						errhint("Run the query again.")));
}

static BifangPiece *
add_piece(BifangPieces *p)
{
	MemoryContext old = MemoryContextSwitchTo(p->cxt);
	BifangPiece *piece = palloc0(sizeof *piece);

	piece->number = p->n_opened++;
	piece->open.cxt = AllocSetContextCreate(p->cxt, "bifang unit", ALLOCSET_SMALL_SIZES);
	piece->open.count = &piece->count;
	p->open = lappend(p->open, piece);
	MemoryContextSwitchTo(old);
	return piece;
}

BifangPiece *
bifang_pieces_open(BifangPieces *p, int64 thread_rows)
{
	BifangScan *s = p->scan;
	const BifangScanOpen entered = s->open;
	const bool backwards = s->pred.bound.last_first;
	BifangPiece *piece;
	BfScanUnit *u;
	bool may_change;

	if (p->n_opened == p->list.n_units)
		return NULL;
	piece = add_piece(p);
	u = &p->list.units[backwards ? p->list.n_units - 1 - piece->number : piece->number];
	may_change = u->pieces > 1 && u->file == NULL && !bf_is_uri(u->path);
	if (may_change && u->piece == (backwards ? u->pieces - 1 : 0))
		p->file = file_of(u);
	s->open = piece->open;
	s->open.for_thread = u->rows >= thread_rows;
	bifang_prefetch_footers(s, &p->list, ((BifangPiece *) linitial(p->open))->number,
							piece->number);
	bifang_scan_open_unit(s, u);
	piece->open = s->open;
	piece->core.reader = s->open.reader;
	bifang_prefetch_row_groups(s, &p->list, piece->number);
	s->open = entered;
	if (may_change)
		check_same_file(p, u);
	return piece;
}

void
bifang_pieces_enter(BifangPieces *p, BifangPiece *piece)
{
	BifangScan *s = p->scan;

	if (s->open.cxt == piece->open.cxt)
		return;
	s->open = piece->open;
	bifang_scan_enter_unit(s);
	piece->open.number = s->open.number;
}

void
bifang_pieces_close(BifangPieces *p, BifangPiece *piece)
{
	if (p->scan->open.cxt == piece->open.cxt)
		p->scan->open = p->closed;
	bifang_counters_add(&p->scan->count, &piece->count);
	p->open = list_delete_ptr(p->open, piece);
	MemoryContextDelete(piece->open.cxt);
	pfree(piece);
}

void
bifang_pieces_free(BifangPieces *p)
{
	while (p->open != NIL)
		bifang_pieces_close(p, linitial(p->open));
	MemoryContextDelete(p->cxt);
}
