package io.ternmq.node.pubsub;

import io.ternmq.broker.member.TopicSubscription;
import io.ternmq.broker.receive.OffsetReadRequest;
import io.ternmq.broker.receive.OffsetReadResult;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.receive.ResponseCollector;
import io.ternmq.log.RecordSink;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.MemoryUse;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.tail.QueueWatch;
import java.util.List;
import java.util.function.IntConsumer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tailed queues that have new messages, round-robin with limited concurrency. An idle queue costs no request
 * and no object. Event loop only, except for the reads.
 */
final class QueueReads<M extends TailedMessage> {
    private static final int ACTIVE_MAX = 64;
    private static final int STARTS_PER_TURN = 64;
    private static final int COUNT_MAX = 256;
    private static final int BYTES_MAX = 512 * 1024;

    /**
     * The free memory needed to run reads concurrently, which is enough for the largest message. With less, only one
     * read runs at a time, and that read may exceed the memory budget.
     */
    static final long CONCURRENT_READS_FREE_BYTES_MIN = 5L * 1024 * 1024;

    private static final long RETRY_MS = 500;

    private final PubSubContext context;
    private final TailListener<M> listener;
    private final TailedMessage.Decoder<M> decoder;
    private final IntConsumer onAdvanced;
    private final QueueWatch watch;
    private final Int2ObjectHashMap<TailedTopic> topics = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<QueueRead> active = new Int2ObjectHashMap<>();
    private final QueueSet readable = new QueueSet();
    private final QueueSet failed = new QueueSet();
    private boolean isStarting;
    private boolean isStartScheduled;

    /**
     * Creates the reader.
     *
     * @param onAdvanced receives the number of each queue whose offset has advanced
     */
    QueueReads(
            PubSubContext context, TailedMessage.Decoder<M> decoder, TailListener<M> listener, IntConsumer onAdvanced) {
        this.decoder = decoder;
        this.context = context;
        this.listener = listener;
        this.onAdvanced = onAdvanced;
        this.watch = new QueueWatch(() -> context.client().replies().add(this::messagesCommitted));
        context.broker().watch(watch);
    }

    /** Returns a request that reads a queue without a filter. The request does not long poll and commits no offset. */
    static OffsetReadRequest request(String topic, int queueId, long offset, int countMax, int bytesMax) {
        return new OffsetReadRequest(
                LogTailers.GROUP,
                topic,
                queueId,
                TopicSubscription.parse(topic, TopicSubscription.TYPE_TAG, TopicSubscription.EVERYTHING, 0),
                false,
                offset,
                countMax,
                bytesMax,
                0,
                OffsetReadRequest.NOTHING_COMMITTED);
    }

    /** Starts watching a partition. The caller sets its offset afterwards, so that no message is missed in between. */
    void add(TailedTopic topic, int queueId) {
        topics.put(topic.queueNo(queueId), topic);
        watch.add(topic.queueNo(queueId));
    }

    void remove(int queueNo) {
        topics.remove(queueNo);
        watch.remove(queueNo);
    }

    /** Schedules a read of a queue that already has messages. */
    void readSoon(int queueNo) {
        readable.add(queueNo);
        scheduleStart();
    }

    /**
     * Returns the offset to persist for the queue, or null if there is none or it is being persisted with routed
     * messages.
     */
    @Nullable
    CommittedOffset offsetToPersist(int queueNo) {
        TailedTopic topic = topics.get(queueNo);
        QueueRead read = active.get(queueNo);
        if (topic == null || (read != null && read.isCheckpointed)) {
            return null;
        }
        int queueId = topic.queueId(queueNo);
        long offset = topic.offset(queueId);
        return offset > 0 ? new CommittedOffset(LogTailers.GROUP, topic.name(), queueId, offset) : null;
    }

    /** Returns the name of the queue's topic, or null if the queue is not tailed. */
    @Nullable
    String topicName(int queueNo) {
        TailedTopic topic = topics.get(queueNo);
        return topic == null ? null : topic.name();
    }

    void close() {
        watch.close();
    }

    private void messagesCommitted() {
        for (int queueNo : watch.drain()) {
            readable.add(queueNo);
        }
        start();
    }

    private void scheduleStart() {
        if (!isStartScheduled) {
            isStartScheduled = true;
            context.later(0, () -> {
                isStartScheduled = false;
                start();
            });
        }
    }

