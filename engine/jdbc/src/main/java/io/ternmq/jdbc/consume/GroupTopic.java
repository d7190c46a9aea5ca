package io.ternmq.jdbc.consume;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.engine.GroupMember.LeaseRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.read.FetchRange;
import io.ternmq.jdbc.read.LogPoller;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.read.ReadHistory;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.partition.OrderGate;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.Ordering;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group's state for one topic in this process: the owned partitions and the pending receives. Receive, ack, lease
 * extension and nack run no SQL statement. Thread-safe: all state is guarded by {@code this}, and futures are
 * completed outside the lock.
 */
final class GroupTopic {

    private static final int LOOKED_UP_MAX = 64;

    /** Prefetching continues for this long after a receive, since another one is likely to follow. */
    private static final long PREFETCH_LINGER_MS = 500;

    /** The time that a first member needs to claim its partitions, and to load their state. */
    private static final long STARTING_MS = 1_000;

    private final String topic;
    private final Context context;
    private final LaneRouter lanes;
    private final BaseLeases leases;
    private final MessageLookups lookups;
    private final RetryMover retries;
    private final OrderChecks order;
    private final FairTopic fair;
    private final TopicPermits permits;
    private final Map<Integer, OwnedPartition> owned = new LinkedHashMap<>();
    private final Deque<PendingReceive> pendingReceives = new ArrayDeque<>();
    private volatile Group group;
    private int members;
    private long joinedMs;
    private boolean isFiltered;
    private List<String> otherFilters = List.of();
    private Predicate<MessageRow> wantedElsewhere = row -> false;
    private int turn;
    private int priorityTurns;
    private long receives;

    /** The most messages that a receive has asked for. */
    private int batchSize;

    private long lastReceiveMs;
    private long wakesAtMs = Long.MAX_VALUE;

    /**
     * The components shared by all instances.
     *
     * @param reading the session for single-message lookups
     * @param lateAcks stores and finds acknowledgements of messages whose partition has changed owner
     * @param checkpointRequest requests a checkpoint when a partition has delivered all the messages that its last
     *     checkpoint allows
     */
    record Context(
            JdbcTopics topics,
            LogPoller tail,
            Session reading,
            LogTableReader log,
            LateAcks lateAcks,
            LateAckQueue lateAckQueue,
            WaitingMessages waiting,
            Session checkpointing,
            Processes processes,
            OfferRows offers,
            ConsumeTime time,
            Runnable checkpointRequest) {}

    /**
     * A pending receive.
     *
     * @param number the receive's sequence number
     * @param byPriority whether it reads the highest partitions first, instead of round-robin
     */
    private record PendingReceive(
            long number,
            boolean byPriority,
            LeaseRequest request,
            Predicate<MessageRow> wanted,
            Ordering ordering,
            CompletableFuture<List<LeasedMessage>> result) {}

    GroupTopic(Group group, String topic, Context context) {
        this.group = group;
        this.topic = topic;

        this.context = context;
        this.lanes = new LaneRouter(this, context);
        this.leases = new BaseLeases(this, context);
        this.lookups = new MessageLookups(this, context);
        this.retries = new RetryMover(this, context);
        this.fair = new FairTopic(this, context);
        this.permits = new TopicPermits(this, context);
        this.order = new OrderChecks(this, context);
    }

    BaseLeases leases() {
        return leases;
    }

    LaneRouter lanes() {
        return lanes;
    }

    TopicPermits permits() {
        return permits;
    }

    Group group() {
        return group;
    }

    String topic() {
        return topic;
    }

    synchronized void joined(String filter) {
        joinedMs = members == 0 ? context.time().nowMs() : joinedMs;
        members++;
        isFiltered |= !FilterText.matchesAll(filter);
    }

    /** Returns whether a member may skip messages. */
    synchronized boolean isFiltered() {
        return isFiltered;
    }

    /**
     * Returns whether the filters have changed.
     *
     * @param filters of the members in other processes, as {@link FilterText}
     */
    synchronized boolean setOtherFilters(List<String> filters) {
        if (!isFiltered || filters.equals(otherFilters)) {
            return false;
        }
        otherFilters = filters;
        wantedElsewhere = filters.stream()
                .map(FilterText::compile)
                .reduce(row -> false, Predicate::or)
                .and(row -> row.isFor(group.name()));
        return true;
    }

    /** Returns whether the last member has left. */
    synchronized boolean left() {
        members--;
        return members == 0;
    }

