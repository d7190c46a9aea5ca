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
 * One request to take messages by lease, until it is answered:
 * <pre>
 *   start → take (waits in the shard) ─┬─ messages ──► read ─┬─ some are for the client ──► answer
 *     ▲                                └─ none ──► answer    └─ the filter refused them all ─┐
 *     └── not before the client takes what is written ◄──────────────────────────────────────┘
 * </pre>
 * Event-loop thread only, but for the read itself.
 */
final class TakeJob {
    /** A request that does not wait tries so often to find messages that its filter passes. */
    private static final int TRIES_MAX = 64;

    /** What cannot be delivered now is seen again after so long, in milliseconds. */
    private static final long TAKEN_BACK_MS = 1_000;

    private final Receiving receiving;
    private final Client client;
    /** Captured with the request: the next request on the connection may be signed by another user. */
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

    /** @param retryMax how often a message of the group is tried again */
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

    /** Answers, now or later. */
    void start() {
        client.whenReady(this::take);
    }

    int subscriptionBytes() {
        return request.subscription().heldBytes();
    }

    Client client() {
        return client;
    }

    /** Any thread: whether somebody waits for the answer. */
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

    /** The group goes too fast, or the client takes too little: nothing is taken for a while. */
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
            returned(take).all(0); // a client that reads may have them
            start();
        } else if (isReadable(take)) {
            read(take);
        }
    }

    /** It may have been closed to readers while the request waited. */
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

    /** Whatever happens, the client is answered. */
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
            // All of them, so that this request's filter acknowledges nothing for the group. No attempt is counted.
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
