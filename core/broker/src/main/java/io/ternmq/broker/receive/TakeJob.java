package io.ternmq.broker.receive;

import io.ternmq.broker.Shard;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.Delivery;
import io.ternmq.broker.lease.Returned;
import io.ternmq.broker.lease.TakenMessages;
import io.ternmq.broker.lease.TakenRead;
import io.ternmq.broker.lease.TakenSink;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.traffic.Gate;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.filter.RecordFilter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle of one receive by lease:
 * <pre>
 *   start → lease (long poll in the shard) ─┬─ messages ──► read ─┬─ some match ──► response
 *     ▲                                     └─ none ──► response  └─ all filtered out ─┐
 *     └── once the client is writable ◄────────────────────────────────────────────────┘
 * </pre>
 * Runs on the event loop, except for the read itself.
 */
final class TakeJob {
    /** The number of times that a request without a long poll tries to find matching messages. */
    private static final int TRIES_MAX = 64;

    /** The delay until messages that could not be delivered become visible again. */
    private static final long TAKEN_BACK_MS = 1_000;

    private final Receiving receiving;
    private final Client client;
    private final Principal principal;

    private final Take request;
    private final TakeGathering answer;
    private final int retryMax;
    private final Gate gate;
    private final @Nullable RecordFilter filter;
    private final long deadlineMs;
    private int tries;
    private long heldUntilMs;
    private long oldestMs;

    /** @param retryMax the group's retry limit */
    TakeJob(Receiving receiving, Client client, Take request, TakeGathering answer, int retryMax, Gate gate) {
        this.receiving = receiving;
        this.client = client;
        this.principal = client.principal();
        this.request = request;
        this.answer = answer;
        this.retryMax = retryMax;
        this.gate = gate;
        this.filter = ExactTags.matcher(request.subscription(), request.isExact());
        this.deadlineMs = request.waitMs() == 0 ? 0 : nowMs() + request.waitMs();
    }

    void start() {
        client.whenReady(this::take);
    }

    int subscriptionBytes() {
        return request.subscription().heldBytes();
    }

    Client client() {
        return client;
    }

    /** Returns whether the client still awaits the response. Callable from any thread. */
    boolean isWanted() {
        return client.isOpen() && !answer.isAbandoned();
    }

    private void take() {
        long nowMs = nowMs();
        long holdMs = gate.isOpen() ? 0 : gate.holdMs(nowMs);
        long room = client.memory().room();
        if (holdMs > 0) {
            hold(nowMs, holdMs);
        } else if (room == 0) {
            hold(nowMs, Receiving.LOOK_FOR_ROOM_MS);
        } else if (client.beginWaiting()) {
            tries++;
            if (!client.submit(new TakeWait(
                    this,
                    shard().leases(),
                    request.wanted(deadlineMs),
                    request.terms(gate, room, nowMs, client.address())))) {
                notTaken(RefusedException.busy());
            }
        } else {
            end(TakeEnd.Kind.TOO_MANY_WAIT);
        }
    }

    /** Delays the request because of the group's rate limit or a slow client. */
    private void hold(long nowMs, long holdMs) {
        if (heldUntilMs == 0) {
            heldUntilMs = deadlineMs == 0 ? nowMs + Gate.HOLD_MS_MAX : deadlineMs;
        }
        if (nowMs >= heldUntilMs) {
            end(TakeEnd.Kind.NOTHING);
        } else if (client.beginWaiting()) {
            if (!receiving.delay(client, Math.min(holdMs, heldUntilMs - nowMs), subscriptionBytes(), this::held)) {
                notTaken(RefusedException.overBudget(broker().memory(), MemoryUse.WAITING));
            }
        } else {
            end(TakeEnd.Kind.TOO_MANY_WAIT);
        }
    }

    private void held() {
        client.endWaiting();
        if (isWanted()) {
            start();
        }
    }

    void notTaken(RefusedException why) {
        client.endWaiting();
        answer.refused(why);
    }

    void answered(TakeWait take) {
        client.endWaiting();
        if (take.taken().isEmpty()) {
            end(TakeEnd.Kind.of(take.result()));
        } else if (!isWanted()) {
            returned(take).all(0);
        } else if (!client.isReady() || !client.memory().hasRoom()) {
            returned(take).all(0); // release them to clients that keep up
            start();
        } else if (isReadable(take)) {
            read(take);
        }
    }

