package io.ternmq.shard.record;

import java.util.List;

/**
 * The persisted state of a group's leases in one queue.
 *
 * @param nextOffset the first offset never delivered; lower offsets are acknowledged unless listed in {@code open}
 * @param markOffset the delivery high-water mark: messages up to this offset may have been delivered after this state
 *     was recorded; at least {@code nextOffset}
 * @param invisibleMs how long messages without a recorded deadline stay invisible after a crash
 * @param open the in-flight messages
 */
public record QueueLeaseState(
        String group,
        String topic,
        int queueId,
        long nextOffset,
        long markOffset,
        long invisibleMs,
        List<InFlightMessage> open) {
    public QueueLeaseState {
        open = List.copyOf(open);
    }

    void encode(RecordOutput out) {
        out.string(group).string(topic).intValue(queueId);
        out.longValue(nextOffset).longValue(markOffset).longValue(invisibleMs);
        InFlightMessage.encodeAll(open, out);
    }

    static QueueLeaseState decode(RecordInput in) {
        return new QueueLeaseState(
                in.string(),
                in.string(),
                in.intValue(),
                in.longValue(),
                in.longValue(),
                in.longValue(),
                InFlightMessage.decodeAll(in));
    }

    /** Returns whether the committed offset alone describes this state. */
    public boolean isEmpty() {
        return open.isEmpty() && markOffset <= nextOffset;
    }
}
