package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.protocol.partition.OrderGate;
import io.ternmq.protocol.partition.Unfinished;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.window.DeliveryKeys;
import io.ternmq.protocol.window.DeliveryWindow;
import io.ternmq.protocol.window.FairKeys;
import io.ternmq.protocol.window.GateKeys;
import io.ternmq.protocol.window.ParkedKeys;
import io.ternmq.protocol.window.WindowEntry.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group's consumption state in a partition that this process owns. Pure state; the caller supplies the time and the
 * locking.
 * <pre>
 *   … acked ┃ unacked window: in flight, awaiting retry, acked out of order ┃ prefetched ┃ in the log …
 *           committed                                                       next         limit
 * </pre>
 * The delivery limit is checkpointed; nothing at or beyond it is delivered. The {@link DeliveryWindow} decides which
 * unacknowledged message is next, and whose backlog waits in the log.
 */
final class PartitionCursor {

    /** With this many unacknowledged messages, besides the stuck ones, the partition delivers no new messages. */
    static final int UNACKED_MAX = 4_096;

    /** A failover loses the latest commits, so the latest dead letters show whether it has lost any. */
    private static final int DEAD_LETTERED_MAX = 64;

    /** A fair group reads about this much ahead, but allows for {@link #FAIR_COUNT_MIN} messages of any size. */
    private static final long FAIR_BYTES_MAX = 8 << 20;

    private static final int FAIR_COUNT_MIN = 64;

    /** Large messages of paused or limited keys can use up the bytes, so this many more are always allowed. */
    private static final int FAIR_FREE_MIN = 16;

    private static final long ALL_ADDED = Long.MAX_VALUE;

    private final int group;
    private final int part;
    private final long epoch;
    private final TreeMap<Long, UnackedMessage> unacked = new TreeMap<>();
    private final DeliveryWindow<UnackedMessage> window =
            new DeliveryWindow<>(this::freeCount, this::next, () -> ParkedKeys.KEYS_MAX);
    private final ParkedKeys parked = window.parked();
    private final DeliveryPace pace = new DeliveryPace();
    private final Deque<MessageRow> prefetched = new ArrayDeque<>();
    private final Deque<Long> deadLettered = new ArrayDeque<>(0);

    /** The ordering groups of the offered messages; null stands for one that is not loaded yet. */
    private final Set<@Nullable String> offeredKeys = new HashSet<>();

    private long prefetchedBytes;
    private long committed;
    private long next;
    private long limit;
    private long checkpointedNext;
    private long hiddenMs;
    private long leases;

    /**
     * The messages from this offset on are not in the window yet. They are added in order as they are loaded, because a
     * message that is not loaded could have any key.
     */
    private long addedEnd;

    /** No message changes its status before this time. The bound saves a scan of all messages on each receive. */
    private long dueMs = Long.MAX_VALUE;

    private @Nullable FairKeys fairKeys;
    private long meanRowBytes = 1;
    /** Whether a message with an ordering key has been read. Until then, {@link Ordering#KEYS} costs nothing. */
    private boolean hasKeys;

    private boolean hasMemory = true;
    private boolean allowsOffers = true;
    private boolean isChanged;

    private boolean needsRouting;
    private boolean mayHoldUnfiltered;
    private OrderGate gate = OrderGate.OPEN;
    private int number;
    private Predicate<MessageRow> wantedElsewhere = row -> false;

    record PendingCheckpoint(PartitionCursor cursor, ClaimCheckpoint checkpoint, long next, long limit) {}

    /**
     * A delivered message.
     *
     * @param attempt the delivery count
     * @param lease the id with which it is acknowledged
     * @param hasExpired whether the last attempt ended because its lease expired
     */
    record Delivery(MessageRow row, int attempt, long lease, boolean hasExpired) {}

