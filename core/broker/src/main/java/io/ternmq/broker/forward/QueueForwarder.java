package io.ternmq.broker.forward;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.Broker;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.copy.DueDelivery;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.copy.ForwardedBatch;
import io.ternmq.shard.copy.ForwardedBatch.ForwardMark;
import io.ternmq.shard.copy.ForwardedBatch.ForwardResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one forward queue to its destination, a batch at a time. After a start or a failure, it continues behind the
 * destination's mark. Any thread may call its methods, and one thread at a time does the work.
 */
final class QueueForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(QueueForwarder.class);
    private static final ReadLimits BATCH = new ReadLimits(256, 256 * 1024, 256);
    private static final ReadLimits ONE = new ReadLimits(1, 1, 1);
    private static final long RETRY_NS = 100_000_000;
    private static final long WARN_MS = 30_000;

    private final Broker broker;
    private final ShardAccess shard;
    private final int source;
    private final int destination;
    private final Forwarder.Transport transport;
    private final ExecutorService threads;
    private final ForwardReceipts receipts;
    private final AtomicInteger wakeCount = new AtomicInteger();
    private final MessageRecord record = new MessageRecord();
    private final ReadScratch scratch = new ReadScratch();
    private volatile CompletableFuture<ForwardResult> call = new CompletableFuture<>();
    /** The destination's mark; null if it must be asked. */
    private @Nullable ForwardMark mark;

    private long cursor;

    QueueForwarder(Broker broker, int source, int destination, Forwarder.Transport transport, ExecutorService threads) {
        this.broker = broker;
        this.shard = new ShardAccess(broker);
        this.source = source;
        this.destination = destination;
        this.transport = transport;
        this.threads = threads;
        this.receipts = new ForwardReceipts(destination);
    }

    ForwardReceipts receipts() {
        return receipts;
    }

    void wake() {
        try {
            if (wakeCount.getAndIncrement() == 0) {
                threads.execute(this::run);
            }
        } catch (RejectedExecutionException stopped) {
            receipts.giveUp();
        }
    }

    /** Call after the threads were shut down. */
    void stop() {
        call.cancel(false);
        receipts.giveUp();
    }

    private void run() {
        long quietSinceMs = broker.timeMs();
        while (!threads.isShutdown()) {
            int wakes = wakeCount.get();
            try {
                if (!step() && wakeCount.compareAndSet(wakes, 0)) {
                    return;
                }
                quietSinceMs = broker.timeMs();
            } catch (RuntimeException failure) {
                mark = null;
                if (broker.timeMs() - quietSinceMs >= WARN_MS) {
                    quietSinceMs = broker.timeMs();
                    LOG.warn(
                            "Shard {} cannot forward messages to shard {}, and keeps its log until it can: {}",
                            source,
                            destination,
                            failure.toString());
                }
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    /** Returns false if there was nothing to do. */
    private boolean step() {
        int queueNo = Objects.requireNonNull(broker.catalog().topic(Names.FORWARD_TOPIC))
                .queueNo(destination);
        QueueIndex queues = broker.shard().queues();
        if (queues.minOffset(queueNo) == queues.maxOffset(queueNo)) {
            return false;
        }
        if (mark == null) {
            ForwardMark found = send(ForwardedBatch.query(source)).mark();
            long stored = shard.<Long>execute(outcome ->
                    StateCommand.read(outcome, decision -> ForwardQueues.cursor(decision.state(), destination)));
            // A mark behind the cursor means that the destination was restored; an unknown one, that this shard was, or
            // that it has a new leader. In the last case, the cursor cannot be written.
            long next = isOwn(queueNo, found) ? found.offset() + 1 : Math.min(stored, queues.maxOffset(queueNo));
            moveCursor(Math.max(next, queues.minOffset(queueNo)), 0, 0);
            mark = found;
        } else if (cursor < queues.maxOffset(queueNo)) {
            forward(queueNo, mark);
        } else {
            return false;
        }
        return true;
    }

    private boolean isOwn(int queueNo, ForwardMark found) {
        if (found.offset() < broker.shard().queues().minOffset(queueNo)) {
            return true;
        }
        List<ForwardMark> stored = new ArrayList<>();
        ReadResult _ = read(
                queueNo,
                found.offset(),
                ONE,
                (buffer, index, length, offset) -> stored.add(new ForwardMark(
                        offset, record.wrap(buffer, index, length).storeTimestamp())));
        return stored.contains(found);
    }

    private void forward(int queueNo, ForwardMark expected) {
        List<byte[]> records = new ArrayList<>();
        List<ForwardMark> marks = new ArrayList<>();
        Map<String, String> routes = new HashMap<>();
        long from = Math.max(cursor, broker.shard().queues().minOffset(queueNo));
        ReadResult read = read(queueNo, from, BATCH, (buffer, index, length, offset) -> {
            record.wrap(buffer, index, length);
            broker.catalog().read(this::liveTopic).ifPresent(topic -> {
                byte[] bytes = new byte[length];
                buffer.getBytes(index, bytes);
                records.add(bytes);
                marks.add(new ForwardMark(offset, record.storeTimestamp()));
                routes.computeIfAbsent(topic.name(), name -> ForwardedBatch.routeOf(topic));
            });
            return true;
        });
        if (!records.isEmpty()) {
            ForwardResult result =
                    send(new ForwardedBatch(source, expected, marks.get(marks.size() - 1), routes, records));
            if (result.stored().isEmpty()) {
                mark = null;
                return;
            }
            mark = result.mark();
            for (int i = 0; i < marks.size(); i++) {
                receipts.add(marks.get(i).offset(), result.stored().get(i));
            }
        }
        moveCursor(read.nextOffset(), read.count() - records.size(), read.corruptCount());
    }

    /** Returns the topic that routes the current record, unless it was deleted. */
    private Optional<Topic> liveTopic() {
        return Optional.ofNullable(broker.catalog()
                        .topic(ForwardQueues.routingTopic(DueDelivery.topicOf(record), record::property)))
                .filter(topic -> !DeletedTopics.of(broker.catalog()).contains(record));
    }

    private ReadResult read(int queueNo, long offset, ReadLimits limits, RecordSink sink) {
        return broker.shard().reader().read(queueNo, offset, limits, TagFilter.ALL, sink, scratch);
    }

    private ForwardResult send(ForwardedBatch batch) {
        call = transport.send(destination, batch);
        try {
            return ShardAccess.await(call);
        } finally {
            call.cancel(false);
        }
    }

    /** The counts are of the messages before the offset that were not sent: those of deleted topics, and corrupt ones. */
    private void moveCursor(long offset, int orphanCount, int corruptCount) {
        shard.change(decision -> {
            ForwardQueues.moveCursor(decision, destination, offset);
            decision.discarded(DiscardReason.TOPIC_DELETED, orphanCount);
            decision.discarded(DiscardReason.UNREADABLE, corruptCount);
        });
        cursor = offset;
        receipts.advanceTo(offset);
    }
}