    /**
     * Starts reads of the queues that have new messages. Reads may complete synchronously, so this loops instead of
     * recursing. After a limited number of reads it yields, so that the event loop can serve its connections.
     */
    private void start() {
        if (isStarting) {
            return;
        }
        isStarting = true;
        try {
            for (int started = 0; !readable.isEmpty() && hasSlot(); started++) {
                if (started == STARTS_PER_TURN) {
                    scheduleStart();
                    return;
                }
                start(readable.remove());
            }
        } finally {
            isStarting = false;
        }
    }

    private boolean hasSlot() {
        return active.isEmpty()
                || (active.size() < ACTIVE_MAX
                        && context.account().hasCapacity(MemoryUse.DELIVERIES, CONCURRENT_READS_FREE_BYTES_MIN));
    }

    private void start(int queueNo) {
        TailedTopic topic = topics.get(queueNo);
        QueueRead running = active.get(queueNo);
        if (running != null) {
            running.hasMore = true;
        } else if (topic != null) {
            QueueRead read = new QueueRead(topic, queueNo, active.isEmpty());
            active.put(queueNo, read);
            read.start();
        }
    }

    private void retryLater(int queueNo) {
        if (failed.isEmpty()) {
            context.later(RETRY_MS, () -> {
                while (!failed.isEmpty()) {
                    readable.add(failed.remove());
                }
                start();
            });
        }
        failed.add(queueNo);
    }

    /** One read of one queue. It stays active until its messages have been routed to the subscribers. */
    private final class QueueRead implements ResponseCollector<RecordSink, OffsetReadResult>, TailSource {
        private final TailedTopic topic;
        private final int queueNo;
        private final int queueId;
        private final TailBatch<M> batch;
        private boolean hasMore;
        private boolean isCheckpointed;

        QueueRead(TailedTopic topic, int queueNo, boolean isAlone) {
            this.topic = topic;
            this.queueNo = queueNo;
            this.queueId = topic.queueId(queueNo);
            this.batch = new TailBatch<>(context.account(), BYTES_MAX, isAlone);
        }

        void start() {
            if (topic.offset(queueId) != TailedTopic.STORED) {
                read();
                return;
            }
            context.consuming()
                    .offsets()
                    .committed(context.client(), LogTailers.GROUP, topic.name(), queueId, after((Long stored) -> {
                        // A queue without a stored offset was empty or did not exist when the subscription was
                        // created.
                        topic.offset(queueId, stored == Offsets.NONE ? 0 : stored);
                        read();
                    }));
        }

        private void read() {
            OffsetReadRequest request = request(topic.name(), queueId, topic.offset(queueId), COUNT_MAX, BYTES_MAX);
            context.consuming().read(context.client(), request, this);
        }

        @Override
        public RecordSink begin(int bytesExpected, boolean isQuick) {
            batch.release();
            MessageRecord record = new MessageRecord();
            return (buffer, index, length, offset) ->
                    !batch.isFull() && batch.add(decoder.decode(record.wrap(buffer, index, length), record.position()));
        }

        @Override
        public void discard() {
            batch.release();
        }

        @Override
        public void onSuccess(OffsetReadResult end) {
            hasMore |= end.nextOffset() < end.maxOffset();
            if (batch.messages().isEmpty() || topics.get(queueNo) != topic) {
                routed(end.nextOffset());
            } else {
                listener.onMessages(this, batch.messages(), () -> routed(end.nextOffset()));
            }
        }

        private void routed(long nextOffset) {
            if (nextOffset != topic.offset(queueId)) {
                topic.offset(queueId, nextOffset);
                onAdvanced.accept(queueNo);
            }
            if (hasMore) {
                readable.add(queueNo);
            }
            end();
        }

        private void end() {
            batch.release();
            active.remove(queueNo);
            QueueReads.this.start();
        }

        @Override
        public void checkpointAfter(TailedMessage last, AtomicBatch changes) {
            isCheckpointed = true;
            changes.setOffsets(
                    List.of(new CommittedOffset(LogTailers.GROUP, topic.name(), queueId, last.queueOffset() + 1)));
        }

        /**
         * Retries later, unless the shard has stopped. If the topic was deleted, the retries end when the catalog
         * reports the deletion.
         */
        @Override
        public void onRejected(RejectedException rejection) {
            if (rejection.errorCode() != ErrorCode.STOPPED) {
                retryLater(queueNo);
            }
            end();
        }

        @Override
        public void onUnknown(String detail) {
            onRejected(RejectedException.busy());
        }
    }
}
