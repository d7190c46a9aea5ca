package io.ternmq.protocol.window;

import io.ternmq.admin.common.FairPolicy;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.window.HeaderChange.Urgency;
import io.ternmq.protocol.window.WindowEntry.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a group's unacknowledged messages in one partition may be delivered next. The engine reads the log,
 * keeps the leases and their deadlines, and reports each message's {@link Status}.
 *
 * <p>In an ordered window, the messages of an ordering key form a chain, of which only the first may be delivered,
 * together with its direct successors. In a fair group, the keys take turns ({@link FairKeys}), the window
 * {@linkplain FairReadAhead reads ahead} to find them all, and a chain holds the messages of one fair key only. Not
 * thread-safe.
 */
public final class DeliveryWindow<M extends WindowEntry<M>> {

    /** A fair group parks an ordering key with this many messages, so that it does not block its whole fair key. */
    private static final int FAIR_CHAIN_MAX = 128;

    /** A key with fewer waiting messages is so rare that a scan would read too much for each of them. */
    private static final int PARKED_MIN = 24;

    /** With this many messages behind others for each free place, an ordering key keeps only its first. */
    private static final int CONGESTED_RATIO = 3;

    /** A stalled window parks rare keys too, unless the others free one in so many of its places. */
    private static final int PLACES_PER_FREED = 8;

    /** How many refills may exceed a full window. The messages that fill it may be waiting for those. */
    public static final int OVERDRAFT_MAX = 1_024;

    private final ReadyLists<M> ready = new ReadyLists<>();
    private final Map<Long, Deque<M>> chains = new HashMap<>();
    private final ParkedKeys parked;
    private final IntSupplier freeCount;
    private final LongSupplier nextOffset;
    private Ordering ordering = Ordering.NONE;
    private @Nullable FairKeys fairKeys;

    /** Null until the group is fair, or has parked fair keys. */
    private @Nullable FairReadAhead readAhead;

    /** Null unless a fair group has keys that are parked by another header, or by none. */
    private @Nullable HeaderChange headerChange;

    private @Nullable EarlierParking earlier;

    /** The available messages that follow another one of their ordering key. */
    private int behindCount;

    private int stuckCount;
    private int overdraftCount;

    /** The message that has just been admitted, or has left its fair key's backlog. */
    private long appendedOffset = ParkedKeys.NONE;

    /** What happens to a new message. */
    public enum Admission {
        /** The caller adds it to the window. */
        ADMITTED,
        /** The caller passes over it. */
        PARKED,
        /** The caller stops before it. */
        REFUSED
    }

    /**
     * @param freeCount how many more messages the window may hold
     * @param nextOffset the offset before which every message is acknowledged, in the window or parked
     * @param keysMax how many {@linkplain #storedKeys stored keys} the window may have; at most {@link ParkedKeys#KEYS_MAX}
     */
    public DeliveryWindow(IntSupplier freeCount, LongSupplier nextOffset, IntSupplier keysMax) {
        this.freeCount = freeCount;
        this.nextOffset = nextOffset;
        this.parked = new ParkedKeys(() -> keysMax.getAsInt() - earlierKeys().size(), this::onUnparked);
    }

    private void onUnparked(long key) {
        if (readAhead != null) {
            readAhead.onUnparked(key);
        }
    }

    /** Returns what a restart needs to know of the parked messages, besides their header. Some ranges can be empty. */
    public List<ParkedKey> storedKeys() {
        return earlier == null || parked.isEmpty()
                ? parked.all()
                : Stream.concat(earlier.stored().stream(), parked.all().stream())
                        .toList();
    }

    public int storedKeyCount() {
        return parked.isEmpty() ? 0 : earlierKeys().size() + parked.keyCount();
    }

    private List<ParkedKey> earlierKeys() {
        return earlier == null ? List.of() : earlier.stored();
    }

    /** Parks the {@link #storedKeys} again, as far as they are between the offsets. Call first. */
    public void restore(String header, List<ParkedKey> stored, long beginOffset, long endOffset) {
        parked.setHeader(header);
        stored.forEach(key -> parked.put(key.within(beginOffset, endOffset)));
        earlier = EarlierParking.restore(stored);
    }

