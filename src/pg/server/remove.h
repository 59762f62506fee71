/*
 * pg/server/remove.h: removing what we made, and nothing else.
 *
 * What goes is told by identity, device and inode, never by the text of a path: two paths may lead
 * to one file. Directories are opened one below the other and no symbolic link is followed, so that
 * a link put among our files leads nowhere. Of a directory go the names that its kind of directory
 * gets from us (and a lake table's data from other engines); anything else stays, and it with it.
 */
#ifndef BIFANG_PG_SERVER_REMOVE_H
#define BIFANG_PG_SERVER_REMOVE_H

#include "postgres.h"

#include "base/status.h"

typedef struct BifangFileId
{
	uint64 device;
	uint64 inode;
} BifangFileId;

/* Of what the path leads to, links followed; false: nothing is there. An object is identified by
 * its URI, whether it exists or not. */
extern bool bifang_file_id(const char *path, BifangFileId *id);
/* One file by two names? By text when one of them isn't there. */
extern bool bifang_same_file(const char *a, const char *b);
/* Does it lie in the data directory, wherever links lead, and not in what is mounted into it? Then
 * a copy of the data directory has a copy of it. */
extern bool bifang_in_data_directory(const char *path);

/* A name without what may stand in front of it while its file is being made (io/publish.h). */
extern const char *bifang_unhidden(const char *name);
/* Of a name, without the ".tmp.<digits>" of a file that was being made (io/publish.h). */
extern size_t bifang_final_length(const char *name);

/* Parquet files that bifang.optimize() makes, with a uuid between the two; finished or not. */
#define BIFANG_DATA_FILE_PREFIX "bifang-"
#define BIFANG_DATA_FILE_SUFFIX ".parquet"
#define BIFANG_VECTOR_FILE_SUFFIX ".puffin"
extern bool bifang_is_data_file(const char *name);
/* Is it a name that we or other Iceberg writers give to a file of a table? */
extern bool bifang_is_table_file(const char *name);

/* What is ours and in no manifest has a name that Iceberg's search for orphan files passes over.
 * The old ones are those of version 0.1. */
#define BIFANG_OWNER_FILE "_table" /* pg/table/owner/owner.h */
#define BIFANG_OLD_OWNER_FILE "table"
#define BIFANG_OFFLOAD_DIR "_offload"
#define BIFANG_OLD_OFFLOAD_DIR "offload"
/* In place of an offload file, the ledger of a direct load has a list of its data files. */
#define BIFANG_LOAD_FILE_SUFFIX ".load.avro"
/* In a table's metadata (pg/table/owner/witness.h). */
#define BIFANG_WITNESS_FILE "_committed"
#define BIFANG_NEXT_WITNESS_FILE "_committed.next"

typedef enum BifangRemoveKind
{
	BIFANG_REMOVE_FILE,	  /* an offload file, a data file as above, or one of a table's metadata */
	BIFANG_REMOVE_LEDGER, /* a ledger's directory: flat */
	BIFANG_REMOVE_TABLE	  /* a part of a lake table's directory, with directories below */
} BifangRemoveKind;

/* Is this one in use? It stays then. Raises nothing. */
typedef bool (*BifangIsNamed)(void *arg, BifangFileId id);

typedef struct BifangRemoved
{
	int64 kept;			   /* entries left because they are not ours, or in use */
	char first[MAXPGPATH]; /* one of them */
} BifangRemoved;

/* Missing is fine. What can't be removed does not keep the rest: the first error is returned after
 * all else was tried. `named` may be NULL. Raises nothing. */
extern BfStatus bifang_remove(const char *path, BifangRemoveKind kind, BifangIsNamed named,
							  void *arg, BifangRemoved *out, BfError *err) BF_MUST_CHECK;

#endif
