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
 * How a group stands in a partition that belongs to this process: pure state, by a time that is given. Guarded by who has it.
 *
 * <pre>
 *   … done ┃ open: in hand, to be tried again, done out of turn ┃ read ahead ┃ in the log …
 *          done                                                 next     mark: noted; nothing from there on is handed out
 * </pre>
 */
final class Progress {

    /** So many messages may be open behind the first that is not done; then the partition waits for it. */
    static final int OPEN_MAX = 4_096;

    /** The mark covers at most this many messages that have been read ahead. */
    private static final int FETCHED_MAX = 256;

    /**
     * After a crash everything before the mark waits for its lease. So the mark covers only messages that have been read, unless so many
     * arrive each second that storing it before every delivery would cost too much.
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

    /** No open message is due before; a lower bound, so that an answer costs the same however many are open. */
    private long dueMs = Long.MAX_VALUE;

    private boolean isChanged;

    /** What is noted, until the database has it. */
    record Noting(Progress progress, ClaimNote note, long next) {}

    /**
     * A message that somebody gets.
     *
     * @param row     the message
     * @param attempt which one this is
     * @param lease   by which it is answered
     */
    record Taken(MessageRow row, int attempt, long lease) {}

    /**
     * Goes on where the group was.
     *
     * @param claim   as its row says
     * @param begin   the first position of the partition
     * @param end     the one behind its last
     * @param notedMs when that was noted
     */
    Progress(ClaimNote claim, long begin, long end, long notedMs) {
        this.group = claim.group();
        this.part = claim.part();
        this.epoch = claim.epoch();
        OpenText text = OpenText.read(claim.open(), claim.done());
        // Behind the end it would be after a failover that lost commits.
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

    /** @return where to read on; -1 when enough was read */
    long wanted(int aheadMax) {
        return ahead.size() >= aheadMax || open.size() >= OPEN_MAX ? -1 : next + ahead.size();
    }

    long aheadBytes() {
        return aheadBytes;
    }

    /** Takes what was read, unless something else is wanted by now. The first may lie further behind: what lay before is no more. */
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

    /** Whether more could be handed out if the mark were further: it must be noted now. */
    boolean isAtMark() {
        return next >= mark && !ahead.isEmpty();
    }

    /** Whether more than half of what may be handed out by the last note has been. */
    boolean isNearMark() {
        return next > notedNext && mark - next < next - notedNext && (isBusy() || !ahead.isEmpty());
    }

    /**
     * Hands messages out.
     *
     * @param countMax    at most so many
     * @param nowMs       the time
     * @param invisibleMs how long nobody else gets them
     * @param wanted      what does not meet it is done
     * @param ordered     whether to give messages of one ordering group only, and none that another one of its group is before
     */
    List<Taken> take(int countMax, long nowMs, long invisibleMs, Predicate<MessageRow> wanted, boolean ordered) {
        if (!ahead.isEmpty()) { // the note that lets these be delivered must have their lease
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
            if (each.row == null) { // its ordering group is not known: any might be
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

    /** @return null when nobody wants it */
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
                    "message " + message.pos + ": not read (expected: read before it is handed out)");
        }
        message.attempts++;
        message.dueMs = nowMs + invisibleMs;
        message.lease = ++leases;
        dueMs = Math.min(dueMs, message.dueMs);
        hiddenMs = Math.max(hiddenMs, invisibleMs);
        isChanged = true;
        return new Taken(row, message.attempts, message.lease);
    }

    /** @return the message, if whoever has this lease still has it */
    @Nullable
    OpenMessage held(long pos, long lease) {
        OpenMessage message = open.get(pos);
        return message != null && message.lease == lease ? message : null;
    }

    /** It is done. */
    void done(long pos) {
        open.remove(pos);
        settle();
        isChanged = true;
    }

    /** Nobody has it any more; it comes again. */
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

    /** Messages that are due and must be looked up before they can be handed out: they were left by another process, or put off for long. */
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

    /** @return when the next message comes due that waits, or a little before; {@link Long#MAX_VALUE} for none */
    long nextDueMs(long nowMs) {
        if (dueMs <= nowMs) {
            findDue();
        }
        return dueMs;
    }

    /** Whether it takes no more messages until one of those that are open is done. */
    boolean isFull() {
        return open.size() >= OPEN_MAX;
    }

    /** @return whether somebody has a message now */
    boolean isInHand(long nowMs) {
        return open.values().stream().anyMatch(each -> each.lease != 0 && each.dueMs > nowMs);
    }

    boolean hasForeign() {
        return open.values().stream().anyMatch(each -> each.isForeign);
    }

    /**
     * What is to be noted.
     *
     * @param nowMs   the time
     * @param aheadMs in a busy partition, the mark covers the messages that are expected within this time
     * @return null when nothing has changed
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
        mark = Math.min(mark, newMark); // a lower mark applies before it is stored, a higher one after
        return noting(newMark);
    }

    private long perSecond() {
        return Math.max(lastPerSecond, next - rateSinceNext);
    }

    private boolean isBusy() {
        return perSecond() >= BUSY_PER_SECOND;
    }

    /** @return what is to be noted when nothing more is handed out */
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

    /** It was not noted: the next note says it again. */
    void notNoted() {
        isChanged = true;
    }
}