    /**
     * Resumes from a checkpoint.
     *
     * @param begin the partition's first offset
     * @param end the partition's end offset, exclusive
     * @param checkpointMs when the checkpoint was written
     */
    PartitionCursor(ClaimCheckpoint claim, long begin, long end, long checkpointMs) {
        this.group = claim.group();
        this.part = claim.part();
        this.epoch = claim.epoch();
        UnackedText text = UnackedText.read(claim.unacked(), claim.committed());
        UnackedText.Order order = text.order();

        long storedLimit = order == null ? claim.limit() : order.limit();
        window.restore(text.header(), text.parked(), begin, end);
        // After a failover that lost commits, the stored offset may be beyond the end.
        this.next = Math.max(begin, Math.min(Math.max(text.next(), Math.min(storedLimit, end)), end));
        for (UnackedMessage each : text.open()) {
            add(each, begin, end);
        }
        for (long pos = text.next(); pos < next; pos++) {
            add(new UnackedMessage(pos, 0, checkpointMs + text.hiddenMs()), begin, end);
        }
        this.limit = next;
        this.checkpointedNext = next;
        updateCommitted();
        this.isChanged = true;
        hasKeys = text.isOrdered();
        setRules(hasKeys ? Ordering.ALL : Ordering.NONE);
    }

    private void add(UnackedMessage message, long begin, long end) {
        if (message.pos >= begin && message.pos < end) {
            message.isForeign = true;
            message.mayBeDelivered = true;
            unacked.put(message.pos, message);
            dueMs = Math.min(dueMs, message.dueMs);
        }
    }

    private void setRules(Ordering ordering) {
        if (window.setRules(ordering, fairKeys)) {
            unacked.values().forEach(window::remove);
            addedEnd = 0;
            isChanged = true;
        }
        addLoaded();
    }

    private void addLoaded() {
        while (addedEnd != ALL_ADDED) {
            Map.Entry<Long, UnackedMessage> first = unacked.ceilingEntry(addedEnd);
            if (first == null) {
                addedEnd = ALL_ADDED;
            } else if (lacksKeys(first.getValue())) {
                return;
            } else {
                UnackedMessage message = first.getValue();
                DeliveryKeys key = message.row == null
                        ? DeliveryKeys.of(Unfinished.hash(message.orderingGroup))
                        : keysOf(message.row);
                // A new owner tracks every offset that may have been delivered, whatever its key.
                if (window.parkIfFollowing(key, message.pos)) {
                    remove(message);
                } else {
                    window.add(message, key);
                }
                addedEnd = message.pos + 1;
                dueMs = 0;
            }
        }
    }

    private boolean lacksKeys(UnackedMessage message) {
        return window.readsHeaders() ? message.row == null : window.isOrdered() && message.orderingGroup == null;
    }

    private DeliveryKeys keysOf(MessageRow row) {
        return window.keysOf(row.orderingGroup(), row.all()::get);
    }

    private int freeCount() {
        long byBytes = Math.max(
                FAIR_FREE_MIN, Math.max(FAIR_COUNT_MIN, FAIR_BYTES_MAX / meanRowBytes) - window.waitingCount());
        return hasMemory ? (int) Math.min(capacity(), window.isFair() ? byBytes : UNACKED_MAX) : 0;
    }

    private int capacity() {
        return UNACKED_MAX + Math.min(window.stuckCount(), ParkedKeys.KEYS_MAX) - unacked.size();
    }

    /** Returns whether the keys of all unacknowledged messages are known, so that their leases are counted. */
    boolean setFairKeys(@Nullable FairKeys keys, long nowMs) {
        fairKeys = keys;
        setRules(window.ordering());
        updateStatuses(nowMs);
        return addedEnd == ALL_ADDED;
    }

    /** Takes the messages out of the fair keys, which the other partitions go on using. */
    void close() {
        fairKeys = null;
        setRules(window.ordering());
    }

    private void remove(UnackedMessage message) {
        unacked.remove(message.pos);
        window.remove(message);
        isChanged = true;
    }

    private void updateCommitted() {
        committed = Math.min(unacked.isEmpty() ? next : unacked.firstKey(), parked.firstOffset());
    }

    int part() {
        return part;
    }

    long committed() {
        return committed;
    }

    long next() {
        return next;
    }

    long epoch() {
        return epoch;
    }

    /** @param newNumber the partition's number in its topic */
    void setGate(OrderGate newGate, int newNumber) {
        dueMs = newGate.equals(gate) ? dueMs : 0;
        gate = newGate;
        number = newNumber;
    }

    /** Keeps the messages that other processes want in the window, for their lane or the next owner. */
    void setWantedElsewhere(Predicate<MessageRow> filter) {
        wantedElsewhere = filter;
    }

