package io.ternmq.admin;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The storage usage in bytes, for one replica of each shard. The sizes of messages are estimates.
 *
 * @param messageBytes the retained messages of applications' topics
 * @param failedBytes retries and dead letters
 * @param timerBytes delayed messages that are not due yet
 * @param internalBytes internal topics, such as the audit log and half messages
 * @param otherBytes the rest of the log: deleted messages whose space is not reclaimed yet, state records and framing
 * @param indexBytes indexes and checkpoints
 * @param topics the largest topics, largest first; at most {@value #TOPICS_MAX}
 * @param reclaimableBytes the part of {@code otherBytes} that is freed when the disk needs it
 * @param graceBytes freed segments that stay for backups until the disk needs the space; not part of the log
 */
public record StorageUse(
        long messageBytes,
        long failedBytes,
        long timerBytes,
        long internalBytes,
        long otherBytes,
        long indexBytes,
        List<TopicBytes> topics,
        long reclaimableBytes,
        long graceBytes) {
    public static final int TOPICS_MAX = 20;

    public record TopicBytes(@Name String topic, TopicAdmin.Purpose purpose, long bytes) {
        TopicBytes merge(TopicBytes other) {
            return new TopicBytes(topic, purpose, bytes + other.bytes);
        }
    }

    /** @param logBytes the size of everything but the indexes */
    public static StorageUse of(List<TopicBytes> all, long timerBytes, long logBytes, long indexBytes) {
        long messages = sum(all, TopicAdmin.Purpose.NORMAL);
        long failed = sum(all, TopicAdmin.Purpose.RETRY) + sum(all, TopicAdmin.Purpose.DEAD_LETTERS);
        long internal = sum(all, TopicAdmin.Purpose.SYSTEM);
        long other = Math.max(0, logBytes - messages - failed - internal - timerBytes);
        return new StorageUse(messages, failed, timerBytes, internal, other, indexBytes, largest(all), 0, 0);
    }

    public StorageUse withReclaimable(long deadBytes, long newGraceBytes) {
        return new StorageUse(
                messageBytes,
                failedBytes,
                timerBytes,
                internalBytes,
                otherBytes,
                indexBytes,
                topics,
                Math.min(deadBytes, otherBytes),
                newGraceBytes);
    }

    private static long sum(List<TopicBytes> all, TopicAdmin.Purpose purpose) {
        return all.stream()
                .filter(topic -> topic.purpose == purpose)
                .mapToLong(TopicBytes::bytes)
                .sum();
    }

    private static List<TopicBytes> largest(List<TopicBytes> all) {
        return all.stream()
                .filter(topic -> topic.bytes > 0)
                .sorted(Comparator.comparingLong(TopicBytes::bytes).reversed())
                .limit(TOPICS_MAX)
                .toList();
    }

    public StorageUse merge(StorageUse other) {
        return new StorageUse(
                messageBytes + other.messageBytes,
                failedBytes + other.failedBytes,
                timerBytes + other.timerBytes,
                internalBytes + other.internalBytes,
                otherBytes + other.otherBytes,
                indexBytes + other.indexBytes,
                largest(Merges.byKey(
                        Stream.concat(topics.stream(), other.topics.stream()), TopicBytes::topic, TopicBytes::merge)),
                reclaimableBytes + other.reclaimableBytes,
                graceBytes + other.graceBytes);
    }
}
