/*
 * pg/scan/source/kinds.c: the table of kinds; see kind.h.
 */
#include "pg/scan/read/kind.h"

#include "pg/scan/source/database/database.h"
#include "pg/scan/source/files/files.h"
#include "pg/scan/source/kafka/kafka.h"
#include "pg/scan/source/kafka_dir/kafka_dir.h"
#include "pg/scan/source/lake/lake.h"
#include "pg/scan/source/offload_files/offload_files.h"
#include "pg/scan/source/pulsar/pulsar.h"
#include "pg/scan/source/rocketmq/rocketmq.h"

/* In the order in which people are told of them. */
static const BifangKind *const kinds[] = {
	&bifang_kind_lake,			&bifang_kind_files,		&bifang_kind_csv,	&bifang_kind_json,
	&bifang_kind_offload_files, &bifang_kind_kafka_dir, &bifang_kind_kafka, &bifang_kind_rocketmq,
	&bifang_kind_pulsar,		&bifang_kind_database,
};

void
bifang_kinds_init(void)
{
	static const BifangFormat *formats[lengthof(kinds) + 1];

	StaticAssertStmt(offsetof(BifangKind, format) == 0, "a kind is found by its format");
	for (int i = 0; i < (int) lengthof(kinds); i++)
	{
		Assert(kinds[i]->format.name != NULL && kinds[i]->format.is != NULL);
		Assert(kinds[i]->import != NULL);
		Assert(kinds[i]->format.database ||
			   (kinds[i]->tiers[0].name != NULL && kinds[i]->open != NULL &&
				kinds[i]->plan != NULL && kinds[i]->open_unit != NULL));
		formats[i] = &kinds[i]->format;
	}
	bifang_formats_set(formats);
}

void
bifang_outboxes(BifangOutboxStep step, SubTransactionId subid)
{
	for (int i = 0; i < (int) lengthof(kinds); i++)
		if (kinds[i]->outbox != NULL)
			kinds[i]->outbox(step, subid);
}
