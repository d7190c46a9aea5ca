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
 * Tracks what is persisted about a group's leases in one queue, and what has changed since. A delivery below the
 * high-water <em>mark</em> needs no record: after a crash, everything from the first new message up to the mark counts
 * as delivered, for the longest recent lease duration. Shard thread only.
 *
 * <p>In a cluster, consumers outlive the crash, and a message whose response was lost with the leader would block its
 * ordering key for a whole lease. A new lease is therefore <em>provisional</em>: it has no deadline in the log, and
 * ends {@value #FAILOVER_GRACE_MS} ms after a failover. Its deadline is recorded once it has been held for
 * {@value #PROVISIONAL_MS} ms, or at a planned shutdown.
 */
final class QueueNotes {
    /** The number of deliveries that one record covers. */
    static final int MARK_AHEAD = 1_024;
    /**
     * The longest lease covered by the mark. Longer leases are recorded individually, so that a crash does not hide
     * other messages for that long.
     */
    static final long HIDDEN_MS_MAX = 60_000;

    /** Time for surviving consumers to reconnect and acknowledge. */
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

    void restore(QueueStanding noted) {
        markOffset = noted.markOffset();
        hiddenMs = noted.invisibleMs();
    }

    long markOffset() {
        return markOffset;
    }

    /** Returns how long a message without a persisted deadline stays invisible after a crash. */
    long hiddenMs() {
        return queue.topic().isReplicated() ? FAILOVER_GRACE_MS : hiddenMs;
    }

    /** Returns whether a lease was persisted without its deadline. */
    boolean hasProvisional() {
        return hasProvisional;
    }

    /** Records the closing of a message that the log lists as in flight. */
    void closed(long offset) {
        closed.addLong(offset);
    }

    /**
     * Registers a delivery.
     *
     * @param leases already in the held state
     * @return the state to persist before responding, or null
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

    /** Marks a clean shutdown: nothing more will be delivered. */
    void end() {
        hasEnded = true;
        handedOutSinceNote = false;
    }

    /** Returns the maximum size of the change record. */
    long recordBytes(int openCount) {
        return Decision.RECORDS_BYTES + (long) OpenMessage.BYTES * openCount + (long) Long.BYTES * closed.size();
    }

    /** Returns the lease changes since the last record. */
    LeasesChanged note(Collection<Lease> open, long nowMs) {
        hasProvisional = false;
        if (!handedOutSinceNote) {
            markOffset = queue.nextOffset(); // no recent deliveries, so a crash need not hide anything
        }
        handedOutSinceNote = false;
        hiddenMs = longestSinceNoteMs; // earlier deliveries are now recorded individually
        longestSinceNoteMs = 0;
        return changes(queue.nextOffset(), notes(open.stream().filter(Lease::isToNote), nowMs));
    }

    /**
     * @param notedNextOffset the persisted value, which can advance only in a record with all in-flight messages
     *     before it
     */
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
