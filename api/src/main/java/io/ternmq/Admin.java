package io.ternmq;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Inspects and manages topics and consumer groups. */
public interface Admin {

    /**
     * Lists the topics.
     *
     * @return the sorted names, excluding internal topics
     */
    List<String> topics();

    /**
     * Describes a topic.
     *
     * @param name the topic name
     * @return the description, or empty if the topic does not exist
     */
    Optional<TopicDescription> topic(String name);

    /**
     * Creates a topic, or changes the partition count of an existing one.
     *
     * @param name the topic name
     * @param partitions the partition count, 1 to 1,024; messages in removed partitions stay readable
     */
    void putTopic(String name, int partitions);

    /**
     * Creates or updates a topic with attributes, as in RocketMQ's admin tools. For example, a topic whose
     * {@code message.type} is {@code PRIORITY} delivers the highest {@link Message#priority} first, using one
     * partition per priority.
     *
     * @param name the topic name
     * @param partitions as for {@link #putTopic(String, int)}
     * @param attributes the attributes to set; an empty value removes the attribute, and attributes that are not
     *     listed stay unchanged
     * @throws UnsupportedException on a database whose schema or other processes are too old for attributes
     */
    default void putTopic(String name, int partitions, Map<String, String> attributes) {
        throw new UnsupportedException("topic attributes (expected: an engine that supports them)");
    }

    /**
     * Deletes a topic and its messages.
     *
     * @param name the topic name
     * @return false if it did not exist
     */
    boolean deleteTopic(String name);

    /**
     * Lists the consumer groups.
     *
     * @return the sorted names
     */
    List<String> groups();

    /**
     * Deletes a consumer group and its offsets.
     *
     * @param name the group name
     * @return false if it did not exist
     */
    boolean deleteGroup(String name);

    /**
     * Returns a group's lag. The lag counts every message from the first unacknowledged message onwards, including
     * messages after it that are already acknowledged. For a group that has consumed nothing, the whole topic counts.
     *
     * @param group the consumer group
     * @param topic the topic
     * @return the lag; zero if the group or the topic does not exist
     */
    Lag lag(String group, String topic);

    /**
     * Checks whether the server, database or data directory is reachable and accepts messages, and reports any
     * problems. Intended for health checks: it never throws and returns within six seconds.
     *
     * @return the status, with reasons unless it is up
     */
    default Health health() {
        try {
            topics();
            return Health.UP;
        } catch (TernMQException e) {
            return Health.down(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Resets a group's offsets in a topic to a point in time. Running consumers continue from there.
     *
     * @param group the consumer group
     * @param topic the topic
     * @param time consumption resumes with the first message stored at or after this time
     */
    void reset(String group, String topic, Instant time);

    /**
     * Returns the API for recurring messages.
     *
     * @return the schedule operations
     * @throws UnsupportedException if the engine has no scheduler
     */
    default Schedules schedules() {
        throw new UnsupportedException("schedules (expected: an embedded queue, or one on a TernMQ server)");
    }

    /**
     * Returns the name of a group's dead-letter topic, which can be read and consumed like any other.
     *
     * @param group the consumer group
     * @return the topic name; the topic is created with the first dead letter
     */
    default String deadLetterTopic(String group) {
        return "%DLQ%" + group;
    }
}
