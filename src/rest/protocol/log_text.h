/*
 * rest/protocol/log_text.h: escapes a client's text for a log line.
 */
#ifndef BF_REST_PROTOCOL_LOG_TEXT_H
#define BF_REST_PROTOCOL_LOG_TEXT_H

#include "base/bytes.h"

/*
 * Copies the text, and writes control characters, double quotes, backslashes and bytes that are not
 * UTF-8 as \xNN. Text that does not fit into `size` bytes with its NUL is cut off. Returns `out`.
 */
extern const char *bf_api_log_text(BfView text, char *out, size_t size);

#endif
