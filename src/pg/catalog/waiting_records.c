/*
 * pg/catalog/waiting_records.c: see waiting_records.h.
 */
#include "pg/catalog/waiting_records.h"

#include "utils/lsyscache.h"

#include "pg/catalog/feeds.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"

#define PIN "waiting records of"

typedef enum Choice
{
	UNDECIDED,
	EXCLUDED,
	READ
} Choice;

/* Returns the snapshot's first choice for the feed, which is `wanted` if it has made none. */
static Choice
choose(Oid feed, Snapshot snap, Choice wanted)
{
	char of[16];
	int64 made;

	snprintf(of, sizeof of, "%u", feed);
	if (bifang_pinned_number(snap, PIN, of, &made))
		return (Choice) made;
	if (wanted != UNDECIDED)
		bifang_pin_number(snap, PIN, of, wanted);
	return wanted;
}

void
bifang_waiting_records_exclude(Oid table, Snapshot snap)
{
	bifang_foreach (const BifangOptions, feed, bifang_feeds_of(table, true))
		if (choose(feed->relid, snap, EXCLUDED) == READ)
			ereport(
				ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("cannot take a position of \"%s\" after reading records that are not "
						"ingested yet",
						get_rel_name(table)),
				 errdetail("The records of topic \"%s\" would come again as changes.", feed->topic),
				 errhint("In a new transaction, take the position first, or read the table "
						 "with FROM ONLY. Or use bifang.create_consumer().")));
}

bool
bifang_waiting_records_are_excluded(Oid feed, Snapshot snap)
{
	return choose(feed, snap, UNDECIDED) == EXCLUDED;
}

void
bifang_waiting_records_note(Oid feed, Snapshot snap)
{
	(void) choose(feed, snap, READ);
}
