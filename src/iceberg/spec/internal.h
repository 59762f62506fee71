/*
 * iceberg/spec/internal.h: what this folder shares with the other folders of iceberg/.
 *
 * JSON access: `where` is the path of the object for messages ("snapshots[3]", "" at the top). A
 * missing key and null are the same. Texts are borrowed from the JSON tree, which lives as long as
 * the arena it was loaded into. A new object is json_pack("{}"): the server has a symbol
 * json_object of its own, which would be called instead of the library's.
 */
#ifndef BF_ICEBERG_SPEC_FOLDER_H
#define BF_ICEBERG_SPEC_FOLDER_H

#include <jansson.h>

#include "avro/container.h"
#include "base/text.h"
#include "iceberg/spec/location.h"
#include "iceberg/spec/manifest.h"
#include "iceberg/spec/sort_order.h"
#include "io/publish.h"

#define BFI_WHERE_MAX 160
#define BFI_WORK_BYTES_MAX ((size_t) 1 << 30) /* while a plan is made, or files are looked at */

/* Version 1 has no sequence numbers, but published deletes are ordered by those of the bifang
 * branch. They stand in the summaries of its snapshots, and the last one in the properties. */
#define BFI_V1_SEQUENCE "bifang.sequence-number"
/* In the summary of a private snapshot (iceberg/table/private.h): main's head when it was made. */
#define BFI_MAIN_SNAPSHOT "bifang.main-snapshot-id"

/* metadata.c */

/* `root` is borrowed. */
extern BfStatus
bfi_metadata_of_tree(BfArena *a, json_t *root, BfIceMetadata **out, BfError *err) BF_MUST_CHECK;
/* The same, without parsing the items of history that the tree shares with `earlier` again. */
extern BfStatus bfi_metadata_of_tree_after(BfArena *a, json_t *root, const BfIceMetadata *earlier,
										   BfIceMetadata **out, BfError *err) BF_MUST_CHECK;

/* Parses one item of the list of snapshots into `s`, which is zeroed and borrows from `json`. */
extern BfStatus bfi_snapshot_parse(BfArena *a, const json_t *json, const char *where,
								   int32_t version, BfIceSnapshot *s, BfError *err) BF_MUST_CHECK;
/* The same as bf_ice_metadata_parse. The result shares items of history with `earlier`, which is
 * another version of the table or NULL. */
extern BfStatus bfi_metadata_parse_after(BfArena *a, BfView bytes, const BfIceMetadata *earlier,
										 BfIceMetadata **out, BfError *err) BF_MUST_CHECK;

/* metadata_text.c */

/* The lists that grow with each commit. Versions share their items, so nobody changes one. */
#define BFI_HISTORY_LISTS 3
extern const char *const bfi_history_keys[BFI_HISTORY_LISTS];

/* The place of that very item in another version's list, or -1. A search begins at *next, which
 * starts at 0, and gives up after a few items. */
extern int32_t bfi_history_find(const json_t *list, size_t *next, const json_t *item);
/* Sets m->history_text. Nobody may change m's lists afterwards. */
extern BfStatus bfi_history_keep_text(BfArena *a, BfIceMetadata *m, const BfIceMetadata *earlier,
									  BfError *err) BF_MUST_CHECK;
/* Appends an object as compact JSON. `earlier` may be NULL. False: there is no room for it. */
extern bool bfi_json_write(const json_t *json, const BfIceHistoryText *earlier, BfBuffer *out);
/* Returns a new tree that shares items with the tree of `earlier`. NULL: it would share none, or
 * the text cannot be parsed. */
extern json_t *bfi_json_parse_after(const BfHost *host, BfView text, const BfIceMetadata *earlier);

/* metadata_json.c */

/* Loads bounded JSON text; the tree is freed with the arena. `what` names it in messages. */
extern BfStatus bfi_json_load(BfArena *a, const void *text, size_t n, const char *what,
							  json_t **out, BfError *err) BF_MUST_CHECK;
/* The same for table metadata. `earlier` is NULL, or a version for bfi_json_parse_after. */
extern BfStatus
bfi_json_load_after(BfArena *a, const void *text, size_t n, const BfIceMetadata *earlier,
					const char *what, json_t **out, BfError *err) BF_MUST_CHECK;
