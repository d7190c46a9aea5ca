package io.ternmq.jdbc.consume;

import io.ternmq.engine.Futures;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.receive.LeaseExpiry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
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

    /** The message stays hidden meanwhile, even if its lease expires. Otherwise it would become a dead letter twice. */
    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, Supplier<CompletableFuture<DeadLetterCopy>> copier) {
        JdbcLeaseHandle handle = (JdbcLeaseHandle) lease.handle();
        UnackedMessage message;
        synchronized (topic) {
            message = handle.cursor().held(handle.pos(), handle.lease());
            if (topic.owns(handle.cursor()) ? message == null || message.isMoving : isExpired(handle)) {
                return CompletableFuture.failedFuture(MemberLeases.leaseLost(lease));
            }
            if (message != null) {
                handle.cursor().hide(message);
            }
        }
        return Futures.of(copier)
                .thenCompose(copy -> storeLateAck(lease, LateAcks.DEAD_LETTERED, copy))
                .whenComplete((_, failure) -> {
                    synchronized (topic) {
                        if (failure == null) {
                            handle.cursor().ack(handle.pos(), LateAcks.DEAD_LETTERED);
                        } else if (message != null) {
                            handle.cursor().keep(message);
                        }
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
                return storeLateAck(lease, lateAck, null);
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
            LeasedMessage lease, LateAcks.LateAck lateAck, @Nullable DeadLetterCopy copy) {
        JdbcLeaseHandle handle = (JdbcLeaseHandle) lease.handle();
        int part = handle.cursor().part();
        long storedMs = lease.message().storedAt().toEpochMilli();
        return context.lateAckQueue().add(connection -> {
            if (copy != null) {
                copy.requireNotLost(connection, context.log());
            }
            context.log().requireNotLost(connection, part, handle.pos(), foundMs -> foundMs == storedMs);
            context.lateAcks().put(connection, topic.group().id(), part, handle.pos(), lateAck);
        });
    }
}
