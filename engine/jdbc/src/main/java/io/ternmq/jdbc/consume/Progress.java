package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.ClaimNote;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group's consumption state in a partition that this process owns. Pure state; the caller supplies the time and the
 * locking.
 * <pre>
 *   … acked ┃ unacked window: in flight, awaiting retry, acked out of order ┃ prefetched ┃ in the log …
 *           committed                                                       next         limit
 * </pre>
 * The delivery limit is checkpointed; nothing at or beyond it is delivered.
 */
final class Progress {

    /** The maximum number of unacknowledged messages; at this count the partition delivers no new ones. */
    static final int OPEN_MAX = 4_096;

    /** The delivery limit covers at most this many prefetched messages. */
    private static final int FETCHED_MAX = 256;

    /**
     * After a crash, every message below the delivery limit waits for a lease to expire. So the limit covers only
     * prefetched messages, unless the rate is so high that storing it before every delivery would cost too much.
     */
    private static final int BUSY_PER_SECOND = 20;

    private static final long SECOND_MS = 1_000;
    private static final int AHEAD_MAX = 16_384;

    private final int group;
    private final int part;
    private final long epoch;
    private final TreeMap<Long, OpenMessage> open = new TreeMap<>();
    private final Deque<MessageRow> ahead = new ArrayDeque<>();
    private long aheadBytes;
    private long done;
    private long next;
    private long mark;
    private long notedNext;
    private long hiddenMs;
    private long leases;

    /** The delivery rate is measured from this time and offset on. */
    private long rateSinceMs;

    private long rateSinceNext;
    private long lastPerSecond;

    /** A lower bound on the due time of all unacknowledged messages, so that an ack need not scan them. */
    private long dueMs = Long.MAX_VALUE;

    private boolean isChanged;

    /** A checkpoint that is not yet stored in the database. */
    record Noting(Progress progress, ClaimNote note, long next) {}

    /**
     * A delivered message.
     *
     * @param attempt the delivery count
     * @param lease the id with which it is acknowledged
     */
    record Taken(MessageRow row, int attempt, long lease) {}

    /**
     * Resumes from a checkpoint.
     *
     * @param claim the stored checkpoint
     * @param begin the partition's first offset
     * @param end the partition's end offset, exclusive
     * @param notedMs when the checkpoint was written
     */
    Progress(ClaimNote claim, long begin, long end, long notedMs) {
        this.group = claim.group();
        this.part = claim.part();
        this.epoch = claim.epoch();
        OpenText text = OpenText.read(claim.open(), claim.done());
        // After a failover that lost commits, the stored offset may be beyond the end.
        this.next = Math.max(begin, Math.min(Math.max(text.next(), Math.min(claim.mark(), end)), end));
        for (OpenMessage each : text.open()) {
            add(each, begin, end);
        }
        for (long pos = text.next(); pos < next; pos++) {
            add(new OpenMessage(pos, 0, notedMs + text.hiddenMs()), begin, end);
        }
        this.mark = next;
        this.notedNext = next;
        this.rateSinceNext = next;
        settle();
        this.isChanged = true;
    }

    private void add(OpenMessage message, long begin, long end) {
        if (message.pos >= begin && message.pos < end) {
            message.isForeign = true;
            open.put(message.pos, message);
            dueMs = Math.min(dueMs, message.dueMs);
        }
    }

    private void settle() {
        done = open.isEmpty() ? next : open.firstKey();
    }

    int part() {
        return part;
    }

    long done() {
        return done;
    }

    long epoch() {
        return epoch;
    }

    /** Returns the next offset to prefetch, or -1 if enough is buffered. */
    long wanted(int aheadMax) {
        return ahead.size() >= aheadMax || open.size() >= OPEN_MAX ? -1 : next + ahead.size();
    }

    long aheadBytes() {
        return aheadBytes;
    }

    /**
     * Adds prefetched rows, unless the read position has changed meanwhile. The first row may be beyond {@code from}
     * if earlier messages were deleted.
     */
    void read(long from, List<MessageRow> rows) {
        if (from != next + ahead.size()) {
            return;
        }
        if (rows.get(0).pos() != from && ahead.isEmpty()) {
            rateSinceNext += rows.get(0).pos() - next;
            next = rows.get(0).pos();
            mark = Math.max(mark, next);
            settle();
        } else if (rows.get(0).pos() != from) {
            return;
        }
        for (MessageRow row : rows) {
            ahead.add(row);
            aheadBytes += row.body().length;
        }
        isChanged = true;
    }

