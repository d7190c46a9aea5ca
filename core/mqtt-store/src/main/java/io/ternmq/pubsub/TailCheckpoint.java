package io.ternmq.pubsub;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.tail.TailCursor;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stores the cursor of a {@link PeerShardTailer} in the metadata shard. Event loop only. */
final class TailCheckpoint {
    private static final StateType<Long> POSITIONS = StateType.of(StateKind.MQTT_FOLLOWED, Long.class);
    private static final StateType<Behind> BEHIND = StateType.of(StateKind.MQTT_BEHIND, Behind.class);

    private final StateKey<Long> positionKey;
    private final StateKey<Behind> behindKey;

    /** A row of its own, because only feature levels with transactions can store it. */
    record Behind(Map<Integer, Long> positions) {}

    TailCheckpoint(int shard) {
        this.positionKey = POSITIONS.key(Integer.toString(shard));
        this.behindKey = BEHIND.key(Integer.toString(shard));
    }

    @Nullable
    TailCursor load(Catalog catalog) {
        Long position = catalog.table().get(positionKey);
        Behind behind = catalog.table().get(behindKey);
        return position == null ? null : new TailCursor(position, behind == null ? Map.of() : behind.positions);
    }

    void store(TailCursor cursor, AtomicBatch batch) {
        if (cursor.behind().isEmpty()) {
            batch.remove(behindKey);
        } else {
            batch.put(behindKey, new Behind(cursor.behind()));
        }
        batch.put(positionKey, cursor.position());
    }
}
