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

    /**
     * Returns a partition by its number, for example to reset a group's offset in it.
     *
     * @param number the {@linkplain Partition#number partition's number}
     * @return the partition
     * @throws IllegalArgumentException if no partition is known to have this number
     */
    public Partition partition(int number) {
        return partitions.stream()
                .filter(partition -> number >= 0 && partition.number() == number)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("number: " + number + " (expected: one of "
                        + partitions.stream().map(Partition::number).sorted().toList() + ")"));
    }
}
