package io.ternmq;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings of a topic.
 *
 * @param partitions the partition count in each shard, 1 to 1,024
 * @param readable whether consumers may read it
 * @param writable whether producers may send to it
 * @param attributes further settings by name, such as {@code deduplication.window}
 */
public record TopicSettings(int partitions, boolean readable, boolean writable, Map<String, String> attributes) {

    private static final String RETENTION_TIME = "retention.time";
    private static final String RETENTION_SIZE = "retention.size";

    /** Creates the settings with a copy of the map. */
    public TopicSettings {
        attributes = Map.copyOf(attributes);
    }

    /**
     * Sets the partition count. Messages in removed partitions stay readable.
     *
     * @param count 1 to 1,024
     * @return a modified copy
     */
    public TopicSettings partitions(int count) {
        return new TopicSettings(count, readable, writable, attributes);
    }

    /**
     * Allows or forbids reading.
     *
     * @param isReadable false to stop all consumers of the topic
     * @return a modified copy
     */
    public TopicSettings readable(boolean isReadable) {
        return new TopicSettings(partitions, isReadable, writable, attributes);
    }

    /**
     * Allows or forbids sending.
     *
     * @param isWritable false to reject sends
     * @return a modified copy
     */
    public TopicSettings writable(boolean isWritable) {
        return new TopicSettings(partitions, readable, isWritable, attributes);
    }

    /**
     * Keeps messages for the given time instead of the server's or database's default. Sets {@code retention.time}.
     *
     * @param time 1 second to 36,500 days
     * @return a modified copy
     */
    public TopicSettings retention(Duration time) {
        boolean isWholeHours = time.equals(Duration.ofHours(time.toHours()));
        return attribute(
                RETENTION_TIME,
                isWholeHours
                        ? time.toHours() + "h"
                        : time.toMillisPart() == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms");
    }

    /**
     * Keeps messages until they are purged or exceed {@link #retentionSize}.
     *
     * @return a modified copy
     */
    public TopicSettings retainForever() {
        return attribute(RETENTION_TIME, "forever");
    }

    /**
     * Keeps each message until every group that has offsets in the topic has consumed it, and then deletes it. A topic
     * without a group keeps everything. Broadcast consumers and readers without a group do not count.
     *
     * @return a modified copy
     */
    public TopicSettings retainUntilConsumed() {
        return attribute(RETENTION_TIME, "consumed");
    }

    /**
     * Limits the size of each partition. Above the limit, the oldest messages are deleted, even if unconsumed. Sets
     * {@code retention.size}.
     *
     * @param bytes 1,024 or more
     * @return a modified copy
     */
    public TopicSettings retentionSize(long bytes) {
        return attribute(RETENTION_SIZE, Long.toString(bytes));
    }

    /**
     * Removes the topic's own retention, so that the limits of the server or database apply.
     *
     * @return a modified copy
     */
    public TopicSettings defaultRetention() {
        return attribute(RETENTION_TIME, "").attribute(RETENTION_SIZE, "");
    }

    /**
     * Sets or removes an attribute.
     *
     * @param name the attribute name
     * @param value its value; empty to remove it
     * @return a modified copy
     */
    public TopicSettings attribute(String name, String value) {
        Map<String, String> changed = new HashMap<>(attributes);
        changed.put(name, value);
        changed.remove(name, "");
        return new TopicSettings(partitions, readable, writable, changed);
    }
}