    /**
     * Returns how many messages wait for a retry in their ordering key's chain. They cannot be parked, so the engine gives
     * them room beyond the window's size, or else many stuck keys would stop the others.
     */
    public int stuckCount() {
        return stuckCount;
    }

    public boolean isFair() {
        return fairKeys != null;
    }

    /** Returns whether {@link #keysOf} needs a message's headers. */
    public boolean readsHeaders() {
        return fairKeys != null || !parked.header().isEmpty();
    }

    public boolean isOrdered() {
        return ordering != Ordering.NONE;
    }

    public Ordering ordering() {
        return ordering;
    }

    /** Returns whether the rules have changed. If so, the caller must remove all messages, and add them again. */
    public boolean setRules(Ordering wanted, @Nullable FairKeys newFairKeys) {
        String header = parked.header();
        followHeader(newFairKeys);
        // Parked ordering keys need their chains. The first call finds those that a restart has restored.
        boolean isFirst = readAhead == null && !parked.isEmpty();
        boolean needsChains = wanted == Ordering.NONE && (isOrdered() || isFirst) && parked.hasChainKeys();
        Ordering newOrdering = needsChains ? Ordering.stronger(ordering, Ordering.KEYS) : wanted;
        boolean isChanged = newOrdering != ordering || newFairKeys != fairKeys || !header.equals(parked.header());
        ordering = newOrdering;
        if (readAhead != null && newFairKeys != fairKeys) {
            readAhead.unlinkKeys();
            parked.wakeAll();
        }
        fairKeys = newFairKeys;
        appendedOffset = ParkedKeys.NONE;
        if (readAhead == null && readsHeaders()) {
            readAhead = new FairReadAhead(parked);
            isChanged = true;
        }
        if (readAhead != null) {
            readAhead.setOrdered(isOrdered());
        }
        return isChanged;
    }

    private void followHeader(@Nullable FairKeys keys) {
        String header = keys == null ? "" : keys.policy().header();
        HeaderChange change = headerChange != null && headerChange.isFor(keys) ? headerChange : null;
        if (change != null && change.isComplete()) {
            ParkedKeys former = parked.replace(header, change.ranges());
            earlier = change.isExact() ? null : EarlierParking.of(former, nextOffset.getAsLong(), earlier);
        }
        parked.setHeader(header);
        if (earlier != null && parked.firstOffset() >= earlier.endOffset()) {
            earlier = null;
        }
        if (keys == null || header.equals(parked.header())) {
            headerChange = null;
        } else if (change == null) {
            headerChange = new HeaderChange(parked, keys, nextOffset);
        }
    }

    /** Returns whether the window reads no further until the next call of {@link #setRules}. */
    public boolean awaitsRules() {
        return headerChange != null && headerChange.isComplete();
    }

    /** Returns whether the engine must move the messages that wait for a retry out of the window. */
    public boolean isCrowdedByRetries() {
        return isFair() && Objects.requireNonNull(readAhead).isCrowdedByRetries(freeCount.getAsInt());
    }

    public DeliveryKeys keysOf(@Nullable String orderingKey, Function<String, @Nullable String> headers) {
        DeliveryKeys keys = DeliveryKeys.of(orderingKey, parked.header(), headers);
        keys = earlier == null ? keys : keys.withEarlier(earlier.keysOf(orderingKey, headers));
        return fairKeys == null || parksFairKeys()
                ? keys
                : keys.withFairKey(
                        FairPolicy.keyOf(headers.apply(fairKeys.policy().header())));
    }

    /** After a change of the header, this is false until the parked backlog has drained or follows the new one. */
    private boolean parksFairKeys() {
        return fairKeys != null && fairKeys.policy().header().equals(parked.header());
    }

    /** Parks a message if it follows parked messages of its keys, and returns whether it does. */
    public boolean parkIfFollowing(DeliveryKeys keys, long offset) {
        return !isExcluded(keys, offset)
                && (parked.append(keys.backlogKey(), offset) || parkIfFollowingChain(keys, offset));
    }

