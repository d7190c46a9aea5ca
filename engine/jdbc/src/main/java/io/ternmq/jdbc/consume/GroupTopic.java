package io.ternmq.jdbc.consume;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.LeaseLostException;
import io.ternmq.TernMQException;
import io.ternmq.engine.GroupMember.TakeRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.read.LogTail;
import io.ternmq.jdbc.read.Want;
import io.ternmq.jdbc.sql.ClaimNote;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topic;
import io.ternmq.jdbc.topic.Topics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group's state for one topic in this process: the owned partitions and the pending receives. Receive, ack, lease
 * extension and nack run no SQL statement. Thread-safe: all state is guarded by {@code this}, and futures are
 * completed outside the lock.
 */
final class GroupTopic {

    private static final Logger LOG = LoggerFactory.getLogger(GroupTopic.class);

    private static final int READ_COUNT = 256;
    private static final int AHEAD_COUNT_MAX = 512;

    /** The prefetch limit for all partitions together; a partition with an empty buffer may still read once. */
    private static final long AHEAD_BYTES_MAX = 16 << 20;

    private static final int LOOKED_UP_MAX = 64;

    /** Prefetching continues for this long after a receive, since another one is likely to follow. */
    private static final long TAKES_ON_MS = 500;

    private final Group group;
    private final Filter filter;
    private final String topic;
    private final Parts parts;
    private final Map<Integer, Owned> owned = new LinkedHashMap<>();
    private final Deque<Taking> takings = new ArrayDeque<>();
    private int members;
    private int turn;
    private long takenMs;
    private long wakesAtMs = Long.MAX_VALUE;

    /**
     * The components shared by all instances.
     *
     * @param reading the session for single-message lookups
     * @param answers late acknowledgements from other processes
     * @param notes requests a checkpoint when a delivery limit is reached
     */
    record Parts(
            Topics topics,
            LogTail tail,
            Session reading,
            LogReader log,
            Answers answers,
            ConsumeTime time,
            Runnable notes) {}

    /** A pending receive. */
    private record Taking(
            TakeRequest request,
            Predicate<MessageRow> wanted,
            boolean ordered,
            CompletableFuture<List<LeasedMessage>> result) {}

    /** A partition owned by this process. */
    private final class Owned implements LogTail.Reading {
        final Progress progress;
        boolean isGivenAway;
        boolean isLookingUp;
        private Part part;

        Owned(Progress progress, Part part) {
            this.progress = progress;
            this.part = part;
        }

        /** Returns the current partition metadata, or the last known one if the topic was deleted. */
        Part part() {
            Topic known = parts.topics().remembered(topic);
            int no = part.partition().id();
            if (known != null
                    && no < known.parts().size()
                    && known.parts().get(no).id() == part.id()) {
                part = known.parts().get(no);
            }
            return part;
        }

        @Override
        public @Nullable Want want() {
            synchronized (GroupTopic.this) {
                boolean isEnough = aheadBytes() > AHEAD_BYTES_MAX && progress.aheadBytes() > 0;
                boolean isWanted = !takings.isEmpty() || parts.time().nowMs() - takenMs < TAKES_ON_MS;
                long from = isGivenAway || isEnough || !isWanted ? -1 : progress.wanted(AHEAD_COUNT_MAX);
                return from < 0 ? null : new Want(part(), from, READ_COUNT);
            }
        }

        @Override
        public void found(Want want, List<MessageRow> rows) {
            synchronized (GroupTopic.this) {
                progress.read(want.from(), rows);
            }
            serve();
        }
    }

    /** @param filter the filter shared by the local members */
    GroupTopic(Group group, String topic, Filter filter, Parts parts) {
        this.group = group;
        this.topic = topic;
        this.filter = filter;
        this.parts = parts;
    }

    Group group() {
        return group;
    }

    String topic() {
        return topic;
    }

    /**
     * A filtered-out message counts as consumed for the whole group, so members with different filters would lose each
     * other's messages.
     *
     * @throws InvalidRequestException if the new member's filter differs
     */
    void requireSameFilter(Filter other) {
        if (!FilterText.of(filter).equals(FilterText.of(other))) {
            throw otherFilter(group.name(), topic, FilterText.of(other), FilterText.of(filter));
        }
    }

    static InvalidRequestException otherFilter(String group, String topic, String wanted, String theirs) {
        return new InvalidRequestException("filter of topic '" + topic + "' in group '" + group + "': " + wanted
                + " (expected: " + theirs
                + ", as its other consumers; use a group for each filter, or one consumer that takes both)");
    }

    synchronized void joined() {
        members++;
    }

