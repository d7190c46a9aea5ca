package io.ternmq;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An ordered part of a topic; RocketMQ calls it a message queue.
 *
 * @param topic the topic name
 * @param broker the name of the broker that hosts it
 * @param id its number on that broker, 0 or more
 */
public record Partition(String topic, String broker, int id) implements Comparable<Partition> {

    @Override
    public int compareTo(Partition other) {
        int byTopic = topic.compareTo(other.topic);
        int byBroker = byTopic != 0 ? byTopic : broker.compareTo(other.broker);
        return byBroker != 0 ? byBroker : Integer.compare(id, other.id);
    }

    // equals and hashCode are hand-written, because the JIT is slow to compile the generated versions. Clients would
    // pay that cost at each of their many map lookups.
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Partition that
                        && id == that.id
                        && Objects.equals(topic, that.topic)
                        && Objects.equals(broker, that.broker));
    }

    @Override
    public int hashCode() {
        return 31 * (31 * Objects.hashCode(topic) + Objects.hashCode(broker)) + id;
    }

    @Override
    public String toString() {
        return topic + '/' + broker + '/' + id;
    }
}