    /** Returns whether the delivery limit blocks prefetched messages, so that a checkpoint is needed now. */
    boolean isAtMark() {
        return next >= mark && !ahead.isEmpty();
    }

    /** Returns whether more than half of the last checkpoint's delivery allowance is used. */
    boolean isNearMark() {
        return next > notedNext && mark - next < next - notedNext && (isBusy() || !ahead.isEmpty());
    }

    /**
     * Delivers messages.
     *
     * @param invisibleMs the lease duration
     * @param wanted the filter; other messages count as acknowledged
     * @param ordered whether to deliver from one ordering group only, and never ahead of an earlier message of that
     *     group
     */
    List<Taken> take(int countMax, long nowMs, long invisibleMs, Predicate<MessageRow> wanted, boolean ordered) {
        if (!ahead.isEmpty()) { // the checkpoint that permits their delivery must cover this lease duration
            hiddenMs = Math.max(hiddenMs, invisibleMs);
        }
        return ordered
                ? takeInOrder(countMax, nowMs, invisibleMs, wanted)
                : takeAny(countMax, nowMs, invisibleMs, wanted);
    }

    private List<Taken> takeAny(int countMax, long nowMs, long invisibleMs, Predicate<MessageRow> wanted) {
        List<Taken> taken = new ArrayList<>();
        if (dueMs <= nowMs) {
            for (OpenMessage each : open.values()) {
                if (taken.size() < countMax && isFree(each, nowMs)) {
                    taken.add(handOut(each, nowMs, invisibleMs));
                }
            }
            findDue();
        }
        while (taken.size() < countMax && canReadOn()) {
            OpenMessage fresh = readOn(wanted);
            if (fresh != null) {
                taken.add(handOut(fresh, nowMs, invisibleMs));
            }
        }
        settle();
        return taken;
    }

    private static boolean isFree(OpenMessage message, long nowMs) {
        return message.dueMs <= nowMs && message.row != null && !message.isForeign;
    }

    private boolean canReadOn() {
        return next < mark && open.size() < OPEN_MAX && !ahead.isEmpty();
    }

    private void findDue() {
        dueMs = Long.MAX_VALUE;
        for (OpenMessage each : open.values()) {
            dueMs = Math.min(dueMs, each.dueMs);
        }
    }

    private List<Taken> takeInOrder(int countMax, long nowMs, long invisibleMs, Predicate<MessageRow> wanted) {
        List<Taken> taken = new ArrayList<>();
        Set<String> blocked = new HashSet<>();
        String chosen = null;
        for (OpenMessage each : open.values()) {
            if (taken.size() == countMax) {
                return taken;
            }
            if (each.row == null) { // its ordering group is unknown, so any group might be blocked
                return taken;
            }
            String key = each.orderingGroup();
            if (!isFree(each, nowMs)) {
                if (key.equals(chosen)) {
                    return taken;
                }
                blocked.add(key);
            } else if (chosen == null ? !blocked.contains(key) : key.equals(chosen)) {
                chosen = key;
                taken.add(handOut(each, nowMs, invisibleMs));
            }
        }
        while (taken.size() < countMax && canReadOn()) {
            OpenMessage fresh = readOn(wanted);
            if (fresh == null) {
                continue;
            }
            String key = fresh.orderingGroup();
            if (chosen == null ? !blocked.contains(key) : key.equals(chosen)) {
                chosen = key;
                taken.add(handOut(fresh, nowMs, invisibleMs));
            } else {
                dueMs = 0;
            }
        }
        settle();
        return taken;
    }

    /** Consumes the next prefetched row; returns null if it is filtered out. */
    private @Nullable OpenMessage readOn(Predicate<MessageRow> wanted) {
        MessageRow row = ahead.remove();
        aheadBytes -= row.body().length;
        next = row.pos() + 1;
        isChanged = true;
        if (!wanted.test(row)) {
            return null;
        }
        OpenMessage fresh = new OpenMessage(row.pos(), 0, 0);
        fresh.row = row;
        open.put(fresh.pos, fresh);
        return fresh;
    }