    synchronized boolean wantsRows() {
        return !pendingReceives.isEmpty()
                || lanes.hasOpenLanes()
                || context.time().nowMs() - lastReceiveMs < PREFETCH_LINGER_MS;
    }

    synchronized long receives() {
        return receives;
    }

    /** Returns whether this process has loaded what its partitions held when the receive began. */
    synchronized boolean hasLoaded(long receive) {
        long nowMs = context.time().nowMs();
        return nowMs - joinedMs >= STARTING_MS
                && owned.values().stream().noneMatch(each -> each.isBehind(receive) || each.isLoading(nowMs));
    }

    /** Returns how many rows to read at once from a partition with a backlog. Together, those partitions fill a batch. */
    synchronized int backlogReadCount() {
        if (batchSize <= OwnedPartition.READ_COUNT) {
            return OwnedPartition.READ_COUNT;
        }
        long backlogs = owned.values().stream().filter(each -> each.hasMore).count();
        return Math.max(OwnedPartition.READ_COUNT, (int) Math.ceil((double) batchSize / Math.max(1, backlogs)));
    }

    synchronized boolean isNextReceiveByPriority() {
        return !pendingReceives.isEmpty() && pendingReceives.element().byPriority();
    }

    /** Returns the heap that prefetched and unacknowledged messages take. */
    synchronized long heldBytes() {
        return owned.values().stream()
                .mapToLong(each -> each.cursor.heldBytes())
                .sum();
    }

    synchronized long aheadBytes() {
        long bytes = 0;
        for (OwnedPartition each : owned.values()) {
            bytes += each.cursor.prefetchedBytes();
        }
        return bytes;
    }

    // ---- partition ownership

    /** Returns the claim epoch of each partition that is consumed here, by partition id. */
    synchronized Map<Integer, Long> epochs() {
        Map<Integer, Long> epochs = new LinkedHashMap<>();
        owned.forEach((part, each) -> {
            if (!each.isRevoked) {
                epochs.put(part, each.cursor.epoch());
            }
        });
        return epochs;
    }

    /** Returns the claim epoch of a partition, or -1 if it is not owned. */
    synchronized long epoch(int part) {
        OwnedPartition partition = owned.get(part);
        return partition == null ? -1 : partition.cursor.epoch();
    }

    synchronized boolean owns(int part) {
        return owned.containsKey(part);
    }

    synchronized boolean owns(PartitionCursor cursor) {
        OwnedPartition partition = owned.get(cursor.part());
        return partition != null && partition.cursor == cursor;
    }

    void claimed(JdbcPartition part, PartitionCursor cursor, ReadHistory history) {
        OwnedPartition partition = new OwnedPartition(this, context, cursor, part, history);
        boolean hasOffers = cursor.takeRoutingRequest();
        synchronized (this) {
            owned.put(part.id(), partition);
            order.onClaimed();
            var _ = fair.refresh(owned.values(), context.time().nowMs());
        }
        context.tail().add(partition);
        lanes.onChange(hasOffers);
        serve();
    }

    /**
     * Drops a partition that this process no longer owns. From now on, acknowledgements of its in-flight messages are
     * written to the database, where the new owner finds them.
     */
    synchronized void lost(int part) {
        OwnedPartition partition = owned.remove(part);
        if (partition != null) {
            long nowMs = context.time().nowMs();
            if (partition.cursor.window().stream().anyMatch(each -> each.isLeased(nowMs))) {
                permits.retire();
            }
            partition.cursor.close();
            context.tail().remove(partition);
        }
    }

    /** Continues as the group that now has this name, and drops the partitions that were claimed for the former. */
    synchronized void replaceGroup(Group stored) {
        List.copyOf(owned.keySet()).forEach(this::lost);
        permits.retire();
        group = stored;
    }

    /** Returns the ranges that confirm what was read from those of the partitions that are owned. */
    synchronized List<FetchRange> confirmations(List<Integer> parts) {
        return parts.stream()
                .filter(owned::containsKey)
                .map(owned::get)
                .map(OwnedPartition::confirmation)
                .toList();
    }

    /** See {@link PartitionCursor#deadLettered}; empty if the partition is not owned. */
    synchronized List<Long> deadLettered(int part) {
        OwnedPartition partition = owned.get(part);
        return partition == null ? List.of() : partition.cursor.deadLettered();
    }

    /** A partition whose cursor has read messages that the database has lost, from about the offset on. */
    record Diverged(JdbcPartition part, long epoch, long offset) {}

