/*
 * format/avro/avro.h: Avro files, which only Iceberg tables have.
 */
#ifndef BF_FORMAT_AVRO_AVRO_H
#define BF_FORMAT_AVRO_AVRO_H

#include "format/format.h"

extern const BfFileFormat bf_format_avro;

#endif
