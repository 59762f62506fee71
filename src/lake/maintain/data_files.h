/*
 * lake/maintain/data_files.h: data files that none of a table's snapshots needs.
 *
 *   data/bifang-*         made here, finished or not; so are those of loads, in _bifang/
 *   others below data/    that a manifest has which is left over itself: they were the table's.
 *                         What no manifest ever named may be anybody's, and stays
 *
 * They go unless a live entry has their name, in whatever directory. Manifests are read, the newest
 * snapshot's first, until every one of them was found.
 */
#ifndef BF_LAKE_MAINTAIN_DATA_FILES_H
#define BF_LAKE_MAINTAIN_DATA_FILES_H

#include "lake/maintain/file_search.h"

/* Finds those that are past the grace period. `of_commits` is bf_search_commit_files' result. */
extern BfStatus
bf_search_data_files(BfFileSearch *s, BfNames of_commits, BfNames *out, BfError *err) BF_MUST_CHECK;
/* Takes the paths out of a result that have the same name as one of the `needed` paths. */
extern BfStatus
bf_search_spare(BfFileSearch *s, BfNames needed, BfNames *found, BfError *err) BF_MUST_CHECK;

#endif