    private boolean parkIfFollowingChain(DeliveryKeys keys, long offset) {
        boolean follows = parked.append(keys.chainKey(), offset);
        if (follows && readAhead != null) {
            readAhead.onChainParked(keys.backlogKey());
        }
        return follows;
    }

    private boolean isExcluded(DeliveryKeys keys, long offset) {
        return earlier != null && earlier.excludes(keys, offset);
    }

    /**
     * Returns whether a fair group should {@linkplain #offer offer} new messages.
     *
     * @param isDry whether the window has nothing for the consumer that asks
     */
    public boolean wantsNew(long nowMs, boolean isDry) {
        FairReadAhead rules = Objects.requireNonNull(readAhead);
        rules.observe(nowMs, isDry);
        return rules.wantsNew(freeCount.getAsInt());
    }

    /** Decides on the partition's next message. Unless the group is fair, the caller checks that there is room. */
    public Admission offer(DeliveryKeys keys, long offset) {
        if (headerChange != null
                && headerChange.refusesNew(Objects.requireNonNull(readAhead).isHalfFull(freeCount.getAsInt()))) {
            return Admission.REFUSED;
        }
        if (parkIfFollowing(keys, offset)) {
            return Admission.PARKED;
        }
        // A throttled key's messages could not leave the window again if they had a parked chain among them.
        if (isChainLong(keys) && (isThrottled(keys) ? parkBacklog(keys, offset) : parkChain(keys, offset))) {
            return Admission.PARKED;
        }
        FairKeys fair = fairKeys;
        if (fair == null) {
            return Admission.ADMITTED;
        }
        FairReadAhead rules = Objects.requireNonNull(readAhead);
        int free = freeCount.getAsInt();
        boolean exceedsShare = parksFairKeys() && rules.exceedsShare(keys.backlogKey(), free);
        if (exceedsShare && parkBacklog(keys, offset)) {
            return Admission.PARKED;
        }
        boolean isKeyAdmitted = fair.admits(keys.fairKey());
        if (exceedsShare || !isKeyAdmitted) {
            fair.onTooManyKeys();
        }
        appendedOffset = offset;
        return isKeyAdmitted && rules.admit(free) ? Admission.ADMITTED : Admission.REFUSED;
    }

    private boolean isChainLong(DeliveryKeys keys) {
        int count = isOrdered() && (isFair() || !parked.isEmpty())
                ? chain(keys.chainKey()).size()
                : 0;
        return count > 0 && count >= chainMax();
    }

    /** Returns how many messages an ordering key may have. The fewer places are left, the fewer each one gets. */
    private int chainMax() {
        int usualMax = isFair() ? FAIR_CHAIN_MAX : Integer.MAX_VALUE;
        if (isFair() && !Objects.requireNonNull(readAhead).isSlowOrDry()) {
            return usualMax;
        }
        int free = freeCount.getAsInt();
        if (behindCount >= CONGESTED_RATIO * free) {
            return 1;
        }
        return behindCount >= free ? ParkedKeys.KEPT_COUNT : usualMax;
    }

    private boolean isThrottled(DeliveryKeys keys) {
        return parksFairKeys() && Objects.requireNonNull(readAhead).isThrottled(keys.backlogKey());
    }

    private boolean parkChain(DeliveryKeys keys, long offset) {
        return parked.parkFrom(keys.chainKey(), offset) && parkIfFollowingChain(keys, offset);
    }

    private boolean parkBacklog(DeliveryKeys keys, long offset) {
        boolean isParked = parked.parkFrom(keys.backlogKey(), offset);
        linkIfParked(keys);
        return isParked;
    }

    private void linkIfParked(DeliveryKeys keys) {
        if (fairKeys != null && parksFairKeys() && parked.count(keys.backlogKey()) > 0) {
            Objects.requireNonNull(readAhead).onParked(keys.backlogKey(), keys.fairKey(), fairKeys);
        }
    }

    /**
     * Makes room in a fair group's window, by parking the messages that their keys' limits hold back.
     *
     * @param isDry whether the window has nothing for the consumer that asks
     * @param evict must {@linkplain #remove remove} the message
     */
    @SuppressWarnings("unchecked") // the entries are this window's
    public void parkThrottled(long nowMs, boolean isDry, Consumer<M> evict) {
        if (parksFairKeys()) {
            FairReadAhead rules = Objects.requireNonNull(readAhead);
            rules.observe(nowMs, isDry);
            rules.parkThrottled(freeCount.getAsInt(), message -> evict.accept((M) message));
        }
    }

