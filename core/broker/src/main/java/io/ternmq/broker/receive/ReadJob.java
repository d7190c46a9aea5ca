package io.ternmq.broker.receive;

import io.ternmq.broker.Shard;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.QueueTurns;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.claim.DoneOffsets;
import io.ternmq.broker.claim.QueueClaim;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.lease.QueueRef;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopAnswer;
import io.ternmq.broker.state.Progress;
import io.ternmq.broker.traffic.Gate;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.RecordSink;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.filter.RecordFilter;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle of one read by offset:
 * <pre>
 *   start → owns the queue? → read (inline or on a reader thread) ─┬─ messages, or offset out of range ──► response
 *     ▲                                                            └─ nothing ─┬─ no wait ──► response
 *     │                                                                        └─ long poll in the shard ─┐
 *     └── once the client is writable ◄───────────────────────────────────────────────────────────────────┘
 * </pre>
 * A member in clustering mode must first acquire the queue from the shard, and retries while other members consume it
 * by lease. Non-members are not restricted.
 *
 * <p>Runs on the event loop, except for the read itself.
 */
final class ReadJob {
    /** The maximum number of messages scanned before the client gets a response with the next offset. */
    private static final int SCAN_COUNT_MAX = 4_096;

    private final Receiving receiving;
    private final Client client;
    private final Principal principal;

    private final Read request;
    private final Gathering<? extends RecordSink, ReadEnd> answer;
    private final int queueNo;
    private final Gate gate;
    private final @Nullable RecordFilter filter;
    private final @Nullable Connection member;
    private @Nullable QueueClaim claim;
    private @Nullable DoneOffsets done;
    private ReadLimits limits;
    private long offset;
    private int bytesExpected;
    private boolean waited;
    private long deadlineMs;

    /** @param claim the claim on the queue, whether or not the member holds it yet; null if none is needed */
    ReadJob(
            Receiving receiving,
            Client client,
            Read request,
            Gathering<? extends RecordSink, ReadEnd> answer,
            int queueNo,
            Gate gate,
            @Nullable QueueClaim claim) {
        this.receiving = receiving;
        this.client = client;
        this.principal = client.principal();
        this.request = request;
        this.answer = answer;
        this.queueNo = queueNo;
        this.gate = gate;
        this.claim = claim;
        this.member = client.member();
        this.filter = ExactTags.matcher(request.subscription(), request.isExact());
        this.limits = new ReadLimits(request.countMax(), request.bytesMax(), SCAN_COUNT_MAX);
        this.offset = request.offset();
    }

