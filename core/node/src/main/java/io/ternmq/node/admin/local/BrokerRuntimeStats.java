package io.ternmq.node.admin.local;

import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.DiskUse;
import io.ternmq.broker.traffic.Latencies;
import io.ternmq.broker.traffic.PastTotals.Rates;
import io.ternmq.broker.traffic.PastTotals.Sample;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.protocol.remoting.RemotingVersion;
import io.ternmq.shard.ShardStats;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Broker runtime statistics with RocketMQ's names and formats. rocketmq-exporter ignores a broker if any of them is
 * missing.
 */
final class BrokerRuntimeStats {
    private static final long SECOND_MS = 1_000;
    /** RocketMQ's send latency buckets: upper bound in milliseconds, and label. */
    private static final List<Map.Entry<Long, String>> SEND_LATENCY_BUCKETS = List.of(
            Map.entry(0L, "<=0ms"),
            Map.entry(10L, "0~10ms"),
            Map.entry(50L, "10~50ms"),
            Map.entry(100L, "50~100ms"),
            Map.entry(200L, "100~200ms"),
            Map.entry(500L, "200~500ms"),
            Map.entry(1_000L, "500ms~1s"),
            Map.entry(2_000L, "1~2s"),
            Map.entry(3_000L, "2~3s"),
            Map.entry(4_000L, "3~4s"),
            Map.entry(5_000L, "4~5s"),
            Map.entry(10_000L, "5~10s"),
            Map.entry(Long.MAX_VALUE, "10s~"));

    private final Broker broker;
    private final long startedMs;
    private final Map<String, Object> table = new TreeMap<>();

    private BrokerRuntimeStats(Broker broker, long startedMs) {
        this.broker = broker;
        this.startedMs = startedMs;
    }

    /**
     * Returns the statistics by name.
     *
     * @param oldestMs the store time of the oldest retained message
     */
    static Map<String, String> of(Broker broker, long startedMs, long oldestMs, int adminRequests) {
        BrokerRuntimeStats stats = new BrokerRuntimeStats(broker, startedMs);
        stats.putStorage(); // first, because it measures the free space on which the status depends
        stats.putBroker(oldestMs);
        stats.putTraffic(broker.traffic());
        stats.putQueues(adminRequests);
        Map<String, String> texts = new TreeMap<>();
        stats.table.forEach((name, value) -> texts.put(name, value.toString()));
        return texts;
    }

    /** Returns the part that every authenticated client may see. The reason for a read-only log may name files. */
    static Map<String, String> status(Broker broker) {
        ShardStats shard = broker.stats();
        return Map.of(
                "product",
                "TernMQ", // Clients check this before using TernMQ extensions.
                "brokerActive",
                Boolean.toString(shard.stoppedReason() == null),
                "logDamageCount",
                Long.toString(shard.corruptionCount()),
                "diskFull",
                Boolean.toString(broker.shard().wasDiskFull()),
                "readOnlyReason",
                broker.readOnlyReason() == null ? "" : "see the server log");
    }

    private void putBroker(long oldestMs) {
        ShardStats shard = broker.stats();
        table.putAll(status(broker));
        table.put("brokerVersion", RemotingVersion.V5_5_0);
        table.put("brokerVersionDesc", "V5_5_0");
        table.put("bootTimestamp", startedMs);
        table.put("startAcceptSendRequestTimeStamp", startedMs);
        table.put("runtime", (broker.clock().time() - startedMs) / SECOND_MS + " seconds");
        table.put("commitLogMinOffset", shard.startPosition());
        table.put("commitLogMaxOffset", shard.committedPosition());
        table.put("earliestMessageTimeStamp", oldestMs);
        table.put("shardTimeAheadMillis", broker.timeAheadMs());
        table.put("readOnlyReason", Objects.requireNonNullElse(broker.readOnlyReason(), ""));
    }

