package io.ternmq.jdbc.consume;

import io.ternmq.LeaseLostException;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.engine.Futures;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Leases that any process can settle, for consumers that reach the queue through a load balancer. Each outcome is a
 * row in {@code tern_answered}, written only while the lease is current. The partition's owner applies such rows in
 * {@link #sync}, and always before it redelivers a message. A lease from a lane is settled in its offer instead.
 * Thread-safe; a future fails with
 * {@link LeaseLostException} if its lease has ended.
 */
public final class DetachedLeases {

    /**
     * On average, old rows are purged after this many lease outcomes have been written. A purge deletes the outcomes
     * below the committed offset.
     */
    private static final int PURGE_EVERY = 256;

    /** How long a message stays invisible while it is copied to the dead-letter topic. */
    private static final Duration DEAD_LETTERING = Duration.ofSeconds(30);

    private final JdbcConsumers.Dependencies engine;
    private final PartitionAssignor assignor;
    private final FailureRouter failed;
    private final LateAcks rows;

    /**
     * Identifies a lease. Times are by the database clock.
     *
     * @param attempt the delivery count in the partition
     * @param takenMs when the message was delivered
     * @param dueMs when the lease expires
     * @param storedMs the message's store time, or {@link #STORED_MS_UNKNOWN}
     * @param offerLease the lease's id in the offer; 0 unless the message came through a lane
     */
    public record Id(
            String group,
            String topic,
            int groupId,
            int part,
            long pos,
            int attempt,
            long takenMs,
            long dueMs,
            long storedMs,
            long offerLease) {

        /** The store time in a lease that an earlier version has issued. */
        public static final long STORED_MS_UNKNOWN = -1;

        Id until(long newDueMs) {
            return new Id(group, topic, groupId, part, pos, attempt, takenMs, newDueMs, storedMs, offerLease);
        }

        /** After a failover, a prefetched message can be delivered later than the one that has taken its offset. */
        boolean isOfMessageStoredAt(long foundMs) {
            return storedMs == STORED_MS_UNKNOWN ? foundMs <= takenMs : foundMs == storedMs;
        }
    }

    /**
     * This process's state for a group and topic.
     *
     * @param bytes the heap size of the messages in memory
     * @param hasOpenLeases whether another process may still settle a message
     */
    public record Held(long bytes, boolean hasOpenLeases) {}

    DetachedLeases(JdbcConsumers.Dependencies engine, PartitionAssignor assignor, FailureRouter failed) {
        this.engine = engine;
        this.assignor = assignor;
        this.failed = failed;
        this.rows = new LateAcks(engine.dialect());
    }

    public JdbcTopics catalog() {
        return engine.topics();
    }

    /**
     * Converts a lease that a member has just received into a detached lease. From then on, the lease can be settled
     * only through the database.
     */
    public Id detach(LeasedMessage lease) {
        long storedMs = lease.message().storedAt().toEpochMilli();
        // The estimated time can lag, and an earlier version rejects a lease that is older than its message.
        long nowMs = Math.max(engine.clock().nowMs(), storedMs);
        if (lease.handle() instanceof LaneLeases.LaneLease ofLane) {
            GroupTopic topic = ofLane.from().topic();
            OfferRows.Offer offer = ofLane.offer();
            return new Id(
                    topic.group().name(),
                    topic.topic(),
                    topic.group().id(),
                    offer.part(),
                    offer.pos(),
                    offer.attempt(),
                    nowMs,
                    offer.untilMs(),
                    storedMs,
                    ofLane.lease());
        }
        JdbcLeaseHandle handle = (JdbcLeaseHandle) lease.handle();
        GroupTopic from = handle.from();
        synchronized (from) {
            handle.cursor().detach(handle.pos(), handle.lease(), nowMs);
        }
        return new Id(
                from.group().name(),
                from.topic(),
                from.group().id(),
                handle.cursor().part(),
                handle.pos(),
                handle.attempt(),
                nowMs,
                handle.dueMs(),
                storedMs,
                0);
    }

    public CompletableFuture<Id> ack(Id lease) {
        return settle(lease, LateAcks.ACKED);
    }

    /**
     * Acknowledges leases with a few statements for each partition, and returns those that it has acknowledged. It leaves
     * out the unusual ones, such as those that were extended, or have ended.
     */
    public CompletableFuture<List<Id>> ackTogether(List<Id> leases) {
        record GroupPartition(int group, int part) {}
        Collection<List<Id>> partitions = leases.stream()
                .filter(lease -> lease.offerLease == 0)
                .sorted(Comparator.comparingLong(Id::pos))
                .collect(Collectors.groupingBy(lease -> new GroupPartition(lease.groupId, lease.part)))
                .values();
        return Futures.results(partitions.stream()
                        .map(some -> engine.reading()
                                .submitChange("acknowledging messages", connection -> ackTogether(connection, some))))
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }

    /** @param leases of one group and partition, by offset */
    private List<Id> ackTogether(Connection connection, List<Id> leases) throws SQLException {
        Id any = leases.getFirst();
        Map<Long, Long> storedMs = engine.log()
                .storeTimes(connection, any.part, leases.stream().map(Id::pos).toList());
        long nowMs = engine.clock().nowMs();
        List<Id> acked = rows.putAcks(
                connection,
                leases.stream()
                        .filter(lease -> lease.dueMs >= nowMs && storedMs.containsKey(lease.pos))
                        .filter(lease -> lease.isOfMessageStoredAt(storedMs.getOrDefault(lease.pos, 0L)))
                        .toList());
        Map<Long, LateAcks.LateAck> outcomes = new HashMap<>();
        acked.forEach(lease -> outcomes.put(lease.pos, new LateAcks.LateAck(LateAcks.ACKED, lease.attempt)));
        onStored(connection, any, outcomes);
        return acked;
    }

    /** @param lease names the group and the partition */
    private void onStored(Connection connection, Id lease, Map<Long, LateAcks.LateAck> outcomes) throws SQLException {
        GroupTopic local = assignor.consumed(lease.group, lease.topic);
        if (local != null && local.group().id() == lease.groupId) {
            apply(local, lease.part, outcomes);
        }
        if (ThreadLocalRandom.current().nextInt(PURGE_EVERY) < outcomes.size()) {
            rows.purge(connection, lease.groupId, lease.part);
        }
    }

    /** Returns the lease with its new expiry. The given one stays valid too. */
    public CompletableFuture<Id> extend(Id lease, Duration invisible) {
        return settle(lease, LateAcks.LateAck.extension(dueIn(invisible, lease), lease.attempt), null);
    }

    private long dueIn(Duration invisible, Id lease) {
        long dueMs = Math.max(lease.takenMs + 1, engine.clock().nowMs() + invisible.toMillis());
        // The new time must differ from the expiry even after rounding, or a nack would leave the lease valid.
        return dueMs == lease.dueMs || dueMs + 1 == lease.dueMs ? lease.dueMs + 1 : dueMs;
    }

    /**
     * Schedules a redelivery, or dead-letters the message if it has no attempts left.
     *
     * @param delay null for the group's delay after this attempt
     * @param reason empty if unknown
     */
    public CompletableFuture<Id> retry(Id lease, @Nullable Duration delay, String reason) {
        return engine.topics().findGroup(lease.group).thenCompose(found -> {
            Group group = found.orElseThrow(DetachedLeases::lost);
            // A fair group's message may be a moved retry, whose row has its earlier attempts.
            CompletableFuture<Integer> attempts = group.attributes().containsKey(FairPolicy.HEADER)
                    ? read(lease, group).thenApply(StoredMessage::attempt)
                    : CompletableFuture.completedFuture(lease.attempt);
            return attempts.thenCompose(attempt -> {
                if (attempt >= group.attempts()) {
                    return deadLetter(lease, group, reason);
                }
                long dueMs = dueIn(
                        delay == null
                                ? Duration.ofMillis(group.retryPolicy().delayMs(Math.max(0, attempt - 1)))
                                : delay,
                        lease);
                return settle(lease, LateAcks.LateAck.nack(dueMs, lease.attempt), null);
            });
        });
    }

    /** @param reason empty if unknown */
    public CompletableFuture<Id> deadLetter(Id lease, String reason) {
        return engine.topics()
                .findGroup(lease.group)
                .thenCompose(found -> deadLetter(lease, found.orElseThrow(DetachedLeases::lost), reason));
    }

    private CompletableFuture<Id> deadLetter(Id lease, Group group, String reason) {
        return extend(lease, DEAD_LETTERING)
                .thenCompose(held -> read(held, group)
                        .thenCompose(message -> failed.deadLetter(message, group, reason))
                        .thenCompose(copy -> settle(held, LateAcks.DEAD_LETTERED, copy)));
    }

    private CompletableFuture<StoredMessage> read(Id lease, Group group) {
        return engine.topics()
                .find(lease.topic)
                .thenApply(topic -> topic.stream()
                        .flatMap(found -> found.parts().stream())
                        .filter(part -> part.id() == lease.part)
                        .findFirst()
                        .orElseThrow(DetachedLeases::lost))
                .thenCompose(part -> engine.reading()
                        .submit(
                                "reading a failed message",
                                connection -> Optional.ofNullable(engine.log().one(connection, part, lease.pos))
                                        .orElseThrow(DetachedLeases::lost)
                                        .message(part, lease.attempt, group.id())));
    }

    private CompletableFuture<Id> settle(Id lease, long untilMs) {
        return settle(lease, new LateAcks.LateAck(untilMs, lease.attempt), null);
    }

    private CompletableFuture<Id> settle(Id lease, LateAcks.LateAck outcome, @Nullable DeadLetterCopy copy) {
        return engine.reading().submitChange("settling a message of '" + lease.topic + "'", connection -> {
            if (copy != null) {
                copy.requireNotLost(connection, engine.log());
            }
            engine.log().requireNotLost(connection, lease.part, lease.pos, lease::isOfMessageStoredAt);
            if (lease.offerLease != 0) {
                return settleOffer(connection, lease, outcome);
            }
            if (!rows.putIfCurrent(connection, lease, outcome, engine.clock().nowMs())) {
                throw lost();
            }
            onStored(connection, lease, Map.of(lease.pos, outcome));
            return lease.until(outcome.untilMs());
        });
    }

    private Id settleOffer(Connection connection, Id lease, LateAcks.LateAck outcome) throws SQLException {
        long untilMs = outcome.untilMs();
        var offer = new OfferRows.Offer(lease.part, lease.pos, "", lease.attempt, untilMs);
        long nextLease = outcome.isExtension() ? lease.offerLease : 0;
        if (!new OfferRows(engine.dialect())
                .settle(
                        connection,
                        lease.groupId,
                        offer,
                        lease.offerLease,
                        nextLease,
                        engine.clock().nowMs())) {
            throw lost();
        }
        return lease.until(untilMs);
    }

    /**
     * Returns a condition that holds once this process has loaded the messages that are stored now. Until then, a receive
     * may find none although there are some. Only a later receive starts the loading.
     */
    public BooleanSupplier loading(String group, String topic) {
        GroupTopic local = assignor.consumed(group, topic);
        long receive = local == null ? 0 : local.receives() + 1;
        return () -> local != null && local.hasLoaded(receive);
    }

    /**
     * Applies the acks, nacks and lease extensions that other processes have stored for this process's partitions. Runs
     * no SQL if no detached lease is open.
     */
    public CompletableFuture<Held> sync(String group, String topic) {
        GroupTopic local = assignor.consumed(group, topic);
        if (local == null) {
            return CompletableFuture.completedFuture(new Held(0, false));
        }
        Map<Integer, List<Long>> open = new HashMap<>();
        long[] bytes = {0};
        local.forEachCursor(cursor -> {
            open.put(cursor.part(), cursor.foreignInFlight(engine.clock().nowMs()));
            bytes[0] += cursor.heldBytes();
        });
        open.values().removeIf(List::isEmpty);
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(new Held(bytes[0], false));
        }
        // Use the same thread as settle(), so that an older outcome cannot overwrite a newer one.
        return engine.reading().submit("reading the settled messages of '" + topic + "'", connection -> {
            for (Map.Entry<Integer, List<Long>> part : open.entrySet()) {
                apply(local, part.getKey(), rows.find(connection, local.group().id(), part.getKey(), part.getValue()));
            }
            return new Held(bytes[0], true);
        });
    }

    private static void apply(GroupTopic local, int part, Map<Long, LateAcks.LateAck> acks) {
        local.forEachCursor(cursor -> {
            if (cursor.part() == part) {
                acks.forEach(cursor::apply);
            }
        });
        local.lanes().onChange(false);
        local.serve();
    }

    private static LeaseLostException lost() {
        return new LeaseLostException("the lease has expired, or was already settled");
    }
}
