/*
 * read/format/avro/avro.h: Avro files, which only Iceberg tables have.
 */
#ifndef BF_READ_FORMAT_AVRO_AVRO_H
#define BF_READ_FORMAT_AVRO_AVRO_H

#include "read/format/format.h"

extern const BfFileFormat bf_format_avro;

#endif