    /** Leaves the messages that a previous owner has offered to their lanes, whose members may be handling them. */
    void inheritOffers(List<OfferRows.Offer> offers) {
        for (OfferRows.Offer offer : offers) {
            UnackedMessage message = unacked.get(offer.pos());
            if (message != null) {
                message.route = UnackedMessage.Route.OFFERED;
            }
            needsRouting = true;
        }
        onRouted();
    }

    /**
     * Returns whether an ordered consumer must wait for other messages of this one's key: earlier ones in other
     * partitions, or a later one that the previous owner offered before a crash lost this one's acknowledgement.
     */
    boolean isHeld(UnackedMessage message) {
        return (message.mayBeDelivered && (offeredKeys.contains(message.orderingGroup) || offeredKeys.contains(null)))
                || (!gate.isOpen() && isBehindFence(message));
    }

    private boolean isBehindFence(UnackedMessage message) {
        LongPredicate listed = key -> gate.holds(number, message.pos, key);
        long orderingKey = Unfinished.hash(message.orderingGroup);
        boolean hasFairHashes = window.readsHeaders() && message.orderingKey() == orderingKey;
        return hasFairHashes ? message.hasKey(listed) : GateKeys.holdsOrderingKey(orderingKey, "", listed);
    }

    /** Returns the next offset to prefetch, or -1 if enough is buffered. */
    long prefetchOffset(int aheadMax) {
        return prefetched.size() >= aheadMax || isFull() ? -1 : next + prefetched.size();
    }

    long prefetchedBytes() {
        return prefetchedBytes;
    }

    /**
     * Adds prefetched rows. They are ignored if {@code from} is no longer the next offset to prefetch. The first row
     * may be beyond {@code from} if the messages before it were deleted.
     */
    void read(long from, List<MessageRow> rows) {
        if (from != next + prefetched.size()) {
            return;
        }
        if (rows.get(0).pos() != from && prefetched.isEmpty()) {
            next = rows.get(0).pos();
            limit = Math.max(limit, next);
            updateCommitted();
        } else if (rows.get(0).pos() != from) {
            return;
        }
        for (MessageRow row : rows) {
            prefetched.add(row);
            hasKeys = hasKeys || !row.orderingGroup().isEmpty();
            prefetchedBytes += row.heapBytes();
        }
        meanRowBytes = prefetchedBytes / prefetched.size();
        isChanged = true;
    }

    /** Forgets the messages that retention or a purge has deleted, unless a consumer or a canary lane holds them. */
    void dropBefore(long begin, long nowMs) {
        if (committed >= begin) {
            return;
        }
        isChanged |= parked.dropBefore(begin);
        unacked.headMap(begin).values().stream()
                .filter(each -> each.route == UnackedMessage.Route.BASE && (each.isReleased || each.dueMs <= nowMs))
                .toList()
                .forEach(this::remove);
        while (!prefetched.isEmpty() && prefetched.element().pos() < begin) {
            prefetchedBytes -= prefetched.remove().heapBytes();
        }
        if (next < begin) {
            next = begin;
            limit = Math.max(limit, next);
            isChanged = true;
        }
        updateCommitted();
    }

    /** Returns whether prefetched messages cannot be delivered until a checkpoint raises the delivery limit. */
    boolean isAtLimit() {
        return next >= limit && !prefetched.isEmpty();
    }

    /** Returns whether more than half of the messages that the last checkpoint allowed have been delivered. */
    boolean isNearLimit() {
        return next > checkpointedNext
                && limit - next < next - checkpointedNext
                && (pace.isBusy() || !prefetched.isEmpty());
    }

