/*
 * pg/table/uploads.h: maintenance whose uploads overlap (store/outbox.h).
 *
 * Between the two calls, rows of this transaction may name files that are not durable yet. Nobody
 * else sees those rows, and the second call comes before the commit. Each ownership marker in a
 * store is read only once meanwhile.
 */
#ifndef BIFANG_PG_TABLE_UPLOADS_H
#define BIFANG_PG_TABLE_UPLOADS_H

#include "postgres.h"

typedef struct BifangUploads BifangUploads;

/* With `holds`, Iceberg's metadata stays in memory to the end, also that of a local table. Returns
 * NULL if a caller further out has begun already, or if the setting is off. An abort of the current
 * (sub)transaction ends it. */
extern BifangUploads *bifang_uploads_begin(bool holds);
/* Makes the files durable. NULL is allowed, also below. */
extern void bifang_uploads_wait(const BifangUploads *u);
/* Waits likewise. */
extern void bifang_uploads_end(BifangUploads *u);

#endif