    /**
     * Returns all diverged partitions.
     *
     * @param found the divergences that the caller has found, by partition id
     */
    synchronized List<Diverged> diverged(Map<Integer, Long> found) {
        List<Diverged> diverged = new ArrayList<>();
        owned.forEach((part, each) -> {
            Long offset = found.get(part);
            if (offset != null) {
                each.divergedAt = OptionalLong.of(offset);
            }
            each.divergedAt.ifPresent(at -> diverged.add(new Diverged(each.part(), each.cursor.epoch(), at)));
        });
        return diverged;
    }

    /** Stops delivering from a partition, so that it can move to another process. */
    synchronized void revoke(int part) {
        OwnedPartition partition = owned.get(part);
        if (partition != null) {
            partition.isRevoked = true;
        }
    }

    /** Returns the revoked partitions, each with whether it still has in-flight messages. */
    synchronized Map<Integer, Boolean> revoked() {
        Map<Integer, Boolean> revoked = new HashMap<>();
        long nowMs = context.time().nowMs();
        owned.forEach((part, each) -> {
            if (each.isRevoked) {
                revoked.put(part, each.cursor.hasInFlight(nowMs));
            }
        });
        return revoked;
    }

    /**
     * Drops a partition and returns its final checkpoint, in one step so that no settlement falls in between. Returns null
     * if it is no longer owned.
     */
    synchronized @Nullable ClaimCheckpoint giveUp(int part) {
        OwnedPartition partition = owned.get(part);
        lost(part);
        return partition == null ? null : partition.cursor.finalCheckpoint().checkpoint();
    }

    /**
     * Returns the checkpoints of the partitions whose state has changed.
     *
     * @param aheadMs see {@link PartitionCursor#nextCheckpoint}
     */
    synchronized List<PartitionCursor.PendingCheckpoint> pendingCheckpoints(long aheadMs) {
        long nowMs = context.time().nowMs();
        List<PartitionCursor.PendingCheckpoint> checkpoints = new ArrayList<>();
        for (OwnedPartition each : owned.values()) {
            PartitionCursor.PendingCheckpoint checkpoint =
                    each.isRevoked ? null : each.cursor.nextCheckpoint(nowMs, aheadMs);
            if (checkpoint != null) {
                checkpoints.add(checkpoint);
            }
        }
        return checkpoints;
    }

    /** @param isOurs false if another process has taken over the partition */
    synchronized void onCheckpointed(PartitionCursor.PendingCheckpoint checkpoint, boolean isOurs) {
        PartitionCursor cursor = checkpoint.cursor();
        cursor.onCheckpointed(checkpoint);
        lanes.onChange(false);
        if (!isOurs && owns(cursor)) {
            lost(cursor.part());
        }
    }

    synchronized void onCheckpointFailed(List<PartitionCursor.PendingCheckpoint> checkpoints) {
        checkpoints.forEach(checkpoint -> checkpoint.cursor().onCheckpointFailed());
    }

    // ---- receiving

    CompletableFuture<List<LeasedMessage>> receive(
            LeaseRequest request, Predicate<MessageRow> wanted, Ordering ordering) {
        PendingReceive receive;
        boolean isFirst;
        synchronized (this) {
            receive = new PendingReceive(
                    ++receives, isPriorityTurn(), request, wanted, ordering, new CompletableFuture<>());
            batchSize = Math.max(batchSize, request.countMax());
            isFirst = pendingReceives.isEmpty();
            pendingReceives.add(receive);
            lastReceiveMs = context.time().nowMs(); // a short wait may end before the fetch begins
            permits.onReceive(lastReceiveMs);
        }
        serve();
        if (receive.result().isDone()) {
            prefetch();
        } else {
            context.time().later(request.waitAtMost(), () -> {
                if (receive.byPriority() && !receive.result().isDone()) {
                    serve(receive);
                }
                // If serve() has removed this receive, it has leased messages for it, and will complete it.
                if (!receive.result().isDone() && removePending(receive)) {
                    receive.result().complete(List.of());
                }
            });
            if (isFirst || receive.byPriority()) {
                context.tail().wake();
            }
        }
        return receive.result();
    }

    /**
     * Returns whether this receive is served by priority. The group's priority factor sets the share of such receives.
     */
    private boolean isPriorityTurn() {
        JdbcTopic known = context.topics().cached(topic);
        if (known == null || !known.isPrioritized()) {
            return false;
        }
        priorityTurns += Priority.factor(context.topics().current(group).attributes());
        boolean isTurn = priorityTurns >= Priority.FACTOR_MAX;
        priorityTurns %= Priority.FACTOR_MAX;
        return isTurn;
    }

