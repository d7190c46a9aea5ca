package io.ternmq.bench.compare;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.LiveHeap;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.mqtt.DeviceFleet;
import io.ternmq.bench.mqtt.MqttLoad;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Measures MQTT against Mosquitto (without persistence) and TernMQ alternately, then TernMQ's capacity with 256 MB of
 * heap.
 * <pre>
 *   --tern DIR   --work DIR   --mosquitto mosquitto   --flush sync   --parts throughput,fan-out,connections,state
 *   --seconds 3 each   --warmup 8   --runs 3   --subscribers 10000   --connections 50000
 *   --retained 1000000   --sessions 200000
 *   --parts reconnect   --devices 3000    logins by password after a restart; takes minutes, so only on request
 *   --parts failover    --devices 3000    the same on three nodes, after a leader's crash and a rolling restart
 * </pre>
 */
public final class MqttBench {
    private static final int PORT = Ports.MQTT;
    private static final int HTTP_PORT = 8_080;
    private static final int MQTT_PORT_OFFSET = -4;
    private static final int HTTP_PORT_OFFSET = -3;
    /** Nodes exchange verified passwords every five seconds. */
    private static final long SETTLE_MS = 6_000;

    private static final int FAN_OUT_ROUNDS = 15;
    private static final int RESERVED_FILE_COUNT = 1_000;
    private static final int SMALL_HEAP_MIB = 256;
    private static final String MANY_CONNECTIONS = "connection.count-max=100000";

    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final String mosquitto;
    private final Flush flush;
    private final List<String> parts;
    private final long warmUpMs;
    private final long measuredMs;
    private final int runs;
    private final int subscriberCount;
    private final int connectionCount;
    private final int retainedCount;
    private final int sessionCount;
    private final int fleetSize;

    public MqttBench(Options options, PrintStream out) {
        this.out = out;
        this.work = options.directory("work");
        this.tern = options.directory("tern");
        this.mosquitto = options.text("mosquitto", "mosquitto");
        this.flush = Flush.valueOf(options.text("flush", "sync").toUpperCase(Locale.ROOT));
        this.parts = List.of(
                options.text("parts", "throughput,fan-out,connections,state").split(",", -1));
        this.warmUpMs = options.secondsAsMs("warmup", 8);
        this.measuredMs = options.secondsAsMs("seconds", 3);
        this.runs = options.count("runs", 3);
        this.subscriberCount = options.count("subscribers", 10_000);
        this.connectionCount = options.count("connections", 50_000);
        this.retainedCount = options.count("retained", 1_000_000);
        this.sessionCount = options.count("sessions", 200_000);
        this.fleetSize = options.positiveCount("devices", 3_000);
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        if (parts.contains("throughput") || parts.contains("fan-out")) {
            compare();
        }
        if (parts.contains("connections")) {
            connections();
        }
        if (parts.contains("state")) {
            state();
        }
        if (parts.contains("reconnect")) {
            reconnect();
        }
        if (parts.contains("failover")) {
            failover();
        }
        return 0;
    }

    private void compare() throws IOException, InterruptedException {
        Map<String, Double> theirs;
        try (Server server = new Mosquitto(mosquitto, work).start()) {
            theirs = measure("Mosquitto", server, Math.min(warmUpMs, 500));
        }
        try (Server server = new TernMq(tern, work).start(flush, MANY_CONNECTIONS)) {
            Ports.awaitListening(PORT);
            measure("TernMQ", server, warmUpMs)
                    .forEach((workload, ours) -> print(new JsonLine()
                            .put("tool", "mqtt")
                            .put("workload", workload)
                            .put("ternmq", ours)
                            .put("mosquitto", theirs.getOrDefault(workload, Double.NaN))
                            .put("ratio", ours / theirs.getOrDefault(workload, Double.NaN))));
        }
    }

    /** Returns the median of each workload. */
    private Map<String, Double> measure(String name, Server server, long jitMs) throws IOException {
        MqttLoad load = new MqttLoad(PORT, server.processes());
        Map<String, Double> medians = new LinkedHashMap<>();
        for (int[] shape : parts.contains("throughput") ? new int[][] {{0, 1}, {1, 1}, {1, 10}} : new int[0][]) {
            String workload = "qos" + shape[0] + "_" + shape[1] + "_publishers_msg_s";
            double[] rates = new double[runs];
            for (int run = 0; run < runs; run++) {
                JsonLine line = load.throughput(shape[0], shape[1], run == 0 ? jitMs : 0, measuredMs);
                print(line.put("workload", workload).put("server", name));
                rates[run] = line.number("msg_s").orElseThrow();
            }
            medians.put(workload, Median.of(rates));
        }
        for (int qos = 0; qos <= 1 && parts.contains("fan-out"); qos++) {
            String workload = "qos" + qos + "_" + subscriberCount + "_subscribers_ms";
            JsonLine line = load.fanOut(qos, subscriberCount, FAN_OUT_ROUNDS);
            print(line.put("workload", workload).put("server", name));
            medians.put(workload, line.number("ms").orElseThrow());
        }
        return medians;
    }