    /** Returns the number of a fair group's available messages. */
    public int waitingCount() {
        return readAhead == null ? 0 : readAhead.waitingCount();
    }

    public ParkedKeys parked() {
        return parked;
    }

    /** Adds a message as hidden. It must be later than the others of its ordering key. */
    public void add(M message, DeliveryKeys keys) {
        update(message, Status.HIDDEN);
        message.orderingKey = keys.orderingKey();
        message.chainKey = keys.chainKey();
        message.isChainedByFairKey = parksFairKeys();
        message.fairKey = fairKeys == null ? null : fairKeys.onAdded(keys.fairKey());
        message.backlog =
                readAhead == null || !readsHeaders() ? null : readAhead.onAdded(keys.backlogKey(), message.fairKey);
        boolean isAppended =
                message.offset() == appendedOffset && (earlier == null || appendedOffset >= earlier.endOffset());
        if (readAhead != null && message.backlog != null && isAppended) {
            readAhead.onAppended(message.backlog, message);
        }
        appendedOffset = ParkedKeys.NONE;
        if (isChained(keys)) {
            message.chain = chains.computeIfAbsent(message.chainKey, key -> new ArrayDeque<>(2));
            message.chain.addLast(message);
        }
    }

    /**
     * Messages without a key that were parked under {@link Ordering#ALL} keep their chain, which bounds the refills.
     */
    private boolean isChained(DeliveryKeys keys) {
        return ordering == Ordering.ALL
                || (ordering == Ordering.KEYS && (keys.hasOrderingKey() || parked.count(keys.chainKey()) > 0));
    }

    public void update(M message, Status status) {
        int waitingChange = change(message.status == Status.WAITING, status == Status.WAITING);
        int leasedChange = change(message.status == Status.LEASED, status == Status.LEASED);
        int readyChange = change(message.list != null, status == Status.WAITING && message.isFirstOfKey());
        int throttledChange = change(message.status == Status.THROTTLED, status == Status.THROTTLED);
        message.status = status;
        if (readyChange > 0) {
            ready.add(message);
        } else if (readyChange < 0) {
            ready.remove(message);
        }
        behindCount += waitingChange - readyChange;
        setStuck(message, message.chain != null && status != Status.LEASED && !message.isUndelivered());
        if (readAhead != null && message.backlog != null) {
            boolean hasFailed = status != Status.LEASED && !message.isUndelivered();
            if (status == Status.LEASED) {
                readAhead.onTaken(message.backlog, message);
            }
            readAhead.onUpdated(message.backlog, waitingChange, readyChange, change(message.hasFailed, hasFailed));
            message.hasFailed = hasFailed;
        }
        FairKeyState key = message.fairKey;
        if (key != null) {
            key.readyCount += readyChange + throttledChange;
            key.leasedCount += leasedChange;
            key.keys.onCounted(key);
            if (leasedChange < 0) {
                key.keys.onChanged(key);
            }
        }
    }

    private void setStuck(M message, boolean isStuck) {
        stuckCount += change(message.isStuck, isStuck);
        message.isStuck = isStuck;
    }

    private static int change(boolean before, boolean after) {
        return (after ? 1 : 0) - (before ? 1 : 0);
    }

    /** Marks a message as leased, and charges its fair key with a turn. */
    public void deliver(M message) {
        FairKeyState key = message.fairKey;
        if (key != null) {
            key.keys.onDelivered(key, message.list != null);
            if (message.list != null) {
                message.list.servedAt = key.deliveredCount;
            }
            Objects.requireNonNull(readAhead).onDelivered();
        }
        update(message, Status.LEASED);
    }

    /**
     * Gives a leased message's share of the rate back to its fair key, because the message has expired. Otherwise a key
     * that sends faster than its rate would spend all of that rate on expired messages.
     */
    public void refund(M message) {
        FairKeyState key = message.fairKey;
        if (key != null) {
            key.refund();
        }
    }

