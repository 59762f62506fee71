/*
 * pg/dml/change/moves.h: changes follow their rows into the files that a worker writes.
 *
 * A worker writes the state of one snapshot, while UPDATE and DELETE go on. It notes from where
 * each row came. Before it commits, every pending change of a moved row gets a copy that names the
 * row's new place (catalog/changes/changes.h). That includes the changes of transactions that are
 * still open, so the worker never has to wait for one. Their row locks are copied too.
 *
 * The notes are runs of consecutive rows, in a temporary file. Sorted rows take 16 bytes each.
 */
#ifndef BIFANG_PG_DML_CHANGE_MOVES_H
#define BIFANG_PG_DML_CHANGE_MOVES_H

#include "postgres.h"

#include "exec/filter/rows.h"
#include "pg/catalog/changes/changes.h"

typedef struct BifangMoves BifangMoves;

/* A row of an input: its position in a data file, or its entry in a ledger. */
typedef struct BifangInputRow
{
	int64 row;
	int64 input;
} BifangInputRow;

/* Lives until bifang_moves_free or the transaction's abort. `seen` is as bifang_change_seen. */
extern BifangMoves *bifang_moves_new(int64 table_id, int64 seen, int n_inputs);
extern void bifang_moves_free(BifangMoves *m);

extern void bifang_moves_set_input(BifangMoves *m, int input, BifangSource source);
/* The next row that is written. */
extern void bifang_moves_add_row(BifangMoves *m, BifangInputRow from);
/* The next `rows` of them that no file has yet are in this one. */
extern void bifang_moves_add_file(BifangMoves *m, BifangSource file, int64 rows);
/* Forgets the rows that no file has. */
extern void bifang_moves_take_back(BifangMoves *m);
/* Rows of each input that were written, and whose deletes have been published since. A DELETE of
 * their whole file does not take them again. */
extern void bifang_moves_set_gone(BifangMoves *m, const BfRows *by_input);
/* Adds the new positions of some rows of each input to a set for each file. Rows that were not
 * written are left out. */
extern void bifang_moves_trace(const BifangMoves *m, const BfRows *by_input, BfRows *by_file);

/* Copies the changes that have no copy yet: those of committed transactions, or with `running` all.
 * No statement may change the table then. False: a change has taken a row that was in a rewritten
 * file and is in no new one, or large inputs were deleted whole. The new files cannot be used. */
extern bool bifang_moves_follow(BifangMoves *m, bool running);

#endif
