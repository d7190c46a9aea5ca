package io.ternmq.cli.client;

import io.ternmq.AllocationStrategies;
import io.ternmq.Partition;
import io.ternmq.ReceivedMessage;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.client.offset.OffsetClient;
import io.ternmq.protocol.partition.PartitionNumbers;
import io.ternmq.runtime.consume.HandlerStoppedException;
import io.ternmq.runtime.message.EngineReceivedMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A group member on a server: a consumer of the Java API that is assigned partitions, as RocketMQ's own clients are.
 * Its handler passes each batch to the thread that calls {@link #next}, and waits for the acknowledgements.
 */
final class ServerMember implements QueueAccess.Member {
    private static final int BATCH_MAX = 32;

    private final TernMQ client;
    private final CliConnection connection;
    private final QueueAccess.Subscription subscription;
    private final Lock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** At most one batch for each handler thread. */
    private final Queue<Batch> batches = new ArrayDeque<>();

    private final Set<Partition> seen = new HashSet<>();
    private boolean isDelivered;
    private boolean isWoken;
    private boolean isClosed;

    private static final class Batch {
        final List<ReceivedMessage> messages;
        int acknowledgedCount;

        Batch(List<ReceivedMessage> messages) {
            this.messages = messages;
        }

        boolean isDone() {
            return acknowledgedCount == messages.size();
        }
    }

    /** @param client closed with this member */
    ServerMember(TernMQ client, CliConnection connection, QueueAccess.Subscription subscription) {
        this.client = client;
        this.connection = connection;
        this.subscription = subscription;
    }

    @Override
    public void join() {
        // A dead letter reports its original partition, so the consumer cannot commit part of a batch of them.
        int countMax = NameEscaping.isReserved(subscription.topic()) ? 1 : BATCH_MAX;
        Subscription unused = client.consumer(subscription.group())
                .onBatch(subscription.topic(), subscription.filter(), countMax, this::handle)
                .allocate(AllocationStrategies.average())
                .concurrency(1)
                .startAt(subscription.startAt())
                .start();
        if (subscription.startAt() == StartAt.EARLIEST) {
            commitFirstOffsets();
        }
    }

    /** Gives a new group its lag even if the command consumes nothing. The consumer does that only for LATEST. */
    private void commitFirstOffsets() {
        OffsetClient offsets = connection.offsets();
        Map<Partition, Long> first = new HashMap<>();
        for (Partition partition : connection.readableQueues(subscription.topic())) {
            if (connection
                    .await(offsets.committed(subscription.group(), partition))
                    .isEmpty()) {
                first.put(partition, connection.await(offsets.range(partition)).begin());
            }
        }
        connection.await(offsets.commit(subscription.group(), first));
    }

    private void handle(List<ReceivedMessage> messages) {
        var batch = new Batch(messages);
        lock.lock();
        try {
            batches.add(batch);
            changed.signalAll();
            while (!batch.isDone() && !isClosed) {
                changed.awaitUninterruptibly();
            }
            if (!batch.isDone()) {
                throw new HandlerStoppedException(batch.acknowledgedCount);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public @Nullable MessageDetails next(Duration timeout) {
        acknowledge();
        lock.lock();
        try {
            long leftNs = timeout.toNanos();
            while (batches.isEmpty() && !isWoken && leftNs > 0) {
                leftNs = changed.awaitNanos(leftNs);
            }
            isWoken = false;
            Batch batch = batches.peek();
            if (batch == null) {
                return null;
            }
            isDelivered = true;
            ReceivedMessage message = batch.messages.get(batch.acknowledgedCount);
            return MessageDetails.delivered(((EngineReceivedMessage) message).stored(), this::number);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        } finally {
            lock.unlock();
        }
    }

    private int number(Partition queue) {
        try {
            // The consumer has its own routes, and may have learned of a new partition first.
            if (seen.add(queue) && connection.number(queue) < 0) {
                connection.routes().invalidate(queue.topic());
            }
            var route = connection.routes().route(queue.topic());
            if (connection.number(queue) < 0) {
                var unused = connection.await(route);
            }
            return connection.number(queue);
        } catch (TernMQException unavailable) {
            return PartitionNumbers.UNKNOWN; // the message is still delivered
        }
    }

    @Override
    public void acknowledge() {
        lock.lock();
        try {
            if (isDelivered) {
                isDelivered = false;
                Batch batch = batches.element();
                batch.acknowledgedCount++;
                if (batch.isDone()) {
                    batches.remove();
                    changed.signalAll();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void wakeUp() {
        signalAfter(() -> isWoken = true);
    }

    /** Commits the acknowledged messages and leaves the group. */
    @Override
    public void close() {
        signalAfter(() -> isClosed = true);
        client.close();
    }

    private void signalAfter(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