    /** The topic may have been made unreadable during the long poll. */
    private boolean isReadable(TakeWait take) {
        try {
            return receiving.rules().topic(request.topic()) != null;
        } catch (RefusedException why) {
            returned(take).all(TAKEN_BACK_MS);
            answer.refused(why);
            return false;
        }
    }

    private void read(TakeWait take) {
        RecentReads.Loop here = receiving.recent().here();
        if (!client.hasTimeToRead() || !areInMemory(take.taken(), here)) {
            readElsewhere(take);
            return;
        }
        Completion next = () -> failed(take);
        try {
            next = read(take, here.scratch(), true);
        } finally {
            next.finish();
        }
    }

    private static boolean areInMemory(List<TakenMessages> all, RecentReads.Loop here) {
        for (TakenMessages taken : all) {
            if (!here.isInMemory(taken.queueNo(), taken.offsets()[0])) {
                return false;
            }
        }
        return true;
    }

    private void readElsewhere(TakeWait take) {
        if (!receiving.readElsewhere(client, scratch -> read(take, scratch, false), () -> failed(take), answer)) {
            returned(take).all(TAKEN_BACK_MS);
        }
    }

    /** Releases the leases and makes sure that the client gets a response. */
    void failed(TakeWait take) {
        returned(take).all(TAKEN_BACK_MS);
        answer.unknown("the log could not be read");
    }

    private Completion read(TakeWait take, ReadScratch scratch, boolean isQuick) {
        boolean whole = false;
        try {
            answer.taken(take.popTimeMs());
            List<Delivery> deliveries = read(take, answer.begin(request.bytesMax() / 16, isQuick), scratch);
            whole = true;
            return answer.isLaborious() ? () -> readElsewhere(take) : () -> deliver(take, deliveries);
        } finally {
            if (!whole) {
                answer.drop();
            }
        }
    }

    private List<Delivery> read(TakeWait take, TakenSink answered, ReadScratch scratch) {
        oldestMs = Long.MAX_VALUE;
        TakenSink sink = (record, lease) -> {
            oldestMs = Math.min(oldestMs, record.storeTimestamp());
            return answered.accept(record, lease);
        };
        TakenRead.Wanted wanted = new TakenRead.Wanted(request.topic(), filter, retryMax);
        List<Delivery> deliveries = new ArrayList<>(take.taken().size());
        for (TakenMessages taken : take.taken()) {
            Delivery delivery = Delivery.of(taken);
            new TakenRead(delivery, wanted, sink, 2 * request.bytesMax())
                    .read(shard().reader(), shard().queues().minOffset(taken.queueNo()), scratch);
            deliveries.add(delivery);
        }
        return deliveries;
    }

    private void deliver(TakeWait take, List<Delivery> deliveries) {
        try {
            broker().authorizer().requireDeliver(principal, request.topic(), request.group());
        } catch (RefusedException why) {
            // Release all of them, so that this request's filter acknowledges nothing for the group. No attempt is
            // counted.
            returned(take).all(0);
            answer.drop();
            answer.refused(why);
            return;
        }
        Returned returned = returned(take);
        boolean isOpen = isWanted();
        int count = 0;
        for (Delivery delivery : deliveries) {
            returned.rest(delivery);
            count += delivery.sent().size();
            if (!isOpen) {
                returned.sent(delivery);
            }
        }
        if (!isOpen) {
            answer.drop();
        } else if (count == 0) {
            answer.drop();
            nothingFits();
        } else {
            gate.took(count, answer.bytes(), nowMs());
            broker().traffic().given(request.topic(), request.group(), count, answer.bytes());
            broker().traffic().delivered(oldestMs);
            answer.done(new TakeEnd(TakeEnd.Kind.FOUND, take.popTimeMs(), take.restCount(), deliveries));
        }
    }

    private void nothingFits() {
        boolean isOver = deadlineMs == 0 ? tries >= TRIES_MAX : nowMs() >= deadlineMs;
        if (isOver) {
            end(TakeEnd.Kind.NOTHING);
        } else {
            start();
        }
    }

    private void end(TakeEnd.Kind kind) {
        answer.done(new TakeEnd(kind, nowMs(), 0, List.of()));
    }

    private Returned returned(TakeWait take) {
        return new Returned(shard().leases(), client::submit, request.group(), take);
    }

    private long nowMs() {
        return shard().timeMs();
    }

    private Shard shard() {
        return broker().shard();
    }

    private Broker broker() {
        return receiving.broker();
    }
}
