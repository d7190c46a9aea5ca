package io.ternmq.pubsub;

import io.ternmq.protocol.legacy.LegacyFlag;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.legacy.HomeRowsText;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The rows that a shard stores beside the messages whose home it is. Thread-safe. */
public record HomeRows(int shard, StateTable table) {
    /** The stored QoS 2 messages that await PUBREL, by packet id and the session's queue. */
    public static final StateType<Boolean> RECEIPTS =
            StateType.of(StateKind.MQTT_RECEIPT, Boolean.class, new LegacyFlag("1"));

    /** Returns whether the shard has the {@link RetainedRef#PAGED_ROW}. */
    public boolean isPaged() {
        return table.contains(RetainedRef.PAGED_ROW);
    }

    /** Returns the retained messages by MQTT topic name. */
    public SortedMap<String, RetainedRef> retained() {
        SortedMap<String, RetainedRef> all = new TreeMap<>();
        table.all(RetainedRef.ROWS).forEach((key, stored) -> all.put(key.name(0), stored.in(shard)));
        return all;
    }

    public List<StateKey<Boolean>> receipts() {
        return table.keys(RECEIPTS);
    }

    /** Returns how a {@link Publication}, and the removal of receipts, name a receipt. */
    public static String receiptId(StateKey<Boolean> receipt) {
        return HomeRowsText.key(receipt.id());
    }
}
