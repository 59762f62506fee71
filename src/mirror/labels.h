/*
 * mirror/labels.h: detects renamed labels of a source's enum by their OIDs, and renames them in the
 * mirror.
 *
 * The local copy of an enum lists the source's label OIDs in its COMMENT. A mirror's rows store
 * labels as text, and its stored shape has their OIDs.
 */
#ifndef BF_MIRROR_LABELS_H
#define BF_MIRROR_LABELS_H

#include "mirror/shape.h"

/*
 * First line of the COMMENT on a local copy of a source's enum. The second line has the OID of the
 * source's type, and " <OID in the source>=<hash of the text>" for each label.
 */
#define BF_OWN_TYPE_COMMENT "bifang_fdw keeps this type in step with the source of its mirrors."

/*
 * True if the local enum with this COMMENT is a copy of the column's enum. An enum never loses a
 * label, so an enum that lacks a listed label is a different type with the same OID.
 */
extern bool bf_labels_are_of(const char *comment, const BfSourceColumn *c);
/*
 * True if some label in the local enum's COMMENT has the same OID and name in the column's enum.
 * That is rare for an unrelated enum that happens to have the same OIDs.
 */
extern bool bf_labels_keep_a_name(const char *comment, const BfSourceColumn *c);
/* Returns the hash of an enum label, never 0. COMMENTs store it, so it must not change. */
extern uint32_t bf_label_hash(const char *label);
/*
 * Returns the hash that the local enum's COMMENT records for a label, or 0 if it lists no such
 * label. `part` is the label's element of BfSourceColumn.type_parts.
 */
extern uint32_t bf_labels_find(const char *comment, const char *part);

/* Appends the statement that creates an enum under a quoted name. */
extern BfStatus bf_labels_create_sql(const char *name, BfSourceTexts labels, BfBuffer *out,
									 BfError *err) BF_MUST_CHECK;
/* Appends the text of the COMMENT for the local copy of the column's enum. */
extern BfStatus
bf_labels_comment(const BfSourceColumn *c, BfBuffer *out, BfError *err) BF_MUST_CHECK;

/*
 * The functions below compare enum labels: `old` is a column of a mirror's stored shape, and `now`
 * is the same column in a later shape. No label counts as renamed unless `now` has the OIDs of all
 * old labels.
 */

/* The quoted SQL names that are needed to rewrite an enum column of a mirror. */
typedef struct BfLabeledColumn
{
	const char *table;
	const char *column;
	const char *type;
	const char *written; /* comma-separated list of the table's insertable columns */
} BfLabeledColumn;

/* True if every enum label that the mirror's rows use still has the same name in `now`. */
extern bool bf_labels_are_current(const BfSourceColumn *old, const BfSourceColumn *now);
/*
 * True if some enum label of the mirror's rows has the same OID, xmin and name in `now`. After the
 * source was restored from a dump, no label has.
 */
extern bool bf_labels_share_a_part(const BfSourceColumn *old, const BfSourceColumn *now);
/* True if the local enum with this COMMENT has renamed a label that the mirror's rows still use. */
extern bool bf_labels_are_newer(const char *comment, const BfSourceColumn *old);
/*
 * Returns the former name of a renamed enum label anywhere in the column's type, or NULL. With
 * `is_reused`, a name counts only if another label has taken it.
 */
extern const char *
bf_labels_former_name(const BfSourceColumn *old, const BfSourceColumn *now, bool is_reused);
/*
 * Appends a query for the source that returns a row if the name of an enum label in `old` has
 * passed to another label. Appends nothing if no mirrored column has enum labels.
 */
extern BfStatus
bf_labels_reused_sql(const BfSourceShape *old, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* Appends the column's type_parts (its enum labels and composite members) as a JSON array. */
extern BfStatus
bf_labels_json(const BfSourceColumn *now, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/*
 * Appends the statement that rewrites renamed enum labels in the mirror's rows, or nothing if no
 * label was renamed.
 */
extern BfStatus
bf_labels_update_sql(const BfSourceColumn *old, const BfSourceColumn *now,
					 const BfLabeledColumn *at, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/*
 * Appends `kept`, the SQL condition for the rows of dropped partitions, with the column's renamed
 * enum labels replaced.
 */
extern BfStatus bf_labels_rename_kept(const BfSourceColumn *old, const BfSourceColumn *now,
									  const char *kept, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
