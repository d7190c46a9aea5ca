package io.ternmq.shard.lease;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.window.DeliveryWindow;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each in-flight message of a queue to an audience, the consumers that may receive it. Also limits how many
 * messages may wait for consumers that might never come. If the group uses no canary lanes, no message has to be read
 * for this. Shard thread only.
 */
final class AudienceRules {
    /** A retry topic holds messages of several topics. At most this many per queue may wait for another consumer. */
    static final int RESERVED_MAX = QueueLeases.IN_FLIGHT_MAX / 2;
    /**
     * The maximum number of in-flight messages per queue that are assigned to canary lanes. Further messages go to
     * regular consumers.
     */
    static final int LANED_MAX = QueueLeases.IN_FLIGHT_MAX / 2;
    /**
     * The maximum number of lists of ready messages; there is one list per set of eligible consumers. At this limit, a
     * message goes to regular consumers if its canary lane has no consumers.
     */
    private static final int LISTS_MAX = 64;
    /** The maximum messages read per request. */
    private static final int READ_MAX = 256;

    private final TopicLeases topic;
    private final DeliveryWindow<MessageLease> window;
    private int reservedCount;
    private int lanedCount;

    AudienceRules(TopicLeases topic, DeliveryWindow<MessageLease> window) {
        this.topic = topic;
        this.window = window;
    }

    /** Returns whether the requesting consumer is one of those that may receive the message. */
    boolean isFor(Audience audience, Search search) {
        String reservingTopic = audience.topic();
        if (reservingTopic != null
                && !reservingTopic.equals(search.topic())
                && !topic.name().equals(search.topic())) {
            return false;
        }
        if (audience.declined().contains(search.expression())) {
            topic.scheduleRecheck(search.nowMs()); // the member that wants it may leave
            return false;
        }
        if (!search.lane().isEmpty()) {
            return search.lane().equals(audience.lane());
        }
        return audience.isRead() ? !hasConsumers(audience) : !topic.usesLanes();
    }

    private boolean hasConsumers(Audience audience) {
        String reservingTopic = audience.topic();
        return audience.hasLane()
                && topic.isAlive(
                        reservingTopic == null ? topic.name() : reservingTopic,
                        Objects.requireNonNull(audience.lane()));
    }

    /**
     * Determines which consumers may receive a message. The message goes to regular consumers instead of its canary
     * lane if too many messages of the queue already wait for lanes. In a retry topic, it also goes to them if too many
     * messages are reserved for specific topics.
     *
     * @param originalTopic the original topic of a retried message, or null
     */
    Audience audience(String lane, @Nullable String originalTopic) {
        boolean isRetry = originalTopic != null && Names.isRetryTopic(topic.name());
        if (lane.isEmpty() || lanedCount >= LANED_MAX || (isRetry && reservedCount >= RESERVED_MAX)) {
            return Audience.BASE;
        }
        Audience audience = new Audience(isRetry ? originalTopic : null, lane);
        return hasConsumers(audience) || window.audienceCount() < LISTS_MAX ? audience : Audience.BASE;
    }

    void assign(MessageLease messageLease, Audience audience) {
        count(messageLease.audience(), -1);
        count(audience, 1);
        messageLease.setAudience(audience);
    }

    private void count(Audience audience, int by) {
        reservedCount += audience.topic() == null ? 0 : by;
        lanedCount += audience.hasLane() ? by : 0;
    }

    boolean isReservedFull() {
        return reservedCount >= RESERVED_MAX;
    }

    /** Reads the ready messages whose eligible consumers are not known yet. Returns false if some remain unread. */
    boolean readAll(RoutingReader routingReader) {
        for (int count = 0; count < READ_MAX; count++) {
            MessageLease messageLease = window.next(each -> !each.audience().isRead());
            if (messageLease == null) {
                return true;
            }
            var _ = read(messageLease, routingReader);
        }
        return false;
    }

    /** Returns which consumers may receive the message. Reads the message only if canary lanes are in use. */
    Audience read(MessageLease messageLease, RoutingReader routingReader) {
        Audience audience = messageLease.audience();
        if (!audience.isRead() && topic.usesLanes()) {
            var _ = routingReader.readAll(messageLease.queue(), messageLease.offset(), 1);
            Audience read = routingReader.isKnown(0)
                    ? audience(routingReader.lane(0), routingReader.originalTopic(0))
                    : Audience.BASE;
            String reservingTopic = audience.topic();
            assign(messageLease, reservingTopic == null ? read : read.ofTopic(reservingTopic));
        }
        return messageLease.audience();
    }

    void clear() {
        reservedCount = 0;
        lanedCount = 0;
    }
}
