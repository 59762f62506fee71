/*
 * base/owner.h: calls that only the owner's thread may make.
 *
 * The owner is the thread of the host program. Other threads must not call that program, so they
 * hand such a call to the owner and wait for its result.
 */
#ifndef BF_BASE_OWNER_H
#define BF_BASE_OWNER_H

#include "base/status.h"

typedef BfStatus (*BfOwnerCall)(void *arg, BfError *err);

/* The channel through which a thread sends calls to the host program's thread. */
typedef struct BfRelay
{
	BfStatus (*send)(struct BfRelay *relay, BfOwnerCall call, void *arg, BfError *err);
} BfRelay;

/*
 * Sets the channel through which the calling thread sends calls to the host program's thread. A
 * thread without one runs such calls itself.
 */
extern void bf_owner_use_relay(BfRelay *relay);

/* Runs call(arg) on the host program's thread, waits for it, and returns its status. */
extern BfStatus bf_owner_call(BfOwnerCall call, void *arg, BfError *err) BF_MUST_CHECK;

#endif