    /**
     * Prefetches messages, so that the next receive need not wait. For the same reason, requests a checkpoint if a
     * partition has delivered most of the messages that its last checkpoint allows.
     */
    private void prefetch() {
        boolean isLow = false;
        boolean isNearLimit = false;
        synchronized (this) {
            for (OwnedPartition each : owned.values()) {
                isLow |= each.cursor.prefetchOffset(each.readCount()) >= 0;
                isNearLimit |= each.cursor.isNearLimit();
            }
        }
        if (isLow) {
            context.tail().wake();
        }
        if (isNearLimit) {
            context.checkpointRequest().run();
        }
    }

    private synchronized boolean removePending(PendingReceive receive) {
        return pendingReceives.remove(receive);
    }

    /**
     * A quick query completes on the thread that started it, which holds the lock. Serving there would call a consumer
     * under that lock, while consumers receive under their own: a deadlock.
     */
    void runUnlocked(Runnable completion) {
        if (Thread.holdsLock(this)) {
            context.time().later(Duration.ZERO, completion);
        } else {
            completion.run();
        }
    }

    /** Delivers available messages to the pending receives in FIFO order. */
    void serve() {
        serve(null);
    }

    /** @param overdue a receive to serve now, without waiting for higher-priority messages to load; may be null */
    private void serve(@Nullable PendingReceive overdue) {
        boolean hasMore = true;
        while (hasMore) {
            PendingReceive first;
            List<LeasedMessage> messages;
            synchronized (this) {
                pendingReceives.removeIf(each -> each.result().isDone());
                first = pendingReceives.peek();
                if (first == null) {
                    readAhead();
                    return;
                }
                messages = messages(first, first.byPriority() && !first.equals(overdue));
                if (messages.isEmpty()) {
                    requestMore();
                    return;
                }
                pendingReceives.remove(first);
                hasMore = !pendingReceives.isEmpty();
            }
            if (!first.result().complete(messages)) { // the receive was cancelled
                messages.forEach(each -> {
                    var _ = leases.release(each);
                });
            }
        }
    }

    /** @param isStrict whether to hold back all messages while a message of higher priority may still be loading */
    private List<LeasedMessage> messages(PendingReceive receive, boolean isStrict) {
        List<LeasedMessage> messages = new ArrayList<>();
        if (!context.time().holdsLease()
                || context.topics().isPaused(group.name(), context.time().nowMs())) {
            return messages;
        }
        long nowMs = context.time().nowMs();
        Duration invisible = receive.request().invisible();
        Ordering ordering = receive.ordering();
        if (owned.values().stream().anyMatch(each -> each.cursor.keepsOrder(ordering))) {
            applyGate();
        }
        if (!fair.refresh(owned.values(), nowMs)) {
            return messages;
        }
        int perKeyMax =
                Math.max(ordering == Ordering.ALL ? 0 : 1, receive.request().perKeyMax());
        // Fair keys take turns across the partitions, so these first only fill their windows.
        boolean takesTurns = fair.isFair() && !receive.byPriority();
        List<OwnedPartition> turns = new ArrayList<>(owned.values());
        if (receive.byPriority()) {
            if (isStrict && turns.stream().anyMatch(each -> each.isBehind(receive.number()) || each.isLoading(nowMs))) {
                return messages;
            }
            turns.sort(Comparator.comparingInt(each -> -each.part().partition().id()));
        } else {
            Collections.rotate(turns, -turn++);
        }
        int visited = 0;
        while (visited < turns.size() && messages.size() < receive.request().countMax()) {
            OwnedPartition each = turns.get(visited++);
            if (!each.isDelivering()) {
                continue;
            }
            int left = receive.request().countMax() - messages.size();
            JdbcPartition part = each.part();
            each.cursor.dropBefore(part.begin(), nowMs);
            each.cursor.setWantedElsewhere(wantedElsewhere);
            long nextBefore = each.cursor.next();

            for (PartitionCursor.Delivery delivery : each.cursor.receive(
                    takesTurns ? 0 : left, nowMs, invisible.toMillis(), receive.wanted(), ordering, perKeyMax)) {
                messages.add(toLease(each, delivery, nowMs, invisible));
            }
            if (fair.isFair()) {
                onReadAhead(each, each.cursor.next() > nextBefore, nowMs);
                retries.start(each, nowMs);
                lookups.start(each, each.cursor.missing(nowMs, LOOKED_UP_MAX, false));
            } else if (each.cursor.isOrdered() && left == receive.request().countMax() - messages.size()) {
                lookPastBlockedKeys(each, nextBefore, nowMs);
            }
            if (each.cursor.hasParked()) {
                lookups.start(each, each.cursor.missing(nowMs, LOOKED_UP_MAX, false));
                lookups.refill(each);
            }
            if (each.cursor.takeRoutingRequest()) {
                lanes.onChange(true);
            }
            if (perKeyMax == 0 && !messages.isEmpty()) { // one ordering group at a time
                break;
            }
            if (each.cursor.isFull()) {
                context.reading().limits().hit(LimitKind.PARTITION_OPEN_MESSAGES, group.name());
            }
            if (isStrict
                    && !each.cursor.isFull()
                    && (each.hasMore || each.isBehind(receive.number()) || each.cursor.isAtLimit())) {
                context.tail().wake();
                break;
            }
        }
        if (!receive.byPriority() && visited < turns.size()) {
            turn += visited - 1; // the next receive begins with the first partition that this one has passed over
        }
        if (takesTurns) {
            takeTurns(turns, receive.request(), perKeyMax, nowMs, messages);
        }
        if (!messages.isEmpty()) {
            lastReceiveMs = nowMs;
        }
        return messages;
    }

