/*
 * pg/maintain/gc/unnamed.h: files of a table that none of its snapshots needs.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_UNNAMED_H
#define BIFANG_PG_MAINTAIN_GC_UNNAMED_H

#include "postgres.h"

#include "maintain/commit_files.h"
#include "pg/catalog/tables/tables.h"
#include "pg/maintain/gc/run.h"

/* One search through a table's directory. */
typedef struct BifangFileSearch
{
	BfFileSearch core;
	BifangGarbageRun *run;
	const BifangLakeTable *row;
	bool is_ours;		  /* else nothing is searched */
	bool has_brief_waits; /* result: disposable files are in the queue */
	List *offload_dirs;	  /* char * */
	List *kept_loads; /* char *: load files that stay, although the catalog lacks their ledgers */
	bool complete;	  /* cleared if something could not be read, so that files may be missed */
} BifangFileSearch;

extern BifangFileSearch
bifang_file_search(BifangGarbageRun *run, const BifangLakeTable *row, const BfIceTable *t);
/* The names in a directory. Where it cannot be read: none, and a warning. */
extern List *bifang_names_to_sweep(BifangFileSearch *files, const char *dir);
/* In a table's directory that is ours, in the order in which they are to go; char *, palloc'd. A
 * transaction that still runs may be about to name them. */
extern List *bifang_unnamed_files(BifangFileSearch *files);

#endif