    private void putTraffic(Traffic traffic) {
        table.put("putTps", rates(traffic, Rates::sent));
        table.put("getTransferredTps", rates(traffic, Rates::delivered));
        table.put("getTransferedTps", rates(traffic, Rates::delivered)); // The spelling that older tools use.
        table.put("getFoundTps", rates(traffic, Rates::responses));
        table.put("getTotalTps", rates(traffic, Rates::responses));
        table.put("getMissTps", rates(traffic, rates -> 0)); // Pulls are long-polled, so they never miss.
        Sample midnight = traffic.past().atMidnight();
        Sample midnightBefore = traffic.past().atPreviousMidnight();
        table.put("msgPutTotalTodayNow", traffic.sentCount());
        table.put("msgPutTotalTodayMorning", midnight.sent());
        table.put("msgPutTotalYesterdayMorning", midnightBefore.sent());
        table.put("msgGetTotalTodayNow", traffic.deliveredCount());
        table.put("msgGetTotalTodayMorning", midnight.delivered());
        table.put("msgGetTotalYesterdayMorning", midnightBefore.delivered());
        long sentCount = traffic.sentCount();
        table.put("putMessageTimesTotal", sentCount);
        table.put("putMessageSizeTotal", traffic.sentBytes());
        table.put("putMessageAverageSize", sentCount == 0 ? 0.0 : (double) traffic.sentBytes() / sentCount);
        Latencies sends = traffic.sendLatencies();
        StringBuilder times = new StringBuilder();
        long fromMs = -1;
        for (Map.Entry<Long, String> time : SEND_LATENCY_BUCKETS) {
            times.append('[').append(time.getValue()).append("]:");
            times.append(sends.countBetween(fromMs, time.getKey())).append(' ');
            fromMs = time.getKey();
        }
        table.put("putMessageDistributeTime", times.toString().strip());
        table.put("putMessageEntireTimeMax", sends.maxMs());
        table.put("putLatency99", String.format(Locale.ROOT, "%.2f", sends.quantileMs(0.99)));
        table.put("putLatency999", String.format(Locale.ROOT, "%.2f", sends.quantileMs(0.999)));
    }

    /** Formats the rates over the last 10 seconds, 1 minute and 10 minutes. */
    private static String rates(Traffic traffic, ToDoubleFunction<Rates> metric) {
        return String.format(
                Locale.ROOT,
                "%.2f %.2f %.2f",
                metric.applyAsDouble(traffic.rates(10 * SECOND_MS)),
                metric.applyAsDouble(traffic.rates(60 * SECOND_MS)),
                metric.applyAsDouble(traffic.rates(600 * SECOND_MS)));
    }

    private void putStorage() {
        DiskUse disk = broker.diskUse();
        table.put(
                "commitLogDirCapacity",
                "Total : " + gib(disk.totalBytes()) + ", Free : " + gib(disk.usableBytes()) + ".");
        table.put("commitLogDiskRatio", disk.usedRatio());
        table.put("consumeQueueDiskRatio", disk.usedRatio());
        table.put("remainHowManyDataToFlush", "0 B"); // Everything visible to readers is already written.
    }

    private static String gib(long bytes) {
        return String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1L << 30));
    }

    private void putQueues(int adminRequests) {
        table.put("sendThreadPoolQueueSize", broker.stats().mailboxCount());
        table.put("sendThreadPoolQueueCapacity", broker.waitingCommandsMax());
        table.put("pullThreadPoolQueueSize", broker.readers().waitingCount());
        table.put("pullThreadPoolQueueCapacity", broker.readers().waitingMax());
        table.put("queryThreadPoolQueueSize", adminRequests);
        table.put("queryThreadPoolQueueCapacity", AdminExecutor.WAITING_MAX);
        table.put("timerEnqueueTps", "0.0");
        table.put("timerDequeueTps", "0.0");
        for (String name : List.of(
                "sendThreadPoolQueueHeadWaitTimeMills",
                "pullThreadPoolQueueHeadWaitTimeMills",
                "queryThreadPoolQueueHeadWaitTimeMills",
                "ackThreadPoolQueueSize",
                "ackThreadPoolQueueHeadWaitTimeMills",
                "pageCacheLockTimeMills",
                "dispatchMaxBuffer",
                "dispatchBehindBytes",
                "getMessageEntireTimeMax",
                "remainTransientStoreBufferNumbs",
                "timerReadBehind",
                "timerOffsetBehind",
                "timerCongestNum")) {
            table.put(name, 0); // Not applicable to TernMQ, but tools require these keys.
        }
    }
}
