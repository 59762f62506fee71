/*
 * pg/scan/source/pulsar/import.c: a table per topic, and one per ledger that does not say whose it
 * is.
 */
#include "pg/scan/source/pulsar/pulsar.h"

#include "read/readers/broker/pulsar_reader.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/declare.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* With tenant and namespace only where another topic has the same name. */
static const char *
table_of(List *topics, const char *topic)
{
	bifang_foreach (char, other, topics)
		if (other != topic && strcmp(bf_path_name(other), bf_path_name(topic)) == 0)
			return strstr(topic, "//") + 2;
	return bf_path_name(topic);
}

/* One of topic and ledgers may be NULL. */
static void
import_table(BifangImport *im, const char *name, const char *topic, const char *ledgers)
{
	Assert(topic != NULL || ledgers != NULL);
	if (topic != NULL && (topic = bifang_from_utf8(topic)) == NULL)
	{
		if (bifang_import_wants(im, bifang_import_name(name)))
			bifang_import_left_out(bifang_import_name(name),
								   "its topic is no text of this database");
		return;
	}
	if (!bifang_records_import_begin(im, bifang_import_name(name), bifang_to_utf8_or_null(topic),
									 &bf_pulsar_schema) ||
		!bifang_import_location(im, im->options.location))
		return;
	if (topic != NULL)
		bifang_import_option(im, "topic", topic);
	if (ledgers != NULL)
		bifang_import_option(im, "ledgers", ledgers);
	if (im->options.isolation != BF_READ_COMMITTED)
		bifang_import_option(im, "isolation", "read_uncommitted");
	bifang_import_end(im);
}

void
bifang_pulsar_import(BifangImport *im)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "ledgers", BIFANG_ARENA_MAX_METADATA);
	const BfPulsarStore *s = bifang_pulsar_store(a, &im->options, WARNING);
	List *topics = NIL;
	bool some_unknown = false;

	for (int32 i = 0; i < s->n_ledgers; i++)
	{
		const char *topic = bf_pulsar_topic_of(s, i);
		char *id = psprintf("%lld", (long long) s->ledgers[i].id);

		some_unknown |= topic[0] == '\0';
		if (topic[0] == '\0')
			import_table(im, psprintf("ledger_%s", id), NULL, id);
		else if (!bifang_has_text(topics, topic))
			topics = lappend(topics, unconstify(char *, topic));
	}
	bifang_foreach (char, name, topics)
		import_table(im, table_of(topics, name), name,
					 some_unknown ? BIFANG_TEXT(bf_pulsar_ledgers_of, s, name) : NULL);
	bifang_arena_free(a);
}
