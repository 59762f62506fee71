/*
 * pg/scan/source/kafka_dir/import.c: a table per topic, with all its partitions.
 */
#include "pg/scan/source/kafka_dir/kafka_dir.h"

#include "pg/scan/source/location.h"
#include "pg/scan/source/topics.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"

void
bifang_kafka_dir_import(BifangImport *im)
{
	List *topics = NIL;

	bifang_foreach (char, path, bifang_expand_location(NULL, im->options.location, NULL, WARNING))
	{
		char *topic;
		int32 partition;

		if (bifang_kafka_dir_partition(path, &topic, &partition) && !bifang_has_text(topics, topic))
			topics = lappend(topics, topic);
	}
	if (topics == NIL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
						errmsg("location \"%s\" names no partition directory",
							   bifang_shown(im->options.location)),
						errhint("Directories of a Kafka broker are called <topic>-<partition>.")));
	bifang_foreach (char, name, topics)
		bifang_topic_import(im, name);
}
