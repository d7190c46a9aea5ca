package io.ternmq.engine;

import io.ternmq.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A message to send, with its serialised body.
 *
 * @param id the permanent message id, the same for every send attempt
 * @param message everything except the body
 * @param reserved system properties, which applications cannot set; used by tools that copy messages
 * @param routeSize the number of partitions among which the ordering group has chosen the message's; 0 if it has not.
 *     A send fails with a {@link StaleRouteException} if the topic has another number.
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record OutgoingMessage(String id, Message message, byte[] body, Map<String, String> reserved, int routeSize) {

    public OutgoingMessage(String id, Message message, byte[] body, Map<String, String> reserved) {
        this(id, message, body, reserved, 0);
    }

    public OutgoingMessage(String id, Message message, byte[] body) {
        this(id, message, body, Map.of());
    }

    /** Returns this message as one whose partition was chosen among so many, if it has an ordering group. */
    public OutgoingMessage routedAmong(int partitions) {
        return partitions == 0 || message.orderingGroup().isEmpty()
                ? this
                : new OutgoingMessage(id, message, body, reserved, partitions);
    }

    /** Like {@link #routedAmong(int)}, for a batch. Its first message has chosen the partition. */
    public static List<OutgoingMessage> routedAmong(List<OutgoingMessage> batch, int partitions) {
        List<OutgoingMessage> routed = new ArrayList<>(batch);
        routed.set(0, batch.get(0).routedAmong(partitions));
        return routed;
    }
}
