// Runs Debezium's embedded engine on a PostgreSQL server at 127.0.0.1 until its standard input ends.
//   DebeziumEvents PORT NAME SCHEMAS FILE     NAME: of the slot and the topics' prefix; SCHEMAS: true or false
// FILE gets a line for each record: topic, key and value, separated by tabs. A null is \N.
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

public final class DebeziumEvents {
    private static Properties properties(String port, String name, String schemas) {
        Properties p = new Properties();
        p.put("name", name);
        p.put("topic.prefix", name);
        p.put("slot.name", name);
        p.put("slot.drop.on.stop", "true");
        p.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        p.put("offset.storage", "org.apache.kafka.connect.storage.MemoryOffsetBackingStore");
        p.put("database.hostname", "127.0.0.1");
        p.put("database.port", port);
        p.put("database.user", "postgres");
        p.put("database.dbname", "postgres");
        p.put("database.sslmode", "disable");
        p.put("plugin.name", "pgoutput");
        p.put("publication.name", "debezium");
        p.put("publication.autocreate.mode", "disabled");
        p.put("schema.include.list", "public");
        p.put("skipped.operations", "none");
        p.put("openlineage.integration.enabled", "false");
        p.put("converter.schemas.enable", schemas);
        return p;
    }

    private static String field(String text) {
        return text == null ? "\\N" : text.replace("\\", "\\\\");
    }

    public static void main(String[] args) throws Exception {
        try (PrintWriter out = new PrintWriter(args[3], StandardCharsets.UTF_8);
             DebeziumEngine<ChangeEvent<String, String>> engine = DebeziumEngine.create(Json.class)
                 .using(properties(args[0], args[1], args[2]))
                 .using((success, message, error) -> {
                     if (!success) {
                         System.err.println(message + ": " + error);
                         Runtime.getRuntime().halt(1);
                     }
                 })
                 .notifying((events, committer) -> {
                     for (ChangeEvent<String, String> e : events) {
                         out.println(e.destination() + "\t" + field(e.key()) + "\t" + field(e.value()));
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
