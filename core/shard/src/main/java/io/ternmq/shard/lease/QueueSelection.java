package io.ternmq.shard.lease;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.window.DeliveryKeys;
import io.ternmq.protocol.window.DeliveryWindow;
import io.ternmq.shard.delivery.Deadlines;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Selects the messages of one queue for a consumer. Shard thread only. */
final class QueueSelection {
    /** The maximum index entries scanned per request for a filter match. */
    private static final int SCAN_MAX = 4_096;
    /** The maximum batches of new messages read per request to find a deliverable one. */
    private static final int ADMISSIONS_MAX = 16;

    // What a fair group reads ahead in all queues of a topic, for one request or one tick.
    private static final int AHEAD_READS_MAX = 128;
    private static final int AHEAD_BYTES_MAX = 2 << 20;

    private final QueueLeases queue;
    private final DeliveryWindow<MessageLease> window;
    private final AudienceRules audiences;
    private final QueueParking parking;
    private boolean isReadScheduled;

    QueueSelection(QueueLeases queue, AudienceRules audiences, QueueParking parking) {
        this.parking = parking;
        this.queue = queue;
        this.window = queue.window();
        this.audiences = audiences;
    }

    /**
     * Selects in-flight messages that this consumer may receive now: redeliveries, and messages that were set aside for
     * consumers of its canary lane or topic.
     */
    void chooseReady(DeliveryBatch batch, Search search) {
        if (!parking.refill(search)) {
            batch.markIncomplete();
        }
        if (usesLanes() && !audiences.readAll(search.routing())) {
            batch.markIncomplete();
        }
        MessageLease next = next(search);
        while (next != null && !batch.isFull() && chooseIfPresent(next, batch, search)) {
            next = next(search);
        }
    }

    /** Returns false if the message exists but does not fit. */
    boolean chooseIfPresent(MessageLease messageLease, DeliveryBatch batch, Search search) {
        IndexEntries entry = search.sources().one();
        boolean exists = queue.topic().index().copyReached(queue.queueNo(), messageLease.offset(), entry);
        if (!exists || !search.tagFilter().test(entry.tagHash(0))) {
            queue.close(messageLease);
            return true;
        }
        if (!batch.fits(entry.size(0))) {
            return false;
        }
        batch.add(messageLease, entry.size(0));
        window.deliver(messageLease);
        return true;
    }

    /**
     * Selects messages that were never delivered; filtered-out messages count as acknowledged.
     *
     * @return false if the scan limit was reached, so more may be available
     */
    boolean chooseNew(DeliveryBatch batch, Search search) {
        int scanned = 0;
        while (!batch.isFull() && queue.hasCapacity()) {
            if (scanned >= SCAN_MAX) {
                return false;
            }
            IndexEntries entries = search.entries();
            int count = queue.topic().index().copyNew(queue.queueNo(), queue.nextOffset(), entries.capacity(), entries);
            if (entries.firstOffset() > queue.nextOffset()) {
                queue.skipTo(entries.firstOffset());
            }
            if (count == 0) {
                return true;
            }
            scanned += count + entries.skippedCount();
            if (!chooseNew(batch, search.tagFilter(), entries)) {
                return true;
            }
        }
        return true;
    }

    /** Returns false if no more messages can be added. */
    private boolean chooseNew(DeliveryBatch batch, IntPredicate tagFilter, IndexEntries entries) {

        boolean inRange = batch.allowsRanges() && queue.allowsRanges();
        LeaseRange range = null;
        for (int i = 0; i < entries.count(); i++) {
            if (!matches(entries, i, tagFilter)) {
                queue.skipTo(entries.offset(i) + 1);
                continue;
            }
            if (!admits(batch, entries, i) || !queue.hasCapacity()) {
                return false;
            }
            if (inRange) {
                range = range == null ? batch.addRange(queue, entries.offset(i)) : range;
                int count = countRun(batch, tagFilter, entries, i);
                queue.open(range, entries.offset(i), count);
                i += count - 1;
                continue;
            }
            MessageLease messageLease = queue.open(entries.offset(i));
            batch.add(messageLease, entries.size(i));
            if (window.isOrdered()) {
                // This delivery is unordered. Use the offset as a unique ordering key, so that the message blocks no
                // other.
                window.add(messageLease, DeliveryKeys.of(messageLease.offset()));
            }
        }
        return true;
    }

