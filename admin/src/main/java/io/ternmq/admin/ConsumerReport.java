package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's self-reported runtime status. gRPC clients report only a thread dump.
 *
 * @param settings its configuration, under the names its client library uses
 * @param threads the thread dump; null if not requested or not provided
 */
public record ConsumerReport(
        Map<String, String> settings,
        List<Wanted> subscriptions,
        List<Held> partitions,
        List<Pace> topics,
        @Nullable String threads) {
    /** Begins the names of the settings that a consumer of the Java API reports. */
    public static final String OWN = "ternmq.";

    /** Returns the report of a consumer of which only the settings are known. */
    public static ConsumerReport of(Map<String, String> settings) {
        return new ConsumerReport(settings, List.of(), List.of(), List.of(), null);
    }

    /** @param filter tags or an SQL expression; * matches everything */
    public record Wanted(@Name String topic, String filter) {}

    /**
     * @param committedOffset the offset it reports; null if it consumes by lease
     * @param heldMessages messages fetched but not yet processed
     * @param locked whether it holds the lock for ordered consumption
     * @param dropped whether it has released the partition
     * @param lastAsked the time of its last fetch; null if none
     * @param lastConsumed when it last processed a message; null if never
     * @param broker as the client names it
     */
    public record Held(
            @Name String topic,
            int partition,
            @Nullable Long committedOffset,
            long heldMessages,
            boolean locked,
            boolean dropped,
            @Nullable Instant lastAsked,
            @Nullable Instant lastConsumed,
            @Nullable String broker,
            @Nullable Integer partitionNumber)
            implements InPartition {

        public Held withNumber(@Nullable Integer number) {
            return new Held(
                    topic,
                    partition,
                    committedOffset,
                    heldMessages,
                    locked,
                    dropped,
                    lastAsked,
                    lastConsumed,
                    broker,
                    number);
        }
    }

    /**
     * The consumer's throughput on a topic, as measured by its client library.
     *
     * @param gotPerSecond the fetch rate in messages
     * @param handlingMs the processing time per message
     * @param answerMs the server's response time, including long polling
     */
    public record Pace(
            @Name String topic,
            double gotPerSecond,
            double consumedPerSecond,
            double failedPerSecond,
            long failedLastHour,
            double handlingMs,
            double answerMs) {}
}