    /**
     * Delivers messages.
     *
     * @param invisibleMs the lease duration
     * @param wanted the filter; messages that do not match count as acknowledged
     * @param perKeyMax the most messages of one ordering key, or 0 for any number of a single key
     */
    List<Delivery> receive(
            int countMax,
            long nowMs,
            long invisibleMs,
            Predicate<MessageRow> wanted,
            Ordering ordering,
            int perKeyMax) {
        // the next checkpoint must record the longest lease duration requested for the prefetched messages
        if (!prefetched.isEmpty()) {
            hiddenMs = Math.max(hiddenMs, invisibleMs);
        }
        setRules(keepsOrder(ordering) ? ordering : Ordering.NONE);
        if (mayHoldUnfiltered && (dueMs <= nowMs || window.isFair() || nextDeliverable() != null)) {
            dropUnwanted(nowMs, wanted);
        }

        updateStatuses(nowMs);
        if (window.isFair()) {
            var _ = admit(UNACKED_MAX, wanted, nowMs);
        }
        List<Delivery> deliveries = new ArrayList<>();
        while (deliveries.size() < countMax && (perKeyMax != 0 || deliveries.isEmpty())) {
            int left = countMax - deliveries.size();
            UnackedMessage first = nextDeliverable();
            if (first == null && !admit(left, wanted, nowMs)) {
                break;
            }
            // A receive of a single key first collects that key's prefetched messages.
            if (first != null && !(perKeyMax == 0 && window.chainOf(first).size() < left && admit(1, wanted, nowMs))) {
                deliverNext(left, perKeyMax, nowMs, invisibleMs, deliveries::add);
            }
        }
        updateCommitted();
        deliveries.sort(Comparator.comparingLong(each -> each.row().pos()));
        return deliveries;
    }

    /**
     * Applies the filter to the unacknowledged messages that have not been filtered yet. These were inherited from the
     * partition's previous owner, or were sent in a canary lane.
     */
    private void dropUnwanted(long nowMs, Predicate<MessageRow> wanted) {
        mayHoldUnfiltered = false;
        for (UnackedMessage each : window()) {
            if (each.isUnfiltered && isDue(each, nowMs)) {
                boolean isWanted = wanted.test(each.row);
                boolean hasWaited = each.isForOthers;
                each.isForOthers = !isWanted && wantedElsewhere.test(each.row);
                if (isWanted || each.isForOthers) {
                    each.isUnfiltered = each.isForOthers;
                    updateStatus(each, nowMs);
                } else if (hasWaited && !each.lane.isEmpty()) { // its lane may have opened while it waited
                    each.route = UnackedMessage.Route.UNDECIDED;
                    needsRouting = true;
                    updateStatus(each, nowMs);
                } else {
                    each.isUnfiltered = false;
                    remove(each);
                }
            }
            mayHoldUnfiltered |= each.isUnfiltered;
        }
        updateCommitted();
    }

    /** Moves prefetched messages into the window, and returns whether there were any. */
    private boolean admit(int countMax, Predicate<MessageRow> wanted, long nowMs) {
        long before = next;
        window.parkThrottled(nowMs, nextDeliverable() == null, this::remove);
        while (next - before < countMax
                && canAdvance()
                && (next < gate.limit(number)
                        || !window.ordering().covers(prefetched.element().orderingGroup()))) {
            if ((window.isFair() && !window.wantsNew(nowMs, nextDeliverable() == null)) || !advance(wanted, nowMs)) {
                break;
            }
        }
        return next > before;
    }

    /** Delivers the {@link #nextDeliverable} message, with its successors if the window is ordered. */
    void deliverNext(int countMax, int perKeyMax, long nowMs, long invisibleMs, Consumer<Delivery> into) {
        int runMax = perKeyMax > 0 ? Math.min(countMax, perKeyMax) : countMax;
        for (UnackedMessage each : window.run(Objects.requireNonNull(nextDeliverable()), runMax)) {
            if (each.status() != Status.WAITING) {
                return;
            }
            into.accept(deliver(each, nowMs, invisibleMs));
        }
    }

    @Nullable
    UnackedMessage nextDeliverable() {
        return window.next(any -> true);
    }

    boolean isOrdered() {
        return window.isOrdered();
    }

    /** Returns whether a receive with this ordering makes any message wait for another. */
    boolean keepsOrder(Ordering ordering) {
        return ordering == Ordering.ALL || (ordering == Ordering.KEYS && hasKeys);
    }

    /** Reads ahead for a fair group between its receives, and returns whether it has advanced. */
    boolean readAhead(long nowMs) {
        long before = next;
        if (!admit(UNACKED_MAX, row -> true, nowMs)) {
            return false;
        }
        unacked.tailMap(before).values().forEach(this::markUnfiltered);
        return true;
    }

