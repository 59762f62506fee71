/*
 * rest/program/memory.h: allocators that account for the memory which clients can make the program
 * use. Their BfHost structs have only the memory callbacks.
 */
#ifndef BF_REST_PROGRAM_MEMORY_H
#define BF_REST_PROGRAM_MEMORY_H

#include "base/host.h"

typedef enum BfiMemoryUse
{
	BFI_MEMORY_OTHER,
	BFI_MEMORY_BODIES, /* request bodies; allocations fail beyond a limit on their total size */
	BFI_MEMORY_ANSWERS
} BfiMemoryUse;

extern void bfi_memory_start(void);
extern const BfHost *bfi_memory(BfiMemoryUse use);

/* True if another large result may be read from PostgreSQL. False while unsent responses use too
 * much memory. */
extern bool bfi_memory_admits_answer(void);

#endif
