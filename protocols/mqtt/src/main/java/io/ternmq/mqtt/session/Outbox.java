package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.memory.ApplicationMessageCache;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.protocol.access.Principal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a connected client that are waiting to be sent or acknowledged. They come from the client's session
 * queue or directly from memory. Every message to an MQTT client goes through {@link #send}, which checks the client's
 * permissions. Once the client's login has ended, nothing is sent or skipped, and the connection soon closes. An outbox
 * lives as long as its connection. Event loop only.
 */
final class Outbox implements ApplicationMessageCache.Loader {

    private static final int PACKET_ID_MAX = 65_535;
    private static final int LOAD_BATCH_SIZE = 32;
    private static final int IN_FLIGHT_MAX_WHILE_TIGHT = 4;

    /** The heap size of the collections while they are in use, without their elements. */
    private static final int COLLECTION_BYTES = 96;

    /** Shared by all outboxes that have nothing waiting, and never modified. */
    private static final Deque<MqttDelivery> NONE_WAITING = new ArrayDeque<>(0);

    private final SessionContext context;
    private final SessionConnection connection;
    private final int inFlightMax;
    private final @Nullable SessionQueue sessionQueue;
    private Deque<MqttDelivery> waiting = NONE_WAITING;
    private Map<Integer, Sent> sent = Map.of();
    private int largestCount;
    private long droppedCount;
    private long deliveryBytes;
    private long chargedBytes;
    private int nextPacketId = SessionQueue.PACKET_IDS + 1;

    /** The clock time, cached for the current {@link #pump} call; 0 until first needed. */
    private long pumpMs;

    /** Set by {@link #dropUntilRead}. */
    private boolean isDropping;

    private boolean isLoading;
    private int searchedSlices;
    private boolean isSearchPaused;
    private boolean isPumping;
    private boolean needsPump;
    private boolean isClosed;

    private static final class Sent {
        private final MqttDelivery delivery;
        private boolean isReceived;

        Sent(MqttDelivery delivery, boolean isReceived) {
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
     * @param inFlightMax the client's Receive Maximum
     * @param sessionQueue the session's queue; null unless the session is persistent
     */
    Outbox(SessionContext context, SessionConnection connection, int inFlightMax, @Nullable SessionQueue sessionQueue) {
        this.context = context;
        this.connection = connection;
        this.inFlightMax = inFlightMax;
        this.sessionQueue = sessionQueue;
    }

    long droppedCount() {
        return droppedCount;
    }

    void reportDropped(long count, DroppedMessages.Cause cause) {
        if (sessionQueue == null) {
            droppedCount += context.dropped().report(connection.id(), count, cause);
        } else {
            sessionQueue.reportDropped(count, cause);
        }
    }

    int inFlightMax() {
        return inFlightMax;
    }

    SessionConnection peer() {
        return connection;
    }

    /** Closes the outbox and returns shared subscription messages to their groups. */
    void close() {
        isClosed = true;
        context.cache().cancel(this);
        List<MqttDelivery> unfinished = new ArrayList<>(waiting);
        sent.values().forEach(each -> unfinished.add(each.delivery));
        long lostCount = waiting.stream().filter(Outbox::endsWithConnection).count()
                + sent.values().stream()
                        .filter(each -> !each.isReceived && endsWithConnection(each.delivery))
                        .count();
        reportDropped(lostCount, DroppedMessages.Cause.DISCONNECTED);
        waiting = NONE_WAITING;
        sent = Map.of();
        charge();
        unfinished.forEach(delivery -> delivery.settle(false));
    }

    private static boolean endsWithConnection(MqttDelivery delivery) {
        return delivery.offset() == MqttDelivery.NO_OFFSET && delivery.group() == null && delivery.matches() == null;
    }

    /** Queues an in-memory message. Returns false if it is not queued. */
    boolean add(MqttDelivery delivery, long nowMs) {
        isDropping = isDropping && !connection.isReady();
        if (isDropping && isDroppable(delivery) && delivery.matches() == null) {
            reportDropped(1, DroppedMessages.Cause.SLOW);
            return false;
        }
        if (waiting.size() >= context.limits().waitingMax()) {
            reportDropped(1, DroppedMessages.Cause.OVERFLOW);
            return false;
        }
        delivery.sinceMs(nowMs);
        waiting = waiting.isEmpty() ? new ArrayDeque<>(1) : waiting;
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
        needsPump = true;
        if (isClosed || isPumping) {
            return;
        }
        isPumping = true;
        searchedSlices = 0;
        pumpMs = 0;
        try {
            while (needsPump && !isClosed && connection.isReady()) {
                needsPump = false;
                boolean hasSent = sendWaiting();
                if ((sessionQueue != null && connection.isReady() && sendQueued(sessionQueue))
                        || hasSent) { // Alternate between both queues, so that neither starves.
                    needsPump = true;
                }
            }
        } finally {
            isPumping = false;
        }
        shrink();
        charge();
        connection.flush();
    }

    private long pumpMs() {
        if (pumpMs == 0) {
            pumpMs = context.pubSub().nowMs();
        }
        return pumpMs;
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Returns whether the next message may be sent. If not, it counts as paused. */
    private boolean hasWindow() {
        if (sent.size() < inFlightMax
                && (sent.size() < IN_FLIGHT_MAX_WHILE_TIGHT || !context.memory().isTight())) {
            return true;
        }
        context.account().limits().hit(LimitKind.MQTT_IN_FLIGHT, connection.id());
        return false;
    }

    /**
     * If the head of the queue is a placeholder for retained messages, turns the next batch of those messages into
     * deliveries. Returns whether the head was a placeholder.
     */
    private boolean expandRetained() {
        MqttDelivery first = waiting.peek();
        RetainedMatches matches = first == null ? null : first.matches();
        if (first == null || matches == null) {
            return false;
        }
        if (matches.needsPage()) {
            isSearchPaused = true;
            matches.load(() -> !isClosed, this::resumeSearch);
            return true;
        }
        List<MqttDelivery> portion = matches.poll(LOAD_BATCH_SIZE);
        long nowMs = context.pubSub().nowMs();
        first.sinceMs(nowMs); // A subscriber that makes progress does not count as lagging.
        if (matches.isEmpty()) {
            deliveryBytes -= waiting.remove().heapBytes();
        }
        for (int i = portion.size() - 1; i >= 0; i--) {
            portion.get(i).sinceMs(nowMs);
            waiting.addFirst(portion.get(i));
            deliveryBytes += portion.get(i).heapBytes();
        }
        largestCount = Math.max(largestCount, waiting.size());
        searchedSlices += matches.sliceCount();
        // After a long search for retained messages, yield the event loop to other clients.
        if (searchedSlices >= RetainedMatches.SLICES_PER_POLL) {
            isSearchPaused = true;
            context.pubSub().later(0, this::resumeSearch);
        }
        return true;
    }

    private void resumeSearch() {
        isSearchPaused = false;
        pump();
    }

    /** Sends the next in-memory message. Returns whether there may be more. */
    private boolean sendWaiting() {
        if (isSearchPaused) {
            return false;
        }
        if (expandRetained()) {
            return true;
        }
        MqttDelivery next = waiting.peek();
        ApplicationMessage message = next == null || (next.qos() > 0 && !hasWindow()) ? null : find(next);
        if (next == null || message == null) {
            return false;
        }
        Principal user = connection.principal();
        if (!user.isAuthenticated()) {
            return false;
        }
        waiting.remove();
        deliveryBytes -= next.heapBytes();
        Outcome outcome =
                send(user, next, message, Math.min(next.qos(), message.qos()) == 0 ? 0 : freePacketId(), false);
        if (outcome == Outcome.TOO_LARGE) {
            next.fail();
        } else if (outcome != Outcome.IN_FLIGHT) {
            next.settle(outcome == Outcome.FINISHED);
        }
        return true;
    }

    /** Sends the next message of the session queue. Returns whether there may be more. */
    private boolean sendQueued(SessionQueue queue) {
        MqttDelivery next = isClosed ? null : queue.next();
        // A PUBREL may be sent even if the in-flight window is full.
        if (next == null || !(hasWindow() || queue.isReceived(next.offset()))) {
            return false;
        }
        Principal user = connection.principal();
        if (!user.isAuthenticated()) {
            return false;
        }
        int packetId = queue.packetId(next.offset());
        if (queue.isReceived(next.offset())) {
            var _ = queue.dequeue(next);
            awaitAcknowledgement(next, packetId, true);
            queue.received(next.offset());
            return true;
        }
        ApplicationMessage message = find(next);
        if (message == null) {
            return false;
        }
        boolean isAcknowledged = Math.min(next.qos(), message.qos()) > 0;
        boolean isDuplicate = queue.dequeue(next);
        if (send(user, next, message, isAcknowledged ? packetId : 0, isAcknowledged && isDuplicate)
                != Outcome.IN_FLIGHT) {
            queue.done(next.offset());
        }
        return true;
    }

    /**
     * Sends a message after checking the client's current permissions. Every delivery goes through this method,
     * including live, retained, queued, resent, shared and will messages.
     *
     * @param user from before the message left its queue, because a login that expires meanwhile must not drop it
     */
    private Outcome send(
            Principal user, MqttDelivery delivery, ApplicationMessage message, int packetId, boolean isDuplicate) {
        if (context.topicIds().isDeleted(message.brokerTopic(), delivery.topicId(), delivery.location())) {
            return skip(delivery, Outcome.FINISHED, DroppedMessages.Cause.TOPIC_DELETED);
        }
        if (!user.mayReceivePublished(message.brokerTopic(), message.topic(), connection.id(), delivery.group())) {
            return skip(delivery, Outcome.DENIED, DroppedMessages.Cause.NOT_AUTHORIZED);
        }
        return switch (connection.publish(delivery, message, packetId, isDuplicate, pumpMs())) {
            case EXPIRED -> skip(delivery, Outcome.FINISHED, DroppedMessages.Cause.MESSAGE_EXPIRED);
            case TOO_LARGE -> skip(delivery, Outcome.TOO_LARGE, DroppedMessages.Cause.TOO_LARGE);
            case RESERVED_TOPIC -> skip(delivery, Outcome.FINISHED, DroppedMessages.Cause.RESERVED_TOPIC);
            case WRITTEN -> {
                if (packetId == 0) {
                    yield Outcome.FINISHED;
                }
                awaitAcknowledgement(delivery, packetId, false);
                yield Outcome.IN_FLIGHT;
            }
        };
    }

    /** Counts a message that is not sent. A shared subscription's group keeps it, or has counted it with its topic. */
    private Outcome skip(MqttDelivery delivery, Outcome outcome, DroppedMessages.Cause cause) {
        if (delivery.group() == null || cause == DroppedMessages.Cause.MESSAGE_EXPIRED) {
            reportDropped(1, cause);
        }
        return outcome;
    }

    private void awaitAcknowledgement(MqttDelivery delivery, int packetId, boolean isReceived) {
        delivery.sinceMs(pumpMs());
        sent = sent.isEmpty() ? new LinkedHashMap<>(2) : sent;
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
        return packetId == PACKET_ID_MAX ? SessionQueue.PACKET_IDS + 1 : packetId + 1;
    }

    /** Returns the message, or null while it is being loaded; {@link #pump} then runs again. */
    private @Nullable ApplicationMessage find(MqttDelivery delivery) {
        ApplicationMessage message = context.cache().get(delivery.location());
        if (message == null && !isLoading) {
            isLoading = true;
            context.cache().load(this);
        }
        return message;
    }

    @Override
    public long[] missingLocations() {
        MqttDelivery first = waiting.peek();
        boolean isBlocked = first != null && first.qos() > 0 && !hasWindow();
        Collection<MqttDelivery> queued = sessionQueue == null || isClosed ? List.of() : sessionQueue.ahead();
        return Stream.concat(
                        waiting.stream()
                                .limit(isBlocked ? 0 : LOAD_BATCH_SIZE)
                                .takeWhile(delivery -> delivery.matches() == null),
                        queued.stream().limit(LOAD_BATCH_SIZE))
                .mapToLong(MqttDelivery::location)
                .filter(location -> context.cache().get(location) == null)
                .distinct()
                .toArray();
    }

    /** Drops the deliveries of a message that retention has deleted. */
    @Override
    public void onDeleted(long location) {
        if (isClosed) {
            return;
        }
        List<MqttDelivery> lost = waiting.stream()
                .limit(LOAD_BATCH_SIZE)
                .filter(delivery -> delivery.location() == location)
                .toList();
        for (MqttDelivery delivery : lost) {
            waiting.remove(delivery);
            deliveryBytes -= delivery.heapBytes();
        }
        if (sessionQueue != null) {
            sessionQueue.onDeleted(location);
        }
        reportDropped(lost.size(), DroppedMessages.Cause.DELETED);
        lost.forEach(delivery -> delivery.settle(true));
    }

    @Override
    public void onLoaded() {
        isLoading = false;
        pump();
    }

    /** Handles a PUBACK, or a PUBREC with an error code. */
    void acknowledged(int packetId) {
        Sent known = sent.isEmpty() ? null : sent.remove(packetId);
        if (known != null) {
            deliveryBytes -= known.delivery.heapBytes();
            known.delivery.settle(true);
            if (sessionQueue != null && known.delivery.offset() != MqttDelivery.NO_OFFSET) {
                sessionQueue.done(known.delivery.offset());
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
        if (known.delivery.offset() == MqttDelivery.NO_OFFSET || sessionQueue == null) {
            connection.release(packetId);
        } else {
            sessionQueue.received(known.delivery.offset());
        }
        return true;
    }

    /**
     * Sends PUBREL after the client's PUBREC has been persisted. The PUBREC may have arrived on a previous connection.
     * If PUBREL were sent before the PUBREC is persisted, a crash could make the server resend the message, and the
     * client would treat it as new.
     */
    void receiptStored(long offset) {
        int packetId = Objects.requireNonNull(sessionQueue).packetId(offset);
        if (sent.containsKey(packetId)) {
            connection.release(packetId);
            connection.flush();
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
     * Drops the QoS 0 messages that were queued before the given time.
     *
     * @return whether messages from before that time remain queued or unacknowledged
     */
    boolean shed(long beforeMs) {
        List<MqttDelivery> dropped = new ArrayList<>();
        waiting.removeIf(delivery -> isDroppable(delivery) && delivery.sinceMs() < beforeMs && dropped.add(delivery));
        dropped.forEach(delivery -> deliveryBytes -= delivery.heapBytes());
        reportDropped(dropped.size(), DroppedMessages.Cause.SLOW);
        shrink();
        charge();
        MqttDelivery queued = waiting.peek();
        return (queued != null && queued.sinceMs() < beforeMs)
                || (!sent.isEmpty() && sent.values().iterator().next().delivery.sinceMs() < beforeMs);
    }

    /** Drops the queued QoS 0 messages, and new ones until the client reads again, so that they take no memory. */
    void dropUntilRead() {
        isDropping = true;
        var _ = shed(Long.MAX_VALUE);
    }

    private static boolean isDroppable(MqttDelivery delivery) {
        return delivery.qos() == 0 && delivery.group() == null;
    }

    /** Java's collections never shrink, so an empty one is dropped. */
    private void shrink() {
        waiting = waiting.isEmpty() ? NONE_WAITING : waiting;
        sent = sent.isEmpty() ? Map.of() : sent;
        largestCount = waiting.isEmpty() && sent.isEmpty() ? 0 : largestCount;
    }

    private void charge() {
        long capacityBytes = largestCount == 0 ? 0 : COLLECTION_BYTES + (long) Long.BYTES * largestCount;
        long bytes =
                isClosed ? 0 : deliveryBytes + capacityBytes + (sessionQueue == null ? 0 : sessionQueue.aheadBytes());
        context.memory().add(bytes - chargedBytes);
        chargedBytes = bytes;
    }
}
