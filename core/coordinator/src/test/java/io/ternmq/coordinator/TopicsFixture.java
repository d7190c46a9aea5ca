package io.ternmq.coordinator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Topics that a test creates, grows and deletes. */
final class TopicsFixture implements AssignableTopics {
    static final List<String> NAMES = List.of("a", "b", "c");

    private final Map<String, List<AssignedPartition>> topics = new HashMap<>();
    private long version;

    /** A count of 0 deletes the topic, so that it returns with another id. */
    TopicsFixture put(String name, int count) {
        version++;
        String id = partitions(name).isEmpty()
                ? name + version
                : partitions(name).get(0).topicId();
        topics.put(
                name,
                IntStream.range(0, count)
                        .mapToObj(number -> new AssignedPartition(name, id, number))
                        .toList());
        return this;
    }

    static List<String> someNames(Random random) {
        return NAMES.stream().filter(name -> random.nextInt(3) > 0).toList();
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public int partitionCount(String topic) {
        return partitions(topic).size();
    }

    @Override
    public List<AssignedPartition> partitions(String topic) {
        return topics.getOrDefault(topic, List.of());
    }
}
