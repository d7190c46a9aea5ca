package io.ternmq.admin.common;

import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.Owed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The metrics that every engine reports, with RocketMQ's names and labels. */
public final class QueueSeries {
    /** Maximum number of group and topic pairs reported individually; the rest are summed under {@value #REST}. */
    public static final int PAIRS_MAX = 10_000;

    public static final String REST = "_rest";

    private QueueSeries() {}

    /** @param isSystem tells the engine's own topics */
    public static String labels(Owed owed, Predicate<String> isSystem) {
        return MetricsSnapshot.labels(
                "consumer_group",
                owed.group(),
                "topic",
                owed.topic(),
                "is_retry",
                Boolean.toString(owed.inRetryTopic()),
                "is_system",
                Boolean.toString(isSystem.test(owed.topic())));
    }

    public static void lags(MetricFamilies metrics, List<Owed> lags, Predicate<String> isSystem) {
        List<Owed> shown = lags;
        if (lags.size() > PAIRS_MAX) {
            List<Owed> sorted = lags.stream()
                    .sorted(Comparator.comparingLong(Owed::lag).reversed())
                    .toList();
            shown = new ArrayList<>(sorted.subList(0, PAIRS_MAX));
            shown.add(sorted.stream().skip(PAIRS_MAX).reduce(Owed.nothing(REST, REST), Owed::merge));
        }
        List<String> labels =
                shown.stream().map(owed -> labels(owed, isSystem)).toList(); // formatted once, used by five metrics
        metrics.gauge("rocketmq_consumer_lag_messages", "Messages that a group has not acknowledged");
        each(metrics, shown, labels, Owed::lag);
        metrics.gauge("rocketmq_consumer_ready_messages", "Messages waiting for delivery to a group");
        each(metrics, shown, labels, Owed::unread);
        metrics.gauge("rocketmq_consumer_inflight_messages", "Messages delivered to a group but not acknowledged");
        each(metrics, shown, labels, Owed::leased);
        metrics.gauge("rocketmq_consumer_lag_latency_milliseconds", "Age of a group's oldest unacknowledged message");
        each(metrics, shown, labels, Owed::ageMs);
        metrics.gauge("rocketmq_consumer_queueing_latency_milliseconds", "Age of a group's oldest undelivered message");
        each(metrics, shown, labels, lag -> lag.unread() == 0 ? 0 : lag.ageMs());
        metrics.gauge("ternmq_consumer_lag_summed_up", "Group and topic pairs whose lag is summed under " + REST);
        metrics.value(Math.max(0, lags.size() - PAIRS_MAX));
    }

    private static void each(
            MetricFamilies metrics, List<Owed> lags, List<String> labels, ToLongFunction<Owed> metric) {
        for (int i = 0; i < labels.size(); i++) {
            metrics.value(metric.applyAsLong(lags.get(i)), labels.get(i));
        }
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
