/*
 * pg/dml/change/moves.h: a background worker moves rows into new files while UPDATE and DELETE go
 * on.
 *
 * The worker writes the state of one snapshot, and notes where each row came from. Before it
 * commits, every pending change of a moved row gets a copy that names the row's new place
 * (catalog/changes/changes.h). That includes the changes and row locks of open transactions, so the
 * worker never has to wait for one.
 */
#ifndef BIFANG_PG_DML_CHANGE_MOVES_H
#define BIFANG_PG_DML_CHANGE_MOVES_H

#include "postgres.h"

#include "read/filter/rows.h"
#include "pg/catalog/changes/changes.h"
#include "lake/write/input_rows.h"

typedef struct BifangMoves BifangMoves;

/*
 * Creates an empty record of moved rows. The result lives until bifang_moves_free or the
 * transaction's abort. `seen` is the result of bifang_change_seen for the state that is written.
 */
extern BifangMoves *bifang_moves_new(int64 table_id, int64 seen, int n_inputs);
extern void bifang_moves_free(BifangMoves *m);
extern void bifang_moves_set_input(BifangMoves *m, int input, BifangSource source);

/* Notes the origin of the next row that is written. */
extern void bifang_moves_add_row(BifangMoves *m, BfInputRow from);
/* Assigns the next `rows` noted rows to a new file. */
extern void bifang_moves_add_file(BifangMoves *m, BifangSource file, int64 rows);
/* Forgets the noted rows that are assigned to no file. */
extern void bifang_moves_discard_unassigned(BifangMoves *m);

/*
 * Records, for each input, the written rows whose deletes have been published since. A DELETE of
 * their whole file does not delete them again.
 */
extern void bifang_moves_set_gone(BifangMoves *m, const BfRows *by_input);
/*
 * Translates row positions in each input (`by_input`) to positions in each new file, which it adds
 * to `by_file`. Rows that were not written are left out.
 */
extern void bifang_moves_trace(const BifangMoves *m, const BfRows *by_input, BfRows *by_file);

/*
 * Copies the changes of moved rows to the new positions, unless they have a copy. It covers
 * committed transactions, and with `running` open ones too; then no statement may be changing the
 * table. Returns false if the new files cannot be used: a change has deleted a row of a rewritten
 * file that is in no new one, or large inputs were deleted whole.
 */
extern bool bifang_moves_follow(BifangMoves *m, bool running);

#endif
