// Runs Debezium's embedded engine on a server at 127.0.0.1 until its standard input ends.
//   DebeziumEvents SOURCE PORT NAME FILE SETTING...
// SOURCE is postgres or mariadb. NAME is that of the slot, and the topics' prefix. A SETTING is name=value.
// FILE gets a line for each record: topic, key, value and headers, separated by tabs. A null is \N.
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Properties;
import java.util.stream.Collectors;

public final class DebeziumEvents {
    private static void putPostgres(Properties p, String name) {
        p.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        p.put("slot.name", name);
        p.put("slot.drop.on.stop", "true");
        p.put("database.user", "postgres");
        p.put("database.dbname", "postgres");
        p.put("database.sslmode", "disable");
        p.put("plugin.name", "pgoutput");
        p.put("publication.name", "debezium");
        p.put("publication.autocreate.mode", "disabled");
        p.put("schema.include.list", "public");
    }

    private static void putMariadb(Properties p) {
        p.put("connector.class", "io.debezium.connector.mariadb.MariaDbConnector");
        p.put("database.user", "debezium");
        p.put("database.password", "debezium");
        p.put("database.server.id", "2");
        p.put("database.ssl.mode", "disable");
        p.put("database.include.list", "public");
        p.put("include.schema.changes", "false");
        p.put("schema.history.internal", "io.debezium.relational.history.MemorySchemaHistory");
    }

    private static Properties properties(String[] args) {
        Properties p = new Properties();
        p.put("name", args[2]);
        p.put("topic.prefix", args[2]);
        p.put("offset.storage", "org.apache.kafka.connect.storage.MemoryOffsetBackingStore");
        p.put("database.hostname", "127.0.0.1");
        p.put("database.port", args[1]);
        p.put("poll.interval.ms", "50");
        p.put("openlineage.integration.enabled", "false");
        if (args[0].equals("postgres")) {
            putPostgres(p, args[2]);
        } else {
            putMariadb(p);
        }
        for (int i = 4; i < args.length; i++) {
            p.put(args[i].split("=", 2)[0], args[i].split("=", 2)[1]);
        }
        return p;
    }

    private static String field(String text) {
        return text == null ? "\\N" : text.replace("\\", "\\\\");
    }

    private static String headers(ChangeEvent<String, String> e) {
        return e.headers().stream()
            .map(h -> "{\"key\": \"" + h.getKey() + "\", \"value\": \""
                + Base64.getEncoder().encodeToString(String.valueOf(h.getValue()).getBytes(StandardCharsets.UTF_8)) + "\"}")
            .collect(Collectors.joining(", ", "[", "]"));
    }

    public static void main(String[] args) throws Exception {
        try (PrintWriter out = new PrintWriter(args[3], StandardCharsets.UTF_8);
             DebeziumEngine<ChangeEvent<String, String>> engine = DebeziumEngine.create(Json.class, Json.class, Json.class)
                 .using(properties(args))
                 .using((success, message, error) -> {
                     if (!success) {
                         System.err.println(message + ": " + error);
                         Runtime.getRuntime().halt(1);
                     }
                 })
                 .notifying((events, committer) -> {
                     for (ChangeEvent<String, String> e : events) {
                         out.println(e.destination() + "\t" + field(e.key()) + "\t" + field(e.value()) + "\t" + headers(e));
                         committer.markProcessed(e);
                     }
                     out.flush();
                     committer.markBatchFinished();
                 })
                 .build()) {
            new Thread(engine).start();
            System.in.readAllBytes();
        }
        System.exit(0);
    }
}
