package io.ternmq.bench.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** The MQTT workloads, against any server on the loopback address. Each fails if a message is lost. */
public final class MqttLoad {
    private static final byte[] PAYLOAD = new byte[100];
    private static final int IN_FLIGHT_COUNT = 200;
    private static final int LAG_COUNT_MAX = 5_000;
    private static final int CONNECT_BATCH_COUNT = 100;

    private final int port;
    private final ProcessGroup server;

    public MqttLoad(int port, ProcessGroup server) {
        this.port = port;
        this.server = server;
    }

    /**
     * Measures the throughput of 100-byte messages from publishers to one subscriber. To keep servers from dropping
     * messages, at most 200 messages are unacknowledged, and the subscriber lags by at most 5,000.
     */
    public JsonLine throughput(int qos, int publisherCount, long warmUpMs, long measuredMs) throws IOException {
        try (LoadConnections all = new LoadConnections(port)) {
            all.open().connect("subscriber", true).subscribe("load/#", qos).flush();
            List<LoadConnection> publishers = new ArrayList<>();
            for (int i = 0; i < publisherCount; i++) {
                publishers.add(all.open().connect("publisher" + i, true));
                publishers.get(i).flush();
            }
            all.await(() -> all.subscribedCount == 1 && all.connectedCount == publisherCount + 1);
            publishFor(warmUpMs, qos, all, publishers);
            long before = all.receivedCount;
            double cpuSeconds = -server.cpuSeconds();
            long startNs = System.nanoTime();
            publishFor(measuredMs, qos, all, publishers);
            long count = all.receivedCount - before;
            return new JsonLine()
                    .put("messages", count)
                    .put("msg_s", count * 1e9 / (System.nanoTime() - startNs))
                    .put("server_cpu_us_per_msg", (cpuSeconds + server.cpuSeconds()) * 1e6 / count);
        }
    }

    private static void publishFor(long ms, int qos, LoadConnections all, List<LoadConnection> publishers)
            throws IOException {
        long endNs = System.nanoTime() + ms * 1_000_000;
        long sent = all.receivedCount;
        int window = (qos == 0 ? LAG_COUNT_MAX : IN_FLIGHT_COUNT) / publishers.size();
        while (System.nanoTime() < endNs) {
            for (int i = 0; i < publishers.size(); i++) {
                LoadConnection publisher = publishers.get(i);
                byte[] topic = ("load/" + i).getBytes(UTF_8);
                long free = qos == 0 ? window : window - (publisher.publishedCount - publisher.acknowledgedCount);
                for (; free > 0 && sent - all.receivedCount < LAG_COUNT_MAX; free--, sent++) {
                    publisher.publish(topic, qos, false, PAYLOAD);
                }
                publisher.flush();
            }
            all.poll();
        }
        long total = sent;
        all.await(() -> all.receivedCount >= total);
    }

    /**
     * Measures the median time from publishing a message until all subscribers have received it. Warms up with the same
     * number of rounds first.
     */
    public JsonLine fanOut(int qos, int subscriberCount, int rounds) throws IOException {
        try (LoadConnections all = new LoadConnections(port)) {
            subscribe(all, subscriberCount, i -> "fan/out", qos);
            LoadConnection publisher = all.open().connect("publisher", true);
            double[] ms = new double[rounds];
            double cpuSeconds = 0;
            for (int round = 0; round < 2 * rounds; round++) {
                cpuSeconds = round == rounds ? server.cpuSeconds() : cpuSeconds;
                long expected = all.receivedCount + subscriberCount;
                long startNs = System.nanoTime();
                publisher.publish("fan/out".getBytes(UTF_8), qos, false, PAYLOAD);
                publisher.flush();
                all.await(() -> all.receivedCount >= expected);
                ms[round % rounds] = (System.nanoTime() - startNs) / 1e6;
            }
            return new JsonLine()
                    .put("ms", Median.of(ms))
                    .put("server_cpu_ms", (server.cpuSeconds() - cpuSeconds) * 1e3 / rounds);
        }
    }

    /** Connects devices that each subscribe to a topic of their own, and sends each of them a message. */
    public JsonLine connections(int count, Measurement whileConnected) throws IOException {
        try (LoadConnections all = new LoadConnections(port)) {
            long startNs = System.nanoTime();
            subscribe(all, count, i -> "commands/" + i, 1);
            double seconds = (System.nanoTime() - startNs) / 1e9;
            publishEach(all, count, i -> "commands/" + i, false);
            all.await(() -> all.receivedCount == count);
            return new JsonLine().put("connect_s", seconds).putAll(whileConnected.take());
        }
    }

    /** Leaves retained messages on {@code deviceN/state}, and offline sessions that subscribe to {@code deviceN/set}. */
    public JsonLine fill(int retainedCount, int sessionCount) throws IOException {
        long startNs = System.nanoTime();
        try (LoadConnections all = new LoadConnections(port)) {
            publishEach(all, retainedCount, i -> "device" + i + "/state", true);
            long retainedNs = System.nanoTime();
            for (int first = 0; first < sessionCount; first += CONNECT_BATCH_COUNT) {
                int end = Math.min(sessionCount, first + CONNECT_BATCH_COUNT);
                List<LoadConnection> batch = new ArrayList<>();
                for (int i = first; i < end; i++) {
                    batch.add(all.open().connect("device" + i, false).subscribe("device" + i + "/set", 1));
                    batch.get(i - first).flush();
                }
                all.await(() -> all.subscribedCount == end);
                for (LoadConnection connection : batch) {
                    connection.close();
                }
            }
            return new JsonLine()
                    .put("retain_s", (retainedNs - startNs) / 1e9)
                    .put("sessions_s", (System.nanoTime() - retainedNs) / 1e9);
        }
    }

    /**
     * Checks that a device created by {@link #fill} has its session, its retained state, and a message sent while it
     * was offline.
     */
    public void verify(int device) throws IOException {
        try (LoadConnections all = new LoadConnections(port)) {
            publishEach(all, 1, i -> "device" + device + "/set", false);
            LoadConnection resumed = all.open().connect("device" + device, false);
            resumed.subscribe("device" + device + "/state", 0).flush();
            all.await(() -> all.subscribedCount == 1);
            if (!resumed.sessionPresent) {
                throw new IOException("the session of device" + device + " is lost");
            }
            all.await(() -> all.receivedCount >= 2);
            resumed.close();
        }
    }

    private static void subscribe(LoadConnections all, int count, IntFunction<String> filter, int qos)
            throws IOException {
        for (int i = 0; i < count; i++) {
            all.open()
                    .connect("subscriber" + i, true)
                    .subscribe(filter.apply(i), qos)
                    .flush();
            int opened = i + 1;
            all.await(() -> opened - all.subscribedCount < CONNECT_BATCH_COUNT);
        }
        all.await(() -> all.subscribedCount == count);
    }

    private static void publishEach(LoadConnections all, int count, IntFunction<String> topic, boolean retain)
            throws IOException {
        LoadConnection publisher = all.open().connect("publisher", true);
        while (publisher.acknowledgedCount < count) {
            while (publisher.publishedCount < Math.min(count, publisher.acknowledgedCount + IN_FLIGHT_COUNT)) {
                publisher.publish(topic.apply((int) publisher.publishedCount).getBytes(UTF_8), 1, retain, PAYLOAD);
            }
            publisher.flush();
            all.poll();
        }
    }

    /** Measures the server's resource use from outside its process. */
    public interface Measurement {
        JsonLine take() throws IOException;
    }
}
