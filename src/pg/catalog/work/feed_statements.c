/*
 * pg/catalog/work/feed_statements.c: see feed_statements.h.
 */
#include "pg/catalog/work/feed_statements.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"

#define TOPIC_COLUMN 1
#define TARGET_COLUMN 2

#define AT(member) BIFANG_MEMBER(BifangFeedStatement, member)
static const Size columns[] = {AT(topic), AT(target),	AT(author),
							   AT(sql),	  AT(settings), AT(columns)};
static const BifangFields fields =
	BIFANG_FIELDS("feed_statement", BifangFeedStatement, AT(row), columns);

BifangFeedStatement *
bifang_feed_statement(Oid topic)
{
	const List *found =
		bifang_fields_read(&fields, "feed_statement_pkey", TOPIC_COLUMN, topic, NULL);

	return found != NIL ? linitial(found) : NULL;
}

List *
bifang_feed_statements_into(Oid target)
{
	return bifang_fields_read(&fields, "feed_statement_target_idx", TARGET_COLUMN, target, NULL);
}

void
bifang_feed_statement_store(const BifangFeedStatement *s)
{
	(void) bifang_feed_statements_forget(s->topic);
	bifang_fields_write(&fields, s);
	bifang_changed_note(BIFANG_CHANGED_LIST);
}

int
bifang_feed_statements_forget(Oid relid)
{
	BifangFeedStatement *own = bifang_feed_statement(relid);
	const List *all = own != NULL ? list_make1(own) : bifang_feed_statements_into(relid);

	bifang_foreach (const BifangFeedStatement, s, all)
	{
		bifang_fields_delete(&fields, s);
		bifang_changed_note(BIFANG_CHANGED_LIST);
	}
	return list_length(all);
}
