/*
 * net/rdkafka.c: see rdkafka.h.
 */
#include "net/rdkafka.h"

#include <string.h>

#define LIBRARY "librdkafka.so.1"
#define FUNCTION(name) {"rd_kafka_" #name, &table.name},

BfStatus
bfi_rdkafka(const BfNetHost *net, const BfiRdkafka **out, BfError *err)
{
	static BfiRdkafka table;
	static const BfNetFunction functions[] = {BFI_RDKAFKA_FUNCTIONS(FUNCTION)};
	static bool loaded;
	void *epoch;

	*out = &table;
	if (loaded)
		return BF_OK;
	BF_TRY(bf_net_load(net, LIBRARY, functions, sizeof functions / sizeof *functions, err));
	BF_TRY(net->function(LIBRARY, "rd_kafka_message_leader_epoch", &epoch, err));
	memcpy(&table.message_leader_epoch, &epoch, sizeof epoch);
	BF_ASSERT(table.new != NULL &&table.destroy != NULL);
	loaded = true;
	return BF_OK;
}
