package io.ternmq;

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
