/*
 * net/rdkafka.h: the functions of librdkafka that this folder calls, without their prefix.
 */
#ifndef BF_NET_RDKAFKA_H
#define BF_NET_RDKAFKA_H

#include <librdkafka/rdkafka.h>

#include "net/outside.h"

/* clang-format off */
#define BFI_RDKAFKA_FUNCTIONS(X) \
	X(conf_new) X(conf_set) X(conf_destroy) X(conf_set_opaque) \
	X(conf_set_log_cb) X(conf_set_error_cb) X(conf_set_dr_msg_cb) X(conf_set_throttle_cb) \
	X(conf_interceptor_add_on_new) \
	X(interceptor_add_on_thread_start) X(interceptor_add_on_destroy) \
	X(queue_cb_event_enable) X(yield) \
	X(version) X(new) X(destroy) X(poll) X(err2str) X(last_error) X(fatal_error) \
	X(topic_new) X(topic_name) X(topic_destroy) \
	X(metadata) X(metadata_destroy) X(offsets_for_times) \
	X(topic_partition_list_new) X(topic_partition_list_add) X(topic_partition_list_destroy) \
	X(consume_start) X(consume_stop) X(consume_callback) X(consume) X(consume_queue) \
	X(message_destroy) \
	X(queue_get_partition) X(queue_new) X(queue_forward) X(queue_destroy) \
	X(message_timestamp) X(message_headers) X(header_get_all) \
	X(ConfigResource_new) X(ConfigResource_destroy) X(DescribeConfigs) X(queue_poll) \
	X(AdminOptions_new) X(AdminOptions_set_request_timeout) X(AdminOptions_destroy) \
	X(commit_queue) X(event_topic_partition_list) \
	X(event_error) X(event_destroy) X(event_DescribeConfigs_result) \
	X(DescribeConfigs_result_resources) X(ConfigResource_configs) \
	X(ConfigEntry_name) X(ConfigEntry_value) \
	X(oauthbearer_set_token) X(produceva) X(flush) X(error_code) X(error_destroy)
/* clang-format on */

#define BFI_RDKAFKA_MEMBER(name) __typeof__(rd_kafka_##name) *name;

typedef rd_kafka_resp_err_t
BfiKafkaOnResponse(rd_kafka_t *handle, int socket, const char *broker, int32_t id, int16_t request,
				   int16_t version, int32_t number, size_t bytes, int64_t round_trip,
				   rd_kafka_resp_err_t code, void *arg);

typedef struct BfiRdkafka
{
	BFI_RDKAFKA_FUNCTIONS(BFI_RDKAFKA_MEMBER)
	int32_t (*message_leader_epoch)(const rd_kafka_message_t *m); /* NULL before version 2.1 */
	/* NULL in the oldest versions. */
	rd_kafka_resp_err_t (*on_response)(rd_kafka_t *handle, const char *name, BfiKafkaOnResponse *f,
									   void *arg);
} BfiRdkafka;

/* Loads the library, once. Not for threads. */
extern BfStatus
bfi_rdkafka(const BfNetHost *net, const BfiRdkafka **out, BfError *err) BF_MUST_CHECK;

#endif
