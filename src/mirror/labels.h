/*
 * mirror/labels.h: follows the labels of a source's enum through their new names, by their OIDs.
 *
 * The copy of an enum names those OIDs in its comment. A
 * mirror's rows store the texts of labels, and its shape names their OIDs.
 */
#ifndef BF_MIRROR_LABELS_H
#define BF_MIRROR_LABELS_H

#include "mirror/shape.h"

/* The comment of the enums that mirrors make for themselves. A second line has the OID of the
 * source's type, and " <its OID there>=<a hash of its text>" for each label. */
#define BF_OWN_TYPE_COMMENT "bifang_fdw keeps this type in step with the source of its mirrors."

/* Is the comment about the column's enum? An enum never loses a label, so one that lacks a label of
 * the comment is another one with the same OID. */
extern bool bf_labels_are_of(const char *comment, const BfSourceColumn *c);
/* Does the column's enum lack the name of a label that the comment lists? */
extern bool bf_labels_are_missing(const char *comment, const BfSourceColumn *c);
/* Has a label of the comment still its OID and its name? Another enum with the same OIDs seldom
 * has. */
extern bool bf_labels_keep_a_name(const char *comment, const BfSourceColumn *c);
/* Never 0. Comments store it, so it must not change. */
extern uint32_t bf_label_hash(const char *label);
/* The hash that the label in one of a column's type_parts has had; 0: the comment lacks it. */
extern uint32_t bf_labels_find(const char *comment, const char *part);

/* Appends the statement that creates an enum under a quoted name. */
extern BfStatus bf_labels_create_sql(const char *name, BfSourceTexts labels, BfBuffer *out,
									 BfError *err) BF_MUST_CHECK;
/* Appends the comment of the type that is a copy of the column's enum. */
extern BfStatus
bf_labels_comment(const BfSourceColumn *c, BfBuffer *out, BfError *err) BF_MUST_CHECK;

/* In these functions, `old` is a column of a mirror's stored shape, and `now` one of a later shape.
 * No label counts as renamed unless `now` has the OIDs of all. */

/* A column of a mirror, by quoted names. */
typedef struct BfLabeledColumn
{
	const char *table;
	const char *column;
	const char *type;
	const char *written; /* the list of all columns that an INSERT can give values */
} BfLabeledColumn;

/* Do the mirror's rows have the labels of `now`? */
extern bool bf_labels_are_current(const BfSourceColumn *old, const BfSourceColumn *now);
/* Is a label of the mirror's rows untouched in `now`? No label is after a restore. */
extern bool bf_labels_share_a_part(const BfSourceColumn *old, const BfSourceColumn *now);
/* Has the copy with this comment another name for a label of the mirror's rows? */
extern bool bf_labels_are_newer(const char *comment, const BfSourceColumn *old);
/* Returns the former name of a renamed label anywhere in the column's type, or NULL. With
 * `is_reused`, only a name that another label has now. */
extern const char *
bf_labels_former_name(const BfSourceColumn *old, const BfSourceColumn *now, bool is_reused);
/* Appends a query for the source that has a row if a mirrored column has such a reused name.
 * Appends nothing if those columns have no labels. */
extern BfStatus
bf_labels_reused_sql(const BfSourceShape *old, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* Appends the type_parts as a JSON array. */
extern BfStatus
bf_labels_json(const BfSourceColumn *now, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* Appends the statement that gives the mirror's rows the new labels, or nothing if none was
 * renamed. */
extern BfStatus
bf_labels_update_sql(const BfSourceColumn *old, const BfSourceColumn *now,
					 const BfLabeledColumn *at, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* Appends a condition of kept.h, with the new labels in the lists of the column `now`. */
extern BfStatus bf_labels_rename_kept(const BfSourceColumn *old, const BfSourceColumn *now,
									  const char *kept, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
