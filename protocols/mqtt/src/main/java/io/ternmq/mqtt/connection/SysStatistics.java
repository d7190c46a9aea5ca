package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.session.SessionCounts;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Computes the values below {@code $SYS/broker/}, with the names and formats of Mosquitto 2.0. Event loop only. */
final class SysStatistics {
    private static final int[] LOAD_MINUTES = {1, 5, 15};
    private static final double MINUTE_MS = 60_000;

    private final MqttTraffic traffic;
    private final BiConsumer<String, String> sink;
    private final long startMs;
    private final Map<String, Load> loads = new HashMap<>();
    private long sampledMs;
    private long heapBytesMax;

    /** Exponential moving averages of a counter's increase per minute. */
    private static final class Load {
        private final double[] averages = new double[LOAD_MINUTES.length];
        private long count;
    }

    /** @param sink receives each topic, without the prefix, and its value */
    SysStatistics(MqttTraffic traffic, long nowMs, BiConsumer<String, String> sink) {
        this.traffic = traffic;
        this.sink = sink;
        this.startMs = nowMs;
        this.sampledMs = nowMs;
    }

    void sample(SessionCounts counts, long nowMs) {
        String version = SysStatistics.class.getPackage().getImplementationVersion();
        sink.accept("version", "TernMQ version " + Objects.requireNonNullElse(version, "development"));
        sink.accept("uptime", TimeUnit.MILLISECONDS.toSeconds(nowMs - startMs) + " seconds");
        long offline = Math.max(0, counts.sessions() - traffic.clients);
        put("clients/total", traffic.clients + offline);
        put("clients/connected", traffic.clients);
        put("clients/active", traffic.clients);
        put("clients/disconnected", offline);
        put("clients/inactive", offline);
        put("clients/expired", counts.expired());
        put("clients/maximum", traffic.clientsMax);
        put("subscriptions/count", counts.subscriptions());
        put("shared_subscriptions/count", counts.sharedSubscriptions());
        put("retained messages/count", counts.retained());
        long heapBytes =
                Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        heapBytesMax = Math.max(heapBytesMax, heapBytes);
        put("heap/current", heapBytes);
        put("heap/maximum", heapBytesMax);
        put("publish/bytes/received", traffic.payloadBytesReceived);
        put("publish/bytes/sent", traffic.payloadBytesSent);
        double minutes = (nowMs - sampledMs) / MINUTE_MS;
        sampledMs = nowMs;
        counter("bytes/received", "bytes/received", traffic.bytesReceived, minutes);
        counter("bytes/sent", "bytes/sent", traffic.bytesSent, minutes);
        counter("messages/received", "messages/received", traffic.packetsReceived, minutes);
        counter("messages/sent", "messages/sent", traffic.packetsSent, minutes);
        counter("publish/messages/received", "publish/received", traffic.publishesReceived, minutes);
        counter("publish/messages/sent", "publish/sent", traffic.publishesSent, minutes);
        counter("publish/messages/dropped", "publish/dropped", traffic.publishesDropped, minutes);
        load("sockets", traffic.sockets, minutes);
        load("connections", traffic.connects, minutes);
    }

    /** @param messages the application messages in the log, and their size */
    void sampleStore(long messages, long bytes) {
        put("messages/stored", messages);
        put("store/messages/count", messages);
        put("store/messages/bytes", bytes);
    }

    private void put(String topic, long value) {
        sink.accept(topic, Long.toString(value));
    }

    private void counter(String topic, String loadName, long count, double minutes) {
        put(topic, count);
        load(loadName, count, minutes);
    }

    /**
     * Updates and reports the moving averages of a counter. The time since the last sample varies, because no samples
     * are taken while there are no subscribers.
     */
    private void load(String name, long count, double minutes) {
        Load load = loads.computeIfAbsent(name, missing -> new Load());
        for (int i = 0; i < LOAD_MINUTES.length; i++) {
            if (minutes > 0) {
                double rate = (count - load.count) / minutes;
                load.averages[i] = rate + Math.exp(-minutes / LOAD_MINUTES[i]) * (load.averages[i] - rate);
            }
            sink.accept(
                    "load/" + name + "/" + LOAD_MINUTES[i] + "min",
                    String.format(Locale.ROOT, "%.2f", load.averages[i]));
        }
        load.count = minutes > 0 ? count : load.count;
    }
}