    void start() {
        client.whenReady(this::enter);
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

    /**
     * Ends the long poll after a message or the timeout. Checks access again, since the topic may have been deleted or
     * made unreadable.
     */
    void wokenUp() {
        client.endWaiting();
        waited = true;
        try {
            authorize();
            receiving.rules().queue(request.topic(), request.queueId());
            start();
        } catch (RefusedException why) {
            answer.refused(why);
        }
    }

    private void authorize() {
        broker().authorizer().requireDeliver(principal, request.topic(), request.group());
    }

    /** Called when the long poll is rejected. */
    void notWaiting(RefusedException why) {
        client.endWaiting();
        answer.refused(why);
    }

    void failed() {
        answer.unknown("the log could not be read");
    }

    /** Acquires the queue first if the member does not own it. */
    private void enter() {
        if (claim != null) {
            claim.pulls(request.offset());
        }
        if (claim == null || member == null || turns().isOpen(claim, member)) {
            read();
            return;
        }
        QueueRef queue = new QueueRef(request.group(), request.topic(), request.queueId());
        Connection asking = member;
        Receiving.submit(
                client,
                turns().ask(
                                queue,
                                asking,
                                new LoopAnswer<>(
                                        client,
                                        answer.after(
                                                (Boolean isGiven) -> asked(turns().asked(queue, asking), isGiven)))),
                answer);
    }

    private void asked(@Nullable QueueClaim newClaim, boolean isGiven) {
        claim = newClaim;
        if (isGiven) {
            read();
        } else if (request.waitMs() > 0) {
            again(
                    QueueTurns.ASK_AGAIN_MS,
                    ReadEnd.Kind.NOTHING); // other members hold the queue: behave as if it were empty
        } else {
            end(ReadEnd.Kind.NOTHING, request.offset());
        }
    }

    private void read() {
        passOverDone();
        long available = queues().maxOffset(queueNo) - offset;
        if (available == 0) {
            nothingFound(offset);
        } else if (hasRoom() && (gate.isOpen() || isAdmitted())) {
            RecentReads.Loop here = receiving.recent().here();
            boolean isInMemory = client.hasTimeToRead() && here.isInMemory(queueNo, offset);
            bytesExpected = Math.min(
                    limits.bytesMax(), here.expectedBytes(Math.max(1, Math.min(limits.countMax(), available))));
            if (isInMemory) {
                readHere(here.scratch());
            } else {
                readElsewhere();
            }
        }
    }

    /** Skips messages that were already acknowledged by lease. */
    private void passOverDone() {
        done = claim == null ? null : claim.done();
        if (done != null) {
            offset = done.next(offset);
            done = offset < done.end() ? done : null;
        }
    }

    /**
     * Applies back-pressure: as unread responses pile up, for this client or for all, reads get smaller and finally
     * pause.
     */
    private boolean hasRoom() {
        long room = client.memory().room();
        if (room == 0) {
            again(Receiving.LOOK_FOR_ROOM_MS, ReadEnd.Kind.PASSED_OVER);
        } else if (room < request.bytesMax()) {
            limits = new ReadLimits(request.countMax(), (int) room, SCAN_COUNT_MAX);
        }
        return room > 0;
    }

    /** Delays the read if the group is over its rate limit. Returns whether it may proceed now. */
    private boolean isAdmitted() {
        long nowMs = nowMs();
        long holdMs = gate.holdMs(nowMs);
        if (holdMs > 0) {
            again(holdMs, ReadEnd.Kind.PASSED_OVER);
            return false;
        }
        limits = new ReadLimits(
                gate.messagesMax(request.countMax(), nowMs), gate.bytesMax(limits.bytesMax(), nowMs), SCAN_COUNT_MAX);
        return true;
    }

    /**
     * Retries after the delay, unless the request has timed out.
     *
     * @param kind the result in case of a timeout
     */
    private void again(long delayMs, ReadEnd.Kind kind) {
        long nowMs = nowMs();
        long leftMs = deadlineMs(nowMs) - nowMs;
        if (leftMs <= 0) {
            end(kind, offset);
        } else if (client.beginWaiting()) {
            if (!receiving.delay(client, Math.min(delayMs, leftMs), subscriptionBytes(), this::held)) {
                notWaiting(RefusedException.overBudget(broker().memory(), MemoryUse.WAITING));
            }
        } else {
            answer.refused(RefusedException.busy());
        }
    }

    private void held() {
        client.endWaiting();
        if (isWanted()) {
            start();
        }
    }

    /** Reads on the event loop. The client gets a response even if the read throws. */
    private void readHere(ReadScratch scratch) {
        Completion next = this::failed;
        try {
            next = read(scratch, true);
        } finally {
            next.finish();
        }
    }

    private void readElsewhere() {
        boolean unused = receiving.readElsewhere(client, scratch -> read(scratch, false), this::failed, answer);
    }

    private Completion read(ReadScratch scratch, boolean isQuick) {
        boolean whole = false;
        try {
            OldestMessage oldest = new OldestMessage(answer.begin(bytesExpected, isQuick));
            ReadResult result = read(oldest, scratch);
            whole = true;
            return answer.isLaborious() ? this::readElsewhere : () -> ended(result, oldest.storedMs());
        } finally {
            if (!whole) {
                answer.drop();
            }
        }
    }

    private ReadResult read(RecordSink records, ReadScratch scratch) {
        var tags = TagHashes.of(request.subscription());
        return filter == null && done == null
                ? shard().reader().read(queueNo, offset, limits, tags, records, scratch)
                : new FilteredRead(new FilteredRead.Wanted(tags, filter, done), limits, records)
                        .read(shard().reader(), queueNo, offset, scratch);
    }

    private void ended(ReadResult result, long oldestMs) {
        if (result.count() > 0) {
            deliver(result, oldestMs);
            return;
        }
        answer.drop();
        switch (result.end()) {
            case BEFORE_MIN -> end(ReadEnd.Kind.OUT_OF_RANGE, queues().minOffset(queueNo));
            case BEHIND_MAX -> behindMax();
            case LIMIT -> end(ReadEnd.Kind.PASSED_OVER, result.nextOffset());
            case QUEUE_END -> nothingFound(result.nextOffset());
        }
    }

    private void deliver(ReadResult result, long oldestMs) {
        try {
            authorize();
        } catch (RefusedException why) {
            answer.drop();
            answer.refused(why);
            return;
        }
        broker().traffic().given(request.topic(), request.group(), result.count(), result.bytes());
        broker().traffic().delivered(oldestMs);
        gate.took(result.count(), result.bytes(), nowMs());
        end(ReadEnd.Kind.FOUND, result.nextOffset());
    }

    /**
     * Handles an offset past the end, which comes from an earlier queue of the same name or a truncated log. A member
     * continues at the end only if its group has a committed offset in this queue; otherwise it would miss the
     * existing messages.
     */
    private void behindMax() {
        long maxOffset = queues().maxOffset(queueNo);
        if (claim == null || request.waitMs() == 0 || queues().minOffset(queueNo) > 0) {
            end(ReadEnd.Kind.OUT_OF_RANGE, maxOffset);
            return;
        }
        Receiving.submit(
                client,
                StateCommands.readProgress(
                        progress -> progress.get(request.group(), request.topic(), request.queueId()),
                        new LoopAnswer<>(
                                client,
                                answer.after((Long known) ->
                                        end(ReadEnd.Kind.OUT_OF_RANGE, known == Progress.NONE ? 0 : maxOffset)))),
                answer);
    }

    /** Handles a read that reached the end of the queue without a match. */
    private void nothingFound(long nextOffset) {
        offset = nextOffset;
        boolean isPassedOver = nextOffset > request.offset();
        if ((isPassedOver && !waited) || request.waitMs() == 0 || isOver() || (waited && !isWanted())) {
            end(isPassedOver ? ReadEnd.Kind.PASSED_OVER : ReadEnd.Kind.NOTHING, nextOffset);
        } else {
            await();
        }
    }

    private void await() {
        if (!client.beginWaiting()) {
            answer.refused(RefusedException.busy());
            return;
        }
        long untilMs = deadlineMs(nowMs());
        if (claim != null && member != null) {
            claim.waits(member, untilMs);
        }
        if (!client.submit(new ReadWait(this, queueNo, offset, request.subscription(), untilMs))) {
            notWaiting(RefusedException.busy());
        }
    }

    private boolean isOver() {
        long nowMs = nowMs();
        return nowMs >= deadlineMs(nowMs);
    }

    /** Returns the request's deadline, which covers both long polling and throttling. */
    private long deadlineMs(long nowMs) {
        if (deadlineMs == 0) {
            deadlineMs = nowMs + (request.waitMs() == 0 ? Gate.HOLD_MS_MAX : request.waitMs());
        }
        return deadlineMs;
    }

    private void end(ReadEnd.Kind kind, long nextOffset) {
        answer.done(new ReadEnd(kind, nextOffset, queues().minOffset(queueNo), queues().maxOffset(queueNo)));
    }

    private long nowMs() {
        return shard().timeMs();
    }

    private QueueIndex queues() {
        return shard().queues();
    }

    private QueueTurns turns() {
        return broker().turns();
    }

    private Shard shard() {
        return broker().shard();
    }

    private Broker broker() {
        return receiving.broker();
    }
}
