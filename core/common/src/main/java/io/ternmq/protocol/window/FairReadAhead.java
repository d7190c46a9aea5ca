package io.ternmq.protocol.window;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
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

    // While there is something to deliver, these bound the messages that are scanned for parked ones.
    private static final int SCANS_PER_DELIVERY = 8;
    private static final int SCANS_PER_MS = 10;
    private static final int SCAN_CREDIT_MAX = 8_192;

    private final ParkedKeys parked;
    private final Map<Long, Backlog> backlogs = new HashMap<>();

    /** The parked keys that need a refill, the longest waiting first. */
    private final Set<Long> starving = new LinkedHashSet<>();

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

        private Backlog(long key) {
            this.key = key;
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
    }

    void setOrdered(boolean ordered) {
        isOrdered = ordered;
    }

    Backlog onAdded(long backlogKey, @Nullable FairKeyState fairKey) {
        Backlog backlog = backlogs.computeIfAbsent(backlogKey, Backlog::new);
        backlog.fairKey = fairKey;
        backlog.count++;
        return backlog;
    }

    void onUpdated(Backlog backlog, int waitingChange, int readyChange, int failedChange) {
        waitingCount += waitingChange;
        readyCount += readyChange;
        failedCount += failedChange;
        backlog.waitingCount += waitingChange;
        backlog.readyCount += readyChange;
    }

    void onRemoved(Backlog backlog, boolean hasFailed) {
        failedCount -= hasFailed ? 1 : 0;
        if (--backlog.count == 0) {
            backlogs.remove(backlog.key);
        }
    }

    void onDelivered() {
        pacedCount++;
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
        admissionCredit = Math.max(0, admissionCredit - 1);
        return !isStopped;
    }

    private boolean hasRoom(int freeCount) {
        boolean hasCredit = admissionCredit > 0 && !parked.isEmpty();
        return freeCount > 0 && (isDry || hasCredit || waitingCount < (isSlow ? SLOW_FILL_RATIO : 1) * freeCount);
    }

    /** Returns whether the key's next new message should be parked. */
    boolean exceedsShare(long backlogKey, int freeCount) {
        Backlog backlog = backlogs.get(backlogKey);
        boolean isStalled = waitingCount >= freeCount && (isSlowOrDry() || (backlog != null && backlog.isLimited()));
        int share = isStalled ? SHARE_MIN : Math.max(SHARE_MIN, Math.min(SHARE_MAX, freeCount / SHARES_OF_FREE_ROOM));
        return backlog != null
                && (backlog.count >= SHARE_MIN || backlog.isPaused())
                && !isBelow(backlogKey, share, freeCount);
    }

    /**
     * Returns whether a key may have another message in the window. It may exceed its share while all its waiting
     * messages are behind others of their ordering keys. It never takes more than the free room, even if all its
     * messages wait for retries.
     */
    boolean isBelow(long backlogKey, int share, int freeCount) {
        Backlog backlog = backlogs.get(backlogKey);
        return backlog == null
                || (!backlog.isPaused()
                        && backlog.count < countMax(freeCount)
                        && (backlog.waitingCount < share || backlog.readyCount == 0));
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
        if (scanCredit <= 0 && !isDry) {
            return ParkedKeys.NONE;
        }
        int low = 1 + parked.share(freeCount) / REFILL_DIVISOR;
        LongPredicate needsRefill =
                key -> parked.isBacklogKey(key) ? isBelow(key, low, freeCount) : isChainEmpty.test(key);
        starving.removeIf(key -> parked.count(key) == 0 || !needsRefill.test(key));
        for (ParkedKey each : parked.all()) {
            if (needsRefill.test(each.key())) {
                starving.add(each.key());
            }
        }
        if (starving.isEmpty()) {
            return ParkedKeys.NONE;
        }
        long longest = starving.iterator().next();
        return parked.firstOffset(scansOldest ? starving::contains : key -> key == longest);
    }

    void onScanStarted() {
        if (!scansOldest && !starving.isEmpty()) {
            starving.remove(starving.iterator().next());
        }
        scansOldest = !scansOldest;
    }

    void onScanned(DeliveryKeys keys, boolean isUnparked) {
        scanCredit = Math.max(-SCAN_CREDIT_MAX, scanCredit - 1);
        if (isUnparked) {
            starving.remove(keys.backlogKey());
        }
    }
}
