package io.ternmq.broker.receive;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.FollowerReads;
import io.ternmq.broker.core.QueueOwnership;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.broker.traffic.ConsumeLimiter;
import io.ternmq.log.MarkerSink;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.fault.NotInMemoryException;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Throttle;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.receive.TransactionMarker;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.claim.AcknowledgedOffsets;
import io.ternmq.shard.claim.QueueClaim;
import io.ternmq.shard.command.AwaitMessages;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.Progress;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongArrayList;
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
final class ReadJob implements LongPoll.Requester<Boolean> {
    /** The maximum number of messages scanned before the client gets a response with the next offset. */
    private static final int SCAN_COUNT_MAX = 4_096;

    /** How often the read of a paused group checks whether the pause has ended. */
    private static final long PAUSE_CHECK_MS = 200;

    private final ConsumeService consumeService;
    private final Client client;
    /** Captured with the request: the next request on the connection may be signed by another user. */
    private final Principal principal;

    private final OffsetReadRequest request;
    private final ResponseCollector<? extends RecordSink, OffsetReadResult> response;
    private final int queueNo;
    private final EpochHistory epochs;
    private final ConsumeLimiter consumeLimiter;
    private final @Nullable RecordFilter filter;
    private final @Nullable ReadRestriction restriction;
    private final @Nullable Connection member;
    private @Nullable QueueClaim claim;
    private @Nullable AcknowledgedOffsets done;
    private List<TransactionMarker> markers = List.of();
    private ReadLimits limits;
    private long offset;
    private int bytesExpected;
    private long readBytes;

    /** The size of the next record, if it was too large for the free memory. */
    private int refusedBytes;

    /** The retries of deleted topics that the last read has skipped. */
    private int orphanCount;

    private boolean waited;
    private long deadlineMs;
    private long memoryPauseMs;

    /** @param claim the claim on the queue, whether or not the member holds it yet; null if none is needed */
    ReadJob(
            ConsumeService consumeService,
            Client client,
            OffsetReadRequest request,
            ResponseCollector<? extends RecordSink, OffsetReadResult> response,
            int queueNo,
            ConsumeLimiter consumeLimiter,
            @Nullable QueueClaim claim) {
        this.consumeService = consumeService;
        this.client = client;
        this.principal = client.principal();
        this.request = request;
        this.response = response;
        this.queueNo = queueNo;
        this.epochs = consumeService.broker().catalog().epochs(request.topic(), request.queueId());
        this.consumeLimiter = consumeLimiter;
        this.claim = claim;
        this.member = client.member();
        RecordFilter subscribed = TagCollisionFilter.matcher(request.subscription(), request.isExact());
        RecordFilter wanted = Names.isRetryTopic(request.topic())
                ? withoutDeleted(
                        subscribed, DeletedTopics.of(consumeService.broker().catalog()))
                : subscribed;
        var check = consumeService.broker().authorizer().messageCheck(principal, request.topic());
        this.restriction = check == null ? null : new ReadRestriction(check, request);
        this.filter = restriction == null ? wanted : restriction.filter(wanted);
        this.limits = new ReadLimits(request.countMax(), request.bytesMax(), SCAN_COUNT_MAX, request.bytesMax());
        this.offset = request.offset();
    }

    private RecordFilter withoutDeleted(@Nullable RecordFilter subscribed, DeletedTopics deleted) {
        var record = new MessageRecord();
        return (buffer, index, length) -> {
            if (deleted.contains(record.wrap(buffer, index, length))) {
                orphanCount++;
                return false;
            }
            return subscribed == null || subscribed.matches(buffer, index, length);
        };
    }

    void start() {
        long validOffset = epochs.truncate(request.offset(), request.epoch());
        if (validOffset < request.offset()) {
            end(OffsetReadResult.Kind.OUT_OF_RANGE, validOffset);
        } else {
            client.whenReady(this::acquireAndRead);
        }
    }

