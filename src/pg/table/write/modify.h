/*
 * pg/table/write/modify.h: statements that add rows to a foreign table: INSERT, COPY, half of
 * UPDATE.
 */
#ifndef BIFANG_PG_TABLE_WRITE_MODIFY_H
#define BIFANG_PG_TABLE_WRITE_MODIFY_H

#include "postgres.h"

#include "foreign/fdwapi.h"
#include "nodes/execnodes.h"
#include "utils/rel.h"

#include "pg/server/version.h"
#include "pg/table/binding.h"

extern int bifangIsForeignRelUpdatable(Relation rel);
extern List *bifangPlanForeignModify(PlannerInfo *root, ModifyTable *plan, Index result_relation,
									 int subplan_index);
extern TupleTableSlot *bifangExecForeignInsert(EState *estate, ResultRelInfo *rri,
											   TupleTableSlot *slot, TupleTableSlot *plan_slot);
extern void bifangEndForeignModify(EState *estate, ResultRelInfo *rri);
extern void bifangBeginForeignInsert(ModifyTableState *mtstate, ResultRelInfo *rri);
extern void bifangEndForeignInsert(EState *estate, ResultRelInfo *rri);
extern void bifangExplainForeignModify(ModifyTableState *mtstate, ResultRelInfo *rri,
									   List *fdw_private, int subplan_index, ExplainState *es);

typedef struct BifangModify BifangModify;

/* A statement that takes rows away (pg/dml/change/), as far as this folder knows it. */
typedef struct BifangChanger BifangChanger;
struct BifangChanger
{
	CmdType operation;
	/* The next n of its rows are entries now: first + i is the order[i]-th of them, the i-th
	 * without an order. This may be in the subtransaction of a function that the statement calls.
	 */
	void (*written)(BifangChanger *c, int64 ledger_id, int64 first, const int32 *order, int32 n);
	/* All of them are. */
	void (*ended)(BifangChanger *c);
};

/* While it is set, tables with the option read_only are written. */
extern bool bifang_modify_for_mirror;
extern void bifang_modify_check_writable(const BifangOptions *o, const char *verb);

/* Checks and locks the table; what comes out is the relation's ri_FdwState. `changer`: NULL for
 * INSERT. */
extern BifangModify *bifang_modify_begin(EState *estate, Relation rel, BifangChanger *changer);
extern BifangChanger *bifang_modify_changer(const BifangModify *m);
extern const BifangBinding *bifang_modify_binding(const BifangModify *m);
extern CommandId bifang_modify_cid(const BifangModify *m);
/* The new version of a row. What told where the old one was becomes NULL. */
extern void bifang_modify_add_version(BifangModify *m, TupleTableSlot *slot);
/* Raises while a statement of this backend has done a part of an UPDATE or DELETE of the table. */
extern void bifang_modify_check_settled(int64 table_id, const char *what);

/* What keeps a primary key unique while a statement adds rows (pg/dml/keys/unique.h). */
typedef struct BifangKeyGuard BifangKeyGuard;
struct BifangKeyGuard
{
	/* May wait or raise. False: the row is skipped. Otherwise it is the statement's next one. */
	bool (*admit)(BifangKeyGuard *g, TupleTableSlot *slot);
	/* As those of a BifangChanger. */
	void (*written)(BifangKeyGuard *g, int64 ledger_id, int64 first, const int32 *order, int32 n);
	/* Repeats what `written` did in a subtransaction that may have been rolled back. */
	void (*place_again)(BifangKeyGuard *g);
	void (*ended)(BifangKeyGuard *g);
	bool only_refuses; /* it neither skips nor replaces rows, so a load can check keys afterwards */
};

typedef enum BifangKeyUse
{
	BIFANG_KEY_INSERT, /* as the option on_conflict says */
	BIFANG_KEY_DO_NOTHING,
	BIFANG_KEY_UNIQUE, /* a key that exists is an error, whatever that option says */
	BIFANG_KEY_UPDATE, /* a key that exists is an error */
	BIFANG_KEY_APPLY   /* its row is replaced */
} BifangKeyUse;

/* Set by pg/dml/keys/. Returns NULL if the table has no primary key. */
extern BifangKeyGuard *(*bifang_modify_new_guard)(BifangModify *m, EState *estate,
												  ResultRelInfo *rri, BifangKeyUse use);
/* Gives the statement its guard, which may be NULL, before its first row. */
extern BifangKeyGuard *
bifang_modify_guard(BifangModify *m, EState *estate, ResultRelInfo *rri, BifangKeyUse use);
/* The place that the next row will get. False: it is not known, because the table has partitions.
 */
extern bool bifang_modify_next_place(BifangModify *m, int64 *ledger_id, int64 *entry);
/* Writes out the buffered rows of the table, so that all their keys have entries with places. */
extern void bifang_modify_place_keys(int64 table_id);

/* Rows of a statement on their way straight into Parquet (pg/dml/load/load.h). */
typedef struct BifangLoad BifangLoad;
struct BifangLoad
{
	void (*put)(BifangLoad *l, const BfBatch *batch);
	/* Makes its rows visible to commands after the statement's; it takes no more. Repeats what was
	 * done in a subtransaction that has been rolled back. */
	void (*seal)(BifangLoad *l);
	void (*free)(BifangLoad *l);
	/* NULL, or: can the load take the statement's next rows from its scan? And it takes them, as
	 * far as it can, and says how many. */
	bool (*can_pull)(const BifangLoad *l);
	int64 (*pull)(BifangLoad *l);
};

typedef struct BifangLoadSpec
{
	const BifangBinding *to;
	ResultRelInfo *rri;
	ModifyTableState *node; /* NULL: the statement has no plan, or routes its rows */
	CommandId cid;
	bool keyed;
} BifangLoadSpec;

/* Set by pg/dml/load/. Returns NULL if the table's rows must go through the log. */
extern BifangLoad *(*bifang_modify_new_load)(const BifangLoadSpec *spec);
/* The statement may become a load once it has proved large, or if so many rows are expected. */
extern void bifang_modify_allow_load(BifangModify *m, ResultRelInfo *rri, double expected_rows);

/* Called before the first row that a transaction writes into a table; may wait or raise. Set by who
 * looks after how far the lake is behind. */
extern void (*bifang_modify_before_rows)(Oid relid, const BifangTable *t);

/* Rows that statements of this backend have buffered for the table go into its ledger and become
 * visible to commands after those statements'. table_id 0: of all tables. */
extern void bifang_modify_flush(int64 table_id);
/* Rows buffered for the writer by statements of other subtransactions than `subid` go into the
 * ledger, not yet visible. */
struct BifangWriter;
extern void bifang_modify_spill(struct BifangWriter *w, SubTransactionId subid);
/* Does a statement of this backend write the table? */
extern bool bifang_modify_is_running(int64 table_id);
/* Buffered statements of the subtransaction pass to its parent, or are forgotten on abort. */
extern void bifang_modify_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort);
extern void bifang_modify_forget(void);

/* Set by pg/ddl/tables/restore.c and asked before each INSERT or COPY into a lake table. Returns a
 * sink that takes the rows instead, or NULL. */
extern BifangSink *(*bifang_modify_divert)(Relation rel, bool is_copy);

#endif