    /**
     * Counts the entry at {@code first} towards the batch, plus the directly following entries that match and fit.
     * Returns the number of entries counted.
     */
    private int countRun(DeliveryBatch batch, IntPredicate tagFilter, IndexEntries entries, int first) {
        int endMax = Math.min(entries.count(), first + Math.max(1, queue.capacity()));
        int end = first;
        do {
            batch.count(entries.size(end++));
        } while (end < endMax && matches(entries, end, tagFilter) && admits(batch, entries, end));
        return end - first;
    }

    private static boolean admits(DeliveryBatch batch, IndexEntries entries, int i) {
        int size = entries.size(i);
        boolean beginsStoredBatch = entries.isBatched(i) && entries.indexInRecord(i) == 0;
        return !batch.isFull()
                && batch.fits(size)
                && !(beginsStoredBatch && batch.endBefore(entries.countInRecord(i), size));
    }

    private static boolean matches(IndexEntries entries, int index, IntPredicate tagFilter) {
        return !entries.isHole(index) && tagFilter.test(entries.tagHash(index));
    }

    // ---------------------------------------------------------------- ordered delivery

    /**
     * Selects messages of the first deliverable ordering keys.
     *
     * @return false if the search stopped early, so more may be available
     */
    boolean chooseOrdered(DeliveryBatch batch, Search search) {

        boolean isRefilled = parking.refill(search);
        boolean isRead = !usesLanes() || audiences.readAll(search.routing());
        List<TopicLeases> sharingKeys = queue.topic().sharingKeys();
        int admissions = 0;
        int admissionsMax = ADMISSIONS_MAX + batch.lookAhead() / RoutingReader.COUNT_MAX;
        while (admissions <= admissionsMax) {
            MessageLease first = firstOfItsKey(sharingKeys, search);
            if (first == null) {
                int admitted = admit(batch.lookAhead(), search);
                // Selected messages still look undelivered, and must not be parked.
                if (admitted == 0 && !(batch.isEmpty() && parking.parkIfStalled(search.nowMs()))) {
                    return isRead && isRefilled;
                }
                admissions += admitted;
                continue;
            }
            if (first.attempts() > 0
                    && first.isChained()
                    && window.chainOf(first).size() < RoutingReader.COUNT_MAX
                    && batch.isEmpty()) {
                var _ = admit(search); // fills a redelivery with newer messages of its key
            }
            if (chooseChain(window.run(first, batch.roomForKey()), batch, search) == 0) {
                admissions++;
            }
            if (!batch.acceptsKey()) {
                return true;
            }
        }
        return false;
    }

    /** Admits new messages until {@code count} are read or none is left. Returns the number of reads. */
    private int admit(int count, Search search) {
        int reads = 0;
        while (reads * RoutingReader.COUNT_MAX < count && admit(search)) {
            reads++;
        }
        return reads;
    }

    /** Selects the messages of an ordered delivery whose response was lost, rather than those of another key. */
    void chooseAgain(List<MessageLease> released, DeliveryBatch batch, Search search) {

        if (window.isOrdered() && released.get(0).isFirstOfKey()) {
            int _ = chooseChain(
                    window.chainOf(released.get(0)).stream()
                            .takeWhile(Set.copyOf(released)::contains)
                            .toList(),
                    batch,
                    search);
        }
    }

