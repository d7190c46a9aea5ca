package io.ternmq.mqtt.session;

import io.ternmq.broker.account.Authorizer;
import io.ternmq.mqtt.memory.PublicationCache;
import io.ternmq.mqtt.message.Publication;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The queued and unacknowledged messages of a connected client, from its session queue and from memory. Every message
 * to an MQTT client passes {@link #send}, which authorizes it. Lives as long as the connection. Event loop only.
 */
final class Outbox implements PublicationCache.Loader {
    /** Maximum in-memory messages queued per client. */
    static final int WAITING_MAX = 100_000;

    private static final int PACKET_ID_MAX = 65_535;
    private static final int LOADED_AT_ONCE = 32;
    private static final int IN_FLIGHT_MAX_WHILE_TIGHT = 4;

    /** Java's collections never shrink, so those that held more than this are replaced once they are empty. */
    private static final int KEPT_CAPACITY = 32;

    private final SessionContext context;
    private final Peer peer;
    private final int inFlightMax;
    private final @Nullable Backlog backlog;
    private Deque<Delivery> waiting = new ArrayDeque<>();
    private Map<Integer, Sent> sent = new LinkedHashMap<>();
    private int largestCount;
    private long deliveryBytes;
    private long chargedBytes;
    private int nextPacketId = Backlog.PACKET_IDS + 1;
    private boolean isLoading;
    private boolean isPumping;
    private boolean isWanted;
    private boolean isClosed;

    /** A sent message that awaits acknowledgement. */
    private static final class Sent {
        private final Delivery delivery;
        private boolean isReceived;

        Sent(Delivery delivery, boolean isReceived) {
            this.delivery = delivery;
            this.isReceived = isReceived;
        }
    }

    private enum Outcome {
        /** Sent and awaiting acknowledgement. */
        IN_FLIGHT,
        /** Sent with QoS 0, expired, or from a deleted topic. */
        FINISHED,
        /** Exceeds the client's Maximum Packet Size. */
        TOO_LARGE,
        /** The client is not authorized to receive it. */
        DENIED
    }

    /**
     * Creates the outbox.
     *
     * @param inFlightMax the client's Receive Maximum
     * @param backlog the session's queue; null unless the session is persistent
     */
    Outbox(SessionContext context, Peer peer, int inFlightMax, @Nullable Backlog backlog) {
        this.context = context;
        this.peer = peer;
        this.inFlightMax = inFlightMax;
        this.backlog = backlog;
    }

    Peer peer() {
        return peer;
    }

    /** Closes the outbox and returns shared subscription messages to their groups. */
    void close() {
        isClosed = true;
        context.cache().cancel(this);
        List<Delivery> unfinished = new ArrayList<>(waiting);
        sent.values().forEach(each -> unfinished.add(each.delivery));
        waiting.clear();
        sent.clear();
        charge();
        unfinished.forEach(delivery -> delivery.settle(false));
    }

    /** Queues an in-memory message. Returns false if the queue is full. */
    boolean add(Delivery delivery, long nowMs) {
        if (waiting.size() >= WAITING_MAX) {
            return false;
        }
        delivery.sinceMs(nowMs);
        waiting.add(delivery);
        largestCount = Math.max(largestCount, waiting.size());
        deliveryBytes += delivery.heapBytes();
        charge();
        return true;
    }

    /**
     * Sends as much as the client accepts. Reentrant, because a read may complete synchronously and call this again.
     */
    void pump() {
        isWanted = true;
        if (isClosed || isPumping) {
            return;
        }
        isPumping = true;
        try {
            while (isWanted && !isClosed && peer.isReady()) {
                isWanted = false;
                boolean hasSent = sendWaiting();
                if ((backlog != null && peer.isReady() && sendQueued(backlog))
                        || hasSent) { // Alternate between both queues, so that neither starves.
                    isWanted = true;
                }
            }
        } finally {
            isPumping = false;
        }
        shrink();
        charge();
        peer.flush();
    }

    private boolean hasRoom() {
        return sent.size() < inFlightMax
                && (sent.size() < IN_FLIGHT_MAX_WHILE_TIGHT || !context.memory().isTight());
    }

    /** Expands some of the retained matches at the head of the queue into deliveries. */
    private void expandRetained() {
        Delivery first = waiting.peek();
        RetainedMatches matches = first == null ? null : first.matches();
        if (first == null || matches == null) {
            return;
        }
        Delivery[] portion = matches.take(LOADED_AT_ONCE);
        long nowMs = context.access().nowMs();
        first.sinceMs(nowMs); // A subscriber that makes progress does not count as lagging.
        if (matches.isEmpty()) {
            deliveryBytes -= waiting.remove().heapBytes();
        }
        for (int i = portion.length - 1; i >= 0; i--) {
            portion[i].sinceMs(nowMs);
            waiting.addFirst(portion[i]);
            deliveryBytes += portion[i].heapBytes();
        }
        largestCount = Math.max(largestCount, waiting.size());
    }

    /** Sends the next in-memory message. Returns whether there may be more. */
    private boolean sendWaiting() {
        expandRetained();
        Delivery next = waiting.peek();
        Publication message = next == null || (next.qos() > 0 && !hasRoom()) ? null : find(next);
        if (next == null || message == null) {
            return false;
        }
        waiting.remove();
        deliveryBytes -= next.heapBytes();
        Outcome outcome = send(next, message, Math.min(next.qos(), message.qos()) == 0 ? 0 : freePacketId(), false);
        if (outcome == Outcome.TOO_LARGE) {
            next.fail();
        } else if (outcome != Outcome.IN_FLIGHT) {
            next.settle(outcome == Outcome.FINISHED);
        }
        return true;
    }

    /** Sends the next message of the session queue. Returns whether there may be more. */
    private boolean sendQueued(Backlog queue) {
        Delivery next = !isClosed && hasRoom() ? queue.next() : null;
        if (next == null) {
            return false;
        }
        int packetId = Backlog.packetId(next.offset());
        if (queue.isReceived(next.offset())) {
            boolean unused = queue.take(next);
            awaitAcknowledgement(next, packetId, true);
            queue.received(next.offset());
            return true;
        }
        Publication message = find(next);
        if (message == null) {
            return false;
        }
        boolean isAcknowledged = Math.min(next.qos(), message.qos()) > 0;
        boolean isRepeated = queue.take(next);
        if (send(next, message, isAcknowledged ? packetId : 0, isAcknowledged && isRepeated) != Outcome.IN_FLIGHT) {
            queue.done(next.offset());
        }
        return true;
    }

    /**
     * The single delivery point. Live, retained, queued, resent, shared and will messages are all checked against
     * current permissions.
     */
    private Outcome send(Delivery delivery, Publication message, int packetId, boolean isRepeated) {
        if (context.topicIds().isDeleted(message.queueTopic(), delivery.topicId(), delivery.place())) {
            return Outcome.FINISHED;
        }
        Authorizer authorizer = context.access().broker().authorizer();
        String group = delivery.group();
        boolean isAuthorized = group == null
                ? authorizer.mayDeliver(peer.principal(), message.queueTopic())
                : authorizer.mayDeliver(peer.principal(), message.queueTopic(), group);
        if (!isAuthorized) {
            return Outcome.DENIED;
        }
        if (!peer.publish(delivery, message, packetId, isRepeated)) {
            return message.secondsLeft(context.access().nowMs()) == 0 ? Outcome.FINISHED : Outcome.TOO_LARGE;
        }
        if (packetId == 0) {
            return Outcome.FINISHED;
        }
        awaitAcknowledgement(delivery, packetId, false);
        return Outcome.IN_FLIGHT;
    }

    private void awaitAcknowledgement(Delivery delivery, int packetId, boolean isReceived) {
        delivery.sinceMs(context.access().nowMs());
        sent.put(packetId, new Sent(delivery, isReceived));
        largestCount = Math.max(largestCount, sent.size());
        deliveryBytes += delivery.heapBytes();
    }

    private int freePacketId() {
        while (sent.containsKey(nextPacketId)) {
            nextPacketId = after(nextPacketId);
        }
        int free = nextPacketId;
        nextPacketId = after(nextPacketId);
        return free;
    }

    private static int after(int packetId) {
        return packetId == PACKET_ID_MAX ? Backlog.PACKET_IDS + 1 : packetId + 1;
    }

    /** Returns the message, or null while it is being loaded; {@link #pump} then runs again. */
    private @Nullable Publication find(Delivery delivery) {
        Publication message = context.cache().get(delivery.place());
        if (message == null && !isLoading) {
            isLoading = true;
            context.cache().load(this);
        }
        return message;
    }

    @Override
    public long[] missingPlaces() {
        Delivery first = waiting.peek();
        boolean isBlocked = first != null && first.qos() > 0 && !hasRoom();
        Collection<Delivery> queued = backlog == null || isClosed ? List.of() : backlog.ahead();
        return Stream.concat(
                        waiting.stream()
                                .limit(isBlocked ? 0 : LOADED_AT_ONCE)
                                .takeWhile(delivery -> delivery.matches() == null),
                        queued.stream().limit(LOADED_AT_ONCE))
                .mapToLong(Delivery::place)
                .filter(place -> context.cache().get(place) == null)
                .distinct()
                .toArray();
    }

    /** Drops the deliveries of a message that retention has deleted. */
    @Override
    public void gone(long place) {
        if (isClosed) {
            return;
        }
        List<Delivery> lost = waiting.stream()
                .limit(LOADED_AT_ONCE)
                .filter(delivery -> delivery.place() == place)
                .toList();
        for (Delivery delivery : lost) {
            waiting.remove(delivery);
            deliveryBytes -= delivery.heapBytes();
        }
        if (backlog != null) {
            backlog.gone(place);
        }
        lost.forEach(delivery -> delivery.settle(true));
    }

    @Override
    public void loaded() {
        isLoading = false;
        pump();
    }

    /** Handles a PUBACK, or a PUBREC with an error code. */
    void acknowledged(int packetId) {
        Sent known = sent.remove(packetId);
        if (known != null) {
            deliveryBytes -= known.delivery.heapBytes();
            known.delivery.settle(true);
            if (backlog != null && known.delivery.offset() != Delivery.NO_OFFSET) {
                backlog.done(known.delivery.offset());
            }
        }
        pump();
    }

    /** Handles a PUBREC. Returns whether the packet id is in flight. */
    boolean received(int packetId) {
        Sent known = sent.get(packetId);
        if (known == null) {
            return false;
        }
        known.isReceived = true;
        if (known.delivery.offset() == Delivery.NO_OFFSET || backlog == null) {
            peer.release(packetId);
        } else {
            backlog.received(known.delivery.offset());
        }
        return true;
    }

    /**
     * Sends PUBREL once the QoS 2 receipt is persisted, possibly by an earlier connection. If it were sent earlier,
     * the client would treat a message resent after a crash as new.
     */
    void receiptStored(long offset) {
        int packetId = Backlog.packetId(offset);
        if (sent.containsKey(packetId)) {
            peer.release(packetId);
            peer.flush();
        }
    }

    /** Handles a PUBCOMP. */
    void completed(int packetId) {
        Sent known = sent.get(packetId);
        if (known != null && known.isReceived) {
            acknowledged(packetId);
        }
    }

    long chargedBytes() {
        return chargedBytes;
    }

    /**
     * Drops queued QoS 0 messages from before that time.
     *
     * @return whether messages from before that time remain queued or unacknowledged
     */
    boolean shed(long beforeMs) {
        List<Delivery> dropped = new ArrayList<>();
        waiting.removeIf(delivery -> delivery.qos() == 0
                && delivery.sinceMs() < beforeMs
                && delivery.group() == null
                && dropped.add(delivery));
        dropped.forEach(delivery -> deliveryBytes -= delivery.heapBytes());
        charge();
        Delivery queued = waiting.peek();
        return (queued != null && queued.sinceMs() < beforeMs)
                || (!sent.isEmpty() && sent.values().iterator().next().delivery.sinceMs() < beforeMs);
    }

    private void shrink() {
        if (largestCount > KEPT_CAPACITY && waiting.isEmpty() && sent.isEmpty()) {
            waiting = new ArrayDeque<>();
            sent = new LinkedHashMap<>();
            largestCount = 0;
        }
    }

    private void charge() {
        long capacityBytes = largestCount > KEPT_CAPACITY ? (long) Long.BYTES * largestCount : 0;
        long bytes = isClosed ? 0 : deliveryBytes + capacityBytes + (backlog == null ? 0 : backlog.aheadBytes());
        context.memory().add(bytes - chargedBytes);
        chargedBytes = bytes;
    }
}