    /** Returns whether the last member has left. */
    synchronized boolean left() {
        members--;
        return members == 0;
    }

    synchronized boolean hasMembers() {
        return members > 0;
    }

    private long aheadBytes() {
        long bytes = 0;
        for (Owned each : owned.values()) {
            bytes += each.progress.aheadBytes();
        }
        return bytes;
    }

    // ---- partition ownership

    /** Returns the claim epoch of each partition that is consumed here, by partition id. */
    synchronized Map<Integer, Long> epochs() {
        Map<Integer, Long> epochs = new LinkedHashMap<>();
        owned.forEach((part, each) -> {
            if (!each.isGivenAway) {
                epochs.put(part, each.progress.epoch());
            }
        });
        return epochs;
    }

    synchronized boolean owns(int part) {
        return owned.containsKey(part);
    }

    void claimed(Part part, Progress progress) {
        Owned mine = new Owned(progress, part);
        synchronized (this) {
            owned.put(part.id(), mine);
        }
        parts.tail().add(mine);
        serve();
    }

    /** The partition has a new owner; its in-flight messages are now acknowledged through the database. */
    synchronized void lost(int part) {
        Owned mine = owned.remove(part);
        if (mine != null) {
            parts.tail().remove(mine);
        }
    }

    /** Stops delivering from a partition, so that it can move to another process. */
    synchronized void giveAway(int part) {
        Owned mine = owned.get(part);
        if (mine != null) {
            mine.isGivenAway = true;
        }
    }

    /** Returns the revoked partitions, each with whether it still has in-flight messages. */
    synchronized Map<Integer, Boolean> givenAway() {
        Map<Integer, Boolean> given = new HashMap<>();
        long nowMs = parts.time().nowMs();
        owned.forEach((part, each) -> {
            if (each.isGivenAway) {
                given.put(part, each.progress.isInHand(nowMs));
            }
        });
        return given;
    }

    /** Returns the final checkpoint of a partition; null if it is no longer owned. */
    synchronized @Nullable ClaimNote lastNote(int part) {
        Owned mine = owned.get(part);
        return mine == null ? null : mine.progress.last().note();
    }

    /**
     * Returns the checkpoints of the partitions that have changed.
     *
     * @param aheadMs see {@link Progress#toNote}
     */
    synchronized List<Progress.Noting> toNote(long aheadMs) {
        long nowMs = parts.time().nowMs();
        List<Progress.Noting> notes = new ArrayList<>();
        for (Owned each : owned.values()) {
            Progress.Noting noting = each.isGivenAway ? null : each.progress.toNote(nowMs, aheadMs);
            if (noting != null) {
                notes.add(noting);
            }
        }
        return notes;
    }

    /** @param isOurs false if another process has taken over the claim */
    synchronized void noted(Progress.Noting noting, boolean isOurs) {
        Progress progress = noting.progress();
        progress.noted(noting);
        Owned mine = owned.get(progress.part());
        if (!isOurs && mine != null && mine.progress == progress) {
            lost(progress.part());
        }
    }

    synchronized void notNoted(List<Progress.Noting> notes) {
        notes.forEach(noting -> noting.progress().notNoted());
    }

    // ---- receiving

    CompletableFuture<List<LeasedMessage>> take(TakeRequest request, Predicate<MessageRow> wanted, boolean ordered) {
        Taking taking = new Taking(request, wanted, ordered, new CompletableFuture<>());
        boolean isFirst;
        synchronized (this) {
            isFirst = takings.isEmpty();
            takings.add(taking);
        }
        serve();
        if (taking.result().isDone()) {
            readOn();
        } else {
            parts.time().later(request.waitAtMost(), () -> {
                if (taking.result().complete(List.of())) {
                    forget(taking);
                }
            });
            if (isFirst) {
                parts.tail().wake();
            }
        }
        return taking.result();
    }

    /** Prefetches messages and advances the delivery limit before a receive has to wait for them. */
    private void readOn() {
        boolean isLow = false;
        boolean isNearMark = false;
        synchronized (this) {
            for (Owned each : owned.values()) {
                isLow |= each.progress.wanted(READ_COUNT) >= 0;
                isNearMark |= each.progress.isNearMark();
            }
        }
        if (isLow) {
            parts.tail().wake();
        }
        if (isNearMark) {
            parts.notes().run();
        }
    }

    private synchronized void forget(Taking taking) {
        takings.remove(taking);
    }

