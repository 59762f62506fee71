// A Hive Metastore on loopback, with its database in memory. Usage: java Metastore DIRECTORY PORT
import java.io.File;
import java.net.URI;
import java.sql.DriverManager;
import java.util.Map;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.hive.metastore.HiveMetaStore;
import org.apache.hadoop.hive.metastore.conf.MetastoreConf;
import org.apache.hadoop.hive.metastore.security.HadoopThriftAuthBridge;

public class Metastore {
  static final String DATABASE = "jdbc:derby:memory:metastore;create=true";
  // The jar creates all tables but those of the locks.
  static final String[] LOCK_TABLES = {
    "CREATE TABLE TXNS (TXN_ID bigint, TXN_STATE char(1), TXN_STARTED bigint, TXN_LAST_HEARTBEAT bigint, TXN_TYPE int)",
    "CREATE TABLE TXN_LOCK_TBL (TXN_LOCK bigint)",
    "INSERT INTO TXN_LOCK_TBL VALUES (1)",
    "CREATE TABLE NEXT_LOCK_ID (NL_NEXT bigint)",
    "INSERT INTO NEXT_LOCK_ID VALUES (1)",
    "CREATE TABLE AUX_TABLE (MT_KEY1 varchar(128), MT_KEY2 bigint, MT_COMMENT varchar(255), PRIMARY KEY (MT_KEY1, MT_KEY2))",
    "CREATE TABLE HIVE_LOCKS (HL_LOCK_EXT_ID bigint, HL_LOCK_INT_ID bigint, HL_TXNID bigint, HL_DB varchar(128),"
        + " HL_TABLE varchar(256), HL_PARTITION varchar(767), HL_LOCK_STATE char(1), HL_LOCK_TYPE char(1),"
        + " HL_LAST_HEARTBEAT bigint, HL_ACQUIRED_AT bigint, HL_USER varchar(128), HL_HOST varchar(128), HL_HEARTBEAT_COUNT int,"
        + " HL_AGENT_INFO varchar(128), HL_BLOCKEDBY_EXT_ID bigint, HL_BLOCKEDBY_INT_ID bigint)"
  };

  /** The metastore only asks whether a table's directory exists, so it needs no client of S3. */
  public static class EmptyDirectories extends RawLocalFileSystem {
    @Override public URI getUri() { return URI.create("s3://warehouse"); }
    @Override protected void checkPath(Path path) {}
    @Override public File pathToFile(Path path) { return new File(System.getProperty("java.io.tmpdir"), "none"); }
    @Override public FileStatus getFileStatus(Path path) { return new FileStatus(0, true, 1, 0, 0, path); }
    @Override public FileStatus[] listStatus(Path path) { return new FileStatus[0]; }
  }

  public static void main(String[] args) throws Throwable {
    try (var connection = DriverManager.getConnection(DATABASE)) {
      for (String command : LOCK_TABLES) connection.createStatement().execute(command);
    }
    var conf = MetastoreConf.newMetastoreConf();
    Map.of(
        "metastore.thrift.bind.host", "127.0.0.1",
        "metastore.warehouse.dir", "file://" + args[0],
        "javax.jdo.option.ConnectionURL", DATABASE,
        "datanucleus.schema.autoCreateAll", "true",
        "metastore.schema.verification", "false",
        "metastore.expression.proxy", "org.apache.hadoop.hive.metastore.DefaultPartitionExpressionProxy",
        "metastore.task.threads.always", "org.apache.hadoop.hive.metastore.events.EventCleanerTask",
        "metastore.metadata.transformer.class", " ",
        "metastore.disallow.incompatible.col.type.changes", "false",
        "fs.s3.impl", EmptyDirectories.class.getName()).forEach(conf::set);
    HiveMetaStore.startMetaStore(Integer.parseInt(args[1]), HadoopThriftAuthBridge.getBridge(), conf);
  }
}