/* Ties a new reference to the arena; NULL means that Jansson had no memory. */
extern BfStatus bfi_json_own(BfArena *a, json_t *json, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_json_int(const json_t *value, const char *where, const char *key, int64_t min,
							 int64_t max, int64_t *out, BfError *err) BF_MUST_CHECK;
/* *out is left alone when an optional key is missing. */
extern BfStatus bfi_json_get_i64(const json_t *object, const char *where, const char *key,
								 bool required, int64_t *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_json_get_i32(const json_t *object, const char *where, const char *key,
								 bool required, int32_t *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_json_get_text(const json_t *object, const char *where, const char *key,
								  bool required, const char **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_json_get_bool(const json_t *object, const char *where, const char *key,
								  bool required, bool *out, BfError *err) BF_MUST_CHECK;
/* NULL when missing and not required. */
extern BfStatus bfi_json_get_array(const json_t *object, const char *where, const char *key,
								   bool required, json_t **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_json_get_object(const json_t *object, const char *where, const char *key,
									bool required, json_t **out, BfError *err) BF_MUST_CHECK;
/* An object of texts (numbers and booleans are turned into text, nulls left out) as two arrays. */
extern BfStatus
bfi_json_text_map(BfArena *a, const json_t *object, const char *where, int32_t *n,
				  const char ***keys, const char ***values, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_json_set(json_t *object, const char *key, json_t *value, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_json_append(json_t *array, json_t *value, BfError *err) BF_MUST_CHECK;
/* The container under a key, made when missing or null. */
extern BfStatus bfi_json_child(json_t *object, const char *key, bool array, json_t **out,
							   BfError *err) BF_MUST_CHECK;

/* The tree of `m` has got more snapshots and refs. `before` is its former list of snapshots, which
 * keep their order in the new one and are not parsed again. */
extern BfStatus bfi_metadata_add_snapshots(BfArena *a, BfIceMetadata *m, const json_t *before,
										   BfError *err) BF_MUST_CHECK;

/* metadata_schema.c */

/* A schema object; *refusal = why its rows can't be read, NULL = they can. */
extern BfStatus bfi_schema_parse(BfArena *a, const json_t *json, const char *where, BfSchema *out,
								 const char **refusal, BfError *err) BF_MUST_CHECK;
/* Sets aliases in all schemas from the property's text. */
extern BfStatus bfi_name_mapping_apply(BfArena *a, const char *text, BfSchema *schemas,
									   int32_t n_schemas, BfError *err) BF_MUST_CHECK;
/* New JSON of a schema, as version 2 writes it. */
extern BfStatus bfi_schema_json(const BfSchema *schema, json_t **out, BfError *err) BF_MUST_CHECK;
extern json_t *bfi_spec_fields_json(const BfIceSpec *spec);

/* default_value.c */

/* A JSON single value of the field's type. */
extern BfStatus bfi_default_value(BfArena *a, const json_t *json, const BfField *f, BfValue *out,
								  BfError *err) BF_MUST_CHECK;
/* Hexadecimal digits, hyphens ignored; false when there are not 32 of them. */
extern bool bfi_uuid_from_text(BfView text, uint8_t out[16]);

/* manifest_record.c: fields of a decoded record, by id, then by name. */

/* Puts "record <number>: " before the message; returns its code. */
extern BfStatus bfi_record_name(int64_t number, BfError *err);
/* Absent or null gives *fallback, without one it is corrupt. `other_name`: an older spelling. */
extern BfStatus
bfi_record_number(const BfAvroValue *record, int32_t id, const char *name, const char *other_name,
				  const int64_t *fallback, int64_t *out, BfError *err) BF_MUST_CHECK;
/* The same for a 32-bit number that may not be negative. */
extern BfStatus
bfi_record_small(const BfAvroValue *record, int32_t id, const char *name, const char *other_name,
				 const int64_t *fallback, int32_t *out, BfError *err) BF_MUST_CHECK;
/* A required text that is not empty, copied. */
extern BfStatus bfi_record_text(BfArena *a, const BfAvroValue *record, int32_t id, const char *name,
								const char **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_copy_view(BfArena *a, BfView from, BfView *to, BfError *err) BF_MUST_CHECK;

/* manifest.c, manifest_list.c: the same as the public ones, from any source. */

extern BfStatus bfi_manifest_list_read(BfArena *a, BfSource *source, BfIceManifest **out,
									   int32_t *n, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_manifest_read(BfArena *keep, BfSource *source, const BfIceManifest *manifest,
								  const BfIceMetadata *metadata, BfIceFileVisit visit, void *arg,
								  BfError *err) BF_MUST_CHECK;

/* Reads no more than the header, for what it says of the manifest that the list denies. */
extern BfStatus bfi_manifest_check(const BfHost *host, BfFileRef ref, const BfIceManifest *manifest,
								   BfIoCounters *io, bool *told, BfError *err) BF_MUST_CHECK;

/* Metrics, splits and sort order of an entry that is being visited, for another manifest. */
extern BfStatus
bfi_entry_again(BfArena *a, const BfIceFile *file, BfIceNewFile *out, BfError *err) BF_MUST_CHECK;

/* manifest_value.c */

/* The type of a partition field's values; a failure, and *out = NULL, when no schema has the column
 * any more or the transform is unknown. */
extern BfStatus
bfi_partition_type(const BfIceMetadata *m, const BfIcePartitionField *f, BfType *out) BF_MUST_CHECK;
/* v = NULL: the manifest lacks the field. Type NULL: the type of the Avro schema. */
extern BfStatus bfi_partition_value(BfArena *keep, const BfAvroValue *v, BfType type,
									const char *name, BfValue *out, BfError *err) BF_MUST_CHECK;

/* default_text.c: a default of the field; *out is the arena's. */
extern BfStatus bfi_default_json(BfArena *a, const BfField *f, const BfValue *value, json_t **out,
								 BfError *err) BF_MUST_CHECK;

/* commit_value.c */

/* The Avro type of a partition field; named types are made unique by the field's id. NULL: none. */
extern json_t *bfi_avro_type_json(BfType t, int32_t field_id);
/* Encodes a value of the union [null, type]. */
extern BfStatus bfi_avro_put_value(BfBuffer *out, const BfValue *v, BfError *err) BF_MUST_CHECK;
/* The bytes of a bound; a view shares the value's. */
extern BfStatus
bfi_single_value(BfArena *a, const BfValue *v, BfView *out, BfError *err) BF_MUST_CHECK;
extern bool bfi_value_is_nan(const BfValue *v);

/* file_metrics.c: what an entry says, as bytes of another one. */
extern BfStatus
bfi_metrics_again(BfArena *a, const BfIceFileMetrics *m, BfView *out, BfError *err) BF_MUST_CHECK;

/* What is known of two files that become one; *out may be x. */
extern BfStatus
bfi_metrics_union(BfArena *a, const BfIceMetadata *m, const BfIceFileMetrics *x,
				  const BfIceFileMetrics *y, BfIceFileMetrics *out, BfError *err) BF_MUST_CHECK;

#endif
