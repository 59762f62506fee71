/*
 * pg/scan/source/kafka/asking.c: compares a feed's mark (catalog/feeds.h) with its topic.
 *
 * The topic must continue at the mark. Where retention has passed it, or the topic is another one
 * than it was, nothing is read until somebody has accepted the loss.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "utils/memutils.h"

#include "pg/server/encoding.h"
#include "pg/server/host.h"

void
bifang_asking_resume(BifangAsking *a)
{
	const BfKafkaSettings settings = bifang_kafka_settings(a->o, false);

	if (a->cxt == NULL)
		a->cxt = bifang_asking_context();
	a->topic.client = bifang_kafka_client(a->cxt, &settings);
	bf_kafka_use_window(a->topic.client, a->topic.window);
}

void
bifang_asking_pause(BifangAsking *a)
{
	MemoryContextDelete(a->cxt);
	a->cxt = NULL;
	a->topic.client = NULL;
}

static BfStatus
reconnect(BfIngestTopic *topic, BfError *err)
{
	return BIFANG_GUARD(bifang_asking_resume((BifangAsking *) topic), err);
}

BifangAsking *
bifang_asking_begin(const BifangOptions *o, BfKafkaMoment m, MemoryContext keep)
{
	BifangAsking *a =
		BIFANG_NEW(BifangAsking,
				   {.arena = bifang_arena(keep, "waiting records", BIFANG_ARENA_MAX_METADATA),
					.name = bifang_to_utf8(o->topic),
					.reconnect = reconnect,
					.m = m},
				   o);

	bifang_asking_resume(a);
	return a;
}

BfStatus
bifang_asking_continue(BifangAsking *a, const BifangFeedMark *mark, BfIngestAsk ask,
					   const char **loss, BfError *err)
{
	if (bf_ingest_continue(&a->topic, mark, ask, loss, err) != BF_OK)
		return bf_error_object(err, a->topic.name);
	if (*loss != NULL)
		*loss = psprintf("topic \"%s\" does not continue from the ingest offsets: %s", a->o->topic,
						 *loss);
	return BF_OK;
}

void
bifang_refuse_loss(const char *loss)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE), errmsg("%s", loss),
			 errhint("Use FROM ONLY to read the ingested rows. Call bifang.ingest() with "
					 "accept_loss => true to continue with the topic's remaining records.")));
}

char *
bifang_asking_probe(BifangAsking *a, const BifangFeedMark *mark, int32 p, bool after_loss)
{
	const char *text;

	BIFANG_CALL_OF(a->topic.name, bf_ingest_next_probe_record, &a->topic, mark, p, after_loss,
				   &text);
	return pstrdup(text);
}