    private void takeTurns(
            List<OwnedPartition> partitions,
            LeaseRequest request,
            int perKeyMax,
            long nowMs,
            List<LeasedMessage> messages) {
        Duration invisible = request.invisible();
        while (messages.size() < request.countMax() && (perKeyMax != 0 || messages.isEmpty())) {
            OwnedPartition next = FairTopic.nextInTurn(partitions);
            if (next == null) {
                return;
            }
            next.cursor.deliverNext(
                    request.countMax() - messages.size(),
                    perKeyMax,
                    nowMs,
                    invisible.toMillis(),
                    delivery -> messages.add(toLease(next, delivery, nowMs, invisible)));
        }
    }

    private LeasedMessage toLease(
            OwnedPartition each, PartitionCursor.Delivery delivery, long nowMs, Duration invisible) {
        StoredMessage message = delivery.row().message(each.part(), delivery.attempt(), group.id());
        JdbcLeaseHandle handle = new JdbcLeaseHandle(
                this,
                each.cursor,
                delivery.row().pos(),
                delivery.lease(),
                nowMs + invisible.toMillis(),
                delivery.attempt());
        LeaseExpiry expiry = delivery.hasExpired()
                ? LeaseExpiry.of(
                        true,
                        delivery.attempt(),
                        context.topics().current(group).attempts())
                : LeaseExpiry.NONE;
        return new LeasedMessage(message, context.time().instant().plus(invisible), handle, expiry);
    }

    /** A fair group reads on between its receives, which are rare if the handlers are slow. */
    private void readAhead() {
        long nowMs = context.time().nowMs();
        if (!fair.isFair() || !fair.refresh(owned.values(), nowMs) || !fair.isFair()) {
            return;
        }
        if (owned.values().stream().anyMatch(each -> each.cursor.isOrdered())) {
            applyGate();
        }
        for (OwnedPartition each : owned.values()) {
            if (each.isDelivering()) {
                onReadAhead(each, each.cursor.readAhead(nowMs), nowMs);
            }
        }
    }

    private void onReadAhead(OwnedPartition partition, boolean hasAdvanced, long nowMs) {
        if (hasAdvanced && partition.hasMore) {
            lastReceiveMs = nowMs;
            context.tail().wake();
        }
        if (partition.cursor.isAtLimit()) {
            context.checkpointRequest().run();
        }
    }

    /** Called when a partition has nothing for an ordered receive. */
    private void lookPastBlockedKeys(OwnedPartition partition, long nextBefore, long nowMs) {
        PartitionCursor cursor = partition.cursor;
        if (cursor.next() > nextBefore) {
            context.tail().wake(); // prefetched rows were used up, and no new receive asks for more
        }
        if (nowMs >= cursor.stallDeadlineMs()
                && (cursor.isFull() || !partition.hasMemory())
                && cursor.parkIfStalled(nowMs)) {
            context.tail().wake();
            context.time().later(Duration.ZERO, this::serve);
        }
    }

    private void applyGate() {
        OrderGate gate = order.gate();
        owned.values()
                .forEach(each ->
                        each.cursor.setGate(gate, each.part().partition().id()));
    }

