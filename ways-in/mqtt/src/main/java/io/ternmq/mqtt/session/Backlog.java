package io.ternmq.mqtt.session;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.receive.Gathering;
import io.ternmq.broker.receive.Read;
import io.ternmq.broker.receive.ReadEnd;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.send.Bundle;
import io.ternmq.log.RecordSink;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.follow.Followers;
import io.ternmq.protocol.message.MessageRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A persistent session's queue and the client's progress in it. A message's packet id is derived from its offset, so a
 * resend after a restart has the same id and the client can detect the duplicate.
 *
 * <p>A QoS 2 receipt (PUBREC) is persisted before PUBREL is sent. Other acknowledgements are persisted asynchronously,
 * so a crash may cause redeliveries, as QoS 1 allows.
 */
final class Backlog implements Gathering<RecordSink, ReadEnd> {
    /** Packet ids up to this value are for queued messages, higher ones for in-memory messages. */
    static final int PACKET_IDS = 32_767;

    private static final int READ_COUNT_MAX = 128;
    private static final int READ_BYTES_MAX = 64 * 1024;
    private static final int AHEAD_COUNT_MAX = 512;
    private static final int READ_COUNT_WHILE_TIGHT = 4;

    /** The out-of-order acknowledgements that a session may track while the memory budget is exhausted. */
    private static final int TRACKED_MAX_WHILE_FULL = 32;

    static final long TRY_AGAIN_MS = 500;

    private final SessionContext context;
    private final String clientId;
    private final String topic;

    /** Null while the client is offline, like {@link #ahead}, because there may be very many offline sessions. */
    private @Nullable Outbox outbox;

    private @Nullable Queue<Delivery> ahead;
    private List<Delivery> gathered = List.of();
    private Flight flight;
    /** The offset up to which references have been read into {@link #ahead}. */
    private long readTo;

    private long readingFrom;
    private long end;
    private long sentTo;
    private long aheadBytes;

    private boolean isSending;
    private boolean isReading;
    private boolean isChanged;
    private boolean isStoring;
    private boolean isOver;

    /** Offsets of QoS 2 receipts that are not persisted yet. */
    private Set<Long> unstored = Set.of();

    /**
     * Creates the queue.
     *
     * @param topic the topic that stores the queue
     * @param flight the client's progress
     * @param end the offset that the next message will get
     */
    Backlog(SessionContext context, String clientId, String topic, Flight flight, long end) {
        this.context = context;
        this.clientId = clientId;
        this.topic = topic;
        this.flight = flight;
        this.readTo = flight.low();
        this.end = end;
        this.sentTo = Math.min(flight.sentTo(), end);
        this.isChanged = flight.sentTo() == Flight.ANY;
    }

    String topic() {
        return topic;
    }

    static int packetId(long offset) {
        return (int) (offset % PACKET_IDS) + 1;
    }

    /**
     * Persists that the client is connecting, instead of recording each send. After a crash, any queued message counts
     * as possibly sent.
     */
    void connecting(Bundle bundle) {
        isSending = true;
        context.rows().putFlight(bundle, clientId, noted());
    }

    private Flight noted() {
        return flight.sentTo(isSending ? Flight.ANY : sentTo);
    }

    /** Attaches a new connection, which gets all unacknowledged messages again. */
    void connected(Outbox newOutbox) {
        disconnected();
        outbox = newOutbox;
        isSending = true;
        isChanged = true; // An earlier connection may have ended since this one was persisted.
    }

    /** Drops all read-ahead state, so that an offline client holds no memory. */
    void disconnected() {
        isChanged |= isSending;
        outbox = null;
        isSending = false;
        ahead = null;
        aheadBytes = 0;
        readTo = flight.low();
    }

    /** Called once a message reference has been appended to the queue. */
    void stored(Delivery delivery) {
        end = delivery.offset() + 1;
        if (outbox != null && !isReading && readTo == delivery.offset() && ahead().size() < aheadCountMax()) {
            add(delivery);
        }
    }

    private int aheadCountMax() {
        return context.memory().isTight() ? READ_COUNT_WHILE_TIGHT : AHEAD_COUNT_MAX;
    }

    /** Returns the next message to send, or null if there is none or it has not been read yet. */
    @Nullable
    Delivery next() {
        Delivery next = ahead == null ? null : ahead.peek();
        while (next != null && flight.isDone(next.offset())) {
            next = removeFirst();
        }
        if (next == null) {
            read();
            return null;
        }
        boolean isIdFree = next.offset() - flight.low() < PACKET_IDS;
        boolean mayGrow = flight.size() < TRACKED_MAX_WHILE_FULL
                || next.offset() < sentTo
                || context.account().hasRoom(MemoryUse.METADATA, Delivery.HEAP_BYTES);
        return isIdFree && mayGrow ? next : null;
    }

    /** Removes the first delivery and returns the new first one, or null. */
    private @Nullable Delivery removeFirst() {
        Queue<Delivery> queue = Objects.requireNonNull(ahead);
        aheadBytes -= queue.remove().heapBytes();
        ahead = queue.isEmpty() ? null : queue;
        return queue.peek();
    }