    /** Returns a value that is equal for the messages that an ordered lane must receive in order. */
    @Nullable
    Object orderOf(UnackedMessage message) {
        return window.isFair() ? (Object) message.chainKey() : message.orderingGroup;
    }

    void allowOffers(boolean isAllowed) {
        allowsOffers = isAllowed;
    }

    /** Charges a message's fair key for an offer to a lane, and returns whether its limits have allowed that. */
    boolean tryOffer(UnackedMessage message) {
        if (!window.isFair() || message.route == UnackedMessage.Route.OFFERED) {
            return true;
        }
        boolean isAllowed = allowsOffers && message.pos < addedEnd && message.isWithinLimits();
        if (isAllowed) {
            window.deliver(message);
        }
        return isAllowed;
    }

    private static boolean isDue(UnackedMessage message, long nowMs) {
        return message.dueMs <= nowMs
                && message.row != null
                && !message.isForeign
                && !message.isMoving
                && message.route == UnackedMessage.Route.BASE;
    }

    private boolean canAdvance() {
        return next < limit && !isFull() && !prefetched.isEmpty() && addedEnd == ALL_ADDED;
    }

    private void updateStatuses(long nowMs) {
        if (dueMs <= nowMs) {
            dueMs = Long.MAX_VALUE;
            unacked.values().forEach(each -> updateStatus(each, nowMs));
        }
    }

    private void updateStatus(UnackedMessage message, long nowMs) {
        boolean isFree = message.pos < addedEnd
                && isDue(message, nowMs)
                && !message.isForOthers
                && !(message.isChained() && isHeld(message));
        boolean waitsForLane = message.route == UnackedMessage.Route.WAITING && message.dueMs <= nowMs;
        Status unleased = waitsForLane ? Status.THROTTLED : Status.HIDDEN;
        Status unavailable = message.isLeased(nowMs) ? Status.LEASED : unleased;
        window.update(message, isFree ? Status.WAITING : unavailable);
        dueMs = isFree ? dueMs : Math.min(dueMs, message.dueMs);
    }

    /** Tracks, parks or skips the next prefetched row. Returns false if the window refuses it. */
    private boolean advance(Predicate<MessageRow> wanted, long nowMs) {
        MessageRow row = prefetched.element();
        DeliveryKeys keys = keysOf(row);
        // a message of a canary lane is filtered later, because the lane has its own filter
        boolean isUnwanted = row.lane().isEmpty() && !wanted.test(row);
        if (!isUnwanted || wantedElsewhere.test(row) || window.parkIfFollowing(keys, row.pos())) {
            DeliveryWindow.Admission admission = window.offer(keys, row.pos());
            if (admission == DeliveryWindow.Admission.REFUSED) {
                return false;
            }
            if (admission == DeliveryWindow.Admission.ADMITTED) {
                UnackedMessage fresh = track(row, keys, nowMs);
                if (isUnwanted) {
                    fresh.isForOthers = true;
                    markUnfiltered(fresh);
                    release(fresh, 0, 0);
                }
            }
        }
        prefetchedBytes -= prefetched.remove().heapBytes();
        pace.onAdvanced(row.pos() + 1 - next);
        next = row.pos() + 1;
        isChanged = true;
        return true;
    }

    private UnackedMessage track(MessageRow row, DeliveryKeys keys, long nowMs) {
        UnackedMessage message = new UnackedMessage(row.pos(), 0, 0);
        load(message, row);
        unacked.put(message.pos, message);
        window.add(message, keys);
        updateStatus(message, nowMs);
        return message;
    }

    void load(UnackedMessage message, MessageRow row) {
        boolean isFirstLoad = message.orderingGroup == null;
        message.load(row);
        hasKeys = hasKeys || !row.orderingGroup().isEmpty();
        addLoaded();
        if (isFirstLoad && (!message.lane.isEmpty() || message.isForeign)) {
            markUnfiltered(message);
        }
        needsRouting |= message.route != UnackedMessage.Route.BASE;
    }

    /**
     * Parks the keys that stall the partition, and returns whether there were any. Call when an ordered receive gets
     * nothing and the window may not grow, and again at {@link #stallDeadlineMs}.
     */
    boolean parkIfStalled(long nowMs) {
        int before = unacked.size();
        if (parked.isStalled(nowMs, next, before) && addedEnd == ALL_ADDED) {
            window.parkTails().forEach(this::remove);
        }
        return unacked.size() < before;
    }

