package io.ternmq;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An ordered part of a topic; RocketMQ calls it a message queue.
 *
 * @param topic the topic name
 * @param broker the name of the broker that hosts it
 * @param id its number on that broker, 0 or more
 * @param number its number in the whole topic, as Kafka's clients, the console and the commands show it. It is
 *     {@link #UNKNOWN_NUMBER} for a retry or a dead letter, with several brokers of RocketMQ or TernMQ 0.1, and until
 *     the client's route lists a new partition. For up to 30 seconds after another client has created the topic anew,
 *     it can come from the earlier route. Equality and order ignore it
 */
public record Partition(String topic, String broker, int id, int number) implements Comparable<Partition> {
    /** The {@link #number} of a partition for which it is not known. */
    public static final int UNKNOWN_NUMBER = -1;

    /**
     * Names a partition without its {@link #number}.
     *
     * @param topic the topic name
     * @param broker the name of the broker that hosts it
     * @param id its number on that broker, 0 or more
     */
    public Partition(String topic, String broker, int id) {
        this(topic, broker, id, UNKNOWN_NUMBER);
    }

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
