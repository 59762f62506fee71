/*
 * net/text_file.h: the small files that hold the server's own credentials.
 */
#ifndef BF_NET_TEXT_FILE_H
#define BF_NET_TEXT_FILE_H

#include "base/arena.h"
#include "net/outside.h"

/* Reads a small text file, and strips trailing white space. Sets *out to NULL if the file does not
 * exist. */
extern BfStatus bf_net_read_text(const BfNetHost *net, BfArena *a, const char *path,
								 const char **out, BfError *err) BF_MUST_CHECK;

#endif
