/*
 * pg/dml/apply/journal.h: the compact form of a delta (delta.h) whose changes have whole rows.
 *
 * Such a change never needs an earlier one. So each row is written once, into the store that the
 * INSERT will read, and memory has only the keys. A row that a later change replaces stays in the
 * store, and is marked.
 */
#ifndef BIFANG_PG_DML_APPLY_JOURNAL_H
#define BIFANG_PG_DML_APPLY_JOURNAL_H

#include "postgres.h"

#include "pg/dml/apply/change_source.h"
#include "pg/dml/apply/key_values.h"
#include "pg/table/write/modify.h"

typedef struct BifangJournal BifangJournal;

/* Gets the last change of a key. `row` is NULL for a delete. */
typedef void (*BifangJournalFn)(void *arg, BifangDeltaSource source, const Datum *key,
								TupleTableSlot *row);

/* The journal borrows `keys` and `desc`. */
extern BifangJournal *bifang_journal_new(const BifangKeyColumns *keys, TupleDesc desc);
extern void bifang_journal_free(BifangJournal *j);
/* Adds a key's row, or without one its delete. False: maintenance_work_mem is used up now. */
extern bool bifang_journal_add(BifangJournal *j, BifangDeltaSource source, const Datum *key,
							   TupleTableSlot *row);

/* A journal can be read only once, by one of these two. */
extern void bifang_journal_visit(BifangJournal *j, BifangJournalFn each, void *arg);
/* Applies the changes to the table of the keys. */
extern void bifang_journal_write(BifangJournal *j, const BifangWriteRules *rules);

#endif
