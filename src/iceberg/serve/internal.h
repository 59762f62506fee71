/*
 * iceberg/serve/internal.h: declarations for applying REST requests to metadata; outside/ uses them
 * too.
 *
 * A set of ids, and an index of items by their ids, is a JSON object with the ids as its keys.
 * Jansson hashes those and keeps their order, so no update has to search a list.
 */
#ifndef BF_ICEBERG_SERVE_INTERNAL_H
#define BF_ICEBERG_SERVE_INTERNAL_H

#include "iceberg/commit/commit_internal.h"
#include "iceberg/serve/serve.h"

/* ---- JSON trees of requests and metadata (tree.c) ---- */

typedef struct BfiIdKey
{
	char text[24];
} BfiIdKey;

/* Returns a member of a JSON object, or NULL if it is missing or JSON's null. */
static inline json_t *
bfi_tree_member(const json_t *object, const char *key)
{
	json_t *value = json_object_get(object, key);

	return json_is_null(value) ? NULL : value;
}

/* Returns an integer member of a JSON object, or 0 if it is missing or invalid. */
extern int64_t bfi_tree_number(const json_t *object, const char *key);
/* Creates an empty JSON object that is freed with the arena. */
extern BfStatus bfi_tree_new(BfArena *a, json_t **out, BfError *err) BF_MUST_CHECK;
extern BfiIdKey bfi_id_key(int64_t id);
extern bool bfi_tree_has_id(const json_t *ids, int64_t id);
/* Adds an id to a set. */
extern BfStatus bfi_tree_add_id(json_t *ids, int64_t id, BfError *err) BF_MUST_CHECK;
/* Indexes the items of a list by their member `id`. */
extern BfStatus bfi_tree_index(BfArena *a, const json_t *list, const char *id, json_t **out,
							   BfError *err) BF_MUST_CHECK;
/* Stores the items of an index from bfi_tree_index as the array `key` of `root`. */
extern BfStatus
bfi_tree_set_list(json_t *root, const char *key, json_t *index, BfError *err) BF_MUST_CHECK;
/* Takes a set of snapshots out of the tree, with their refs, statistics and log entries. */
extern BfStatus
bfi_tree_remove_snapshots(BfArena *a, json_t *root, const json_t *ids, BfError *err) BF_MUST_CHECK;

/*
 * The JSON types that a request's members must have. The checks are stricter than those of
 * spec/metadata.h, because Java's library must be able to read all metadata that we accept.
 */
typedef enum BfiJsonShape
{
	BFI_INT,
	BFI_LONG,
	BFI_BOOLEAN,
	BFI_TEXT,
	BFI_OBJECT,
	BFI_INTS,
	BFI_LONGS,
	BFI_TEXTS,
	BFI_OBJECTS,
	BFI_TEXT_MAP,
	BFI_ANY
} BfiJsonShape;

/* An expected member of a JSON object. An array of these ends with a NULL key. */
typedef struct BfiMember
{
	const char *key;
	BfiJsonShape shape;
	bool required;
} BfiMember;

/*
 * Checks the presence and types of the listed members of a JSON object, and ignores other members.
 * `what` names the object in messages.
 */
extern BfStatus bfi_shape_check(const json_t *object, const char *what, const BfiMember *members,
								BfError *err) BF_MUST_CHECK;
/*
 * Copies the listed members to `to`, sharing their values. A member that `from` lacks is removed.
 */
extern BfStatus bfi_shape_copy(const json_t *from, const BfiMember *members, json_t *to,
							   BfError *err) BF_MUST_CHECK;
/* Checks an object, and returns a new one with only the listed members that are not null. */
extern BfStatus bfi_shape_take(BfArena *a, const json_t *from, const char *what,
							   const BfiMember *members, json_t **out, BfError *err) BF_MUST_CHECK;

/*
 * The normal form in which schemas, specs and sort orders are stored and compared. See canonical.c.
 */

/* The fresh field ids of a new table. */
typedef struct BfiNumbering
{
	json_t *new_ids; /* maps the request's field ids to the assigned ids */
	int32_t last_id;
} BfiNumbering;

/*
 * Returns a schema in canonical form, without its schema id. With a `numbering`, the fields get
 * fresh ids, which are recorded there; with NULL they keep their ids.
 */
extern BfStatus bfi_canonical_schema(BfArena *a, const json_t *from, BfiNumbering *numbering,
									 json_t **out, BfError *err) BF_MUST_CHECK;
/*
 * These return a partition spec or a sort order in canonical form, without its own id or partition
 * field ids. Source ids are translated by `numbering`, unless that is NULL.
 */
