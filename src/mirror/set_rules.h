/*
 * mirror/set_rules.h: how the mirrors of a schema differ from a single mirror.
 */
#ifndef BF_MIRROR_SET_RULES_H
#define BF_MIRROR_SET_RULES_H

#include <stdbool.h>

/* The differences in behavior between the mirrors of a schema and a single mirror. */
typedef struct BfSetRules
{
	/*
	 * True if the mirror set gains and loses mirrors with the tables of a schema, which it matches
	 * by name; pg/ingest/capture/registry.h stores such a set. Otherwise the set has one mirror,
	 * which singles.h in that folder stores.
	 */
	bool follows_schema;
	/*
	 * True if the mirror set stores its owning role and server. Otherwise it runs as its mirror's
	 * owner.
	 */
	bool has_owner;
	/*
	 * A mirror's owner chooses its columns, their types and its key (pg/ingest/mirror/plan.c).
	 * Otherwise the mirrors' schema gets copies of the source's enums and collations.
	 */
	bool keeps_definition;
	/* Values are cast as in an assignment. Otherwise the column's type reads their text. */
	bool casts_values;
	/*
	 * True if changes are stored for later while a source table is being altered. Otherwise the
	 * transaction that applies them fails.
	 */
	bool holds_changes;
	/*
	 * True if the code that applies changes (bifang_run) itself stores each mirror's warnings, ends
	 * its progress report, and hides notices. Otherwise its caller handles warnings and progress.
	 */
	bool reports_mirrors;
	/* Limit on the attempts to read changes while the source's catalog keeps changing. */
	int settle_tries;
} BfSetRules;

extern const BfSetRules bf_rules_of_schema;
extern const BfSetRules bf_rules_of_single;

/* True if the user may not set this table option for the mirrors of a schema. */
extern bool bf_set_reserves_option(const char *name);

#endif
