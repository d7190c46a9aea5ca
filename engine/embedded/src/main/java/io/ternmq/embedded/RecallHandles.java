package io.ternmq.embedded;

import io.ternmq.engine.RecallTarget;
import io.ternmq.protocol.send.StoredMessages;
import io.ternmq.shard.timer.RecallHandle;
import io.ternmq.shard.timer.TimerKey;
import java.util.Optional;

/** Encodes the handle for recalling a delayed message: its due time, a space, and its id. */
final class RecallHandles {

    private RecallHandles() {}

    static String of(String id, long dueMs) {
        return dueMs + " " + id;
    }

    /** Returns the handle of a message that was just stored; empty unless it is delayed. */
    static Optional<String> of(StoredMessages stored) {
        return Optional.ofNullable(stored.recallHandle(""))
                .map(RecallHandle::decode)
                .map(handle -> of(handle.key().uniqueKey(), handle.key().dueMs()));
    }

    static TimerKey parse(String topic, String handle) {
        RecallTarget target = RecallTarget.of(handle);
        return new TimerKey(topic, target.id(), target.dueMs());
    }
}
