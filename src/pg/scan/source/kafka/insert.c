/*
 * pg/scan/source/kafka/insert.c: rows of INSERT and COPY as records of a topic.
 *
 * Columns partition, timestamp, key, value and headers make the record. Anything else must be NULL,
 * for it would be lost. All that can be checked is checked when the row comes, and the record goes
 * into an outbox (outbox.c): the transaction's, or with option deliver the statement's own.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "access/xact.h"
#include "catalog/pg_type.h"
#include "executor/tuptable.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"
#include "utils/jsonb.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "read/readers/broker/kafka_columns.h"
#include "pg/convert/clock.h"
#include "pg/scan/source/values.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

typedef struct Column
{
	const char *name;
	Oid type;  /* without domains */
	int field; /* BifangOutboxField; -1: none */
	FmgrInfo output;
	const BfClock *clock; /* of the table's time zone, if the type is timestamp */
} Column;

typedef struct Insert
{
	BifangSink sink; /* first: it stands for the whole */
	BifangOutbox *box;
	bool own_box;
	int32 address;
	int32 n_partitions;
	MemoryContext row_cxt;
	int n_columns;
	Column columns[FLEXIBLE_ARRAY_MEMBER];
} Insert;

/* ---- values ---- */

static Datum
partition_of(const Insert *in, const Column *c, Datum d)
{
	int64 n = c->type == INT8OID   ? DatumGetInt64(d)
			  : c->type == INT4OID ? DatumGetInt32(d)
								   : DatumGetInt16(d);

	if (n < 0 || n >= in->n_partitions)
		ereport(ERROR, (errcode(ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE),
						errmsg("the topic has no partition " INT64_FORMAT, n),
						errdetail("Its partitions are 0 to %d.", in->n_partitions - 1)));
	return Int32GetDatum((int32) n);
}

static Datum
time_of(const Column *c, Datum d)
{
	int64 us = DatumGetInt64(d);
	int64 ms = us / 1000 - (us % 1000 < 0) + (c->type == INT8OID ? 0 : BIFANG_UNIX_MSECS);

	if (ms > -BF_CLOCK_END_S * 1000 && ms < PG_INT64_MAX / 2000)
		ms = bf_clock_to_utc(c->clock, ms * 1000) / 1000;
	if (ms <= 0 || (c->type != INT8OID && TIMESTAMP_NOT_FINITE(us)))
		ereport(ERROR, (errcode(ERRCODE_DATETIME_VALUE_OUT_OF_RANGE),
						errmsg("the time of a record must be finite and after 1970")));
	return Int64GetDatum(ms);
}

static Datum
bytes_of(Column *c, Datum d)
{
	if (c->type == BYTEAOID)
		return PointerGetDatum(PG_DETOAST_DATUM_PACKED(d));
	return CStringGetTextDatum(bifang_to_utf8(OutputFunctionCall(&c->output, d)));
}

static void
check_headers(bool well_formed)
{
	if (!well_formed)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("headers must be an array of objects with members \"key\", a "
							   "string, and \"value\", base64 or null")));
}

static void
pack_header(StringInfo packed, const JsonbValue *header)
{
	JsonbContainer *object = header->val.binary.data;
	JsonbValue key;
	JsonbValue value;
	const bytea *bytes = NULL;
	int32 len = -1;

	check_headers(header->type == jbvBinary && JsonContainerIsObject(object) &&
				  JsonContainerSize(object) == 2 &&
				  getKeyJsonValueFromContainer(object, "key", 3, &key) != NULL &&
				  getKeyJsonValueFromContainer(object, "value", 5, &value) != NULL &&
				  key.type == jbvString && (value.type == jbvString || value.type == jbvNull));
	appendStringInfoString(packed,
						   bifang_to_utf8(pnstrdup(key.val.string.val, (Size) key.val.string.len)));
	appendStringInfoChar(packed, '\0');
	if (value.type == jbvString)
	{
		text *base64 = cstring_to_text_with_len(value.val.string.val, value.val.string.len);

		bytes = DatumGetByteaPP(DirectFunctionCall2(binary_decode, PointerGetDatum(base64),
													CStringGetTextDatum("base64")));
		len = (int32) VARSIZE_ANY_EXHDR(bytes);
	}
	appendBinaryStringInfo(packed, (const char *) &len, sizeof len);
	if (bytes != NULL)
		appendBinaryStringInfo(packed, VARDATA_ANY(bytes), len);
}

static Datum
headers_of(Column *c, Datum d)
{
	StringInfoData packed;
	Jsonb *all;

	if (c->type != JSONBOID)
		d = DirectFunctionCall1(jsonb_in, CStringGetDatum(OutputFunctionCall(&c->output, d)));
	all = DatumGetJsonbP(d);
	check_headers(JB_ROOT_IS_ARRAY(all) && !JB_ROOT_IS_SCALAR(all));
	initStringInfo(&packed);
	for (uint32 i = 0; i < JB_ROOT_COUNT(all); i++)
		pack_header(&packed, getIthJsonbValueFromContainer(&all->root, i));
	return PointerGetDatum(cstring_to_text_with_len(packed.data, packed.len));
}

static Datum
field_of(const Insert *in, Column *c, Datum d)
{
	switch (c->field)
	{
		case BIFANG_OUTBOX_PARTITION: return partition_of(in, c, d);
		case BIFANG_OUTBOX_TIME: return time_of(c, d);
		case BIFANG_OUTBOX_HEADERS: return headers_of(c, d);
		default: return bytes_of(c, d);
	}
}

