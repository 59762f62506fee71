/*
 * format/text/text.h: CSV and JSON files.
 *
 * Such files have no types of their own, so the reader makes vectors of the types that the table
 * declares (BfFileSet.declared).
 */
#ifndef BF_FORMAT_TEXT_TEXT_H
#define BF_FORMAT_TEXT_TEXT_H

#include "format/format.h"

extern const BfFileFormat bf_format_csv;
extern const BfFileFormat bf_format_json;

#endif
