import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.*;

/** Kafka's tiered storage in a directory, whose reads take as long as those of an object store. */
public class SlowStore implements RemoteStorageManager {
    private final RemoteStorageManager files = new LocalTieredStorage();

    private static void delay() throws RemoteStorageException {
        try {
            Thread.sleep(30);
        } catch (InterruptedException e) {
            System.err.println("SlowStore: a read was cancelled");
            throw new RemoteStorageException(e);
        }
    }

    public void configure(Map<String, ?> settings) {
        files.configure(settings);
    }

    public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData data)
            throws RemoteStorageException {
        return files.copyLogSegmentData(segment, data);
    }

    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        delay();
        return files.fetchLogSegment(segment, start);
    }

    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end) throws RemoteStorageException {
        delay();
        return files.fetchLogSegment(segment, start, end);
    }

    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        delay();
        return files.fetchIndex(segment, type);
    }

    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        files.deleteLogSegmentData(segment);
    }

    public void close() throws java.io.IOException {
        files.close();
    }
}
