/*
 * parquet/directory.h: how a file stores members of JSON documents (json/members.h) as columns.
 *
 * The footer does not list these columns, so other readers see only the documents. Their bytes lie
 * behind the chunks of their row group, and a *directory* in front of the footer describes them:
 *
 *     "PAR1" { row group, member columns } page indexes | blocks, table, trailer | footer "PAR1"
 *
 * Numbers are little-endian, a varint is LEB128, and checksums are CRC-32C. The trailer:
 *
 *   OFFSET  SIZE  DESCRIPTION
 *        0     4  bytes of the blocks
 *        4     4  entries of the table
 *        8     4  checksum of the table
 *       12     4  checksum of the footer's FileMetaData
 *       16     4  version, 1
 *       20     4  "BFJM"
 *
 * The table has an entry for each column of documents in each row group that has members of it.
 * Entries ascend by row group, then by column:
 *
 *        0     4  row group
 *        4     4  column, as an index into the top-level fields of the file's schema
 *        8     4  where its block begins among the blocks
 *       12     4  bytes of the block
 *       16     4  checksum of the block
 *
 * A block is the node of the document itself. A node:
 *
 *        0     4  bytes of the node, with all nodes inside it
 *        4     2  bytes of its parts
 *        6     1  bytes of its name
 *        7     1  flags: bit p says that part p has values, and BFI_NODE_OBJECTS that some value is
 *                 an object. BFI_NODE_CLOSED says that no such object has a key without a node, so
 *                 a member that is not listed is missing in all rows.
 *        8        its name, its parts in ascending order, the nodes inside it
 *
 * The document's node has a fifth part, BFI_PART_DOCUMENTS. It has an empty constant in each row
 * that is not NULL. A part:
 *
 *     part     = varint number of values, [ presence ], u8 BfiPartForm, varint n, n bytes
 *     presence = u8 BfiPresenceForm, u8 Parquet's number of the codec, varint position in the file,
 *                varint stored bytes, varint uncompressed bytes, u32 checksum of the stored bytes
 *
 * The *presence* says which rows have a value, and is left out if all have one. Parts with values
 * in the same rows share its bytes, as the members of one type of event do. The values stand in a
 * column chunk of a required leaf, INT64 or BYTE_ARRAY, whose "rows" are the values. So a sparse
 * member costs nothing in the rows that lack it.
 *
 *     rows      {"a": 7}  {}  {}  {"a": 9}  {"a": 4}
 *     presence  gaps 0 2 0, or bits 1 0 0 1 1         chunk  7 9 4
 *
 * The text of a numeric counts as a document that is a number, so its block has only one node.
 *
 * The documents are authoritative. A reader uses them alone if the version is unknown or a checksum
 * of the directory is wrong, as it is after another program has changed the footer.
 */
#ifndef BF_PARQUET_DIRECTORY_H
#define BF_PARQUET_DIRECTORY_H

#include "json/members.h"

#define BFI_DIRECTORY_MAGIC "BFJM"
#define BFI_DIRECTORY_VERSION 1
#define BFI_DIRECTORY_BYTES_MAX ((size_t) 1 << 30)

#define BFI_NODE_OBJECTS 0x40
#define BFI_NODE_CLOSED 0x80
#define BFI_PART_DOCUMENTS BF_MEMBER_PARTS

typedef struct BfiDirectoryTrailer
{
	uint32_t block_bytes;
	uint32_t n_entries;
	uint32_t table_crc;
	uint32_t footer_crc;
	uint32_t version;
	char magic[4];
} BfiDirectoryTrailer;

typedef struct BfiDirectoryEntry
{
	uint32_t row_group;
	uint32_t column;
	uint32_t at;
	uint32_t bytes;
	uint32_t crc;
} BfiDirectoryEntry;

typedef struct BfiNodeHeader
{
	uint32_t bytes;
	uint16_t part_bytes;
	uint8_t name_bytes;
	uint8_t flags;
} BfiNodeHeader;

_Static_assert(sizeof(BfiDirectoryTrailer) == 24 && sizeof(BfiDirectoryEntry) == 20 &&
				   sizeof(BfiNodeHeader) == 8,
			   "as the file has them");

typedef enum BfiPartForm
{
	BFI_PART_CHUNK,	  /* the bytes are a ColumnChunk of Parquet's Thrift */
	BFI_PART_CONSTANT /* the bytes are the only value: a text, or the 8 bytes of a number */
} BfiPartForm;

typedef enum BfiPresenceForm
{
	BFI_PRESENCE_GAPS, /* for each value, a varint of the rows without one before it */
	BFI_PRESENCE_BITS  /* a bit for each row, the lowest of a byte first */
} BfiPresenceForm;

typedef struct BfiPresence
{
	uint8_t form;
	uint8_t codec;
	uint64_t at;
	uint64_t stored_bytes;
	uint64_t bytes;
	uint32_t crc;
} BfiPresence;

#endif
