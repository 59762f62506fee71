// A streaming read of Flink, which prints the first column of each row of the table that its argument names. The variable CATALOG_URI names the catalog.
import java.time.Duration;
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.data.RowData;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.flink.CatalogLoader;
import org.apache.iceberg.flink.TableLoader;
import org.apache.iceberg.flink.source.IcebergSource;
import org.apache.iceberg.flink.source.StreamingStartingStrategy;

public class Stream {
    public static void main(String[] arguments) throws Exception {
        var properties = Map.of("uri", System.getenv("CATALOG_URI"), "warehouse", "lake", "credential", "engine:secret");
        var catalog = CatalogLoader.rest("lake", new org.apache.hadoop.conf.Configuration(), properties);
        var source = IcebergSource.forRowData()
            .tableLoader(TableLoader.fromCatalog(catalog, TableIdentifier.of("public", arguments[0])))
            .streaming(true)
            .streamingStartingStrategy(StreamingStartingStrategy.TABLE_SCAN_THEN_INCREMENTAL)
            .monitorInterval(Duration.ofSeconds(1))
            .maxAllowedPlanningFailures(-1) // The catalog is killed now and then.
            .build();
        var settings = Configuration.fromMap(Map.of(
            "rest.bind-address", "127.0.0.1", "rest.address", "127.0.0.1",
            "jobmanager.bind-host", "127.0.0.1", "jobmanager.rpc.address", "127.0.0.1",
            "taskmanager.bind-host", "127.0.0.1", "taskmanager.host", "127.0.0.1",
            "restart-strategy.type", "none", "heartbeat.timeout", "300000"));
        var environment = StreamExecutionEnvironment.createLocalEnvironment(1, settings);

        environment.fromSource(source, WatermarkStrategy.noWatermarks(), "clicks", TypeInformation.of(RowData.class))
            .map(row -> row.getInt(0))
            .print();
        environment.execute();
    }
}
