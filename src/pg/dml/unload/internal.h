/*
 * pg/dml/unload/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_DML_UNLOAD_INTERNAL_H
#define BIFANG_PG_DML_UNLOAD_INTERNAL_H

#include "pg/dml/unload/unload.h"

/* As bifang_unload_claims, for COPY TO in CSV. */
extern bool bifang_unload_claims_csv(QueryDesc *query);

#endif
