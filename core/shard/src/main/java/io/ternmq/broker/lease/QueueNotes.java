package io.ternmq.broker.lease;

import io.ternmq.broker.command.Decision;
import io.ternmq.broker.record.LeasesChanged;
import io.ternmq.broker.record.OpenMessage;
import io.ternmq.broker.record.QueueStanding;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * What the log says about a group's leases of one queue, and what has changed since. A hand-out costs no record as long as it stays before
 * the <em>mark</em>: after a crash everything from the first new message to the mark counts as handed out, for as long as leases have lasted
 * lately. Shard thread only.
 *
 * <p>In a cluster consumers outlive the crash, and a message whose response was lost with the leader would block its ordering key for a
 * whole lease. So there a new lease is <em>provisional</em>: it has no deadline in the log, and ends {@value #FAILOVER_GRACE_MS} ms after
 * a failover. Its deadline is recorded once it has been held for {@value #PROVISIONAL_MS} ms, or at a planned stop.
 */
final class QueueNotes {
    /** One record allows so many hand-outs. */
    static final int MARK_AHEAD = 1_024;
    /** The mark speaks for leases of up to this time; longer ones are recorded one by one, so that a crash hides no other message as long. */
    static final long HIDDEN_MS_MAX = 60_000;

    /** Time for living consumers to reconnect and acknowledge. */
    static final long FAILOVER_GRACE_MS = 2_000;

    static final long PROVISIONAL_MS = 500;

    private final QueueLeases queue;
    private final LongArrayList closed = new LongArrayList();
    private long markOffset;
    private long hiddenMs;
    private long longestSinceNoteMs;
    private boolean handedOutSinceNote;
    private boolean hasProvisional;
    private boolean hasEnded;

    QueueNotes(QueueLeases queue, long floorOffset) {
        this.queue = queue;
        this.markOffset = floorOffset;
    }

    /** Goes on with what the log says. */
    void restore(QueueStanding noted) {
        markOffset = noted.markOffset();
        hiddenMs = noted.invisibleMs();
    }

    long markOffset() {
        return markOffset;
    }

    /** How long a message stays hidden after a crash of which is not known until when somebody holds it. */
    long hiddenMs() {
        return queue.topic().isReplicated() ? FAILOVER_GRACE_MS : hiddenMs;
    }

    /** Whether a lease was noted without its deadline. */
    boolean hasProvisional() {
        return hasProvisional;
    }

    /** A message is done, and an earlier record has called it open. */
    void closed(long offset) {
        closed.addLong(offset);
    }

    /**
     * Somebody got messages.
     *
     * @param leases they are held already
     * @return what must be recorded first, or null
     */
    @Nullable
    QueueStanding handedOut(List<Lease> leases, long leaseMs) {
        handedOutSinceNote = true;
        long markedMs = Math.min(leaseMs, HIDDEN_MS_MAX);
        longestSinceNoteMs = Math.max(longestSinceNoteMs, markedMs);
        boolean isLong = leaseMs > HIDDEN_MS_MAX;
        List<OpenMessage> oneByOne = notes(
                leases.stream().filter(lease -> isLong || lease.isToNoteAtOnce()),
                leases.get(0).popTimeMs());
        if (queue.nextOffset() <= markOffset && markedMs <= hiddenMs && oneByOne.isEmpty()) {
            return null;
        }
        if (queue.nextOffset() > markOffset) {
            markOffset = queue.nextOffset() + MARK_AHEAD;
        }
        hiddenMs = Math.max(markedMs, hiddenMs);
        return standing(queue.floorOffset(), oneByOne);
    }

    /** Nothing more is handed out. */
    void end() {
        hasEnded = true;
        handedOutSinceNote = false;
    }

    /** @return what the record of what has changed takes at most */
    long recordBytes(int openCount) {
        return Decision.RECORDS_BYTES + (long) OpenMessage.BYTES * openCount + (long) Long.BYTES * closed.size();
    }

    /** @return what is to be recorded of what has changed */
    LeasesChanged note(Collection<Lease> open, long nowMs) {
        hasProvisional = false;
        if (!handedOutSinceNote) {
            markOffset = queue.nextOffset(); // nobody was near it: a crash need not hide anything
        }
        handedOutSinceNote = false;
        hiddenMs = longestSinceNoteMs; // what was handed out before is known one by one
        longestSinceNoteMs = 0;
        return changes(queue.nextOffset(), notes(open.stream().filter(Lease::isToNote), nowMs));
    }

    /** @param notedNextOffset as in the log: it cannot advance without all open messages before it */
    LeasesChanged noteOnly(List<Lease> leases, long notedNextOffset) {
        return changes(
                notedNextOffset,
                notes(leases.stream().filter(lease -> lease.state() == Lease.State.DELAYED), Long.MAX_VALUE));
    }

    private LeasesChanged changes(long nextOffset, List<OpenMessage> changed) {
        LeasesChanged record = new LeasesChanged(
                standing(nextOffset, changed), closed.longStream().boxed().toList());
        closed.clear();
        return record;
    }

    private QueueStanding standing(long nextOffset, List<OpenMessage> open) {
        TopicLeases topic = queue.topic();
        return new QueueStanding(topic.group(), topic.name(), queue.queueId(), nextOffset, markOffset, hiddenMs, open);
    }

    private OpenMessage note(Lease lease, long nowMs) {
        boolean isProvisional = queue.topic().isReplicated()
                && !hasEnded
                && lease.state() == Lease.State.HELD
                && nowMs - lease.popTimeMs() < PROVISIONAL_MS
                && lease.deadlineMs() - lease.popTimeMs() <= HIDDEN_MS_MAX;
        hasProvisional |= isProvisional;
        return isProvisional ? lease.noteWithoutDeadline() : lease.note();
    }

    private List<OpenMessage> notes(Stream<Lease> leases, long nowMs) {
        return leases.map(lease -> note(lease, nowMs))
                .sorted(Comparator.comparingLong(OpenMessage::offset))
                .toList();
    }
}
