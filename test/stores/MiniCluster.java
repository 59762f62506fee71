import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.hdfs.MiniDFSNNTopology;

/** HDFS on loopback with two namenodes, of which the second is active. It writes their web addresses to the file "namenodes". */
public class MiniCluster {
    public static void main(String[] args) throws Exception {
        Configuration conf = new Configuration();
        conf.setInt("dfs.ls.limit", 2);
        conf.setInt("dfs.replication", 1);
        MiniDFSCluster cluster = new MiniDFSCluster.Builder(conf, new File("dfs").getAbsoluteFile())
                .nnTopology(MiniDFSNNTopology.simpleHATopology()).numDataNodes(1).build();
        cluster.transitionToActive(1);
        cluster.waitActive();
        cluster.getFileSystem(1).setPermission(new org.apache.hadoop.fs.Path("/"), new FsPermission((short) 0777));
        Files.writeString(Path.of("namenodes"), String.format("http://127.0.0.1:%d,http://127.0.0.1:%d\n",
                cluster.getNameNode(0).getHttpAddress().getPort(), cluster.getNameNode(1).getHttpAddress().getPort()));
        Thread.sleep(Long.MAX_VALUE);
    }
}
