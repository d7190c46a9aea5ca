package io.ternmq.embedded;

import io.ternmq.InvalidRequestException;
import io.ternmq.shard.timer.TimerKey;

/** Encodes the handle for recalling a delayed message: its due time, a space, and its id. */
final class RecallHandles {

    private RecallHandles() {}

    static String of(TimerKey key) {
        return key.dueMs() + " " + key.uniqueKey();
    }

    static TimerKey parse(String topic, String handle) {
        int space = handle.indexOf(' ');
        try {
            return new TimerKey(
                    topic, handle.substring(space + 1), Long.parseLong(handle.substring(0, Math.max(0, space))));
        } catch (NumberFormatException e) {
            throw new InvalidRequestException("handle: '" + handle + "' (expected: a handle from a send receipt)", e);
        }
    }
}
