package io.ternmq.mqtt.follow;

import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.receive.Gathering;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.receive.Read;
import io.ternmq.broker.receive.ReadEnd;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.send.Bundle;
import io.ternmq.broker.tail.QueueWatch;
import io.ternmq.log.RecordSink;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.message.Publication;
import io.ternmq.mqtt.message.PublicationBatch;
import io.ternmq.protocol.message.MessageRecord;
import java.util.List;
import java.util.function.IntConsumer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tailed queues that have new messages, round-robin with limited concurrency. An idle queue costs no request
 * and no object. Event loop only, except for the reads.
 */
final class QueueReads {
    private static final int ACTIVE_MAX = 64;
    private static final int STARTS_PER_TURN = 64;
    private static final int COUNT_MAX = 256;
    private static final int BYTES_MAX = 512 * 1024;

    /** With less free memory than the largest message needs, only one read runs, and it may exceed the budget. */
    private static final long ROOM_FOR_CONCURRENT_READS_BYTES = 5L * 1024 * 1024;

    private static final long RETRY_MS = 500;

    private final Access access;
    private final Arrivals arrivals;
    private final IntConsumer whenMoved;
    private final QueueWatch watch;
    private final Int2ObjectHashMap<FollowedTopic> topics = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<QueueRead> active = new Int2ObjectHashMap<>();
    private final QueueSet readable = new QueueSet();
    private final QueueSet failed = new QueueSet();
    private boolean isStarting;
    private boolean isStartScheduled;

    /**
     * Creates the reader.
     *
     * @param whenMoved receives the number of each queue whose offset has advanced
     */
    QueueReads(Access access, Arrivals arrivals, IntConsumer whenMoved) {
        this.access = access;
        this.arrivals = arrivals;
        this.whenMoved = whenMoved;
        this.watch = new QueueWatch(() -> access.own().replies().add(this::messagesCommitted));
        access.broker().watch(watch);
    }

    /** Starts watching a partition. The caller sets its offset afterwards, so that no message is missed in between. */
    void add(FollowedTopic topic, int queueId) {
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
    CommittedOffset progress(int queueNo) {
        FollowedTopic topic = topics.get(queueNo);
        QueueRead read = active.get(queueNo);
        if (topic == null || (read != null && read.isNoted)) {
            return null;
        }
        int queueId = topic.queueId(queueNo);
        long offset = topic.offset(queueId);
        return offset > 0 ? new CommittedOffset(Followers.GROUP, topic.name(), queueId, offset) : null;
    }

    /** Returns the name of the queue's topic, or null if the queue is not tailed. */
    @Nullable
    String topicName(int queueNo) {
        FollowedTopic topic = topics.get(queueNo);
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
            access.own().later(0, () -> {
                isStartScheduled = false;
                start();
            });
        }
    }

    /** Reads may complete synchronously, so this loops instead of recursing, and yields to the connections. */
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
                        && access.broker().memory().hasRoom(MemoryUse.DELIVERIES, ROOM_FOR_CONCURRENT_READS_BYTES));
    }

    private void start(int queueNo) {
        FollowedTopic topic = topics.get(queueNo);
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
            access.own().later(RETRY_MS, () -> {
                while (!failed.isEmpty()) {
                    readable.add(failed.remove());
                }
                start();
            });
        }
        failed.add(queueNo);
    }

    /** One read of one queue, until its messages are routed. */
    private final class QueueRead implements Gathering<RecordSink, ReadEnd>, Source {
        private final FollowedTopic topic;
        private final int queueNo;
        private final int queueId;
        private final PublicationBatch batch;
        private boolean hasMore;
        private boolean isNoted;

        QueueRead(FollowedTopic topic, int queueNo, boolean isAlone) {
            this.topic = topic;
            this.queueNo = queueNo;
            this.queueId = topic.queueId(queueNo);
            this.batch = new PublicationBatch(access.broker().memory(), BYTES_MAX, isAlone);
        }

        void start() {
            if (topic.offset(queueId) != FollowedTopic.STORED) {
                read();
                return;
            }
            access.receiving()
                    .offsets()
                    .committed(access.own(), Followers.GROUP, topic.name(), queueId, after((Long stored) -> {
                        // A queue without a stored offset was empty or did not exist when the subscription was
                        // created.
                        topic.offset(queueId, stored == Offsets.NONE ? 0 : stored);
                        read();
                    }));
        }

        private void read() {
            Subscription everything =
                    Subscription.parse(topic.name(), Subscription.TYPE_TAG, Subscription.EVERYTHING, 0);
            Read request = new Read(
                    Followers.GROUP,
                    topic.name(),
                    queueId,
                    everything,
                    false,
                    topic.offset(queueId),
                    COUNT_MAX,
                    BYTES_MAX,
                    0,
                    Read.NOTHING_COMMITTED);
            access.receiving().read(access.own(), request, this);
        }

        @Override
        public RecordSink begin(int bytesExpected, boolean isQuick) {
            batch.release();
            MessageRecord record = new MessageRecord();
            return (buffer, index, length, offset) ->
                    !batch.isFull() && batch.add(Publication.of(record.wrap(buffer, index, length)));
        }

        @Override
        public void drop() {
            batch.release();
        }

        @Override
        public void done(ReadEnd end) {
            hasMore |= end.nextOffset() < end.maxOffset();
            if (batch.messages().isEmpty() || topics.get(queueNo) != topic) {
                routed(end.nextOffset());
            } else {
                arrivals.arrived(this, batch.messages(), () -> routed(end.nextOffset()));
            }
        }

        private void routed(long nextOffset) {
            if (nextOffset != topic.offset(queueId)) {
                topic.offset(queueId, nextOffset);
                whenMoved.accept(queueNo);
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
        public void noteDone(Publication last, Bundle bundle) {
            isNoted = true;
            Bundle unused = bundle.goOnAt(
                    List.of(new CommittedOffset(Followers.GROUP, topic.name(), queueId, last.queueOffset() + 1)));
        }

        /** A deleted topic is removed when the catalog reports it. */
        @Override
        public void refused(RefusedException why) {
            if (why.refusal() != Refusal.STOPPED) {
                retryLater(queueNo);
            }
            end();
        }

        @Override
        public void unknown(String detail) {
            refused(RefusedException.busy());
        }
    }
}
