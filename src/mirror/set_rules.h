/*
 * mirror/set_rules.h: how sets of mirrors differ, by their kind and by the release that made them.
 */
#ifndef BF_MIRROR_SET_RULES_H
#define BF_MIRROR_SET_RULES_H

#include <stdbool.h>

/* A set keeps the rules of the release that has made it, until it is upgraded. */
typedef enum BfMirrorRelease
{
	BF_MIRRORS_0_4, /* many types become text, and all sources get REPLICA IDENTITY FULL */
	BF_MIRRORS_0_5
} BfMirrorRelease;

/* How the two kinds of sets differ. */
typedef struct BfSetRules
{
	/* The set gets and loses mirrors with the tables of a schema, and finds them by name. Its rows
	 * are those of pg/ingest/capture/registry.h. Otherwise it has one mirror, and a row of
	 * singles.h there. */
	bool follows_schema;
	/* The set stores its owner and its holder. Otherwise it runs as the owner of its mirror. */
	bool has_owner;
	/* A mirror's owner chooses its columns, their types and its key (pg/ingest/mirror/plan.c). */
	bool keeps_definition;
	/* Values are cast as in an assignment. Otherwise the column's type reads their text. */
	bool casts_values;
	/* Changes are held while a source is being altered. Otherwise the round fails. */
	bool holds_changes;
	/* The run keeps the warnings and ends the progress report of each mirror, and hides notices.
	 * Otherwise its caller does the first two. */
	bool reports_mirrors;
	/* How often a round reads again because the source's catalog has changed meanwhile. */
	int settle_tries;
} BfSetRules;

extern const BfSetRules bf_rules_of_schema;
extern const BfSetRules bf_rules_of_single;

/* Does the set's schema get copies of the source's enums and collations? */
extern bool bf_set_copies_types(const BfSetRules *rules, BfMirrorRelease release);
/* Is it a table option that the user cannot give to the mirrors of a schema? */
extern bool bf_set_reserves_option(const char *name);

#endif
