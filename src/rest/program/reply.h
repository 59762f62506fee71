/*
 * rest/program/reply.h: the answer to a request, from the server or from the program.
 */
#ifndef BF_REST_PROGRAM_REPLY_H
#define BF_REST_PROGRAM_REPLY_H

#include "base/bytes.h"

typedef struct BfiReply
{
	int32_t status; /* the HTTP status; 0 until there is a reply */
	BfBuffer body;	/* the response body; owned */
	char etag[256];
	char message[512]; /* the error message that the client sees */
	char cause[512];   /* the internal cause of an error, logged in place of `message` */
} BfiReply;

extern void bfi_reply_init(BfiReply *reply);
/* Frees the body. The reply can be used again. */
extern void bfi_reply_clear(BfiReply *reply);

static inline BfView
bfi_reply_body(const BfiReply *reply)
{
	return (BfView){reply->body.data, (uint32_t) reply->body.len};
}

/* These functions overwrite the reply with an error or a copy. Their arguments must not point into
 * the reply. */
extern void
bfi_reply_fail(BfiReply *reply, int32_t status, const char *format, ...) BF_PRINTF(3, 4);
extern void
bfi_reply_fail_as(BfiReply *reply, int32_t status, const char *type, const char *message);
extern void bfi_reply_error(BfiReply *reply, const BfError *err);
extern void bfi_reply_copy(BfiReply *reply, const BfiReply *from);

#endif