    /**
     * Selects consecutive messages of one ordering key. Messages that were acknowledged while the key's first message
     * was still unacknowledged are redelivered together with that first message.
     *
     * @return how many were selected
     */
    private int chooseChain(List<MessageLease> chain, DeliveryBatch batch, Search search) {
        int count = 0;
        for (MessageLease messageLease : chain) {
            boolean isFree = messageLease.isVisible() || messageLease.state() == MessageLease.State.ACKNOWLEDGED;
            if (batch.isFull()
                    || !isFree
                    || !messageLease.isWithinLimits()
                    || search.isHeld(messageLease)
                    || !audiences.isFor(audiences.read(messageLease, search.routing()), search)) {
                break;
            }
            if (!chooseIfPresent(messageLease, batch, search)) {
                batch.markOutOfBytes();
                break;
            }
            count += messageLease.state() == MessageLease.State.CLOSED ? 0 : 1;
        }
        return count;
    }

    private @Nullable MessageLease firstOfItsKey(List<TopicLeases> sharingKeys, Search search) {
        MessageLease next = next(search);
        while (next != null && (search.hold(next) || waitsForKey(next, sharingKeys, search))) {
            next = next(search);
        }
        return next;
    }

    /**
     * Blocks a message while its key is in use across the retry topic, where a retried dead letter has a chain of its own.
     * The retry goes first, so that a busy key cannot starve it.
     */
    private static boolean waitsForKey(MessageLease messageLease, List<TopicLeases> sharingKeys, Search search) {
        if (!messageLease.isChained()) {
            return false;
        }
        for (TopicLeases topic : sharingKeys) {
            for (QueueLeases other : topic.queues()) {
                Iterator<MessageLease> chain =
                        other.window().chainOf(messageLease).iterator();
                MessageLease first = chain.hasNext() ? chain.next() : null;
                if (first != null
                        && (first.isWithConsumer()
                                || (first.hasWaitedForKey()
                                        && Names.isRetryTopic(topic.name())
                                        && other.selection().audiences.isFor(first.audience(), search)))) {
                    first.block(messageLease);
                    return true;
                }
            }
        }
        return false;
    }

    @Nullable
    MessageLease next(Search search) {
        return window.next(each -> audiences.isFor(each.audience(), search));
    }

    // ---------------------------------------------------------------- fair delivery

    /** Fills the window of a fair group. Returns false if it stopped early, so more may be available. */
    boolean readAhead(Search search) {
        boolean isRefilled = parking.refill(search);
        boolean isAdmitted = admitAhead(search);
        return (!usesLanes() || audiences.readAll(search.routing())) && isRefilled && isAdmitted;
    }

    private boolean admitAhead(Search search) {
        window.parkThrottled(search.nowMs(), next(search) == null, queue::evict);
        int queueCount = queue.topic().queueCount();
        long endBytes = search.routing().readBytes() + AHEAD_BYTES_MAX / queueCount;
        for (int reads = 0;
                reads <= AHEAD_READS_MAX / queueCount && search.routing().readBytes() <= endBytes;
                reads++) {
            if (!window.wantsNew(search.nowMs(), next(search) == null) || !admit(search)) {
                return true;
            }
        }
        if (!isReadScheduled) {
            isReadScheduled = true;
            long _ = queue.topic()
                    .deadlines()
                    .schedule(nowMs -> continueReading(search, nowMs), search.nowMs() + Deadlines.TICK_MS / 2);
        }
        return false;
    }

    /** Reads on between requests, which are rare if the handlers are slow. Only a request knows an order barrier. */
    private void continueReading(Search last, long nowMs) {
        isReadScheduled = false;
        TopicLeases topic = queue.topic();
        if (topic.queue(queue.queueId()) == queue && window.isFair() && !(window.isOrdered() && topic.hasFences())) {
            boolean _ = admitAhead(new Search(last.topic(), "", tagHash -> true, "", last.sources(), null, nowMs));
        }
    }

    /** Selects the messages of the ordering key whose turn it is, unless they must wait for another queue. */
    void chooseKey(MessageLease first, DeliveryBatch batch, Search search) {
        if (!search.hold(first) && !waitsForKey(first, queue.topic().sharingKeys(), search)) {
            var _ = chooseChain(window.run(first, batch.roomForKey()), batch, search);
        }
    }

    // ---------------------------------------------------------------- by lane

