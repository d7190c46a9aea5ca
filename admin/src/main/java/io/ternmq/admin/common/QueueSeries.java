package io.ternmq.admin.common;

import io.ternmq.admin.MetricsSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The metrics that every engine reports, with RocketMQ's names and labels. */
public final class QueueSeries {
    /** Maximum number of group and topic pairs reported individually; the rest are summed under {@value #REST}. */
    public static final int PAIRS_MAX = 10_000;

    public static final String REST = "_rest";

    private QueueSeries() {}

    /**
     * @param ready messages that wait for delivery
     * @param inFlight messages that were delivered but not acknowledged
     * @param waitingMs the age of the oldest ready or in-flight message
     */
    public record Pair(
            String group, String topic, boolean isRetry, boolean isSystem, long ready, long inFlight, long waitingMs) {
        long messages() {
            return ready + inFlight;
        }

        public String labels() {
            return MetricsSnapshot.labels(
                    "consumer_group",
                    group,
                    "topic",
                    topic,
                    "is_retry",
                    Boolean.toString(isRetry),
                    "is_system",
                    Boolean.toString(isSystem));
        }
    }

    public static void lags(MetricFamilies metrics, List<Pair> lags) {
        List<Pair> shown = lags;
        if (lags.size() > PAIRS_MAX) {
            List<Pair> sorted = lags.stream()
                    .sorted(Comparator.comparingLong(Pair::messages).reversed())
                    .toList();
            shown = new ArrayList<>(sorted.subList(0, PAIRS_MAX));
            shown.add(sum(sorted.subList(PAIRS_MAX, sorted.size())));
        }
        List<String> labels = shown.stream().map(Pair::labels).toList(); // formatted once, used by five metrics
        metrics.gauge("rocketmq_consumer_lag_messages", "Messages that a group has not acknowledged");
        each(metrics, shown, labels, Pair::messages);
        metrics.gauge("rocketmq_consumer_ready_messages", "Messages waiting for delivery to a group");
        each(metrics, shown, labels, Pair::ready);
        metrics.gauge("rocketmq_consumer_inflight_messages", "Messages delivered to a group but not acknowledged");
        each(metrics, shown, labels, Pair::inFlight);
        metrics.gauge("rocketmq_consumer_lag_latency_milliseconds", "Age of a group's oldest unacknowledged message");
        each(metrics, shown, labels, Pair::waitingMs);
        metrics.gauge("rocketmq_consumer_queueing_latency_milliseconds", "Age of a group's oldest undelivered message");
        each(metrics, shown, labels, lag -> lag.ready() == 0 ? 0 : lag.waitingMs());
        metrics.gauge("ternmq_consumer_lag_summed_up", "Group and topic pairs whose lag is summed under " + REST);
        metrics.value(Math.max(0, lags.size() - PAIRS_MAX));
    }

    private static void each(
            MetricFamilies metrics, List<Pair> lags, List<String> labels, ToLongFunction<Pair> metric) {
        for (int i = 0; i < labels.size(); i++) {
            metrics.value(metric.applyAsLong(lags.get(i)), labels.get(i));
        }
    }

    private static Pair sum(List<Pair> rest) {
        return new Pair(
                REST,
                REST,
                false,
                false,
                rest.stream().mapToLong(Pair::ready).sum(),
                rest.stream().mapToLong(Pair::inFlight).sum(),
                rest.stream().mapToLong(Pair::waitingMs).max().orElse(0));
    }

    /**
     * Adds the metrics for delayed messages, pending transactions and dead letters.
     *
     * @param timed delayed messages by topic
     * @param undecided pending transactional messages
     * @param deadLetters retained dead letters by group
     * @param deadLettered the total ever dead-lettered, by group
     */
    public static void waiting(
            MetricFamilies metrics,
            Map<String, Long> timed,
            long undecided,
            Map<String, Long> deadLetters,
            Map<String, Long> deadLettered) {
        metrics.gauge("rocketmq_timing_messages", "Scheduled messages that are not due yet");
        timed.forEach((topic, count) -> metrics.value(count, "topic", topic));
        metrics.gauge("rocketmq_half_messages", "Pending transactional messages")
                .value(undecided);
        metrics.gauge("ternmq_dead_letters", "Stored dead letters");
        deadLetters.forEach((group, count) -> metrics.value(count, "consumer_group", group));
        metrics.counter("rocketmq_send_to_dlq_messages", "Messages that became dead letters");
        deadLettered.forEach((group, count) -> metrics.value(count, "consumer_group", group));
    }

    /** Starts the metric family for messages that expired unconsumed; {@link #expired} adds its series. */
    public static void beginExpired(MetricFamilies metrics) {
        metrics.counter("ternmq_expired_messages", "Messages that retention deleted before a group had consumed them");
    }

    public static void expired(MetricFamilies metrics, String group, String topic, long count) {
        metrics.value(count, "consumer_group", group, "topic", topic);
    }

    /** Every reason has a series from the start, so that Prometheus sees its first increase. */
    public static void discarded(MetricFamilies metrics, Map<DiscardReason, Long> counts) {
        metrics.counter("ternmq_discarded_messages", "Acknowledged messages that were discarded instead of delivered");
        for (DiscardReason reason : DiscardReason.values()) {
            metrics.value(counts.getOrDefault(reason, 0L), "reason", reason.label());
        }
    }

    public static void catalog(MetricFamilies metrics, long topics, long groups) {
        metrics.gauge("rocketmq_topic_number", "Application topics").value(topics);
        metrics.gauge("rocketmq_consumer_group_number", "Consumer groups").value(groups);
    }
}
