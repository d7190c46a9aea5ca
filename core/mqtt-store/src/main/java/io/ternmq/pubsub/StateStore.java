package io.ternmq.pubsub;

import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ForwardingCallback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.catalog.Catalog;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Stores the state of MQTT sessions in the metadata shard. The state consists of rows of its state table,
 * and of queues of small entries.
 */
public final class StateStore {
    private static final int READ_BYTES_MAX = 64 * 1024;
    private static final long BUSY_RETRY_MS = 20;

    private final PubSubContext context;

    /**
     * A part of a queue.
     *
     * @param entries the bodies by offset, in order
     * @param nextOffset where the next read begins
     * @param isTruncated whether retention has deleted the entries before {@code nextOffset}
     */
    public record QueuePage(Map<Long, byte[]> entries, long nextOffset, boolean isTruncated) {}

    StateStore(PubSubContext context) {
        this.context = context;
    }

    static boolean hasRows(Catalog catalog) {
        return EnumSet.range(StateKind.MQTT_SESSION, StateKind.MQTT_LEGACY_TOPIC_ID).stream()
                        .anyMatch(kind -> !catalog.table().ids(kind).isEmpty())
                || !catalog.table().ids(StateKind.MQTT_RETAIN_FILTERS).isEmpty();
    }

    public boolean isEmpty() {
        return !hasRows(context.catalog());
    }

    /** Returns the committed rows, for reading. */
    public StateTable table() {
        return context.catalog().table();
    }

    boolean isOpen() {
        return context.isOpen();
    }

    /** Returns the position after the last committed record. */
    public long endPosition() {
        return context.openShard().reader().endPosition();
    }

    /** Runs blocking work on the calling thread. */
    void readBlocking(Consumer<LocalReads> work) {
        try (var scratch = new ReadScratch()) {
            work.accept(new LocalReads(context, scratch));
        }
    }

    /**
     * Runs blocking work on a reader thread. If all reader threads are busy, the work waits for one.
     *
     * @param work may reject by throwing
     */
    public <T> void offload(Function<LocalReads, T> work, Callback<T> callback) {
        boolean isSubmitted = context.broker()
                .readers()
                .submit(
                        context.client().replies(),
                        scratch -> {
                            try {
                                T result = work.apply(new LocalReads(context, scratch));
                                return () -> callback.onSuccess(result);
                            } catch (RejectedException rejection) {
                                return () -> callback.onRejected(rejection);
                            }
                        },
                        () -> callback.onUnknown("the log could not be read"));
        if (!isSubmitted) {
            context.later(BUSY_RETRY_MS, () -> offload(work, callback));
        }
    }

    /** Opens a map whose entries are on disk. Call once for each name. */
    public PagedMap openMap(String name) {
        return new PagedMap(this, name, context::nowMs);
    }

    public AtomicBatch newBatch() {
        return new AtomicBatch(context.address());
    }

    /** Stores the batch. An empty one succeeds immediately. */
    public void store(AtomicBatch batch, Callback<AtomicBatch> callback) {
        StoreAtomicBatch.submit(context.shard(), context.client(), batch, callback);
    }

    /** Returns the offset of the queue's first entry that retention has not deleted. */
    public long beginOffset(String queue) {
        return context.messaging().firstOffset(context, context.shard(), queue, 0);
    }

    /** Returns the offset that the queue's next entry will get. */
    public long endOffset(String queue) {
        return context.messaging().endOffset(context, context.shard(), queue, 0);
    }

    public void read(String queue, long offset, int countMax, Callback<QueuePage> callback) {
        context.messaging()
                .read(
                        context,
                        context.shard(),
                        QueueReads.request(queue, 0, offset, countMax, READ_BYTES_MAX),
                        new PageCollector(callback));
    }

    private static final class PageCollector extends ForwardingCallback<OffsetReadResult>
            implements ResponseCollector<RecordSink, OffsetReadResult> {
        private final Callback<QueuePage> callback;
        private final Map<Long, byte[]> entries = new LinkedHashMap<>();

        PageCollector(Callback<QueuePage> callback) {
            super(callback);
            this.callback = callback;
        }

        @Override
        public RecordSink begin(int bytesExpected, boolean isQuick) {
            discard();
            MessageRecord record = new MessageRecord();
            return (buffer, index, length, offset) -> {
                entries.put(offset, record.wrap(buffer, index, length).body());
                return true;
            };
        }

        @Override
        public void discard() {
            entries.clear();
        }

        @Override
        public void onSuccess(OffsetReadResult read) {
            callback.onSuccess(
                    new QueuePage(entries, read.nextOffset(), read.kind() == OffsetReadResult.Kind.OUT_OF_RANGE));
        }
    }
}
