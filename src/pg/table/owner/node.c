/*
 * pg/table/owner/node.c: this data directory's identity, and the note that tells a promoted
 * standby from a restored backup.
 *
 * The note is a file with the node and the timeline in which it last received WAL. It outlives a
 * restart, so a standby inherits also if the owner is gone by the time that the standby is back.
 * Backups and pg_rewind leave out a file of its name, and in a plain copy it names another node.
 */
#include "pg/table/owner/lease.h"

#include "access/xlog.h"
#include "miscadmin.h"
#include "replication/walreceiver.h"
#include "storage/fd.h"

#include "pg/server/storage/storage.h"
#include "pg/server/syscalls.h"

/* A file that initdb makes and nobody writes again: whoever copies the data directory makes another
 * one. The time of its birth besides, where the file system tells it: inodes of two file systems
 * that were filled alike may be the same. */
const char *
bifang_mark_identity(void)
{
	static char text[64];
	char path[MAXPGPATH];
	BifangFileBirth birth;

	if (text[0] != '\0')
		return text;
	snprintf(path, sizeof path, "%s/PG_VERSION", DataDir);
	if (!bifang_file_birth(path, &birth))
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not stat file \"%s\": %m", path)));
	snprintf(text, sizeof text, "%llu-%lld.%09u", (unsigned long long) birth.inode,
			 (long long) birth.seconds, birth.nanoseconds);
	return text;
}

static char *
note_path(void)
{
	return psprintf("%s/pgsql_tmp.bifang_streamed", DataDir);
}

void
bifang_note_streaming(void)
{
	static TimeLineID noted = 0;
	XLogRecPtr chunk_start;
	TimeLineID timeline;

	if (GetWalRcvFlushRecPtr(&chunk_start, &timeline) <= chunk_start || timeline == noted)
		return;
	(void) bifang_store_put(NULL, note_path(), psprintf("%u %s", timeline, bifang_mark_identity()),
							BF_STORE_REPLACE);
	noted = timeline;
}

bool
bifang_has_streamed(uint32 timeline)
{
	const char *path = note_path();
	FILE *file = AllocateFile(path, "r");
	char text[128] = "";
	char *node;
	uint64 noted;

	if (file == NULL && errno == ENOENT)
		return false;
	if (file == NULL || fgets(text, sizeof text, file) == NULL)
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not read file \"%s\": %m", path)));
	(void) FreeFile(file);
	noted = strtou64(text, &node, 10);
	return *node == ' ' && strcmp(node + 1, bifang_mark_identity()) == 0 && noted >= timeline &&
		   noted < GetWALInsertionTimeLine();
}