    /** Delivers available messages to the pending receives in FIFO order. */
    void serve() {
        boolean goesOn = true;
        while (goesOn) {
            Taking first;
            List<LeasedMessage> messages;
            synchronized (this) {
                takings.removeIf(each -> each.result().isDone());
                first = takings.peek();
                if (first == null) {
                    return;
                }
                messages = messages(first);
                if (messages.isEmpty()) {
                    seeToMore(first.ordered());
                    return;
                }
                takings.remove(first);
                goesOn = !takings.isEmpty();
            }
            if (!first.result().complete(messages)) { // the receive has timed out or was cancelled
                messages.forEach(each -> {
                    CompletableFuture<Void> unused = putBack(each);
                });
            }
        }
    }

    private List<LeasedMessage> messages(Taking taking) {
        List<LeasedMessage> messages = new ArrayList<>();
        if (!parts.time().isSure()) {
            return messages;
        }
        long nowMs = parts.time().nowMs();
        Duration invisible = taking.request().invisible();
        List<Owned> order = new ArrayList<>(owned.values());
        for (int i = 0; i < order.size() && messages.size() < taking.request().countMax(); i++) {
            Owned each = order.get((turn + i) % order.size());
            if (each.isGivenAway) {
                continue;
            }
            int left = taking.request().countMax() - messages.size();
            Part part = each.part();
            for (Progress.Taken taken :
                    each.progress.take(left, nowMs, invisible.toMillis(), taking.wanted(), taking.ordered())) {
                StoredMessage message = taken.row().message(part, taken.attempt(), group.id());
                Held held = new Held(
                        this,
                        each.progress,
                        taken.row().pos(),
                        taken.lease(),
                        nowMs + invisible.toMillis(),
                        taken.attempt());
                messages.add(new LeasedMessage(message, parts.time().instant().plus(invisible), held));
            }
            if (taking.ordered() && !messages.isEmpty()) { // one ordering group at a time
                break;
            }
        }
        turn++;
        if (!messages.isEmpty()) {
            takenMs = nowMs;
        }
        return messages;
    }

    /**
     * Called when nothing can be delivered: triggers any needed lookup or checkpoint, and schedules a wake-up for the
     * next due message.
     */
    private void seeToMore(boolean ordered) {
        long nowMs = parts.time().nowMs();
        long nextMs = Long.MAX_VALUE;
        for (Owned each : owned.values()) {
            if (each.isGivenAway) {
                continue;
            }
            if (each.progress.isAtMark()) {
                parts.notes().run();
            }
            List<OpenMessage> missing =
                    each.isLookingUp ? List.of() : each.progress.missing(nowMs, LOOKED_UP_MAX, ordered);
            if (!missing.isEmpty()) {
                each.isLookingUp = true;
                lookUp(each, missing.stream().map(message -> message.pos).toList());
            }
            long dueMs = each.progress.nextDueMs(nowMs);
            if (dueMs > nowMs) {
                nextMs = Math.min(nextMs, dueMs);
            }
        }
        if (nextMs < wakesAtMs || wakesAtMs <= nowMs) {
            wakesAtMs = nextMs;
            if (nextMs != Long.MAX_VALUE) {
                parts.time().later(Duration.ofMillis(nextMs - nowMs + 1), this::serve);
            }
        }
    }

    private void lookUp(Owned mine, List<Long> positions) {
        Part part = mine.part();
        Map<Long, @Nullable MessageRow> rows = new HashMap<>();
        CompletableFuture<Boolean> unused = parts.reading()
                .ask("looking up messages of '" + topic + "'", connection -> {
                    for (long pos : positions) {
                        rows.put(pos, parts.log().one(connection, part, pos));
                    }
                    return parts.answers()
                            .find(
                                    connection,
                                    group.id(),
                                    part.id(),
                                    positions.get(0),
                                    positions.get(positions.size() - 1));
                })
                .handle((answers, failure) -> {
                    synchronized (this) {
                        mine.isLookingUp = false;
                        if (answers != null) {
                            positions.forEach(pos -> lookedUp(mine.progress, pos, rows.get(pos), answers.get(pos)));
                        }
                    }
                    if (answers != null) {
                        serve();
                    } else {
                        LOG.warn("Failed to look up messages of '{}', retrying", topic, failure);
                        parts.time().later(ConsumeTime.REST, this::serve);
                    }
                    return true;
                });
    }

    private void lookedUp(Progress progress, long pos, @Nullable MessageRow row, Answers.@Nullable Answer answer) {
        OpenMessage message = progress.open(pos);
        if (message == null) {
            return;
        }
        if (row == null || (message.isForeign && answer != null && answer.untilMs() == Answers.DONE)) {
            progress.done(pos); // deleted by retention, or acknowledged by another process
            return;
        }
        message.row = row;
        if (message.isForeign && message.dueMs <= parts.time().nowMs()) {
            if (answer != null && answer.untilMs() > parts.time().nowMs()) {
                progress.putBack(message, answer.untilMs(), answer.attempt());
            } else {
                message.isForeign = false;
            }
        }
    }

