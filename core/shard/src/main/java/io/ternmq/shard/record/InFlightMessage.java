package io.ternmq.shard.record;

import java.util.ArrayList;
import java.util.List;

/**
 * The persisted form of a leased, unacknowledged message.
 *
 * @param attempts the delivery count
 * @param visibleMs when the message may be redelivered, in epoch milliseconds. While a consumer holds the message,
 *     this is instead the negated lease deadline, or 0 if no deadline was recorded
 */
public record InFlightMessage(long offset, int attempts, long visibleMs) {
    public static final int BYTES = Long.BYTES + Integer.BYTES + Long.BYTES;

    public static InFlightMessage held(long offset, int attempts, long untilMs) {
        return new InFlightMessage(offset, attempts, -Math.max(0, untilMs));
    }

    public boolean isHeld() {
        return visibleMs <= 0;
    }

    /** Returns a held message's lease deadline in epoch milliseconds, or 0 if none was recorded. */
    public long heldUntilMs() {
        return -visibleMs;
    }

    static void encodeAll(List<InFlightMessage> messages, RecordOutput out) {
        out.intValue(messages.size());
        for (InFlightMessage message : messages) {
            out.longValue(message.offset).intValue(message.attempts).longValue(message.visibleMs);
        }
    }

    static List<InFlightMessage> decodeAll(RecordInput in) {
        int count = in.count(BYTES);
        List<InFlightMessage> messages = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            messages.add(new InFlightMessage(in.longValue(), in.intValue(), in.longValue()));
        }
        return messages;
    }
}
