package io.ternmq.protocol.window;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides how far the window of a fair group reads ahead, and whose backlog stays in the log.
 *
 * <p>Only the keys in the window can take turns, so a fair group reads to the partition's end if it can. A key keeps a
 * share of its waiting messages in the window, and the rest is {@linkplain ParkedKeys parked}. Parked messages are read
 * again, together with all messages between them. A key is therefore normally parked only if it floods the window.
 * If many keys together fill half of the window, and it also moves slowly, then smaller backlogs are parked too.
 *
 * <p>Messages that their key's limits hold back {@linkplain #parkThrottled leave} a half-full window again, so that any
 * number of such keys takes no place in it. Their {@link FairKeyState} wakes them when they may deliver.
 *
 * <p>Failed messages cannot be parked, because a range has no place for their attempts and due times. The engine moves them
 * out of a window that they {@linkplain #isCrowdedByRetries crowd}. In an ordered window they must stay, so once they and
 * their successors fill half of it, each key gets only a few places.
 */
final class FairReadAhead {

    private static final int SHARE_MAX = 256;
    private static final int SHARE_MIN = 4;
    private static final int SHARES_OF_FREE_ROOM = 8;

    /** A key cannot be known to fail before it has its places, so this many must fit into a blocked window's rest. */
    private static final int SHARES_OF_BLOCKED_WINDOW = 256;

    /** A parked key is refilled when this fraction of its share is left, so that it does not miss a turn. */
    private static final int REFILL_DIVISOR = 4;

    /** A slow window reads ahead until it has this many waiting messages for each free place. */
    private static final int SLOW_FILL_RATIO = 3;

    /** Refills stop at this many waiting messages for each free place, so that new keys still find room. */
    private static final int REFILL_FILL_RATIO = 7;

    /** A busy window is searched for throttled messages after one change for so many of its keys. */
    private static final int KEYS_PER_CHANGE = 4;

    // While there is something to deliver, these bound the messages that are scanned for parked ones.
    private static final int SCANS_PER_DELIVERY = 8;
    private static final int SCANS_PER_MS = 10;
    private static final int SCAN_CREDIT_MAX = 8_192;

    private final ParkedKeys parked;
    private final Function<Long, Backlog> newBacklog;
    private final Map<Long, Backlog> backlogs = new HashMap<>();

    /** The backlogs that have messages in the window. */
    private final Set<Backlog> present = new LinkedHashSet<>();

    /** The parked keys that get no refill because they have {@link #crowdedCountMax} messages in the window. */
    private final Set<Long> crowded = new HashSet<>();

    private int crowdedCountMax = Integer.MAX_VALUE;
    private int changeCount;
    private int waitingCount;
    private int readyCount;
    private int failedCount;
    private boolean isOrdered;
    private long nowMs;
    private long paceDeadlineMs;
    private int pacedCount;
    private boolean isSlow;
    private boolean isDry;
    private boolean isStopped;
    private boolean scansOldest;
    private long scanCredit;

    /**
     * A crowded window admits one message for each delivery, so that it moves although refills keep it busy. Without
     * parked keys it waits for acknowledgements instead, because a full window would park keys that flood nothing.
     */
    private int admissionCredit;

    /** The messages of one {@linkplain DeliveryKeys#backlogKey backlog key} in the window. */
    static final class Backlog {
        final long key;
        private @Nullable FairKeyState fairKey;
        private int count;
        private int waitingCount;
        private int readyCount;
        private final ParkedKeys parked;

        /** The key's last messages, as far as they are all undelivered and in the window. A range can take only these. */
        private final Deque<WindowEntry<?>> tail = new ArrayDeque<>(1);

        /** Null unless the backlog is parked by the group's header, and its key is known. */
        private @Nullable FairKeyState parkedKey;

        /** Whether it has left the window for lack of a permit, and so returns only with one. */
        private boolean isStalled;

        private long wokenAtRestCount = -1;

        private Backlog(long key, ParkedKeys parked) {
            this.key = key;
            this.parked = parked;
        }

        void wake() {
            if (wokenAtRestCount != parked.restCount()) {
                wokenAtRestCount = parked.restCount();
                parked.wake(key);
            }
        }

        /** Returns how many of its parked messages its key's limits would soon allow. */
        private int usableCount() {
            if (parkedKey == null) {
                return Integer.MAX_VALUE;
            }
            return isStalled && !parkedKey.mayDeliver() ? 0 : parkedKey.usableCount();
        }

        private void setStalled(boolean stalled) {
            if (parkedKey != null && stalled != isStalled) {
                isStalled = stalled;
                parkedKey.stalledCount += stalled ? 1 : -1;
                parkedKey.keys.onCounted(parkedKey);
            }
        }

        private void release() {
            setStalled(false);
            if (parkedKey != null) {
                parkedKey.resting.remove(this);
                parkedKey.keys.onUnparked(parkedKey);
                parkedKey = null;
            }
        }

        private void cutTail() {
            while (!tail.isEmpty()) {
                tail.removeFirst().isInTail = false;
            }
        }

        private boolean isPaused() {
            return fairKey != null && fairKey.rule.paused();
        }

        private boolean isLimited() {
            return fairKey != null && fairKey.rule.isLimited();
        }
    }

    FairReadAhead(ParkedKeys parked) {
        this.parked = parked;
        this.newBacklog = key -> new Backlog(key, parked);
    }

    void setOrdered(boolean ordered) {
        isOrdered = ordered;
    }

    Backlog onAdded(long backlogKey, @Nullable FairKeyState fairKey) {
        Backlog backlog = backlogs.computeIfAbsent(backlogKey, newBacklog);
        backlog.fairKey = fairKey;
        backlog.setStalled(false);
        if (backlog.count++ == 0) {
            present.add(backlog);
        }
        changeCount++;
        return backlog;
    }

    /** Called for an added message that follows all messages of its key that have ever been in the window. */
    void onAppended(Backlog backlog, WindowEntry<?> message) {
        message.isInTail = true;
        backlog.tail.addLast(message);
    }

    /** Called when a message is delivered or removed. No range may cover it from then on. */
    void onTaken(Backlog backlog, WindowEntry<?> message) {
        while (message.isInTail) {
            backlog.tail.removeFirst().isInTail = false;
        }
    }

    /** Called when a message of the key is parked by its ordering key. */
    void onChainParked(long backlogKey) {
        Backlog backlog = backlogs.get(backlogKey);
        if (backlog != null) {
            backlog.cutTail();
        }
    }

    /** Links a parked backlog to its key, of which only a hash is stored. */
    void onParked(long backlogKey, String name, FairKeys keys) {
        Backlog backlog = backlogs.computeIfAbsent(backlogKey, newBacklog);
        if (backlog.parkedKey == null) {
            backlog.parkedKey = keys.onParked(name);
        }
    }

    void onUnparked(long backlogKey) {
        crowded.remove(backlogKey);
        Backlog backlog = backlogs.get(backlogKey);
        if (backlog != null) {
            backlog.release();
            forgetIfEmpty(backlog);
        }
    }

    /** Call when the window gets other {@link FairKeys}, or none. */
    void unlinkKeys() {
        List.copyOf(backlogs.keySet()).forEach(this::onUnparked);
    }

    private void forgetIfEmpty(Backlog backlog) {
        if (backlog.count == 0 && backlog.parkedKey == null) {
            backlogs.remove(backlog.key);
        }
    }

    void onUpdated(Backlog backlog, int waitingChange, int readyChange, int failedChange) {
        waitingCount += waitingChange;
        readyCount += readyChange;
        failedCount += failedChange;
        backlog.waitingCount += waitingChange;
        backlog.readyCount += readyChange;
        if (waitingChange < 0 || readyChange < 0) {
            backlog.wake();
        }
    }

    void onRemoved(Backlog backlog, boolean hasFailed) {
        failedCount -= hasFailed ? 1 : 0;
        if (--backlog.count == 0) {
            present.remove(backlog);
        }
        backlog.wake();
        forgetIfEmpty(backlog);
    }

    void onDelivered() {
        pacedCount++;
        changeCount++;
        admissionCredit = Math.min(admissionCredit + 1, waitingCount);
        scanCredit += SCANS_PER_DELIVERY;
    }

    int waitingCount() {
        return waitingCount;
    }

    boolean isCrowdedByRetries(int freeCount) {
        return !isOrdered && failedCount > Math.max(SHARE_MIN, freeCount / 2);
    }

    boolean isHalfFull(int freeCount) {
        return waitingCount + failedCount >= freeCount;
    }

    boolean isSlowOrDry() {
        return isSlow || isDry;
    }

    /** @param newIsDry whether the window has nothing for the consumer that asks */
    void observe(long newNowMs, boolean newIsDry) {
        scanCredit = Math.min(SCAN_CREDIT_MAX, scanCredit + Math.max(0, newNowMs - nowMs) * SCANS_PER_MS);
        nowMs = newNowMs;
        isDry = newIsDry;
        if (nowMs >= paceDeadlineMs) {
            isSlow = pacedCount < waitingCount;
            pacedCount = 0;
            paceDeadlineMs = nowMs + ParkedKeys.STALL_MS;
            isStopped = false;
        }
    }

    /** Returns false if the next message has just been refused, and would be refused again. */
    boolean wantsNew(int freeCount) {
        return !isStopped || isDry || hasRoom(freeCount);
    }

    /** Returns whether a new message that is not parked may enter the window. */
    boolean admit(int freeCount) {
        isStopped = !hasRoom(freeCount);
        if (admissionCredit > 0) {
            admissionCredit -= !hasRefillRoom(freeCount) && parked.hasWoken() ? 2 : 1; // leaves room for refills
        }
        return !isStopped;
    }

    private boolean hasRoom(int freeCount) {
        boolean hasCredit = admissionCredit > 0 && !parked.isEmpty();
        return freeCount > 0 && (isDry || hasCredit || waitingCount < (isSlow ? SLOW_FILL_RATIO : 1) * freeCount);
    }

    private boolean hasRefillRoom(int freeCount) {
        return isDry || waitingCount < REFILL_FILL_RATIO * freeCount;
    }

    /** Returns whether the key's limits, rather than its ordering keys, hold its next message back. */
    boolean isThrottled(long backlogKey) {
        Backlog backlog = backlogs.get(backlogKey);
        int usableCount =
                backlog == null || backlog.fairKey == null ? Integer.MAX_VALUE : backlog.fairKey.usableCount();
        return backlog != null && (usableCount == 0 || (backlog.readyCount > 0 && backlog.waitingCount >= usableCount));
    }

    /** Parks what the keys' limits will not allow soon, and passes those messages on to be removed from the window. */
    void parkThrottled(int freeCount, Consumer<WindowEntry<?>> evict) {
        if (waitingCount < freeCount || (!isDry && changeCount * KEYS_PER_CHANGE < waitingCount)) {
            return;
        }
        changeCount = 0;
        for (Backlog backlog : List.copyOf(present)) {
            FairKeyState key = backlog.fairKey;
            if (key != null && !backlog.tail.isEmpty()) {
                parkThrottled(backlog, key, evict);
            }
        }
    }

    private void parkThrottled(Backlog backlog, FairKeyState key, Consumer<WindowEntry<?>> evict) {
        boolean isStalled = key.usableCount() > 0 && key.isStalled();
        int keptCount = isStalled ? 0 : key.usableCount();
        while (!backlog.tail.isEmpty() && backlog.waitingCount > keptCount) {
            WindowEntry<?> last = backlog.tail.getLast();
            boolean leavesNoneReady = backlog.readyCount <= (last.isFirstOfKey() ? 1 : 0);
            if (last.status != WindowEntry.Status.WAITING
                    || !last.isUndelivered()
                    || (keptCount > 0 && leavesNoneReady)) {
                return;
            }
            if (!parked.parkFrom(backlog.key, last.offset())) {
                key.keys.onTooManyKeys();
                return;
            }
            onParked(backlog.key, key.name, key.keys);
            backlog.setStalled(isStalled);
            backlog.tail.removeLast().isInTail = false;
            evict.accept(last);
        }
    }

    /** Returns whether the key's next new message should be parked. */
    boolean exceedsShare(long backlogKey, int freeCount) {
        Backlog backlog = backlogs.get(backlogKey);
        boolean isStalled = waitingCount >= freeCount && (isSlowOrDry() || (backlog != null && backlog.isLimited()));
        int share = isStalled ? SHARE_MIN : Math.max(SHARE_MIN, Math.min(SHARE_MAX, freeCount / SHARES_OF_FREE_ROOM));
        return backlog != null
                && (backlog.count >= SHARE_MIN || backlog.isPaused())
                && !isBelow(backlog, share, freeCount);
    }

    /**
     * Returns whether a key may have another message in the window. It may exceed its share while all its waiting
     * messages are behind others of their ordering keys. It never takes more than the free room, even if all its
     * messages wait for retries.
     */
    private boolean isBelow(Backlog backlog, int share, int freeCount) {
        return backlog.count == 0
                || (!backlog.isPaused()
                        && backlog.count < countMax(freeCount)
                        && (backlog.waitingCount < share || backlog.readyCount == 0));
    }

    /** Returns whether a scan may move a parked message of the key into the window. */
    boolean hasRoomFor(long backlogKey, int share, int freeCount) {
        Backlog backlog = backlogs.get(backlogKey);
        if (backlog == null) {
            return true;
        }
        int usableCount = backlog.usableCount();
        return usableCount > 0 && isBelow(backlog, Math.min(share, usableCount), freeCount);
    }

    /** If the key needs no refill, arranges that it is woken when that may have changed. */
    private boolean needsRefill(long backlogKey, int share, int freeCount) {
        Backlog backlog = backlogs.get(backlogKey);
        if (backlog == null) {
            return true;
        }
        int usableCount = backlog.usableCount();
        FairKeyState key = backlog.parkedKey;
        if (usableCount > 0 && isBelow(backlog, 1 + Math.min(share, usableCount) / REFILL_DIVISOR, freeCount)) {
            return true;
        } else if (key != null && (usableCount == 0 || key.rule.paused())) {
            key.keys.wakeWhenDue(key, backlog);
        } else if (backlog.count >= countMax(freeCount)) {
            crowded.add(backlogKey);
            crowdedCountMax = Math.min(crowdedCountMax, backlog.count);
        }
        return false;
    }

    private int countMax(int freeCount) {
        int blockedCount = failedCount + (isSlowOrDry() ? waitingCount - readyCount : 0);
        return isOrdered && blockedCount > freeCount
                ? Math.min(freeCount, Math.max(SHARE_MIN, freeCount / SHARES_OF_BLOCKED_WINDOW))
                : freeCount;
    }

    /**
     * Returns where the next scan begins, or {@link ParkedKeys#NONE}. Scans alternate between the oldest message, from
     * which they serve the most keys, and the key that has waited longest.
     */
    long refillOffset(int freeCount, LongPredicate isChainEmpty) {
        if ((scanCredit <= 0 && !isDry) || !hasRefillRoom(freeCount)) {
            return ParkedKeys.NONE;
        }
        if (countMax(freeCount) > crowdedCountMax) {
            crowded.forEach(parked::wake);
            crowded.clear();
            crowdedCountMax = Integer.MAX_VALUE;
        }
        int share = parked.share(freeCount);
        return parked.refillOffset(
                key -> parked.isBacklogKey(key) ? needsRefill(key, share, freeCount) : isChainEmpty.test(key),
                scansOldest);
    }

    void onScanStarted() {
        if (!scansOldest) {
            parked.rotate();
        }
        scansOldest = !scansOldest;
    }

    void onScanned() {
        scanCredit = Math.max(-SCAN_CREDIT_MAX, scanCredit - 1);
    }
}