extern BfStatus bfi_canonical_spec(BfArena *a, const json_t *from, BfiNumbering *numbering,
								   json_t **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_canonical_order(BfArena *a, const json_t *from, BfiNumbering *numbering,
									json_t **out, BfError *err) BF_MUST_CHECK;

/* The rules that Java's library applies whenever it loads a table. See validate.c. */

/* Checks a canonical schema, and returns its highest field id. */
extern BfStatus bfi_validate_schema(BfArena *a, const json_t *schema, int64_t format_version,
									int32_t *highest_id, BfError *err) BF_MUST_CHECK;
/* Checks that the default spec and sort order fit the current schema. */
extern BfStatus bfi_validate_layout(BfArena *a, const BfIceMetadata *m, const json_t *order,
									BfError *err) BF_MUST_CHECK;

/* ---- updates of schemas, partition specs and sort orders (definitions.c) ---- */

/*
 * The JSON keys, in metadata and in REST requests, of one kind of definition: schemas, partition
 * specs or sort orders.
 */
typedef struct BfiDefinition
{
	const char *what;
	const char *list;
	const char *id;
	const char *current;
	const char *last_id; /* metadata key of the last assigned field id; NULL for sort orders */
	/* Name of the adding action, such as "add-schema"; `added` is the key of its definition. */
	const char *add;
	const char *added;
	/* Name of the action that sets the current definition; `set_id` is the key of its id. */
	const char *set;
	const char *set_id;
	const char *last_assigned; /* member of the commit requirement that asserts `last_id` */
} BfiDefinition;

enum
{
	BFI_SCHEMAS,
	BFI_SPECS,
	BFI_ORDERS,
	BFI_N_DEFINITIONS
};

extern const BfiDefinition bfi_definitions[BFI_N_DEFINITIONS];

/* Our own member of an adding update: the definition does not take the id of an equal one. */
#define BFI_NEEDS_NEW_ID "bifang.needs-new-id"

/* All schemas, all partition specs or all sort orders of a table, while updates are applied. */
typedef struct BfiDefinitions
{
	json_t *by_id;
	/* Maps a definition's canonical JSON to its id; NULL until a definition is added. */
	json_t *ids_by_text;
	int64_t next_id;
	int64_t last_added; /* id of the definition that the request added last, or -1 */
} BfiDefinitions;

enum
{
	BFI_TABLE_STATISTICS,
	BFI_PARTITION_STATISTICS,
	BFI_N_STATISTICS
};

/* Metadata while updates are applied. `root` has the keys of version 2 whatever its version, and
 * its lists are out of date where an index below stands for them. */
typedef struct BfiBuilder
{
	BfArena *arena;
	const BfIceMetadata *base; /* the metadata before the request; NULL for a new table */
	json_t *root;
	uint32_t effects;
	BfiNumbering *numbering; /* fresh field ids of a new table; NULL keeps the request's ids */
	BfiDefinitions definitions[BFI_N_DEFINITIONS];
	bool has_new_layout; /* true if the current schema, spec or sort order has changed */
	json_t *added;		 /* the timestamps of the request's snapshots, by id */
	json_t *removed;	 /* ids of the snapshots that the request removes */
	json_t *statistics[BFI_N_STATISTICS]; /* table and partition statistics files, by snapshot id */
	json_t *keys; /* encryption keys by id; NULL until an update touches a key */
	/* True if snapshots may have sequence numbers and row ids that are taken. See rebase.h. */
	bool takes_used_numbers;
} BfiBuilder;

/* In the summary of a rebased snapshot: the manifest list that the engine sent. */
#define BFI_REBASED_LIST "bifang.rebased-list"

/* bf_ice_serve_update() with the arena and the base in a new builder. See serve.c. */
extern BfStatus bfi_serve_update(BfiBuilder *b, const char *base_location, const json_t *request,
								 BfIceUpdated *out, BfError *err) BF_MUST_CHECK;

/*
 * Applies one update of a commit request. If a function serves several actions, `kind` selects the
 * target, such as BFI_SCHEMAS or BFI_TABLE_STATISTICS.
 */
typedef BfStatus BfiAction(BfiBuilder *b, int kind, const json_t *update, BfError *err);

extern BfStatus bfi_definitions_begin(BfiBuilder *b, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_definitions_end(BfiBuilder *b, BfError *err) BF_MUST_CHECK;
/* Returns the current schema, spec or sort order, as `kind` selects; NULL if it does not exist. */
extern json_t *bfi_definitions_current(const BfiBuilder *b, int kind);
extern BfiAction bfi_add_definition, bfi_set_definition, bfi_remove_definitions;

/* ---- updates of snapshots, refs and statistics (snapshots.c) ---- */

extern BfStatus bfi_snapshots_begin(BfiBuilder *b, BfError *err) BF_MUST_CHECK;
/*
 * Writes main's head, the snapshot log and the statistics to b->root, and drops the removed
 * snapshots. Also sets last-updated-ms, which no entry of the snapshot log may pass.
 */
extern BfStatus bfi_snapshots_end(BfiBuilder *b, BfError *err) BF_MUST_CHECK;
extern BfiAction bfi_add_snapshot, bfi_remove_snapshots, bfi_set_ref, bfi_remove_ref;
extern BfiAction bfi_set_statistics, bfi_remove_statistics;

/* Checks a commit's requirements, before any update has been applied (requirements.c). */
extern BfStatus
bfi_requirements_check(const BfiBuilder *b, const json_t *list, BfError *err) BF_MUST_CHECK;

#endif