    @Override
    public int subscriptionBytes() {
        return request.subscription().heldBytes();
    }

    @Override
    public boolean isAbandoned() {
        return !isAwaited();
    }

    /** Returns whether the client still awaits the response. Callable from any thread. */
    private boolean isAwaited() {
        return client.isOpen() && !response.isAbandoned();
    }

    /**
     * Ends the long poll after a message or the timeout. Checks access again, since the topic may have been deleted or
     * made unreadable.
     */
    @Override
    public void onPolled(Boolean isDone) {
        client.endWaiting();
        waited = true;
        try {
            authorize();
            consumeService.rules().queue(request.topic(), request.queueId());
            start();
        } catch (RejectedException rejection) {
            response.onRejected(rejection);
        }
    }

    private void authorize() {
        broker().authorizer().requireDeliver(principal, request.topic(), request.group());
    }

    private TagFilter tags() {
        return request.subscription().tagHashes().length == 0 ? TagFilter.ALL : request.subscription()::mayMatch;
    }

    @Override
    public void onPollRejected(RejectedException rejection) {
        client.endWaiting();
        response.onRejected(rejection);
    }

    @Override
    public void onPollFailed(@Nullable Boolean isDone) {
        failed();
    }

    private void failed() {
        response.onUnknown("the log could not be read");
    }

    /** Acquires the queue first if the member does not own it. */
    private void acquireAndRead() {
        if (claim != null) {
            claim.onPull(request.offset());
        }
        if (claim == null || member == null || ownership().mayRead(claim, member)) {
            read();
            return;
        }
        QueueRef queue = new QueueRef(request.group(), request.topic(), request.queueId());
        Connection connection = member;
        client.submit(
                ownership()
                        .acquire(
                                queue,
                                connection,
                                new LoopCallback<>(
                                        client,
                                        response.after((Boolean acquired) -> onAcquireResult(
                                                ownership().claimAfterAcquire(queue, connection), acquired)))),
                response);
    }

    private void onAcquireResult(@Nullable QueueClaim newClaim, boolean acquired) {
        claim = newClaim;
        if (acquired) {
            read();
        } else if (request.waitMs() > 0) {
            // Other members hold the queue: behave as if it were empty.
            retryLater(QueueOwnership.RETRY_MS, OffsetReadResult.Kind.NOTHING);
        } else {
            end(OffsetReadResult.Kind.NOTHING, request.offset());
        }
    }

    private void read() {
        skipAcknowledged();
        long end = readsUncommitted() ? queues().highWatermark(queueNo) : queues().maxOffset(queueNo);
        long available = end - offset;
        if (available == 0) {
            nothingFound(offset);
        } else if (isPaused()) {
            awaitResumption();
        } else if (checkMemory() && (consumeLimiter.isUnlimited() || isAdmitted())) {
            RecentReads.Loop loop = consumeService.recent().current();
            boolean isInMemory = client.mayReadInline() && loop.isInMemory(queueNo, offset);
            bytesExpected = Math.min(
                    limits.bytesMax(), loop.expectedBytes(Math.max(1, Math.min(limits.countMax(), available))));
            if (isInMemory) {
                readInline(loop.scratch());
            } else {
                readOnReaderThread();
            }
        }
    }

    private boolean isPaused() {
        GroupConfig group = broker().catalog().group(request.group());
        return group != null && !group.consumeEnabled() && group.isPaused(nowMs());
    }

    private void awaitResumption() {
        if (request.waitMs() == 0) {
            end(OffsetReadResult.Kind.NOTHING, offset);
        } else {
            retryLater(PAUSE_CHECK_MS, OffsetReadResult.Kind.NOTHING);
        }
    }

    /** A read of uncommitted records applies no filter. */
    private boolean readsUncommitted() {
        return request.readsUncommitted() && restriction == null;
    }

