package io.ternmq.kafka.produce;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.coordinator.transaction.CoordinatedTransactions;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.kafka.produce.TransactionGate.Permit;
import io.ternmq.kafka.produce.TransactionGate.Sender;
import io.ternmq.protocol.batch.InvalidBatchException;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.Appended;
import io.ternmq.protocol.send.BatchLink;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores one connection's batches, those of each partition in their order of arrival. Confined to its event loop.
 *
 * <p>Many batches are in flight, so that they share an fsync. Each is {@linkplain BatchLink linked} to its predecessor,
 * so a busy shard that rejects one also rejects those behind it. The queue then sends them all again (go-back-N), and
 * the producer only sees a slower server.
 */
final class AppendQueue {
    /** No batch starts while those in flight take this much heap. It also bounds the work in one turn of the loop. */
    private static final long WINDOW_BYTES = 16 << 20;

    /** How long batches are retried while none is stored. Clients wait 30 seconds for a response by default. */
    private static final long BUSY_MS_MAX = 20_000;

    private static final long BACKOFF_MS_MAX = 100;
    private static final long NOT_BUSY = Long.MAX_VALUE;

    /** Java's client takes -1 for an unknown offset. Most others add each record's index, and must not arrive at a real one. */
    private static final long UNKNOWN_BASE_OFFSET = Integer.MIN_VALUE;

    private final KafkaConnection client;
    private final BatchAppender appender;
    private final TransactionGate gate;
    private final LongSupplier clockMs;
    private final Queue<Queued> waiting = new PriorityQueue<>(Comparator.comparingLong(Queued::number));
    private final Map<Partition, Chain> chains = new HashMap<>();

    /** The partitions that take no more batches from this connection. */
    private final Map<Partition, RejectedException> fenced = new HashMap<>();

    private long nextNumber;
    private long nextLinkId = (UUID.randomUUID().getLeastSignificantBits() >>> 2) + 1;
    private long inFlightBytes;
    private long busySinceMs = NOT_BUSY;
    private boolean isRewinding;
    private boolean isPaused;
    private boolean isAdvancing;

    private record Partition(String topic, int index) {}

    /** @param permit null unless the batch is transactional */
    private record Queued(
            long number,
            Partition partition,
            ArrivedBatch batch,
            @Nullable Permit permit) {
        boolean isHeldBack() {
            return permit != null && permit.holdsBack(batch);
        }
    }

    /** A partition's batches in flight. */
    private static final class Chain {
        int count;
        long lastId = BatchLink.NONE;
    }

    AppendQueue(
            KafkaConnection client,
            BatchAppender appender,
            CoordinatedTransactions transactions,
            LongSupplier clockMs) {
        this.client = client;
        this.appender = appender;
        this.gate = new TransactionGate(client, transactions, this::advance);
        this.clockMs = clockMs;
        client.onClose(waiting::clear);
    }

    /**
     * Call {@link #advance} after the last batch of a request.
     *
     * @param sender null unless the batch is transactional
     */
    void add(ArrivedBatch batch, @Nullable Sender sender) {
        Permit permit = sender == null ? null : gate.permit(sender, batch);
        waiting.add(new Queued(nextNumber++, new Partition(batch.topic().name(), batch.partition()), batch, permit));
    }

    /** Loops instead of recursing, because a batch may complete at once. */
    void advance() {
        gate.flush();
        if (isAdvancing || isPaused) {
            return;
        }
        isAdvancing = true;
        long workBytes = 0;
        try {
            while (mayStart() && workBytes < WINDOW_BYTES) {
                workBytes += start(waiting.remove());
            }
        } finally {
            isAdvancing = false;
        }
        if (mayStart()) {
            pause(1);
        } else if (chains.isEmpty() && isRewinding) {
            isRewinding = false;
            pause(Math.min(1 + busyMs() / 4, BACKOFF_MS_MAX));
        } else if (chains.isEmpty()) {
            busySinceMs = NOT_BUSY;
        }
    }

    private boolean mayStart() {
        return !waiting.isEmpty()
                && !waiting.element().isHeldBack()
                && !isRewinding
                && inFlightBytes < WINDOW_BYTES
                && client.isOpen();
    }