    /** Removes a message. If it was the first of its ordering key, returns the next one of that key. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public @Nullable M remove(M message) {
        update(message, Status.HIDDEN);
        setStuck(message, false);
        overdraftCount = Math.max(0, overdraftCount - 1);
        if (readAhead != null && message.backlog != null) {
            readAhead.onTaken(message.backlog, message);
            readAhead.onRemoved(message.backlog, message.hasFailed);
            message.hasFailed = false;
            message.backlog = null;
        }
        if (message.fairKey != null) {
            message.fairKey.keys.onRemoved(message.fairKey);
            message.fairKey = null;
        }
        Deque<M> chain = message.chain;
        if (chain == null) {
            return null;
        }
        boolean wasFirst = message.isFirstOfKey();
        var _ = chain.peekLast() == message ? chain.removeLastOccurrence(message) : chain.remove(message);
        message.chain = null;
        M next = chain.peekFirst();
        if (next == null) {
            chains.remove(message.chainKey);
            parked.wake(message.chainKey);
        } else if (wasFirst) {
            update(next, next.status);
        }
        return wasFirst ? next : null;
    }

    /**
     * Returns the message to deliver next, or null. It remains the next one until its status changes.
     *
     * @param isWanted tests a message's {@linkplain WindowEntry#audience audience}
     */
    public @Nullable M next(Predicate<M> isWanted) {
        return ready.next(isWanted);
    }

    /** Returns the first message of a key, and the successors that may be delivered with it. */
    public List<M> run(M first, int countMax) {
        // One handler works through a run, so a longer one would only use up the permits of its fair key.
        if (first.chain == null || (first.fairKey != null && first.fairKey.rule.isLimited())) {
            return List.of(first);
        }
        List<M> run = new ArrayList<>(Math.min(countMax, first.chain.size()));
        for (Iterator<M> rest = first.chain.iterator(); rest.hasNext() && run.size() < countMax; ) {
            run.add(rest.next());
        }
        return Collections.unmodifiableList(run);
    }

    public int audienceCount() {
        return ready.audienceCount();
    }

    /** Returns the messages that have the same ordering key as the given one, which may be of another window. */
    public Collection<M> chainOf(M message) {
        return chain(message.chainKey);
    }

    private Collection<M> chain(long key) {
        Deque<M> chain = chains.get(key);
        return chain == null ? List.of() : chain;
    }

    /** Returns how many later messages of its ordering key are known to wait for a message. */
    public long countBehind(M first) {
        return chainOf(first).size() - 1 + parked.count(first.chainKey);
    }

    /** Returns the first message of each ordering key. */
    public List<M> firsts() {
        return chains.values().stream().map(Deque::element).toList();
    }

    /**
     * Parks the ordering keys with many undelivered messages, or all if that frees too little. Returns those messages for the
     * caller to remove.
     */
    public List<M> parkTails() {
        List<List<M>> tails = tails(ParkedKeys.KEPT_COUNT, PARKED_MIN);
        if (tails.stream().mapToInt(List::size).sum() * PLACES_PER_FREED <= behindCount) {
            tails = tails(1, 1);
        }
        List<M> evicted = new ArrayList<>();
        for (List<M> tail : tails) {
            M last = tail.get(0);
            if (parked.park(
                    new ParkedKey(last.chainKey, tail.get(tail.size() - 1).offset(), last.offset() + 1, tail.size()))) {
                evicted.addAll(tail);
            }
        }
        return evicted;
    }

    /** Returns the undelivered messages at the end of each chain, the last one first. */
    private List<List<M>> tails(int keptCount, int countMin) {
        List<List<M>> tails = new ArrayList<>();
        chains.forEach((key, chain) -> {
            List<M> tail = new ArrayList<>();
            for (Iterator<M> rest = chain.descendingIterator(); tail.size() < chain.size() - keptCount; ) {
                M last = rest.next();
                if (!last.isUndelivered() || (earlier != null && last.offset() < earlier.endOffset())) {
                    break;
                }
                tail.add(last);
            }
            if (tail.size() >= (parked.count(key) > 0 ? 1 : countMin)) {
                tails.add(tail);
            }
        });
        return tails;
    }

