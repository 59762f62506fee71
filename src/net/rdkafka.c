/*
 * net/rdkafka.c: see rdkafka.h.
 */
#include "net/rdkafka.h"

#include <string.h>

#define LIBRARY "librdkafka.so.1"
#define VERSION_MIN 0x01060000
#define FUNCTION(name) {"rd_kafka_" #name, &table.name},

BfStatus
bfi_rdkafka(const BfNetHost *net, const BfiRdkafka **out, BfError *err)
{
	static BfiRdkafka table;
	static const BfNetFunction functions[] = {BFI_RDKAFKA_FUNCTIONS(FUNCTION)};
	static const BfNetFunction version[] = {FUNCTION(version)};
	static bool loaded;
	void *epoch, *on_response;

	*out = &table;
	if (loaded)
		return BF_OK;
	BF_TRY(bf_net_load(net, LIBRARY, version, 1, err));
	if (table.version() < VERSION_MIN)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "%s is too old: it has version %d.%d, and 1.6 is needed",
				LIBRARY, table.version() >> 24, (table.version() >> 16) & 0xff);
	BF_TRY(bf_net_load(net, LIBRARY, functions, sizeof functions / sizeof *functions, err));
	BF_TRY(net->function(LIBRARY, "rd_kafka_message_leader_epoch", &epoch, err));
	memcpy(&table.message_leader_epoch, &epoch, sizeof epoch);
	BF_TRY(
		net->function(LIBRARY, "rd_kafka_interceptor_add_on_response_received", &on_response, err));
	memcpy(&table.on_response, &on_response, sizeof on_response);
	BF_ASSERT(table.new != NULL &&table.destroy != NULL);
	loaded = true;
	return BF_OK;
}
