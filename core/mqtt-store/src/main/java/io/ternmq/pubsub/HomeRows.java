package io.ternmq.pubsub;

import io.ternmq.protocol.legacy.LegacyFlag;
import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.legacy.QueuedTopicsText;
import io.ternmq.pubsub.legacy.RetainedRefText;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The rows that a shard stores beside the messages whose home it is. Thread-safe. */
public record HomeRows(int shard, StateTable table) {
    /** Only in the metadata shard. */
    public static final StateKey<QueuedTopics> QUEUED = StateType.of(
                    StateKind.MQTT_QUEUED, QueuedTopics.class, new QueuedTopicsText())
            .key();

    /** By MQTT topic name. */
    public static final StateType<RetainedRef.Stored> RETAINED =
            StateType.of(StateKind.MQTT_RETAINED, RetainedRef.Stored.class, new RetainedRefText());

    /**
     * Marks a shard whose references to retained messages may have moved to on-disk pages in the metadata shard. Such a
     * shard writes a tombstone when it removes a retained message. The tombstone hides the on-disk reference until that
     * reference is removed too.
     */
    public static final StateKey<Boolean> PAGED = StateType.of(
                    StateKind.MQTT_RETAINED_PAGED, Boolean.class, new LegacyFlag("1"))
            .key();

    /** The stored QoS 2 messages that await PUBREL, by packet id and the session's queue. */
    public static final StateType<Boolean> RECEIPTS =
            StateType.of(StateKind.MQTT_RECEIPT, Boolean.class, new LegacyFlag("1"));

    public static QueuedTopics queuedTopics(StateTable metadata) {
        return metadata.getOrDefault(QUEUED, QueuedTopics.NONE);
    }

    /** Returns whether the shard has the {@link #PAGED}. */
    public boolean isPaged() {
        return table.contains(PAGED);
    }

    /** Returns the retained messages by MQTT topic name. */
    public SortedMap<String, RetainedRef> retained() {
        SortedMap<String, RetainedRef> all = new TreeMap<>();
        table.all(RETAINED).forEach((key, stored) -> all.put(key.name(0), stored.in(shard)));
        return all;
    }

    public List<StateKey<Boolean>> receipts() {
        return table.keys(RECEIPTS);
    }

    /** Returns how a {@link Publication}, and the removal of receipts, name a receipt. */
    public static String receiptId(StateKey<Boolean> receipt) {
        return LegacyKeys.keyOf(receipt.id()).key();
    }
}
