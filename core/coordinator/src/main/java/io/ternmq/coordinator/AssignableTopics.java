package io.ternmq.coordinator;

import io.ternmq.node.messaging.PartitionDirectory;
import io.ternmq.node.messaging.TopicPartitions;
import java.util.List;
import java.util.stream.IntStream;

/** The topics whose partitions the coordinator assigns. Thread-safe. */
interface AssignableTopics {

    /** Returns a number that changes whenever a topic does. */
    long version();

    /** Returns the topic's partitions in order; none if it does not exist. */
    List<AssignedPartition> partitions(String topic);

    /** Returns the size of {@link #partitions} without listing them. */
    int partitionCount(String topic);

    static AssignableTopics of(PartitionDirectory directory) {
        return new AssignableTopics() {
            @Override
            public long version() {
                return directory.version();
            }

            @Override
            public int partitionCount(String name) {
                TopicPartitions topic = directory.find(name);
                return topic == null ? 0 : topic.count();
            }

            @Override
            public List<AssignedPartition> partitions(String name) {
                TopicPartitions topic = directory.find(name);
                if (topic == null) {
                    return List.of();
                }
                String id = topic.id().toString();
                return IntStream.range(0, topic.count())
                        .mapToObj(number -> new AssignedPartition(name, id, number))
                        .toList();
            }
        };
    }
}
