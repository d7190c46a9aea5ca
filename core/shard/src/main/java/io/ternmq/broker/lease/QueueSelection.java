package io.ternmq.broker.lease;

import io.ternmq.log.index.IndexEntries;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Selects the messages of one queue for a consumer. Shard thread only. */
final class QueueSelection {
    /** The maximum index entries scanned per request for a filter match. */
    private static final int SCAN_MAX = 4_096;
    /** The maximum batches of new messages read per request to find a deliverable one. */
    private static final int ADMISSIONS_MAX = 16;

    private final QueueLeases queue;
    private final ReadyMessages ready;
    private final AudienceRules audiences;

    QueueSelection(QueueLeases queue, ReadyMessages ready, AudienceRules audiences) {
        this.queue = queue;
        this.ready = ready;
        this.audiences = audiences;
    }

    /** Selects ready messages: redeliveries, and messages waiting for this consumer's audience. */
    void chooseReady(HandOut handOut, Search search) {
        if (usesLanes() && !audiences.readAll(search.routing())) {
            handOut.leaveRest();
        }
        ready.take(
                audience -> audiences.isFor(audience, search),
                lease -> !handOut.isFull() && chooseIfThere(lease, handOut, search));
    }

    /** Returns false if the message exists but does not fit. */
    private boolean chooseIfThere(Lease lease, HandOut handOut, Search search) {
        IndexEntries entry = search.sources().one();
        boolean isThere = search.queues().copy(queue.queueNo(), lease.offset(), 1, entry) == 1
                && entry.firstOffset() == lease.offset()
                && !entry.isHole(0);
        if (!isThere || !search.tagFilter().test(entry.tagHash(0))) {
            queue.close(lease);
            return true;
        }
        if (!handOut.fits(entry.size(0))) {
            return false;
        }
        handOut.add(lease, entry.size(0));
        return true;
    }

    /**
     * Selects messages that were never delivered; filtered-out messages count as acknowledged.
     *
     * @return false if the scan limit was reached, so more may be available
     */
    boolean chooseNew(HandOut handOut, Search search) {
        int scanned = 0;
        while (!handOut.isFull() && queue.hasRoom()) {
            if (scanned >= SCAN_MAX) {
                return false;
            }
            IndexEntries entries = search.entries();
            int count = search.queues().copy(queue.queueNo(), queue.nextOffset(), entries.capacity(), entries);
            if (entries.firstOffset() > queue.nextOffset()) {
                queue.skipTo(entries.firstOffset());
            }
            if (count == 0) {
                return true;
            }
            scanned += count;
            if (!chooseNew(handOut, search.tagFilter(), entries)) {
                return true;
            }
        }
        return true;
    }

    /** Returns false if no more messages can be added. */
    private boolean chooseNew(HandOut handOut, IntPredicate tagFilter, IndexEntries entries) {
        KeyChains chains = queue.chains();
        for (int i = 0; i < entries.count(); i++) {
            if (entries.isHole(i) || !tagFilter.test(entries.tagHash(i))) {
                queue.skipTo(entries.offset(i) + 1);
                continue;
            }
            if (handOut.isFull() || !handOut.fits(entries.size(i)) || !queue.hasRoom()) {
                return false;
            }
            Lease lease = queue.open(entries.offset(i));
            handOut.add(lease, entries.size(i));
            if (chains != null) {
                chains.add(lease, lease.offset()); // delivered unordered, so it gets a unique key
            }
        }
        return true;
    }

    // ---------------------------------------------------------------- ordered delivery

    /**
     * Selects messages of the first deliverable ordering key.
     *
     * @return false if the search stopped early, so more may be available
     */
    boolean chooseOrdered(HandOut handOut, Search search) {
        KeyChains known = queue.chains();
        KeyChains chains = known == null ? queue.beginOrder(search.routing()) : known;
        boolean isRead = !usesLanes() || audiences.readAll(search.routing());
        for (int admissions = 0; admissions <= ADMISSIONS_MAX; admissions++) {
            Lease first = firstOfItsKey(chains, search);
            if (first != null) {
                chooseChain(List.copyOf(chains.of(first)), handOut, search);
                if (!handOut.isEmpty()) {
                    return true;
                }
            } else if (!admit(search)) {
                return isRead;
            }
        }
        return false;
    }

