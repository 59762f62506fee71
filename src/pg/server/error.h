/*
 * pg/server/error.h: the only place where a core error becomes a PostgreSQL error.
 *
 *   BfStatus      SQLSTATE                                 text
 *   CORRUPT       XX001 data_corrupted                     "<object>": <text>
 *   UNSUPPORTED   0A000 feature_not_supported              likewise
 *   IO            58030 io_error, or by errno               <text>: %m
 *                 08006 connection_failure for ENOTCONN
 *   NOTFOUND      58P01 undefined_file
 *   CONFLICT      40001 serialization_failure
 *   LIMIT, NOMEM  54000 program_limit_exceeded, 53200 out_of_memory
 *   AUTH          42501 insufficient_privilege
 *   CANCEL        57014 query_canceled, raised by CHECK_FOR_INTERRUPTS where it can
 *   VALUE         22000 data_exception
 *   HOST          the server's own error, as it was
 *
 * The byte position goes into the detail, the column into the message.
 */
#ifndef BIFANG_PG_SERVER_ERROR_H
#define BIFANG_PG_SERVER_ERROR_H

#include "postgres.h"

#include "options/refusal.h"

/* The server's own spelling changed in PostgreSQL 18. */
#define BIFANG_NORETURN __attribute__((noreturn))

extern void bifang_report(const BfError *err) BIFANG_NORETURN;
/* For BIFANG_GUARDED. */
extern BfStatus bifang_keep_error(BfError *err);
/* The same, but a data exception becomes BF_ERR_VALUE, which may be reported later or never. The
 * code that has raised it must hold nothing that only an abort would release. */
extern BfStatus bifang_defer_error(BfError *err);
/* Clears a BF_ERR_VALUE that will never be reported, and frees the error that was just deferred. */
extern void bifang_forget_deferred_error(BfError *err);
/* As bifang_keep_error, but the error becomes a pending cancel, for a callback whose callers may
 * pass over a failure. bifang_report raises it for BF_ERR_CANCEL. */
extern BfStatus bifang_pend_error(BfError *err);
/* CHECK_FOR_INTERRUPTS inside a callback of the core. An error becomes a pending cancel, and
 * bifang_report raises it for BF_ERR_CANCEL. */
extern void bifang_serve_interrupts(void);
/* Core errors raised below `elevel` ERROR: a WARNING or LOG line, returns. */
extern void bifang_warn(int elevel, const BfError *err);

/* Raises the error unless the status is BF_OK, and names the object if the error has none. */
extern void bifang_check_of(BfStatus status, const char *object, BfError *err);
/* Raises the refusal unless the status is BF_OK. */
extern void bifang_check_refusal(BfStatus status, const BfRefusal *r);

#define BIFANG_CHECK(expr, err)        \
	do                                 \
	{                                  \
		if (unlikely((expr) != BF_OK)) \
			bifang_report(err);        \
	} while (0)

/* Calls a core function with the error as one more argument, and raises its failure. */
#define BIFANG_CALL(function, ...)                                     \
	do                                                                 \
	{                                                                  \
		BfError call_error;                                            \
                                                                       \
		bf_error_clear(&call_error);                                   \
		BIFANG_CHECK(function(__VA_ARGS__, &call_error), &call_error); \
	} while (0)

/* The same, and names the object if the error has none. */
#define BIFANG_CALL_OF(object, function, ...)                                     \
	do                                                                            \
	{                                                                             \
		BfError call_error;                                                       \
                                                                                  \
		bf_error_clear(&call_error);                                              \
		bifang_check_of(function(__VA_ARGS__, &call_error), object, &call_error); \
	} while (0)

/* BIFANG_CALL as an expression, for a function that stores its result through its last argument
 * before the error. */
#define BIFANG_RESULT(type, function, ...)                \
	__extension__({                                       \
		type call_result;                                 \
                                                          \
		BIFANG_CALL(function, __VA_ARGS__, &call_result); \
		call_result;                                      \
	})

/* In a callback of the core's, through whose frames no error may pass: an error of the statement is
 * kept until it is reported, and `status` becomes BF_ERR_HOST. Memory context stays the same. */
#define BIFANG_GUARDED(status, statement, err) \
	BIFANG_GUARDED_BY(bifang_keep_error, status, statement, err)
/* The same as an expression, whose value is the status. */
#define BIFANG_GUARD(statement, err)                  \
	__extension__({                                   \
		volatile BfStatus guard_status = BF_OK;       \
                                                      \
		BIFANG_GUARDED(guard_status, statement, err); \
		guard_status;                                 \
	})
#define BIFANG_GUARDED_BY(keep, status, statement, err)   \
	do                                                    \
	{                                                     \
		MemoryContext guarded_cxt = CurrentMemoryContext; \
                                                          \
		PG_TRY();                                         \
		{                                                 \
			statement;                                    \
		}                                                 \
		PG_CATCH();                                       \
		{                                                 \
			MemoryContextSwitchTo(guarded_cxt);           \
			(status) = (keep) (err);                      \
		}                                                 \
		PG_END_TRY();                                     \
	} while (0)

#endif
