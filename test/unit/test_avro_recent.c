/*
 * A schema that was parsed before is known by its whole text.
 */
#include "avro/container.h"
#include "unit/lib/runner.h"

TEST(avro_recent_schemas_of_one_length_stay_apart)
{
	char text[] =
		"{\"type\":\"record\",\"name\":\"r\",\"fields\":[{\"name\":\"f\",\"type\":\"int\","
		"\"field-id\":0}]}";
	char *digit = strchr(text, '0');

	for (const char *id = "1212345671"; *id != '\0'; id++)
	{
		BfAvroSchema *schema;

		*digit = *id;
		REQUIRE_OK(bf_avro_schema_parse(test_arena(), text, strlen(text), &schema, &test_err));
		EXPECT(schema->field_ids[0] == *id - '0');
	}
}
