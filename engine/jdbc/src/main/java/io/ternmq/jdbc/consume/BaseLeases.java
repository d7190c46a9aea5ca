package io.ternmq.jdbc.consume;

import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.receive.LeaseExpiry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The leases of the messages that were received outside any lane. If this process owns the message's
 * partition, a lease is settled in memory, under the lock of the {@link GroupTopic}. If not, the lease is settled
 * through the database. Thread-safe.
 */
record BaseLeases(GroupTopic topic, GroupTopic.Context context) implements MemberLeases {

    private interface Settlement {
        void apply(PartitionCursor cursor, UnackedMessage message);
    }

    @Override
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        return settle(lease, new LateAcks.LateAck(LateAcks.ACKED, 0), (cursor, message) -> cursor.ack(message.pos));
    }

    @Override
    public CompletableFuture<Void> ackDeadLettered(LeasedMessage lease, DeadLetterCopy copy) {
        JdbcLeaseHandle handle = (JdbcLeaseHandle) lease.handle();
        return storeLateAck(handle, lease.message().storedAt().toEpochMilli(), LateAcks.DEAD_LETTERED, copy)
                .thenRun(() -> {
                    synchronized (topic) {
                        handle.cursor().ack(handle.pos(), LateAcks.DEAD_LETTERED);
                    }
                    topic.lanes().onChange(false);
                    topic.serve();
                });
    }

    @Override
    public void refund(LeasedMessage lease) {
        JdbcLeaseHandle handle = (JdbcLeaseHandle) lease.handle();
        synchronized (topic) {
            handle.cursor().refund(handle.pos(), handle.lease());
        }
    }

    @Override
    public CompletableFuture<Void> release(LeasedMessage lease) {
        int before = ((JdbcLeaseHandle) lease.handle()).attempt() - 1;
        return settle(lease, new LateAcks.LateAck(0, before), (cursor, message) -> {
            cursor.release(message, 0, before);
            message.isReleased = lease.expiry() == LeaseExpiry.NONE; // the expiry is still the last attempt's outcome
        });
    }

    @Override
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay) {
        long dueMs = context.time().nowMs() + delay.toMillis();
        int attempt = ((JdbcLeaseHandle) lease.handle()).attempt();
        return settle(lease, LateAcks.LateAck.nack(dueMs, attempt), (cursor, message) -> {
            cursor.release(message, dueMs, attempt);
            if (delay.compareTo(ConsumeTime.CACHE_DELAY_MAX) > 0) {
                message.row = null; // evict the content from memory; it is reloaded when the message is due
            }
        });
    }

    @Override
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        JdbcLeaseHandle old = (JdbcLeaseHandle) lease.handle();
        long dueMs = context.time().nowMs() + invisible.toMillis();
        JdbcLeaseHandle handle = new JdbcLeaseHandle(topic, old.cursor(), old.pos(), old.lease(), dueMs, old.attempt());
        LeasedMessage kept =
                new LeasedMessage(lease.message(), context.time().instant().plus(invisible), handle, lease.expiry());
        return settle(
                        lease,
                        LateAcks.LateAck.extension(dueMs, old.attempt()),
                        (cursor, message) -> cursor.extend(message, dueMs))
                .thenApply(done -> kept);
    }

    @Override
    public CompletableFuture<Void> check(LeasedMessage lease) {
        JdbcLeaseHandle handle = (JdbcLeaseHandle) lease.handle();
        synchronized (topic) {
            boolean isOurs = topic.owns(handle.cursor());
            if (isOurs ? handle.cursor().held(handle.pos(), handle.lease()) == null : isExpired(handle)) {
                return CompletableFuture.failedFuture(MemberLeases.leaseLost(lease));
            }
        }
        return CompletableFuture.allOf();
    }

    private CompletableFuture<Void> settle(LeasedMessage lease, LateAcks.LateAck lateAck, Settlement settlement) {
        JdbcLeaseHandle handle = (JdbcLeaseHandle) lease.handle();
        boolean mayFree;
        synchronized (topic) {
            if (topic.owns(handle.cursor())) {
                UnackedMessage message = handle.cursor().held(handle.pos(), handle.lease());
                if (message == null) {
                    return CompletableFuture.failedFuture(MemberLeases.leaseLost(lease));
                }
                // Most acks unblock nothing, and skip the scan of the windows.
                mayFree = lateAck.untilMs() != LateAcks.ACKED
                        || handle.cursor().isFull()
                        || handle.cursor().hasParked();
                settlement.apply(handle.cursor(), message);
                mayFree |= handle.cursor().nextDeliverable() != null;
            } else if (isExpired(handle)) {
                return CompletableFuture.failedFuture(MemberLeases.leaseLost(lease));
            } else {
                return storeLateAck(handle, lease.message().storedAt().toEpochMilli(), lateAck, null);
            }
        }
        topic.lanes().onChange(false);
        if (mayFree) {
            topic.serve();
        }
        return CompletableFuture.allOf();
    }

    private boolean isExpired(JdbcLeaseHandle handle) {
        return handle.dueMs() < context.time().nowMs();
    }

    private CompletableFuture<Void> storeLateAck(
            JdbcLeaseHandle handle, long storedMs, LateAcks.LateAck lateAck, @Nullable DeadLetterCopy copy) {
        int part = handle.cursor().part();
        return context.reading()
                .submitChange("acknowledging a message of '" + topic.topic() + "'", connection -> {
                    if (copy != null) {
                        copy.requireNotLost(connection, context.log());
                    }
                    context.log().requireNotLost(connection, part, handle.pos(), foundMs -> foundMs == storedMs);
                    context.lateAcks().put(connection, topic.group().id(), part, handle.pos(), lateAck);
                    return true;
                })
                .thenAccept(stored -> {});
    }
}