    /** Removes the next delivery for sending. Returns whether it may be a duplicate. */
    boolean take(Delivery next) {
        Delivery unused = removeFirst();
        boolean isRepeated = next.offset() < sentTo;
        if (!isRepeated) {
            sentTo = next.offset() + 1;
        }
        return isRepeated;
    }

    Collection<Delivery> ahead() {
        return ahead == null ? List.of() : ahead;
    }

    long aheadBytes() {
        return aheadBytes;
    }

    /** Returns the estimated heap use beyond that of an idle session. */
    long flightBytes() {
        return flight.heapBytes();
    }

    /** Skips a deleted message, unless the client has received it and still needs its PUBREL. */
    void gone(long place) {
        for (Delivery delivery : ahead()) {
            if (delivery.place() == place && !flight.isReceived(delivery.offset())) {
                done(delivery.offset());
            }
        }
    }

    boolean isReceived(long offset) {
        return flight.isReceived(offset);
    }

    /** Records a PUBREC, so the message is not resent. Notifies the outbox once that is persisted. */
    void received(long offset) {
        if (unstored.contains(offset)) {
            return;
        }
        if (flight.isReceived(offset)) {
            receiptStored(offset);
            return;
        }
        flight = flight.received(offset);
        unstored = unstored.isEmpty() ? new LinkedHashSet<>() : unstored;
        unstored.add(offset);
        isChanged = true;
        store();
    }

    private void receiptStored(long offset) {
        if (outbox != null) {
            outbox.receiptStored(offset);
        }
    }

    private void pump() {
        if (outbox != null) {
            outbox.pump();
        }
    }

    /** Marks a message as acknowledged. */
    void done(long offset) {
        flight = flight.done(offset);
        isChanged = true;
    }

    /** Persists the client's progress if it has changed. */
    void store() {
        if (!isChanged || isStoring || isOver) {
            return;
        }
        isChanged = false;
        isStoring = true;
        List<Long> receipts = List.copyOf(unstored);
        Access access = context.access();
        Bundle bundle = access.sending().bundle();
        context.rows().putFlight(bundle, clientId, noted());
        access.sending().store(access.own(), bundle, new Answer<>() {
            @Override
            public void done(Bundle stored) {
                isStoring = false;
                for (long offset : receipts) {
                    unstored.remove(offset);
                    receiptStored(offset);
                }
                unstored = unstored.isEmpty() ? Set.of() : unstored;
                store();
            }

            @Override
            public void refused(RefusedException why) {
                tryAgain();
            }

            @Override
            public void unknown(String detail) {
                tryAgain();
            }

            private void tryAgain() {

                isChanged = true;
                access.own().later(TRY_AGAIN_MS, () -> {
                    isStoring = false;
                    store();
                });
            }
        });
    }

    void end() {
        isOver = true;
    }

    private void read() {
        long countMax = context.limits().messagesMax();
        if (end - readTo > countMax) {
            flight = flight.goOnAt(end - countMax);
            isChanged = true;
            readTo = end - countMax;
        }
        if (isReading || isOver || readTo >= end) {
            return;
        }
        isReading = true;
        readingFrom = readTo;
        Access access = context.access();
        Subscription everything = Subscription.parse(topic, Subscription.TYPE_TAG, Subscription.EVERYTHING, 0);
        access.receiving()
                .read(
                        access.own(),
                        new Read(
                                Followers.GROUP,
                                everything.topic(),
                                0,
                                everything,
                                false,
                                readTo,
                                Math.min(READ_COUNT_MAX, aheadCountMax()),
                                READ_BYTES_MAX,
                                0,
                                Read.NOTHING_COMMITTED),
                        this);
    }

    @Override
    public RecordSink begin(int bytesExpected, boolean isQuick) {
        gathered = new ArrayList<>();
        MessageRecord record = new MessageRecord();
        return (buffer, index, length, offset) ->
                gathered.add(Delivery.read(record.wrap(buffer, index, length).body(), offset));
    }

    @Override
    public void drop() {
        gathered = List.of();
    }

    @Override
    public void done(ReadEnd read) {
        isReading = false;
        List<Delivery> found = gathered;
        gathered = List.of();
        if (outbox != null && readingFrom == readTo) { // Otherwise the client reconnected in the meantime.
            found.forEach(this::add);
            if (read.kind() == ReadEnd.Kind.OUT_OF_RANGE) {
                flight = flight.goOnAt(read.nextOffset()); // Retention deleted the earlier entries.
            }
            passOver(read.nextOffset());
        }
        pump();
    }

    private void add(Delivery found) {
        passOver(found.offset());
        ahead = ahead == null ? new ArrayDeque<>() : ahead;
        ahead.add(found);
        aheadBytes += found.heapBytes();
        readTo = found.offset() + 1;
    }

    /** Marks unreadable offsets as acknowledged, so that they do not block progress. */
    private void passOver(long nextOffset) {
        for (; readTo < nextOffset; readTo++) {
            done(readTo);
        }
    }

    @Override
    public void refused(RefusedException why) {
        context.access().own().later(TRY_AGAIN_MS, () -> {
            isReading = false;
            pump();
        });
    }

    @Override
    public void unknown(String detail) {
        refused(RefusedException.busy());
    }
}
