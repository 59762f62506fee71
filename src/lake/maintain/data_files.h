/*
 * lake/maintain/data_files.h: data files that none of a table's snapshots needs.
 *
 *   data/bifang-*         our own files, finished or not; also those of direct loads, in _bifang/
 *   others below data/    files that an orphan manifest lists, since they were the table's.
 *                         A file that no manifest ever listed may be anybody's, and stays
 *
 * These candidates are orphans unless a live manifest entry has their name, in whatever directory.
 * Manifests are read, the newest snapshot's first, until every candidate was found.
 */
#ifndef BF_LAKE_MAINTAIN_DATA_FILES_H
#define BF_LAKE_MAINTAIN_DATA_FILES_H

#include "lake/maintain/file_search.h"

/*
 * Finds the orphan data files that are past the grace period. `of_commits` lists the orphan
 * metadata files, from bf_search_commit_files().
 */
extern BfStatus
bf_search_data_files(BfFileSearch *s, BfNames of_commits, BfNames *out, BfError *err) BF_MUST_CHECK;
/* Removes from *found every path whose file name equals that of a `needed` path. */
extern BfStatus bf_search_exclude_needed(BfFileSearch *s, BfNames needed, BfNames *found,
										 BfError *err) BF_MUST_CHECK;

#endif