    private long busyMs() {
        return Math.max(0, clockMs.getAsLong() - busySinceMs);
    }

    private void pause(long delayMs) {
        isPaused = true;
        client.later(delayMs, () -> {
            isPaused = false;
            advance();
        });
    }

    /** Returns the number of bytes that it has decoded. */
    private long start(Queued queued) {
        ArrivedBatch pending = queued.batch;
        RejectedException earlierFailure = fenced.get(queued.partition);
        if (earlierFailure != null) {
            pending.fail(earlierFailure);
            return 0;
        }
        if (queued.permit != null && queued.permit.rejects(pending)) {
            return 0;
        }
        if (pending.expectsResponse() && client.isDisconnected()) {
            // The producer repeats the batch on another connection, perhaps followed by newer ones.
            pending.fail(KafkaError.REQUEST_TIMED_OUT, null);
            return 0;
        }
        ProducedBatch batch;
        try {
            batch = appender.decode(pending);
        } catch (InvalidBatchException invalid) {
            if (invalid.reason() == InvalidBatchException.Reason.TOO_LARGE) {
                client.hit(LimitKind.MESSAGE_SIZE);
            }
            client.warn(
                    "invalid batch",
                    "rejected records for '" + KafkaTopics.kafkaName(pending.topic()) + "': " + invalid.getMessage());
            pending.fail(invalid);
            return ProducedBatch.RECORDS_BYTES_MAX; // what decompressing it may have cost
        }
        return send(queued, batch);
    }

    private long send(Queued queued, ProducedBatch batch) {
        long bytes = BatchAppender.heapBytes(batch);
        Chain chain = chains.computeIfAbsent(queued.partition, absent -> new Chain());
        var link = new BatchLink(nextLinkId, chain.lastId, queued.batch.isRetry());
        chain.lastId = nextLinkId++;
        chain.count++;
        inFlightBytes += bytes;
        Consumer<Runnable> completion = outcome -> client.guard(() -> {
            inFlightBytes -= bytes;
            if (--chain.count == 0) {
                chains.remove(queued.partition);
            }
            outcome.run();
            advance();
        });
        appender.append(
                client,
                queued.batch,
                batch,
                link,
                Callback.of(
                        appended -> completion.accept(() -> onStored(queued, appended)),
                        failure -> completion.accept(() -> onFailed(queued, failure))));
        return bytes;
    }

    private void onStored(Queued queued, Appended appended) {
        long baseOffset = appended.baseOffset();
        busySinceMs = NOT_BUSY;
        queued.batch.succeed(
                baseOffset < 0 && !client.isJavaClient() ? UNKNOWN_BASE_OFFSET : baseOffset, appended.appendTimeMs());
    }

    private void onFailed(Queued queued, RejectedException failure) {
        Permit renewed = queued.permit != null && failure.errorCode() == ErrorCode.NO_TRANSACTION
                ? gate.renew(queued.permit, queued.batch)
                : null;
        if (renewed != null) {
            isRewinding = true;
            waiting.add(new Queued(queued.number, queued.partition, queued.batch, renewed));
            return;
        }
        ErrorCode.Kind kind = failure.errorCode().kind();
        if (kind == ErrorCode.Kind.BUSY && busyMs() < BUSY_MS_MAX) {
            busySinceMs = Math.min(busySinceMs, clockMs.getAsLong());
            isRewinding = true;
            waiting.add(queued);
            return;
        }
        boolean isRetriable = kind != ErrorCode.Kind.INVALID
                && kind != ErrorCode.Kind.FORBIDDEN
                && failure.errorCode() != ErrorCode.OVER_QUOTA;
        if (isRetriable && !queued.batch.isIdempotent()) {
            // Without sequence numbers, the producer's retry looks like the later batches that are already on their
            // way.
            fenced.putIfAbsent(queued.partition, failure);
            client.closeAfterResponses("later records must not overtake rejected ones: " + failure.detail());
        }
        appender.fail(queued.batch, failure);
    }
}
