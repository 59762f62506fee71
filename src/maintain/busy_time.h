/*
 * maintain/busy_time.h: since when a busy table (iceberg/table/pace.h) has been busy.
 *
 * A backup or a dump may name a metadata file of the quiet time before. That file, and all that it
 * references, must keep the whole grace period. The history in the metadata is too short to tell
 * which files those are, so the times of the metadata files do:
 *
 *   version   7        8      9 ... 108    109 ... 700    701 ... 1100
 *             quiet           100 commits  removed        still there
 *             keep the grace period      | disposable
 *
 * A restore gives versions up, and their files stay for days. So no version above the current one
 * counts. Of two files with one version, and of all before a gap, the latest one does.
 */
#ifndef BF_MAINTAIN_BUSY_TIME_H
#define BF_MAINTAIN_BUSY_TIME_H

#include "maintain/file_search.h"

/* The number at the start of a metadata file's name; 0 if there is none. */
extern int64_t bf_metadata_version(const char *path);
/* Sets s->busy_since_us. `metadata_files` has the paths of all of them, and is sorted here. After
 * s->was_busy, missing versions may have been removed as disposable. */
extern BfStatus
bf_search_find_busy_time(BfFileSearch *s, BfNames *metadata_files, BfError *err) BF_MUST_CHECK;

#endif