    /** Skips messages that were already acknowledged by lease. */
    private void skipAcknowledged() {
        done = claim == null ? null : claim.acknowledged();
        if (done != null) {
            offset = done.next(offset);
            done = offset < done.end() ? done : null;
        }
    }

    /**
     * Applies back-pressure. Reads get smaller and finally pause as unread responses fill the client's memory limit or
     * the global limit.
     */
    private boolean checkMemory() {
        long availableBytes = client.memory().availableBytes();
        if (availableBytes == 0 || (refusedBytes > 0 && !client.memory().fits(refusedBytes))) {
            waitForMemory();
            return false;
        }
        if (availableBytes < request.bytesMax()) {
            limits = new ReadLimits(request.countMax(), (int) availableBytes, SCAN_COUNT_MAX);
        }
        return true;
    }

    private void waitForMemory() {
        broker().memory().limits().hit(LimitKind.RESPONSE_MEMORY, client.name());
        memoryPauseMs = ConsumeService.memoryPauseMs(memoryPauseMs);
        retryLater(memoryPauseMs, OffsetReadResult.Kind.PASSED_OVER);
    }

    /** Delays the read if the group or the user is over its rate. Returns whether it may proceed now. */
    private boolean isAdmitted() {
        long nowMs = nowMs();
        long holdMs = consumeLimiter.delayMs(nowMs, broker().memory().limits(), request.group());
        if (holdMs > 0) {
            retryLater(holdMs, OffsetReadResult.Kind.PASSED_OVER);
            return false;
        }
        limits = new ReadLimits(
                consumeLimiter.messagesMax(request.countMax(), nowMs),
                consumeLimiter.bytesMax(limits.bytesMax(), nowMs),
                SCAN_COUNT_MAX);
        return true;
    }

    /**
     * Retries after the delay, unless the request has timed out.
     *
     * @param kind the result in case of a timeout
     */
    private void retryLater(long delayMs, OffsetReadResult.Kind kind) {
        long nowMs = nowMs();
        long leftMs = deadlineMs(nowMs) - nowMs;
        if (leftMs <= 0) {
            end(kind, offset);
        } else if (client.beginWaiting()) {
            if (!consumeService.delay(client, Math.min(delayMs, leftMs), subscriptionBytes(), this::onDelayElapsed)) {
                onPollRejected(RejectedException.overBudget(broker().memory(), MemoryUse.WAITING, client.owner()));
            }
        } else {
            response.onRejected(RejectedException.busy());
        }
    }

    private void onDelayElapsed() {
        client.endWaiting();
        if (isAwaited()) {
            start();
        }
    }

    /** Reads on the event loop. The client gets a response even if the read throws. */
    private void readInline(ReadScratch scratch) {
        Completion next = this::failed;
        try {
            next = read(scratch, true);
        } catch (NotInMemoryException outrun) {
            next = this::readOnReaderThread;
        } finally {
            next.finish();
        }
    }

    private void readOnReaderThread() {
        boolean _ = consumeService.readOnReaderThread(
                client,
                scratch -> read(scratch, false),
                limits.bytesMax(),
                () -> readBytes,
                this::start,
                this::failed,
                response);
    }

    /**
     * Returns null if only the leader can serve this read, because its filter must inspect the records or the
     * connection has its own rate limit.
     */
    private ResponseCollector.@Nullable Redirectable redirectable() {
        return filter == null
                        && done == null
                        && consumeLimiter.client() == Throttle.UNLIMITED
                        && response instanceof ResponseCollector.Redirectable redirectable
                ? redirectable
                : null;
    }