/* ---- a statement ---- */

static void
add_row(BifangSink *sink, TupleTableSlot *slot)
{
	Insert *in = (Insert *) sink;
	MemoryContext old = MemoryContextSwitchTo(in->row_cxt);
	Datum values[BIFANG_OUTBOX_FIELDS] = {0};
	bool isnull[BIFANG_OUTBOX_FIELDS];

	Assert(slot->tts_nvalid == in->n_columns);
	memset(isnull, true, sizeof isnull);
	for (int i = 0; i < in->n_columns; i++)
	{
		Column *c = &in->columns[i];

		if (slot->tts_isnull[i] || c->name == NULL)
			continue;
		if (c->field < 0 || !isnull[c->field])
			ereport(ERROR,
					(errcode(ERRCODE_GENERATED_ALWAYS),
					 errmsg("cannot insert a value into column \"%s\"", c->name),
					 errdetail("A record is made of partition, timestamp, key, value and headers, "
							   "once each; values in Avro or with a framing are given as bytea.")));
		values[c->field] = field_of(in, c, slot->tts_values[i]);
		isnull[c->field] = false;
	}
	bifang_outbox_put(in->box, in->address, values, isnull);
	MemoryContextSwitchTo(old);
	MemoryContextReset(in->row_cxt);
}

static void
end_insert(BifangSink *sink)
{
	Insert *in = (Insert *) sink;

	if (in->own_box)
		bifang_outbox_send(in->box);
}

static int
field_for(const BifangOptions *o, Form_pg_attribute att, Oid type)
{
	const bool is_json = type == JSONOID || type == JSONBOID;
	BifangColumnOptions co;
	const char *name;

	bifang_column_options_get(o->relid, att->attnum, &co);
	name = bifang_column_name(&co, NameStr(att->attname));
	if (co.meta != BF_FACT_NONE || co.member != NULL || co.key_member != NULL)
		return -1;
	if (strcmp(name, BF_VALUE_BYTES_COLUMN) == 0)
		return BIFANG_OUTBOX_VALUE;
	if (o->key != BF_VALUES_BYTES && strcmp(name, BF_KEY_BYTES_COLUMN) == 0)
		return BIFANG_OUTBOX_KEY;
	switch (bf_schema_find_name(&bf_kafka_schema, name))
	{
		case BF_KAFKA_PARTITION:
			return type == INT2OID || type == INT4OID || type == INT8OID ? BIFANG_OUTBOX_PARTITION
																		 : -1;
		case BF_KAFKA_TIMESTAMP:
			return type == TIMESTAMPTZOID || type == TIMESTAMPOID || type == INT8OID
					   ? BIFANG_OUTBOX_TIME
					   : -1;
		case BF_KAFKA_KEY:
			return type == BYTEAOID || bf_value_is_written_as_text(o->key, o->key_framing, is_json)
					   ? BIFANG_OUTBOX_KEY
					   : -1;
		case BF_KAFKA_VALUE:
			return type == BYTEAOID ||
						   bf_value_is_written_as_text(o->value, o->value_framing, is_json)
					   ? BIFANG_OUTBOX_VALUE
					   : -1;
		case BF_KAFKA_HEADERS: return BIFANG_OUTBOX_HEADERS;
		default: return -1;
	}
}

static void
bind_column(Column *c, const BifangOptions *o, Form_pg_attribute att)
{
	c->name = pstrdup(NameStr(att->attname));
	c->type = getBaseType(att->atttypid);
	c->field = field_for(o, att, c->type);
	c->clock = c->type == TIMESTAMPOID ? bifang_clock_of(bifang_options_zone(o)) : NULL;
	fmgr_info(bifang_output_function(c->type), &c->output);
}

/* The statement fails, not the commit, where brokers or topic are not there. */
static int32
count_partitions(MemoryContext cxt, const BfKafkaSettings *settings, const char *topic)
{
	int32 n;

	BIFANG_CALL_OF(topic, bf_kafka_partitions, bifang_kafka_client(cxt, settings), topic, &n);
	MemoryContextReset(cxt);
	return n;
}

BifangSink *
bifang_kafka_sink(Relation rel, const BifangOptions *o)
{
	TupleDesc desc = RelationGetDescr(rel);
	Insert *in = palloc0(offsetof(Insert, columns) + (Size) desc->natts * sizeof(Column));
	BfKafkaSettings settings = bifang_kafka_settings(o, true);
	const char *topic = bifang_to_utf8(o->topic);

	in->sink = (BifangSink){add_row, end_insert};
	in->own_box = o->deliver == BF_DELIVER_AT_STATEMENT;
	if (!in->own_box && IsolationIsSerializable())
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot insert into foreign table \"%s\" in a serializable "
							   "transaction",
							   RelationGetRelationName(rel)),
						errdetail("It may fail after the records were delivered."),
						errhint("Set option \"deliver\" to \"statement\" to send records at the "
								"end of each statement, even if the transaction fails later.")));
	in->n_columns = desc->natts;
	for (int i = 0; i < desc->natts; i++)
		if (!TupleDescAttr(desc, i)->attisdropped)
			bind_column(&in->columns[i], o, TupleDescAttr(desc, i));
	in->row_cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang row", ALLOCSET_DEFAULT_SIZES);
	in->n_partitions = count_partitions(in->row_cxt, &settings, topic);
	in->box = in->own_box ? bifang_outbox_new() : bifang_outbox_of_transaction();
	in->address = bifang_outbox_address(in->box, &settings, topic);
	return &in->sink;
}