    long stallDeadlineMs() {
        return parked.stallDeadlineMs();
    }

    boolean hasParked() {
        return !parked.isEmpty();
    }

    /** Returns the offset of the rows that {@link #refill} needs, or {@link ParkedKeys#NONE}. */
    long refillOffset(boolean mayGrow, long nowMs) {
        hasMemory = mayGrow;
        long offset = addedEnd == ALL_ADDED ? window.refillOffset(nowMs, nextDeliverable() == null) : ParkedKeys.NONE;
        hasMemory = true;
        return offset;
    }

    /**
     * Moves parked messages back into the window. A key without any there gets one even if the window may not grow.
     *
     * @param rows consecutive, from the offset on; empty if its row was deleted
     */
    void refill(long from, List<MessageRow> rows, boolean mayGrow, long nowMs) {
        if (addedEnd != ALL_ADDED) {
            return;
        }
        hasMemory = mayGrow;
        var scan = window.refill(from);
        for (MessageRow row : rows) {
            DeliveryKeys keys = keysOf(row);
            if (scan.unpark(keys, row.pos()) && !unacked.containsKey(row.pos())) {
                markUnfiltered(track(row, keys, nowMs));
            }
        }
        scan.end(1 + (rows.isEmpty() ? from : rows.get(rows.size() - 1).pos()));
        hasMemory = true;
        isChanged = true;
        updateCommitted();
    }

    private void markUnfiltered(UnackedMessage message) {
        message.isUnfiltered = true;
        mayHoldUnfiltered = true;
    }

    /** Returns whether a message of a canary lane has been loaded since the last call. */
    boolean takeRoutingRequest() {
        boolean isRequested = needsRouting;
        needsRouting = false;
        return isRequested;
    }

    boolean hasLaneMessages() {
        return unacked.values().stream().anyMatch(each -> each.route != UnackedMessage.Route.BASE);
    }

    /**
     * Moves prefetched messages into the in-flight window without delivering them, so that canary lanes need not wait
     * for the regular consumers.
     */
    void advanceForLanes(int routedMax, long nowMs) {
        addLoaded();
        long routed = unacked.values().stream()
                .filter(each -> each.route != UnackedMessage.Route.BASE)
                .count();
        while (routed < routedMax
                && canAdvance()
                && (!window.isFair() || window.wantsNew(nowMs, true))
                && advance(row -> true, nowMs)) {
            UnackedMessage fresh = unacked.get(next - 1);
            if (fresh != null) {
                markUnfiltered(fresh);
                routed += fresh.lane.isEmpty() ? 0 : 1;
            }
        }
    }

    /** Returns the unacknowledged messages in order. After changing their routes, call {@link #onRouted}. */
    List<UnackedMessage> window() {
        return List.copyOf(unacked.values());
    }

    void onRouted() {
        dueMs = 0;
        offeredKeys.clear();
        for (UnackedMessage each : unacked.values()) {
            if (each.route == UnackedMessage.Route.OFFERED) {
                offeredKeys.add(each.orderingGroup);
            }
        }
    }

    private Delivery deliver(UnackedMessage message, long nowMs, long invisibleMs) {
        MessageRow row = message.row;
        if (row == null) {
            throw new IllegalStateException("message " + message.pos + " was not loaded before its delivery");
        }
        boolean hasExpired = !message.isReleased && (message.attempts > 0 || message.mayBeDelivered);
        window.deliver(message);
        message.attempts++;
        message.isReleased = false;
        message.dueMs = nowMs + invisibleMs;
        message.lease = ++leases;
        dueMs = Math.min(dueMs, message.dueMs);
        hiddenMs = Math.max(hiddenMs, invisibleMs);
        isChanged = true;
        return new Delivery(row, message.attempts, message.lease, hasExpired);
    }

    /** Returns the message if the given lease is still current, otherwise null. */
    @Nullable
    UnackedMessage held(long pos, long lease) {
        UnackedMessage message = unacked.get(pos);
        return message != null && message.lease == lease ? message : null;
    }