    /**
     * Looks up the records' log positions, so that the follower that serves this client can read them. Returns null if
     * the follower has none of them.
     */
    private @Nullable Completion locate(ReadScratch scratch) {
        ResponseCollector.Redirectable redirectable = redirectable();
        long readableTo = redirectable == null
                ? 0
                : broker().followerReads().readableTo(redirectable.follower(), queues().maxOffset(queueNo) - offset);
        if (redirectable == null || readableTo == 0 || offset < queues().minOffset(queueNo)) {
            return null;
        }
        var locations = new LongArrayList();
        ReadResult result = shard().reader().locate(queueNo, offset, limits, tags(), readableTo, locations, scratch);
        return result.count() == 0
                ? null
                : () -> {
                    if (isPaused()) {
                        awaitResumption();
                    } else {
                        redirectable.onLocated(locations.toLongArray());
                        deliver(result, 0);
                    }
                };
    }

    private Completion read(ReadScratch scratch, boolean onEventLoop) {
        Completion located = locate(scratch);
        if (located != null) {
            return located;
        }
        boolean completed = false;
        try {
            var oldest = new FirstRecordSink(response.begin(bytesExpected, onEventLoop), client.memory());
            ReadResult result = read(restriction == null ? oldest : restriction.sink(oldest), scratch);
            readBytes = result.bytes();
            refusedBytes = oldest.refusedBytes();
            if (refusedBytes > 0 && markers.isEmpty()) {
                return this::waitForMemory;
            }
            completed = true;
            return response.needsReaderThread() ? this::readOnReaderThread : () -> onRead(result, oldest.storedMs());
        } finally {
            if (!completed) {
                response.discard();
            }
        }
    }

    private ReadResult read(RecordSink records, ReadScratch scratch) {
        orphanCount = 0;
        boolean isUnfiltered = readsUncommitted() || (filter == null && restriction == null);
        if (isUnfiltered && response instanceof ResponseCollector.WithMarkers) {
            markers = new ArrayList<>();
            MarkerSink sink = consumeService.markerOutcomes().sink(markers, limits.bytesMax(), scratch);
            return shard().reader()
                    .readWithMarkers(queueNo, offset, limits, readsUncommitted(), records, sink, scratch);
        }
        TagFilter tags = tags();
        return filter == null && done == null
                ? shard().reader().read(queueNo, offset, limits, tags, records, scratch)
                : new FilteredRead(new FilteredRead.Wanted(tags, filter, done), limits, records)
                        .read(shard().reader(), queueNo, offset, scratch);
    }

    private void onRead(ReadResult result, long oldestMs) {
        if (isPaused()) { // the pause began while a reader thread had the request
            response.discard();
            awaitResumption();
            return;
        }
        if (orphanCount > 0 && request.topic().equals(Names.retryTopic(request.group()))) {
            shard().discards().add(DiscardReason.TOPIC_DELETED, orphanCount);
        }
        if (result.corruptCount() > 0 && !request.group().equals(Names.TOOLS_GROUP)) {
            shard().discards().add(DiscardReason.UNREADABLE, result.corruptCount());
        }
        if (result.count() > 0 || !markers.isEmpty()) {
            deliver(result, oldestMs);
            return;
        }
        response.discard();
        if (restriction != null) {
            try {
                authorize();
                restriction.requireNotStopped(principal);
            } catch (RejectedException rejection) {
                response.onRejected(rejection);
                return;
            }
        }
        switch (result.end()) {
            case BEFORE_MIN -> end(OffsetReadResult.Kind.OUT_OF_RANGE, queues().minOffset(queueNo));
            case BEHIND_MAX -> onOffsetPastEnd();
            case LIMIT -> onLimit(result.nextOffset());
            case QUEUE_END -> nothingFound(result.nextOffset());
        }
    }

    /** Handles a read that reached a limit before its first message. */
    private void onLimit(long nextOffset) {
        if (response instanceof ResponseCollector.WithMarkers && nextOffset > offset && isAwaited()) {
            offset = nextOffset;
            readOnReaderThread();
        } else {
            end(OffsetReadResult.Kind.PASSED_OVER, nextOffset);
        }
    }