    /**
     * Called when nothing can be delivered. Loads the due messages that are not in memory. Requests a checkpoint if a
     * partition may not deliver more without one. Schedules a wake-up for the next due message.
     */
    private void requestMore() {
        long nowMs = context.time().nowMs();
        long nextMs = Long.MAX_VALUE;
        for (OwnedPartition each : owned.values()) {
            if (!each.isDelivering()) {
                continue;
            }
            if (each.cursor.isAtLimit()) {
                context.checkpointRequest().run();
            }
            lookups.start(each, each.cursor.missing(nowMs, LOOKED_UP_MAX, each.cursor.isOrdered()));
            if (each.cursor.stallDeadlineMs() > nowMs) {
                nextMs = Math.min(nextMs, each.cursor.stallDeadlineMs());
            }
            long dueMs = each.cursor.nextDueMs(nowMs);
            if (dueMs > nowMs) {
                nextMs = Math.min(nextMs, dueMs);
            }
        }
        if (nextMs < wakesAtMs || wakesAtMs <= nowMs) {
            wakesAtMs = nextMs;
            if (nextMs != Long.MAX_VALUE) {
                context.time().later(Duration.ofMillis(nextMs - nowMs + 1), this::serve);
            }
        }
    }

    /**
     * Returns the in-flight window of each partition that this process delivers from. If a lane has consumers,
     * first moves prefetched messages into the windows.
     */
    synchronized Map<PartitionCursor, List<UnackedMessage>> windowsForLanes() {
        Map<PartitionCursor, List<UnackedMessage>> windows = new HashMap<>();
        var _ = fair.refresh(owned.values(), context.time().nowMs());
        if (lanes.hasOpenLanes()) {
            applyGate();
        }
        for (OwnedPartition each : owned.values()) {
            PartitionCursor cursor = each.cursor;
            if (!each.isDelivering()) {
                continue;
            }
            if (lanes.hasOpenLanes() && context.time().holdsLease()) {
                cursor.advanceForLanes(LaneRouting.ROUTED_MAX, context.time().nowMs());
                lookups.start(each, cursor.unroutable(context.time().nowMs(), LOOKED_UP_MAX));
                lookups.refill(each);
                if (cursor.isAtLimit()) {
                    context.checkpointRequest().run();
                }
            }
            windows.put(cursor, cursor.window());
        }
        if (lanes.hasOpenLanes()) {
            context.tail().resume();
        }
        return windows;
    }

    /** Looks up what former owners have settled, so that their keys and retries need not wait for the leases to end. */
    synchronized void applyLateAcks() {
        owned.values().forEach(lookups::findLateAcks);
    }

    /** Makes the ledger of permits learn of new limits and claims, even if no consumer receives. */
    synchronized void reportLeases() {
        var _ = fair.refresh(owned.values(), context.time().nowMs());
        permits.requestReport();
    }

    /**
     * Brings the fair keys' counts of leases up to date, and returns the claims that they include. Returns null while
     * the keys of some leases are still being loaded.
     *
     * @param findsLateAcks whether to look for the leases that other processes have settled
     */
    synchronized @Nullable Set<String> countLeases(boolean findsLateAcks) {
        long nowMs = context.time().nowMs();
        boolean isCounted = fair.refresh(owned.values(), nowMs);
        Set<String> claims = new TreeSet<>();
        for (OwnedPartition each : List.copyOf(owned.values())) {
            claims.add(LedgerRow.claim(each.cursor.part(), each.cursor.epoch()));
            lookups.start(each, each.cursor.missing(nowMs, LOOKED_UP_MAX, false));
            if (findsLateAcks) {
                lookups.findLateAcks(each);
            }
        }
        return isCounted ? claims : null;
    }

    /** Runs an action on each owned partition while holding the lock. */
    synchronized void forEachCursor(Consumer<PartitionCursor> action) {
        owned.values().forEach(each -> action.accept(each.cursor));
    }

    /** Completes all pending receives with no messages. */
    void close() {
        List<PendingReceive> waiting;
        synchronized (this) {
            waiting = new ArrayList<>(pendingReceives);
            pendingReceives.clear();
            owned.values().forEach(context.tail()::remove);
            owned.clear();
            permits.close();
        }
        waiting.forEach(each -> each.result().complete(List.of()));
        lanes.close();
    }

    List<JdbcPartition> all() {
        JdbcTopic known = context.topics().cached(topic);
        return known == null ? List.of() : known.parts();
    }
}
