package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.engine.StoredMessage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a copy needs from its source beyond reading partitions and offsets. */
public interface CopySource {
    /** Returns the settings of the applications' topics, and of the retry and dead-letter topics, by name. */
    Map<String, TopicAdmin.Change> topics();

    /** Returns the partitions of an existing topic, sorted. */
    List<Partition> partitions(String topic);

    /** Returns whether Kafka's clients can use the source, and so know its partitions by their numbers. */
    boolean hasPartitionNumbers();

    List<SourceGroup> groups();

    /**
     * Visits each pending delayed message at least once. A message that comes due and is delivered during the call may
     * be missed.
     */
    void forEachDelayed(Consumer<Delayed> action);

    /** Like {@link #forEachDelayed}, for one topic. */
    default void forEachDelayedOf(String topic, Consumer<Delayed> action) {
        forEachDelayed(delayed -> {
            if (delayed.topic().equals(topic)) {
                action.accept(delayed);
            }
        });
    }

    /** Returns the offsets of the dead letters in this range that were retried or redriven. */
    Set<Long> resolved(Partition deadLetters, long from, long to);

    /** Counts the offsets in this range that have no message although none was lost, as after a transaction. */
    default long removedCount(Partition partition, long from, long to) {
        return 0;
    }

    /** Returns the topics in which an open Kafka transaction hides messages, once for each shard. */
    default List<String> heldBackTopics() {
        return List.of();
    }

    /** Returns whether the body is still compressed, because its codec is missing. */
    boolean isPacked(Partition partition, StoredMessage message);

    /** Returns the topic of each pending transactional message, so a topic may occur several times. */
    List<String> undecided();

    List<ScheduleAdmin.Schedule> schedules();

    /**
     * @param topics the topics in which the group has committed offsets
     * @param isBusy whether it has members or unacknowledged messages
     */
    record SourceGroup(String name, GroupAdmin.Change settings, Set<String> topics, boolean isBusy) {}

    /**
     * @param topic the destination topic; for a retry, {@code message.partition()} names the original topic
     * @param partition the destination partition; null if it is unknown, or the message's key selects it
     */
    record Delayed(
            String topic,
            long dueMs,
            StoredMessage message,
            @Nullable Partition partition) {}
}