    /** Messages acknowledged before the head of their chain are redelivered with it. */
    private void chooseChain(List<Lease> chain, HandOut handOut, Search search) {
        for (Lease lease : chain) {
            boolean isFree = lease.isVisible() || lease.state() == Lease.State.ACKNOWLEDGED;
            if (handOut.isFull()
                    || !isFree
                    || !audiences.isFor(audiences.read(lease, search.routing()), search)
                    || !chooseIfThere(lease, handOut, search)) {
                return;
            }
        }
    }

    private @Nullable Lease firstOfItsKey(KeyChains chains, Search search) {
        for (Lease lease = poll(search); lease != null; lease = poll(search)) {
            if (chains.isFirst(lease)) {
                return lease;
            }
            lease.moveTo(Lease.State.BLOCKED, queue.topic().deadlines());
        }
        return null;
    }

    private @Nullable Lease poll(Search search) {
        return ready.poll(audience -> audiences.isFor(audience, search));
    }


    /**
     * Selects new messages of the consumer's lane, leaving the others for their lanes.
     *
     * @return as for {@link #chooseNew}
     */
    boolean chooseByLane(HandOut handOut, Search search) {
        for (int admissions = 0; admissions < ADMISSIONS_MAX; admissions++) {
            if (handOut.isFull() || !admit(search)) {
                return true;
            }
            chooseReady(handOut, search);
            if (ready.hasSome(audience -> audiences.isFor(audience, search))) {
                return true; // the next message does not fit
            }
        }
        return false;
    }

    /**
     * Reads some new messages and makes them ready for their audiences. Returns false if there were none or the
     * in-flight limit is reached.
     */
    private boolean admit(Search search) {
        if (!queue.hasRoom()) {
            return false;
        }
        IndexEntries entries = search.entries();
        Routing routing = search.routing();
        boolean byLane = usesLanes();
        int copied = search.queues().copy(queue.queueNo(), queue.nextOffset(), Routing.COUNT_MAX, entries);
        if (entries.firstOffset() > queue.nextOffset()) {
            queue.skipTo(entries.firstOffset());
        }
        int count = copied == 0 ? 0 : read(routing, byLane, entries.firstOffset(), copied);
        for (int i = 0; i < count; i++) {
            Audience audience = byLane && routing.isKnown(i)
                    ? audiences.audience(routing.lane(i), routing.home(i))
                    : Audience.UNREAD;
            boolean isRefused = (!byLane || audiences.isFor(audience, search))
                    && !search.tagFilter().test(entries.tagHash(i));
            if (entries.isHole(i) || !routing.isKnown(i) || isRefused) {
                queue.skipTo(entries.offset(i) + 1);
            } else {
                admit(queue.open(entries.offset(i)), audience, routing.key(i));
            }
        }
        return count > 0;
    }

    private int read(Routing routing, boolean byLane, long fromOffset, int count) {
        return byLane
                ? routing.readAll(queue.queueNo(), fromOffset, count)
                : routing.readKeys(queue.queueNo(), fromOffset, count);
    }

    private void admit(Lease lease, Audience audience, long key) {
        audiences.assign(lease, audience);
        KeyChains chains = queue.chains();
        if (chains != null) {
            chains.add(lease, key);
        }
        queue.makeReady(lease);
        queue.touch();
    }

    /** Returns whether a message is deliverable to the requester, ignoring tags. */
    boolean hasSome(Search search) {
        if (!usesLanes()) {
            return (queue.hasRoom() && queue.nextOffset() < search.queues().maxOffset(queue.queueNo()))
                    || ready.hasSome(audience -> audiences.isFor(audience, search));
        }
        boolean isRead = audiences.readAll(search.routing());
        for (int admissions = 0; admissions < ADMISSIONS_MAX; admissions++) {
            if (ready.hasSome(audience -> audiences.isFor(audience, search))) {
                return true;
            }
            if (!admit(search)) {
                return !isRead;
            }
        }
        return true; // search limit reached; assume so
    }

    private boolean usesLanes() {
        return queue.topic().usesLanes();
    }
}
