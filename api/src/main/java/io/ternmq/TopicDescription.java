package io.ternmq;

import java.util.List;

/**
 * Describes a topic.
 *
 * @param name the topic name
 * @param partitions its partitions, sorted
 * @param messages the approximate number of stored messages
 * @param waiting the number of delayed messages that are not yet due
 */
public record TopicDescription(String name, List<Partition> partitions, long messages, long waiting) {

    /** Creates the description with a copy of the list. */
    public TopicDescription {
        partitions = List.copyOf(partitions);
    }
}