    void ack(long pos) {
        UnackedMessage message = unacked.get(pos);
        if (message != null) {
            remove(message);
        }
        updateCommitted();
        isChanged = true;
    }

    /** Applies an acknowledgement that is stored in the database. */
    void ack(long pos, LateAcks.LateAck stored) {
        ack(pos);
        if (stored.equals(LateAcks.DEAD_LETTERED)) {
            if (deadLettered.size() == DEAD_LETTERED_MAX) {
                deadLettered.remove();
            }
            deadLettered.add(pos);
        }
    }

    /** Returns the offsets that were dead-lettered last, sorted. */
    List<Long> deadLettered() {
        return deadLettered.stream().sorted().toList();
    }

    /** Ends the lease and makes the message available again at the given time. */
    void release(UnackedMessage message, long newDueMs, int attempts) {
        message.lease = 0;
        window.update(message, Status.HIDDEN);
        message.isReleased = true;
        message.dueMs = newDueMs;
        dueMs = Math.min(dueMs, newDueMs);
        message.attempts = attempts;
        isChanged = true;
    }

    /** Returns the retries that should leave the window, from the offset on, and hides them until {@link #keep}. */
    List<UnackedMessage> takeCrowdingRetries(long fromOffset, int countMax, long nowMs) {
        if (!window.isCrowdedByRetries()) {
            return List.of();
        }
        List<UnackedMessage> retries = Stream.of(unacked.tailMap(fromOffset), unacked.headMap(fromOffset))
                .flatMap(part -> part.values().stream())
                .filter(each -> each.isReleased
                        && each.attempts > 0
                        && each.dueMs > nowMs
                        && each.route == UnackedMessage.Route.BASE)
                .limit(countMax)
                .toList();
        retries.forEach(each -> each.isMoving = true);
        return retries;
    }

    /** Hides a leased message until it is acknowledged, or until {@link #keep}. */
    void hide(UnackedMessage message) {
        message.isMoving = true;
        window.update(message, Status.LEASED);
    }

    void keep(UnackedMessage message) {
        message.isMoving = false;
        dueMs = Math.min(dueMs, message.dueMs);
    }

    void refund(long pos, long lease) {
        UnackedMessage message = held(pos, lease);
        if (message != null) {
            window.refund(message);
        }
    }

    /** Applies a nack or a lease extension that another process has stored. Only a nack frees a fair key's permit. */
    void postpone(UnackedMessage message, LateAcks.LateAck ack) {
        release(message, ack.untilMs(), ack.attempt());
        if (window.isFair() && ack.isExtension()) {
            message.isReleased = false;
            window.update(message, Status.LEASED);
        }
    }

    void extend(UnackedMessage message, long newDueMs) {
        window.update(message, Status.LEASED);
        message.dueMs = newDueMs;
        dueMs = Math.min(dueMs, newDueMs);
        isChanged = true;
    }

    /**
     * Returns the messages that must be looked up in the database before delivery. They were either inherited from the
     * partition's previous owner, or evicted from memory during a long retry delay.
     */
    List<UnackedMessage> missing(long nowMs, int countMax, boolean ordered) {
        if (!ordered && dueMs > nowMs && addedEnd == ALL_ADDED) {
            return List.of();
        }
        return unacked.values().stream()
                .filter(each -> (ordered && each.orderingGroup == null)
                        || (each.pos >= addedEnd && lacksKeys(each))
                        || (each.dueMs <= nowMs
                                && (each.isForeign || (each.row == null && each.route == UnackedMessage.Route.BASE))))
                .limit(countMax)
                .toList();
    }

    /** Returns the messages inherited from the previous owner that must be loaded before their canary lane is known. */
    List<UnackedMessage> unroutable(long nowMs, int countMax) {
        return unacked.values().stream()
                .filter(each -> each.orderingGroup == null
                        || (each.pos >= addedEnd && lacksKeys(each))
                        || (each.isForeign && each.dueMs <= nowMs))
                .limit(countMax)
                .toList();
    }

    @Nullable
    UnackedMessage unacked(long pos) {
        return unacked.get(pos);
    }