    private Taken handOut(OpenMessage message, long nowMs, long invisibleMs) {
        MessageRow row = message.row;
        if (row == null) {
            throw new IllegalStateException(
                    "message " + message.pos + ": not loaded (expected: loaded before delivery)");
        }
        message.attempts++;
        message.dueMs = nowMs + invisibleMs;
        message.lease = ++leases;
        dueMs = Math.min(dueMs, message.dueMs);
        hiddenMs = Math.max(hiddenMs, invisibleMs);
        isChanged = true;
        return new Taken(row, message.attempts, message.lease);
    }

    /** Returns the message if the given lease is still current, otherwise null. */
    @Nullable
    OpenMessage held(long pos, long lease) {
        OpenMessage message = open.get(pos);
        return message != null && message.lease == lease ? message : null;
    }

    /** Acknowledges a message. */
    void done(long pos) {
        open.remove(pos);
        settle();
        isChanged = true;
    }

    /** Ends the lease and makes the message available again at the given time. */
    void putBack(OpenMessage message, long newDueMs, int attempts) {
        message.lease = 0;
        message.dueMs = newDueMs;
        dueMs = Math.min(dueMs, newDueMs);
        message.attempts = attempts;
        isChanged = true;
    }

    void extend(OpenMessage message, long newDueMs) {
        message.dueMs = newDueMs;
        dueMs = Math.min(dueMs, newDueMs);
        isChanged = true;
    }

    /**
     * Returns the messages that must be looked up before delivery, because they were inherited from another process or
     * evicted during a long retry delay.
     */
    List<OpenMessage> missing(long nowMs, int countMax, boolean ordered) {
        List<OpenMessage> missing = new ArrayList<>();
        if (!ordered && dueMs > nowMs) {
            return missing;
        }
        for (OpenMessage each : open.values()) {
            boolean isNeeded = each.row == null || each.isForeign;
            if (isNeeded && (each.dueMs <= nowMs || (ordered && each.row == null)) && missing.size() < countMax) {
                missing.add(each);
            }
        }
        return missing;
    }

    @Nullable
    OpenMessage open(long pos) {
        return open.get(pos);
    }

    /** Returns a lower bound on the next due time, or {@link Long#MAX_VALUE} if there is none. */
    long nextDueMs(long nowMs) {
        if (dueMs <= nowMs) {
            findDue();
        }
        return dueMs;
    }

    /** Returns whether the window of unacknowledged messages is full. */
    boolean isFull() {
        return open.size() >= OPEN_MAX;
    }

    /** Returns whether any message has an unexpired lease. */
    boolean isInHand(long nowMs) {
        return open.values().stream().anyMatch(each -> each.lease != 0 && each.dueMs > nowMs);
    }

    boolean hasForeign() {
        return open.values().stream().anyMatch(each -> each.isForeign);
    }

    /**
     * Returns the next checkpoint, or null if nothing has changed.
     *
     * @param aheadMs in a busy partition, the delivery limit covers the messages expected within this time
     */
    @Nullable
    Noting toNote(long nowMs, long aheadMs) {
        long elapsedMs = nowMs - rateSinceMs;
        if (elapsedMs >= SECOND_MS || elapsedMs < 0) {
            lastPerSecond = (next - rateSinceNext) * SECOND_MS / Math.max(SECOND_MS, elapsedMs);
            rateSinceMs = nowMs;
            rateSinceNext = next;
        }
        long expected = isBusy() ? Math.min(AHEAD_MAX, perSecond() * aheadMs / SECOND_MS) : 0;
        long newMark = next + Math.max(expected, Math.min(FETCHED_MAX, ahead.size()));
        if (!isChanged && newMark == mark) {
            return null;
        }
        isChanged = false;
        mark = Math.min(mark, newMark); // a lower limit applies before it is stored, a higher one after
        return noting(newMark);
    }

    private long perSecond() {
        return Math.max(lastPerSecond, next - rateSinceNext);
    }

    private boolean isBusy() {
        return perSecond() >= BUSY_PER_SECOND;
    }

    /** Returns the checkpoint to store when delivery has stopped. */
    Noting last() {
        return noting(next);
    }

    private Noting noting(long newMark) {
        String text = OpenText.write(next, hiddenMs, open.values());
        return new Noting(this, new ClaimNote(group, part, epoch, done, newMark, text), next);
    }

    void noted(Noting noting) {
        mark = Math.max(mark, noting.note().mark());
        notedNext = noting.next();
        if (open.isEmpty() && mark == next && ahead.isEmpty()) {
            hiddenMs = 0;
        }
    }

    /** The checkpoint failed, so the next one must repeat it. */
    void notNoted() {
        isChanged = true;
    }
}
