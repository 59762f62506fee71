// Flink upserts up to 50 rows a second into a table (id, v), and prints their ids. An id counts the steps of 20 ms since a time, so that another writer can meet it.
// The arguments are the table, that time in milliseconds, and the seconds to run. The variable CATALOG_URI names the catalog. A failed commit ends the job.
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.flink.CatalogLoader;
import org.apache.iceberg.flink.TableLoader;
import org.apache.iceberg.flink.sink.IcebergSink;

public class Upserts {
    static RowData tick(long origin) throws InterruptedException {
        Thread.sleep(20);
        int id = (int) ((System.currentTimeMillis() - origin) / 20);

        IO.println(id);
        return GenericRowData.of(id, -1);
    }

    void main(String[] arguments) throws Exception {
        long origin = Long.parseLong(arguments[1]);
        var properties = Map.of("uri", System.getenv("CATALOG_URI"), "warehouse", "lake", "credential", "engine:secret");
        var hadoop = new org.apache.hadoop.conf.Configuration();
        var settings = Configuration.fromMap(Map.of(
            "rest.bind-address", "127.0.0.1", "rest.address", "127.0.0.1",
            "jobmanager.bind-host", "127.0.0.1", "jobmanager.rpc.address", "127.0.0.1",
            "taskmanager.bind-host", "127.0.0.1", "taskmanager.host", "127.0.0.1",
            "restart-strategy.type", "none", "heartbeat.timeout", "300000", "execution.checkpointing.interval", "2s"));
        var environment = StreamExecutionEnvironment.createLocalEnvironment(1, settings);
        var ticks = new DataGeneratorSource<>(_ -> tick(origin), 50 * Long.parseLong(arguments[2]), TypeInformation.of(RowData.class));

        hadoop.set("fs.permissions.umask-mode", "007");
        var table = TableLoader.fromCatalog(CatalogLoader.rest("lake", hadoop, properties), TableIdentifier.of("public", arguments[0]));
        IcebergSink.forRowData(environment.fromSource(ticks, WatermarkStrategy.noWatermarks(), "ticks")).tableLoader(table).upsert(true).append();
        environment.execute();
        System.exit(0);
    }
}