    /** Returns a lower bound on the next due time in the future, or {@link Long#MAX_VALUE} if there is none. */
    long nextDueMs(long nowMs) {
        updateStatuses(nowMs);
        return dueMs > nowMs
                ? dueMs
                : unacked.values().stream()
                        .mapToLong(each -> each.dueMs)
                        .filter(due -> due > nowMs)
                        .min()
                        .orElse(Long.MAX_VALUE);
    }

    boolean isFull() {
        return capacity() <= 0;
    }

    /** Detaches a lease from its member. Any process can then settle the lease, but only through the database. */
    void detach(long pos, long lease, long nowMs) {
        UnackedMessage message = held(pos, lease);
        if (message != null) {
            message.lease = 0;
            message.isForeign = true;
            message.detachedMs = nowMs;
            message.row = null;
            extend(message, message.dueMs);
        }
    }

    /** Returns the offsets of the invisible messages that another process may settle, in order. */
    List<Long> foreignInFlight(long nowMs) {
        return unacked.values().stream()
                .filter(each -> each.isForeign && each.dueMs > nowMs)
                .map(each -> each.pos)
                .toList();
    }

    /** Applies an ack, nack or lease extension from the database, unless it belongs to an earlier delivery. */
    void apply(long pos, LateAcks.LateAck ack) {
        UnackedMessage message = unacked.get(pos);
        if (message == null || !message.isForeign) {
            return;
        }
        if (ack.untilMs() == LateAcks.ACKED) {
            ack(pos, ack);
        } else if (ack.attempt() >= message.attempts
                && ack.untilMs() > message.detachedMs
                && ack.untilMs() != message.dueMs) {
            postpone(message, ack);
        }
    }

    /** Applies a former owner's release of a message whose handler never started. */
    void applyRelease(long pos, int attempts) {
        UnackedMessage message = unacked.get(pos);
        if (message != null && message.isForeign && message.attempts == attempts + 1) {
            release(message, 0, attempts);
        }
    }

    long heldBytes() {
        return prefetchedBytes
                + unacked.values().stream()
                        .mapToLong(each -> each.row == null ? 0 : each.row.heapBytes())
                        .sum();
    }

    boolean hasInFlight(long nowMs) {
        return unacked.values().stream().anyMatch(each -> each.lease != 0 && each.dueMs > nowMs);
    }

    /**
     * Returns the next checkpoint, or null if nothing has changed.
     *
     * @param aheadMs in a busy partition, the delivery limit covers the messages expected within this time
     */
    @Nullable
    PendingCheckpoint nextCheckpoint(long nowMs, long aheadMs) {
        long newLimit = next + pace.allowedCount(prefetched.size(), nowMs, aheadMs);
        if (!isChanged && newLimit == limit) {
            return null;
        }
        isChanged = false;
        // a lower limit takes effect at once, but a higher limit only after the checkpoint is stored
        limit = Math.min(limit, newLimit);
        return checkpoint(newLimit);
    }

    /** See {@link DeliveryPace#expect}. */
    void expect(int count) {
        pace.expect(count);
    }

    /** Returns the checkpoint to store when delivery has stopped. */
    PendingCheckpoint finalCheckpoint() {
        // The next owner must not suspect the messages that were only read ahead of having crashed this one.
        unacked.values().forEach(each -> each.isReleased |= each.isUndelivered() && !each.mayBeDelivered);
        return checkpoint(next);
    }

    private PendingCheckpoint checkpoint(long newLimit) {
        boolean hasOrder = hasParked() || (window.isOrdered() && !unacked.isEmpty());
        var text = new UnackedText(
                next,
                hiddenMs,
                window(),
                hasOrder
                        ? new UnackedText.Order(
                                newLimit, window.storedKeys(), hasParked() ? parked.header() : "", window.isOrdered())
                        : null);
        var claim = new ClaimCheckpoint(group, part, epoch, committed, text.mark(newLimit), text.write());
        return new PendingCheckpoint(this, claim, next, newLimit);
    }

    void onCheckpointed(PendingCheckpoint pending) {
        limit = Math.max(limit, pending.limit());
        checkpointedNext = pending.next();
        if (unacked.isEmpty() && limit == next && prefetched.isEmpty()) {
            hiddenMs = 0;
        }
    }

    /** Marks the state as changed, so that the next checkpoint stores what the failed one did not. */
    void onCheckpointFailed() {
        isChanged = true;
    }
}