    /**
     * Returns the offset from which a parked key needs its next messages, or {@link ParkedKeys#NONE}.
     *
     * @param isDry whether the window has nothing for the consumer that asks
     */
    public long refillOffset(long nowMs, boolean isDry) {
        LongPredicate isChainEmpty = key -> !chains.containsKey(key);
        int free = freeCount.getAsInt();
        overdraftCount = free > 0 ? 0 : overdraftCount;
        boolean hasRoom = overdraftCount < OVERDRAFT_MAX;
        if (readAhead == null) {
            return hasRoom ? parked.refillOffset(isChainEmpty, true) : ParkedKeys.NONE;
        }
        readAhead.observe(nowMs, isDry || !isFair());
        long offset = ParkedKeys.NONE;
        if (hasRoom) {
            offset = parked.header().isEmpty()
                    ? parked.refillOffset(isChainEmpty, true)
                    : readAhead.refillOffset(free, isChainEmpty);
        }
        if (headerChange == null || parked.isEmpty()) {
            return offset;
        }
        boolean isBlocked = isDry && offset == ParkedKeys.NONE && parked.hasBacklogKeys();
        Urgency urgency = isBlocked ? Urgency.BLOCKED : Urgency.NONE;
        long surveyOffset = headerChange.surveyOffset(
                nowMs, readAhead.isHalfFull(free) && readAhead.isSlowOrDry() ? Urgency.FULL : urgency);
        return headerChange.isSurveying() ? surveyOffset : offset;
    }

    /**
     * Starts a scan for parked messages. A key without messages in the window gets one even if the window is full,
     * up to {@link #OVERDRAFT_MAX}.
     */
    public Refill refill(long fromOffset) {
        return new Refill(fromOffset);
    }

    /** One pass over consecutive messages, which moves parked ones back into the window, or only surveys them. */
    public final class Refill {
        private final int share = parked.share(freeCount.getAsInt());
        private final ParkedKeys.Scan scan;
        private final @Nullable HeaderChange survey =
                headerChange != null && headerChange.isSurveying() ? headerChange : null;

        private Refill(long fromOffset) {
            scan = parked.scan(fromOffset, this::hasRoom);
            if (readAhead != null) {
                readAhead.onScanStarted();
            }
        }

        private boolean hasRoom(long key) {
            int free = freeCount.getAsInt();
            if (free <= 0 && overdraftCount >= OVERDRAFT_MAX) {
                return false;
            }
            return (readAhead != null && parked.isBacklogKey(key))
                    ? readAhead.hasRoomFor(key, share, free)
                    : chain(key).size() < Math.min(share, chainMax());
        }

        /** Returns whether the caller must add the message to the window. Call for every message, in order. */
        public boolean unpark(DeliveryKeys keys, long offset) {
            if (survey != null) {
                survey.onMessage(keys, offset, parked.contains(keys, offset) && !isExcluded(keys, offset));
                return false;
            }
            if (isExcluded(keys, offset)) {
                return false;
            }
            linkIfParked(keys);
            // A message that leaves its fair key's backlog may still have to join that of its ordering key.
            boolean hasLeftBacklog = parked.isBacklogKey(keys.backlogKey())
                    && scan.unpark(keys.backlogKey(), offset)
                    && !parkIfFollowingChain(keys, offset)
                    && !(isChainLong(keys) && parkChain(keys, offset));
            boolean isUnparked = hasLeftBacklog || scan.unpark(keys.chainKey(), offset);
            appendedOffset = hasLeftBacklog ? offset : ParkedKeys.NONE;
            overdraftCount += isUnparked && freeCount.getAsInt() <= 0 ? 1 : 0;
            if (readAhead != null) {
                readAhead.onScanned();
            }
            return isUnparked;
        }

        /** Returns whether a key that still has room may have a message at the offset. */
        public boolean needs(long offset) {
            return survey == null ? scan.needs(offset) : survey.needs(offset);
        }

        /** @param endOffset the offset after the last scanned message */
        public void end(long endOffset) {
            if (survey == null) {
                scan.end(endOffset);
            } else {
                survey.onScanned(endOffset);
            }
        }
    }
}
