/*
 * pg/entry/hooks.h: the hooks and transaction callbacks. Each is installed once, at load.
 */
#ifndef BIFANG_PG_ENTRY_HOOKS_H
#define BIFANG_PG_ENTRY_HOOKS_H

#include "postgres.h"

/* hooks.c */
extern void bifang_install_hooks(void);
/* xact.c */
extern void bifang_install_transaction_callbacks(void);

#endif