    private void connections() throws IOException, InterruptedException {
        long filesMax =
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getMaxFileDescriptorCount();
        int count = (int) Math.min(connectionCount, filesMax - RESERVED_FILE_COUNT);
        long heapMib = (long) SMALL_HEAP_MIB * count / connectionCount;
        if (count < connectionCount) {
            out.println("ulimit -n is " + filesMax + ": measuring " + count + " connections with " + heapMib
                    + " MiB, not " + connectionCount + " with " + SMALL_HEAP_MIB);
        }
        try (Server server = new TernMq(tern, work, heapOf(heapMib)).start(flush, MANY_CONNECTIONS)) {
            Ports.awaitListening(PORT);
            double idleMib = heap(server).number("live_heap_mib").orElseThrow();
            JsonLine line = new MqttLoad(PORT, server.processes()).connections(count, () -> heap(server));
            double mib = line.number("live_heap_mib").orElseThrow() - idleMib;
            print(line.put("tool", "mqtt")
                    .put("connections", count)
                    .put("heap_max_mib", heapMib)
                    .put("heap_bytes_each", mib * (1 << 20) / count));
        }
    }

    private void state() throws IOException, InterruptedException {
        TernMq ternMq = new TernMq(tern, work, heapOf(SMALL_HEAP_MIB));
        JsonLine line;
        try (Server server = ternMq.start(flush)) {
            Ports.awaitListening(PORT);
            line = new MqttLoad(PORT, server.processes()).fill(retainedCount, sessionCount);
            server.kill();
        }
        try (Server server = ternMq.restart(flush)) {
            Ports.awaitListening(PORT);
            MqttLoad load = new MqttLoad(PORT, server.processes());
            int deviceCount = Math.min(retainedCount, sessionCount);
            load.verify(deviceCount - 1);
            line.put("restart_after_kill_s", (System.currentTimeMillis() - server.startMs()) / 1e3);
            for (int device = 0; device < deviceCount - 1; device += deviceCount / 100 + 1) {
                load.verify(device);
            }
            print(line.put("tool", "mqtt")
                    .put("retained", retainedCount)
                    .put("sessions", sessionCount)
                    .putAll(heap(server)));
        }
    }

    private void reconnect() throws IOException, InterruptedException {
        TernMq ternMq = new TernMq(tern, work);
        try (var fleet = new DeviceFleet(fleetSize)) {
            try (Server server = ternMq.start(Flush.SYNC)) {
                Ports.awaitListening(HTTP_PORT);
                fleet.register(HTTP_PORT);
                server.kill();
            }
            try (Server server = ternMq.restart(flush, MANY_CONNECTIONS)) {
                Ports.awaitListening(PORT);
                print(fleet.connect(List.of(PORT), server.processes()).put("tool", "mqtt"));
            }
        }
    }

    private void failover() throws IOException, InterruptedException {
        var cluster = new TernMqCluster(tern, work, 1);
        Path secret =
                Files.writeString(Files.createDirectories(work).resolve("cluster.secret"), UUID.randomUUID() + "\n");
        String[] settings = {"cluster.secret-file=" + secret, MANY_CONNECTIONS};
        List<Integer> ports = TernMqCluster.NODES.stream()
                .map(node -> node + MQTT_PORT_OFFSET)
                .toList();
        try (var fleet = new DeviceFleet(fleetSize);
                ServerProcesses servers = cluster.start(settings)) {
            fleet.register(leader() + HTTP_PORT_OFFSET);
            print(fleet.connect(ports, servers.processes()).put("tool", "mqtt").put("after", "registration"));
            TimeUnit.MILLISECONDS.sleep(SETTLE_MS);

            int crashed = leader();
            servers.kill(crashed);
            print(fleet.connect(ports, servers.processes()).put("tool", "mqtt").put("after", "failover"));
            cluster.startAgain(servers, crashed, settings);

            for (int node : TernMqCluster.NODES) {
                servers.stop(node);
                cluster.startAgain(servers, node, settings);
            }
            print(fleet.connect(ports, servers.processes()).put("tool", "mqtt").put("after", "rolling restart"));
        }
    }

    /** Only the leader listens for MQTT. */
    private static int leader() throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 600; attempt++) {
            for (int node : TernMqCluster.NODES) {
                if (Ports.isListening(node + MQTT_PORT_OFFSET)) {
                    return node;
                }
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        throw new IOException("no node listens for MQTT");
    }

    private static Map<String, String> heapOf(long mib) {
        return Map.of("TERN_HEAP", mib + "m");
    }

    /** Returns the server's memory after a full collection. */
    private JsonLine heap(Server server) throws IOException {
        return new JsonLine()
                .put("live_heap_mib", LiveHeap.mib(server.processes().commaSeparated(), work.resolve("logs/heap.txt")))
                .put("anon_mib", server.processes().anonymousMib());
    }

    private void print(JsonLine line) {
        out.println(line);
        out.flush();
    }
}
