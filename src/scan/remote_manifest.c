/*
 * scan/remote_manifest.c: see remote_manifest.h.
 */
#include "scan/remote_manifest.h"

#include "log/rangeset.h"
#include "store/store.h"

static bool
is_kind(const BfServedRow *row, const char *kind)
{
	return bf_view_equal(row->values[BF_SERVED_KIND],
						 (BfView){(const uint8_t *) kind, (uint32_t) strlen(kind)});
}

static BfStatus
number_in(BfView v, int64_t least, int64_t *out, BfError *err)
{
	*out = v.len == sizeof *out ? (int64_t) bf_load64be(v.ptr) : -1;
	BF_DATA(err, *out >= least && *out < BF_ENTRY_MAX, -1,
			"a ledger has numbers that none can have");
	return BF_OK;
}

static BfStatus
file_in(BfArena *a, const BfServedRow *row, const char **out, BfError *err)
{
	const BfView v = row->values[BF_SERVED_PATH];

	BF_DATA(err, v.len > 0 && memchr(v.ptr, 0, v.len) == NULL, -1, "a file has no name");
	BF_TRY_PTR(a, *out, bf_arena_strndup(a, (const char *) v.ptr, v.len), err);
	return BF_OK;
}

static BfStatus
add_ledger(const BfServedManifest *m, const BfServedRow *row, BfError *err)
{
	BfScanLedger *l = &m->pins->ledgers[m->pins->n_ledgers];
	const BfView lost = row->values[BF_SERVED_LOST];
	BfArena *a = m->arena;

	*l = (BfScanLedger){.place = BF_SCAN_GONE};
	BF_TRY(number_in(row->values[BF_SERVED_LEDGER], m->pins->n_ledgers > 0 ? l[-1].id + 1 : 1,
					 &l->id, err));
	BF_TRY(number_in(row->values[BF_SERVED_ENTRIES], 0, &l->end, err));
	BF_TRY(number_in(row->values[BF_SERVED_ENTRY_BYTES], 1, &l->entry_bytes, err));
	if (lost.ptr != NULL)
		BF_TRY(bf_rangeset_parse(a, (const char *) lost.ptr, lost.len, false, &l->lost, err));
	if (is_kind(row, "live"))
	{
		l->place = BF_SCAN_IN_DIRECTORY;
		l->tail = l->end;
		BF_TRY_PTR(a, l->path,
				   bf_arena_printf(a, "ledger %lld of server %s", (long long) l->id, m->server),
				   err);
	}
	else if (is_kind(row, "offloaded"))
	{
		l->place = BF_SCAN_IN_FILE;
		BF_TRY(file_in(a, row, &l->path, err));
		if (l->path[0] != '/' && !bf_is_uri(l->path))
			BF_TRY_PTR(a, l->path, bf_arena_printf(a, "%s/%s", m->table_dir, l->path), err);
	}
	else
		BF_DATA(err, is_kind(row, "released"), -1, "a table has a part of an unknown kind");
	m->pins->n_ledgers++;
	return BF_OK;
}

BfStatus
bf_served_metadata(BfArena *a, const BfServedRow *first, const char **path, BfError *err)
{
	BF_DATA(err, is_kind(first, "metadata"), -1, "it does not begin with the table's metadata");
	return file_in(a, first, path, err);
}

BfStatus
bf_served_part(const BfServedManifest *m, const BfServedRow *row, BfServedPart *out, BfError *err)
{
	*out = (BfServedPart){.is_truncated = is_kind(row, "truncated")};
	if (out->is_truncated || is_kind(row, "file"))
		BF_TRY(file_in(m->arena, row, &out->file, err));
	else
		BF_TRY(add_ledger(m, row, err));
	out->has_deletes =
		m->wants_deletes && (out->file != NULL || row->values[BF_SERVED_DELETED].ptr != NULL);
	if (!out->has_deletes || out->is_truncated)
		return BF_OK;
	out->deleted = row->values[BF_SERVED_DELETED];
	BF_DATA(err, out->deleted.len > 0, -1, "rows are deleted, but none is named");
	return BF_OK;
}
