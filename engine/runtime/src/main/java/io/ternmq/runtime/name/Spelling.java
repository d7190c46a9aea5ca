package io.ternmq.runtime.name;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;

/**
 * Converts the names in an engine's results. If the application named a topic, the result uses the application's
 * spelling, even an escaped one. Other names are unescaped.
 *
 * @param written the names as the application wrote them, by stored name
 */
public record Spelling(Map<String, String> written) {
    public static final Spelling UNESCAPED = new Spelling(Map.of());

    static Spelling of(String topic) {
        return new Spelling(Map.of(NameEscaping.escape(topic), topic));
    }

    /** Returns whether the results for this topic need no name conversion. */
    static boolean isPlain(String storedTopic) {
        return storedTopic.indexOf('%') < 0; // retry and dead-letter topics hold messages of other topics
    }

    static Partition stored(Partition partition) {
        return inTopic(NameEscaping.escape(partition.topic()), partition);
    }

    static StoredMessage stored(StoredMessage message) {
        return message.asStored();
    }

    static LeasedMessage stored(LeasedMessage lease) {
        return lease.handle() instanceof LeasedMessage original ? original : lease;
    }

    private static Partition inTopic(String topic, Partition partition) {
        return topic.equals(partition.topic()) ? partition : new Partition(topic, partition.broker(), partition.id());
    }

    Partition shown(Partition partition) {
        String topic = written.get(partition.topic());
        return inTopic(topic == null ? NameEscaping.unescape(partition.topic()) : topic, partition);
    }

    /** Returns a lazy view, because a send uses only one of the partitions. */
    List<Partition> shown(List<Partition> partitions) {
        return new AbstractList<>() {
            @Override
            public Partition get(int index) {
                return shown(partitions.get(index));
            }

            @Override
            public int size() {
                return partitions.size();
            }
        };
    }

    SendReceipt shown(SendReceipt receipt) {
        return new SendReceipt(receipt.id(), shown(receipt.partition()), receipt.offset(), receipt.recallHandle());
    }

    /** Returns the message with its topic name as the application sees it. */
    public StoredMessage shown(StoredMessage message) {
        return message.shownIn(shown(message.partition()));
    }

    /**
     * Returns the lease with its topic name as the application sees it. The result keeps the engine's lease as its
     * handle.
     */
    LeasedMessage shown(LeasedMessage lease) {
        return new LeasedMessage(shown(lease.message()), lease.deadline(), lease, lease.expiry());
    }
}
