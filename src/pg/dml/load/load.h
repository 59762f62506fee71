/*
 * pg/dml/load/load.h: large writes that go straight to Parquet. README.md has the design.
 */
#ifndef BIFANG_PG_DML_LOAD_LOAD_H
#define BIFANG_PG_DML_LOAD_LOAD_H

/* Once, when the library is loaded. */
extern void bifang_loads_init(void);

#endif
