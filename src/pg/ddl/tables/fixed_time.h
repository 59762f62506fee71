/*
 * pg/ddl/tables/fixed_time.h: makes the option as_of_timestamp mean one moment for every reader.
 *
 * A time such as 'yesterday', or one without a zone, depends on the session that reads it. So the
 * option is stored as a time in UTC.
 */
#ifndef BIFANG_PG_DDL_TABLES_FIXED_TIME_H
#define BIFANG_PG_DDL_TABLES_FIXED_TIME_H

#include "postgres.h"

/*
 * Stores the option, if the foreign table has it, as the moment that it means in this session. A
 * future time is refused, because the table's rows would change until then.
 *
 * A dump's table (`is_dumped`) must open. Its future time becomes the present, and a WARNING tells
 * of each time that may have meant another moment to its readers.
 */
extern void bifang_fix_time(Oid relid, bool is_dumped);

/*
 * The update's step: fixes the time of each stored table as that of a dump. A WARNING also names
 * each table whose options select a point that cannot be read, or rows that main did not have.
 */
extern void bifang_fix_stored_times(void);

#endif