    // ---- acknowledging

    /** Applies an outcome to an in-flight message. */
    private interface Settling {
        void of(Progress progress, OpenMessage message);
    }

    CompletableFuture<Void> done(LeasedMessage lease) {
        return settle(lease, new Answers.Answer(Answers.DONE, 0), (progress, message) -> progress.done(message.pos));
    }

    CompletableFuture<Void> putBack(LeasedMessage lease) {
        int before = ((Held) lease.handle()).attempt() - 1;
        return settle(
                lease, new Answers.Answer(0, before), (progress, message) -> progress.putBack(message, 0, before));
    }

    CompletableFuture<Void> tryAgain(LeasedMessage lease, Duration delay) {
        long dueMs = parts.time().nowMs() + delay.toMillis();
        int attempt = ((Held) lease.handle()).attempt();
        return settle(lease, new Answers.Answer(dueMs, attempt), (progress, message) -> {
            progress.putBack(message, dueMs, attempt);
            if (delay.compareTo(ConsumeTime.KEPT) > 0) {
                message.row = null; // evicted; reloaded when due
            }
        });
    }

    CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        Held old = (Held) lease.handle();
        long dueMs = parts.time().nowMs() + invisible.toMillis();
        Held held = new Held(this, old.progress(), old.pos(), old.lease(), dueMs, old.attempt());
        LeasedMessage kept =
                new LeasedMessage(lease.message(), parts.time().instant().plus(invisible), held);
        return settle(
                        lease,
                        new Answers.Answer(dueMs, old.attempt()),
                        (progress, message) -> progress.extend(message, dueMs))
                .thenApply(done -> kept);
    }

    /** The future fails if the lease is no longer valid. */
    CompletableFuture<Void> check(LeasedMessage lease) {
        Held held = (Held) lease.handle();
        synchronized (this) {
            boolean isOurs = isOurs(held);
            if (isOurs ? held.progress().held(held.pos(), held.lease()) == null : isOver(held)) {
                return CompletableFuture.failedFuture(tooLate(lease));
            }
        }
        return CompletableFuture.allOf();
    }

    private CompletableFuture<Void> settle(LeasedMessage lease, Answers.Answer answer, Settling settling) {
        Held held = (Held) lease.handle();
        boolean mayFree;
        synchronized (this) {
            // An ack unblocks other messages only if the in-flight window was full or an ordered receive is pending.
            mayFree = answer.untilMs() != Answers.DONE
                    || held.progress().isFull()
                    || takings.stream().anyMatch(Taking::ordered);
            if (isOurs(held)) {
                OpenMessage message = held.progress().held(held.pos(), held.lease());
                if (message == null) {
                    return CompletableFuture.failedFuture(tooLate(lease));
                }
                settling.of(held.progress(), message);
            } else if (isOver(held)) {
                return CompletableFuture.failedFuture(tooLate(lease));
            } else {
                return answerElsewhere(held, answer);
            }
        }
        if (mayFree && hasTakings()) {
            serve();
        }
        return CompletableFuture.allOf();
    }

    private synchronized boolean hasTakings() {
        return !takings.isEmpty();
    }

    private boolean isOurs(Held held) {
        Owned mine = owned.get(held.progress().part());
        return mine != null && mine.progress == held.progress();
    }

    private boolean isOver(Held held) {
        return held.dueMs() < parts.time().nowMs();
    }

    private CompletableFuture<Void> answerElsewhere(Held held, Answers.Answer answer) {
        return parts.reading()
                .ask("acknowledging a message of '" + topic + "'", connection -> {
                    parts.answers().put(connection, group.id(), held.progress().part(), held.pos(), answer);
                    return true;
                })
                .thenAccept(done -> {});
    }

    private static TernMQException tooLate(LeasedMessage lease) {
        return new LeaseLostException(
                "message " + lease.message().id() + ": its lease has expired, or it was already acknowledged or redelivered");
    }

    /** Completes all pending receives with no messages. */
    void close() {
        List<Taking> waiting;
        synchronized (this) {
            waiting = new ArrayList<>(takings);
            takings.clear();
            for (Iterator<Owned> each = owned.values().iterator(); each.hasNext(); ) {
                parts.tail().remove(each.next());
                each.remove();
            }
        }
        waiting.forEach(each -> each.result().complete(List.of()));
    }

    /** Returns all partitions of the topic. */
    List<Part> all() {
        Topic known = parts.topics().remembered(topic);
        return known == null ? List.of() : known.parts();
    }
}