    private void deliver(ReadResult result, long oldestMs) {
        try {
            authorize();
        } catch (RejectedException rejection) {
            response.discard();
            response.onRejected(rejection);
            return;
        }
        broker().traffic().recordDelivered(request.topic(), request.group(), result.count(), result.bytes());
        if (oldestMs != 0) { // 0 means unknown, as when a follower reads the records
            broker().traffic().recordDeliveryLatency(oldestMs);
        }
        consumeLimiter.charge(result.count(), result.bytes(), nowMs());
        if (response instanceof ResponseCollector.WithMarkers withMarkers) {
            withMarkers.onMarkers(markers);
        }
        end(OffsetReadResult.Kind.FOUND, result.nextOffset());
    }

    /**
     * Handles an offset past the end of the queue. Such an offset comes from a deleted queue of the same name, or from
     * a truncated log. If the group has a committed offset in this queue, the member continues at the end. If not, the
     * member starts at offset 0, so that it does not miss the existing messages.
     */
    private void onOffsetPastEnd() {
        long maxOffset = queues().maxOffset(queueNo);
        if (claim == null || request.waitMs() == 0 || queues().minOffset(queueNo) > 0) {
            end(OffsetReadResult.Kind.OUT_OF_RANGE, maxOffset);
            return;
        }
        client.submit(
                StateCommands.readProgress(
                        progress -> progress.get(request.group(), request.topic(), request.queueId()),
                        new LoopCallback<>(
                                client,
                                response.after((Long known) -> end(
                                        OffsetReadResult.Kind.OUT_OF_RANGE, known == Progress.NONE ? 0 : maxOffset)))),
                response);
    }

    /** Handles a read that reached the end of the queue without a match. */
    private void nothingFound(long nextOffset) {
        offset = nextOffset;
        boolean skipped = nextOffset > request.offset();
        if ((skipped && !waited) || request.waitMs() == 0 || isTimedOut() || (waited && !isAwaited())) {
            end(skipped ? OffsetReadResult.Kind.PASSED_OVER : OffsetReadResult.Kind.NOTHING, nextOffset);
        } else {
            await();
        }
    }

    private void await() {
        if (!client.beginWaiting()) {
            response.onRejected(RejectedException.busy());
            return;
        }
        long untilMs = deadlineMs(nowMs());
        if (claim != null && member != null) {
            claim.onLongPoll(member, untilMs);
        }
        int[] tagHashes = request.subscription().tagHashes();
        var poll = new LongPoll<>(client, this);
        poll.submit(new AwaitMessages(queueNo, offset, tagHashes.length == 0 ? null : tagHashes, untilMs, poll));
    }

    private boolean isTimedOut() {
        long nowMs = nowMs();
        return nowMs >= deadlineMs(nowMs);
    }

    /** Returns the request's deadline, which covers both long polling and throttling. */
    private long deadlineMs(long nowMs) {
        if (deadlineMs == 0) {
            deadlineMs = nowMs + (request.waitMs() == 0 ? ConsumeLimiter.DELAY_MS_MAX : request.waitMs());
        }
        return deadlineMs;
    }

    private void end(OffsetReadResult.Kind kind, long nextOffset) {
        ResponseCollector.Redirectable redirectable = redirectable();
        FollowerReads.Offer follower = redirectable == null
                ? null
                : broker().followerReads()
                        .choose(queueNo, queues().maxOffset(queueNo) - nextOffset, redirectable.zone());
        if (redirectable != null && follower != null) {
            redirectable.onRedirect(follower.brokerId(0), follower.address(0));
        }
        Offsets.Range range = Offsets.Range.of(queues(), queueNo);
        response.onSuccess(new OffsetReadResult(
                kind, nextOffset, range.begin(), range.end(), queueNo, epochs, range.unstableCount()));
    }

    private long nowMs() {
        return shard().timeMs();
    }

    private QueueIndex queues() {
        return shard().queues();
    }

    private QueueOwnership ownership() {
        return broker().queueOwnership();
    }

    private Shard shard() {
        return broker().shard();
    }

    private Broker broker() {
        return consumeService.broker();
    }
}
