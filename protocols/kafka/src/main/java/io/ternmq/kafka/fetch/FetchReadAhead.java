package io.ternmq.kafka.fetch;

import io.ternmq.kafka.codec.Records;
import io.ternmq.kafka.connection.FetchMemory;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.node.messaging.Fetch;
import io.ternmq.node.messaging.Fetched;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and encodes a lagging consumer's next fetch while it processes the last response, because Java's consumer has
 * no fetch in flight during that time. It does so only while the consumer's fetches are predictable and memory is
 * plentiful. Confined to the connection's event loop.
 *
 * <p>When the fetch arrives, the rights, the topic and its offset range are checked again. Records that the consumer
 * does not ask for after all still count towards rate limits and statistics.
 */
final class FetchReadAhead {
    /** A client's share has this much while half of the memory for responses is free. */
    private static final int AVAILABLE_BYTES_MIN = 384 * 1024;

    /** Records that no fetch has taken are dropped after one or two of these periods. */
    private static final long EXPIRY_PERIOD_MS = 500;

    private final Messaging messaging;
    private final KafkaConnection connection;
    private final Predicate<String> isCompacted;
    private @Nullable Fetch predicted;
    private @Nullable Prepared prepared;
    private long predictedMs;
    private int predictedVersion;
    private boolean isPredictable;
    private boolean isExpiryScheduled;

    /** The records of a predicted fetch, which may still be read. */
    final class Prepared {
        final FetchMemory memory = connection.newFetchMemory();
        private final MemoryLimit.Share share;
        private final Map<Fetch.Position, Fetched.Part> parts = new HashMap<>();
        private final Map<Fetch.Position, Records> records = new HashMap<>();
        private Runnable cancellation = () -> {};
        private Runnable whenRead = () -> {};
        private boolean isRead;

        private Prepared(MemoryLimit.Share share) {
            this.share = share;
        }

        private void start(Fetch fetch, int version) {
            Consumer<List<Fetched.Part>> next = read -> connection.guard(() -> onRead(fetch, version, read));
            cancellation = messaging.fetch(
                    new FetchCaller(connection, share, memory),
                    fetch,
                    Callback.of(fetched -> next.accept(fetched.parts()), failure -> next.accept(List.of())));
        }

        private void onRead(Fetch fetch, int version, List<Fetched.Part> read) {
            List<Records> encoded = FetchEncoder.encode(version, fetch, read, isCompacted);
            for (int i = 0; i < read.size(); i++) {
                parts.put(fetch.positions().get(i), read.get(i));
                records.put(fetch.positions().get(i), encoded.get(i));
                share.hold(encoded.get(i).heapBytes());
            }
            share.hold(memory.capacityBytes());
            isRead = true;
            whenRead.run();
        }

        /** Returns the batches of positions that {@link #revalidate} has accepted. */
        List<Records> records(List<Fetch.Position> positions) {
            return positions.stream()
                    .map(position -> Objects.requireNonNull(records.get(position)))
                    .toList();
        }

        void whenRead(Runnable step) {
            Runnable handOver = () -> {
                share.close();
                step.run();
            };
            if (isRead) {
                handOver.run();
            } else {
                whenRead = handOver;
            }
        }

        /**
         * Returns the records with their partitions' present offset ranges; null if there are none, or if the rights,
         * a topic or its start have changed.
         *
         * @param ranges the result of a fetch of these positions without records, made now
         */
        @Nullable
        List<Fetched.Part> revalidate(List<Fetch.Position> positions, List<Fetched.Part> ranges) {
            List<Fetched.Part> valid = new ArrayList<>();
            boolean hasRecords = false;
            for (int i = 0; i < positions.size(); i++) {
                // Removed, because a request may name a partition twice, and the size limit counts it once.
                Fetched.Part part = parts.remove(positions.get(i));
                OffsetReadResult now = ranges.get(i).result();
                if (part == null
                        || part.error() != null
                        || ranges.get(i).error() != null
                        || part.result().queueNo() != now.queueNo()
                        || positions.get(i).offset() < now.minOffset()) {
                    return null;
                }
                OffsetReadResult read = part.result();
                var result = new OffsetReadResult(
                        read.kind(),
                        read.nextOffset(),
                        now.minOffset(),
                        now.maxOffset(),
                        now.queueNo(),
                        read.epochs(),
                        now.unstableCount());
                valid.add(new Fetched.Part(result, part.records(), part.markers(), null, ""));
                hasRecords |= part.sizeBytes() > 0;
            }
            return hasRecords ? valid : null;
        }

        void drop() {
            cancellation.run();
            share.close();
            memory.free();
        }
    }

    FetchReadAhead(Messaging messaging, KafkaConnection connection, Predicate<String> isCompacted) {
        this.messaging = messaging;
        this.isCompacted = isCompacted;
        this.connection = connection;
        connection.onClose(this::drop);
    }

    /** Returns what was read for this fetch, or null. The caller must free its memory, or drop it. */
    @Nullable
    Prepared take(Fetch fetch, int version) {
        isPredictable = predicted != null
                && predictedVersion == version
                && messaging.node().timeMs() - predictedMs < EXPIRY_PERIOD_MS
                && predicted.bytesMax() == fetch.bytesMax()
                && predicted.readsUncommitted() == fetch.readsUncommitted()
                && Set.copyOf(predicted.positions()).equals(Set.copyOf(fetch.positions()));
        predicted = null;
        if (!isPredictable) {
            drop();
        }
        Prepared taken = prepared;
        prepared = null;
        return taken;
    }

    /** Notes the fetch that will probably come next, and starts to read it. */
    void predict(Fetch next, int version) {
        drop();
        predictedVersion = version;
        predicted = next;
        predictedMs = messaging.node().timeMs();
        MemoryLimit.Share share = connection.newMemoryShare();
        if (isPredictable && connection.isOpen() && share.availableBytes() >= AVAILABLE_BYTES_MIN) {
            prepared = new Prepared(share);
            prepared.start(next, version);
            scheduleExpiry();
        }
    }

    private void scheduleExpiry() {
        Prepared watched = prepared;
        if (watched != null && !isExpiryScheduled) {
            isExpiryScheduled = true;
            connection.later(EXPIRY_PERIOD_MS, () -> {
                isExpiryScheduled = false;
                if (prepared == watched) {
                    drop();
                }
                scheduleExpiry();
            });
        }
    }

    private void drop() {
        if (prepared != null) {
            prepared.drop();
            prepared = null;
        }
    }
}