    /**
     * Selects new messages of the consumer's canary lane. Messages of other lanes are left for the consumers of those
     * lanes.
     *
     * @return as for {@link #chooseNew}
     */
    boolean chooseByLane(DeliveryBatch batch, Search search) {
        for (int admissions = 0; admissions < ADMISSIONS_MAX; admissions++) {
            if (batch.isFull() || !admit(search)) {
                return true;
            }
            chooseReady(batch, search);
            if (next(search) != null) {
                return true; // the next message does not fit
            }
        }
        return false;
    }

    /**
     * Reads some new messages and makes each available to the consumers that may receive it. Returns false if there
     * were no new messages or the in-flight limit is reached.
     */
    private boolean admit(Search search) {
        int countMax = search.readable(queue, RoutingReader.COUNT_MAX);
        if (countMax == 0 || !(window.isFair() || queue.hasCapacity())) {
            return false;
        }
        long before = queue.nextOffset();
        IndexEntries entries = search.entries();
        RoutingReader routingReader = search.routing();
        boolean byLane = usesLanes();
        int copied = queue.topic().index().copyNew(queue.queueNo(), queue.nextOffset(), countMax, entries);
        if (entries.firstOffset() > queue.nextOffset()) {
            queue.skipTo(entries.firstOffset());
        }
        int count = copied == 0 ? 0 : read(routingReader, byLane, entries.firstOffset(), copied);
        for (int i = 0; i < count; i++) {
            Audience audience = byLane && routingReader.isKnown(i)
                    ? audiences.audience(routingReader.lane(i), routingReader.originalTopic(i))
                    : Audience.UNREAD;
            boolean isFilteredOut = (!byLane || audiences.isFor(audience, search))
                    && !search.tagFilter().test(entries.tagHash(i));
            boolean exists = !entries.isHole(i) && routingReader.isKnown(i);
            if (!exists && !entries.isHole(i) && routingReader.takeCorrupt()) {
                search.sources().discards().add(DiscardReason.UNREADABLE, isFilteredOut ? 0 : 1);
            }
            if (!exists || (isFilteredOut && !window.parkIfFollowing(routingReader.key(i), entries.offset(i)))) {
                queue.skipTo(entries.offset(i) + 1);
                continue;
            }
            DeliveryWindow.Admission admission = queue.offer(entries.offset(i), routingReader.key(i));
            if (admission == DeliveryWindow.Admission.REFUSED) {
                break;
            }
            if (admission == DeliveryWindow.Admission.ADMITTED) {
                admit(queue.open(entries.offset(i)), audience, routingReader.key(i));
            }
        }
        return count > 0 && queue.nextOffset() > before;
    }

    private int read(RoutingReader routingReader, boolean byLane, long fromOffset, int count) {
        return byLane
                ? routingReader.readAll(queue, fromOffset, count)
                : routingReader.readKeys(queue, fromOffset, count);
    }

    private void admit(MessageLease messageLease, Audience audience, DeliveryKeys key) {
        audiences.assign(messageLease, audience);

        window.add(messageLease, key);
        queue.makeReady(messageLease);
        queue.markDirty();
    }

    /** Returns whether a message is deliverable to the requester, ignoring tags. */
    boolean hasDeliverable(Search search) {
        if (window.isFair()) {
            return !readAhead(search) || next(search) != null;
        }
        return !parking.refill(search)
                || hasUnparked(search)
                || (parking.parkIfStalled(search.nowMs()) && hasUnparked(search));
    }

    private boolean hasUnparked(Search search) {
        if (!usesLanes()) {
            return (queue.hasCapacity()
                            && queue.nextOffset() < queue.topic().index().endOffset(queue.queueNo())
                            && search.readable(queue, 1) > 0)
                    || next(search) != null;
        }
        boolean isRead = audiences.readAll(search.routing());
        for (int admissions = 0; admissions < ADMISSIONS_MAX; admissions++) {
            if (next(search) != null) {
                return true;
            }
            if (!admit(search)) {
                return !isRead;
            }
        }
        return true; // The search limit was reached, so assume that a message is deliverable.
    }

    private boolean usesLanes() {
        return queue.topic().usesLanes();
    }
}
