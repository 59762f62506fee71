// Writes records with Kafka Connect's JSON converter. Each line has a record in hexadecimal and, behind tabs, the
// values that went in, as PostgreSQL's input takes them.
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.json.JsonConverter;

public class ConnectRecords {
	static final long DAY_MS = 86_400_000L;
	static final Schema ROW = SchemaBuilder.struct()
		.field("id", Schema.INT32_SCHEMA)
		.field("price", Decimal.schema(2))
		.field("huge", Decimal.schema(12))
		.field("day", Date.SCHEMA)
		.field("clock", Time.SCHEMA)
		.field("at", Timestamp.SCHEMA)
		.field("micros", SchemaBuilder.int64().name("io.debezium.time.MicroTimestamp").build())
		.field("nanos", SchemaBuilder.int64().name("io.debezium.time.NanoTime").build())
		.field("ratio", Schema.FLOAT64_SCHEMA)
		.field("raw", Schema.BYTES_SCHEMA)
		.field("prices", SchemaBuilder.array(Decimal.schema(2)).build())
		.field("named", SchemaBuilder.map(Schema.STRING_SCHEMA, Decimal.schema(2)).build())
		.field("paired", SchemaBuilder.map(Schema.INT32_SCHEMA, Decimal.schema(2)).build())
		.build();

	static BigDecimal decimal(Random random, int bits, int scale) {
		BigInteger digits = new BigInteger(1 + random.nextInt(bits), random);
		return new BigDecimal(random.nextBoolean() ? digits : digits.negate(), scale);
	}

	static String line(JsonConverter converter, Random random, int id) {
		BigDecimal price = decimal(random, 36, 2);
		BigDecimal huge = decimal(random, 300, 12);
		long day = random.nextLong(-700_000, 2_900_000);
		long clock = random.nextLong(DAY_MS);
		long ms = random.nextLong(-20_000 * DAY_MS, 40_000 * DAY_MS);
		long micros = ms * 1000 + random.nextInt(1000);
		double ratio = id % 50 == 0 ? Double.NaN : random.nextGaussian() * 1e10;
		byte[] raw = new byte[random.nextInt(9)];
		random.nextBytes(raw);
		Struct row = new Struct(ROW).put("id", id).put("price", price).put("huge", huge)
			.put("day", new java.util.Date(day * DAY_MS)).put("clock", new java.util.Date(clock))
			.put("at", new java.util.Date(ms)).put("micros", micros).put("nanos", clock * 1_000_000)
			.put("ratio", ratio).put("raw", raw).put("prices", List.of(price, price))
			.put("named", Map.of("a", price)).put("paired", Map.of(1, price));
		HexFormat hex = HexFormat.of();
		String time = LocalTime.ofNanoOfDay(clock * 1_000_000).toString();
		return String.join("\t", "\\x" + hex.formatHex(converter.fromConnectData("t", ROW, row)), "" + id,
			"" + price, huge.toPlainString(), "" + LocalDate.ofEpochDay(day), time, "" + Instant.ofEpochMilli(ms),
			"" + Instant.EPOCH.plusNanos(micros * 1000), time, "" + ratio, "\\x" + hex.formatHex(raw),
			"{" + price + "," + price + "}", "" + price, "" + price);
	}

	// Arguments: schemas.enable, decimal.format.
	public static void main(String[] args) {
		Random random = new Random(1);
		try (JsonConverter converter = new JsonConverter()) {
			converter.configure(Map.of("schemas.enable", args[0], "decimal.format", args[1]), false);
			for (int id = 0; id < 500; id++)
				System.out.println(line(converter, random, id));
		}
	}
}
