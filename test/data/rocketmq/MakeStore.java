// Writes a small store with RocketMQ's own message store, and what that reads back of it as CSV.
//   java -cp 'lib/*' MakeStore.java DIRECTORY
// with rocketmq-store 5.x and what it depends on in lib/.
import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.*;
import org.apache.rocketmq.common.compression.*;
import org.apache.rocketmq.common.message.*;
import org.apache.rocketmq.store.*;
import org.apache.rocketmq.store.config.*;
import org.apache.rocketmq.store.stats.BrokerStatsManager;

public class MakeStore {
    static final Map<String, Integer> QUEUES = new TreeMap<>(Map.of("orders", 2, "packed", 1, "rare", 1));
    static final String[] TAGS = {"new", "new", "paid", "new", "shipped", "new", "paid"};

    static DefaultMessageStore open(String dir, boolean dledger) throws Exception {
        MessageStoreConfig c = new MessageStoreConfig();
        c.setStorePathRootDir(dir);
        c.setMappedFileSizeCommitLog(dledger ? 4096 : 16384);
        c.setMappedFileSizeConsumeQueue(800);
        c.setMaxHashSlotNum(101);
        c.setMaxIndexNum(250);
        c.setHaListenPort(0);
        c.setTimerWheelEnable(false);
        c.setEnableCompaction(false);
        c.setEnabledAppendPropCRC(dir.endsWith("checked"));
        c.setEnableDLegerCommitLog(dledger);
        c.setdLegerGroup("g");
        c.setdLegerSelfId("n0");
        c.setdLegerPeers("n0-127.0.0.1:23917");
        c.setOsPageCacheBusyTimeOutMills(100000);
        DefaultMessageStore s = new DefaultMessageStore(c, new BrokerStatsManager("c", false),
            (a, b, d, e, f, g, h) -> { }, new BrokerConfig(), new ConcurrentHashMap<>());
        s.load();
        s.start();
        return s;
    }

    static void put(MessageStore s, String topic, int queue, int i, String keys, byte[] body, int sysFlag)
        throws Exception {
        for (;; Thread.sleep(500)) {
            MessageExtBrokerInner m = new MessageExtBrokerInner();
            m.setTopic(topic);
            m.setQueueId(queue);
            m.setBody(body);
            m.setSysFlag(sysFlag);
            m.setFlag(i);
            m.setBornTimestamp(1700000000000L + i);
            m.setBornHost(new InetSocketAddress(i % 10 == 3 ? "2001:db8:0:0:1:0:0:7" : "10.0.0.7", 40000 + i));
            m.setStoreHost(new InetSocketAddress(i % 20 == 13 ? "::1" : "10.0.0.1", 10911));
            m.setWaitStoreMsgOK(true);
            MessageAccessor.clearProperty(m, "WAIT");
            if (keys != null) {
                m.setKeys(keys);
                m.setTags(TAGS[i % TAGS.length]);
                MessageAccessor.putProperty(m, "UNIQ_KEY", "U-" + topic + "-" + i);
            }
            m.setPropertiesString(MessageDecoder.messageProperties2String(m.getProperties()));
            if (s.putMessage(m).isOk())
                return;
        }
    }

    static void fill(MessageStore s, int n, int pause) throws Exception {
        for (int i = 0; i < n; i++) {
            byte[] body = ("{\"id\": " + i + ", \"item\": \"" + "abcdefgh".repeat(i % 9) + "\"}").getBytes();
            put(s, "orders", i % 2, i, i % 17 == 16 ? null : "o-" + i + (i % 5 == 0 ? " c-" + i % 3 : ""), body, 0);
            if (i % 60 == 7)
                put(s, "rare", 0, i, i == 7 ? "Aa ключ😀" : "BB", new byte[0], 0);
            if (i >= 10 && i < 13) {
                CompressionType t = CompressionType.values()[i - 10];
                put(s, "packed", 0, i, t.name(), CompressorFactory.getCompressor(t).compress(
                    t.name().repeat(2000).getBytes(), 5), 1 | t.getCompressionFlag());
            }
            if (i % 30 == 29)
                Thread.sleep(pause);
        }
    }

    static String host(SocketAddress a) {
        return ((InetSocketAddress) a).getAddress().getHostAddress() + "," + ((InetSocketAddress) a).getPort();
    }

    static void dump(MessageStore s, String name, PrintWriter out) throws Exception {
        for (String topic : QUEUES.keySet())
            for (int q = 0; q < QUEUES.get(topic); q++)
                for (long i = 0; i < s.getMaxOffsetInQueue(topic, q); i++) {
                    ByteBuffer b = s.getMessage("g", topic, q, i, 1, null).getMessageBufferList().get(0);
                    MessageExt m = MessageDecoder.decode(b);
                    out.println(String.join(",", name, topic, "" + q, "" + i, "" + m.getCommitLogOffset(),
                        "" + m.getBornTimestamp(), "" + m.getStoreTimestamp(), host(m.getBornHost()),
                        m.getMsgId(), Objects.toString(m.getKeys(), ""), Objects.toString(m.getTags(), ""),
                        "" + m.getFlag(),
                        UtilAll.bytes2string(java.security.MessageDigest.getInstance("MD5").digest(
                            m.getBody() == null ? new byte[0] : m.getBody())).substring(0, 8).toLowerCase()));
                }
    }

    public static void main(String[] args) throws Exception {
        try (PrintWriter out = new PrintWriter(args[0] + "/messages.csv", "UTF-8")) {
            for (String name : List.of("plain", "checked", "dledger")) {
                DefaultMessageStore s = open(args[0] + "/" + name, name.equals("dledger"));
                fill(s, name.equals("plain") ? 180 : 24, 2500);
                while (s.dispatchBehindBytes() > 0)
                    Thread.sleep(200);
                Thread.sleep(3000);
                dump(s, name, out);
                out.flush();
                s.shutdown();
            }
        } catch (Throwable t) {
            t.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }
}
