package io.ternmq.mqtt.session;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.LocalReads;
import io.ternmq.pubsub.LoggingCallback;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.StateStore;
import io.ternmq.pubsub.TopicDirectory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Publishes delayed messages with the RETAIN flag, which replace their topic's retained message only when they are due.
 * The shard's timers cannot do that, so they deliver such a message to {@link MqttRecords#DELAYED_TOPIC}, and this class
 * publishes it from there. The row {@code delayed} holds that topic's id and the next offset. It is stored after the
 * messages, so a crash in between publishes them twice. Event loop only.
 */
final class DelayedRetained {
    private static final String TOPIC = MqttRecords.DELAYED_TOPIC;
    static final TopicName TARGET = new TopicName(TOPIC, null);

    private static final int BATCH_COUNT_MAX = 256;
    private static final long BATCH_BYTES_MAX = 1024 * 1024;

    private final SessionContext context;
    private final PubSub pubSub;
    private final StateStore state;
    private final PublishService publishing;
    private final Charge charge;

    /** The messages before {@link #readOffset} that are not published yet, by MQTT topic name. */
    private final Map<String, DueMessage> due = new LinkedHashMap<>();

    private int topicId = TopicDirectory.NO_ID;
    private long publishedOffset;
    private long readOffset;
    private int runningCount;

    private record DueMessage(PublishService.Sender sender, PublishContent content) {}

    /** Consecutive messages with distinct names, which can be published and retried in any order. */
    private record DueBatch(Map<String, DueMessage> messages, long endOffset, long heapBytes) {}

    DelayedRetained(SessionContext context, PublishService publishing) {
        this.context = context;
        this.pubSub = context.pubSub();
        this.state = pubSub.state();
        this.publishing = publishing;
        this.charge = context.account().newCharge(MemoryUse.REQUESTS);
        DelayedProgress stored = state.table().get(DelayedProgress.ROW);
        if (stored != null) {
            topicId = stored.topicId();
            publishedOffset = stored.offset();
            readOffset = publishedOffset;
        }
    }

    /**
     * Checks that the message could be published now, and completes once it can be sent to {@link #TARGET}. Also stores
     * the progress row, which makes the server look for due messages after a restart even if no client connects.
     *
     * @param topic the broker topic that the message's MQTT topic name maps to
     */
    void admit(PublishService.Sender from, PublishContent content, String topic, Callback<AtomicBatch> callback) {
        try {
            from.user().requirePublish(TopicName.of(content.topic()).topic(), content.topic(), from.clientId());
        } catch (RejectedException denied) {
            callback.onRejected(denied);
            return;
        }
        pubSub.publisher().requireWritable(topic, callback.after(writable -> {
            AtomicBatch batch = progress();
            batch.createQueue(TOPIC);
            state.store(batch, callback);
        }));
    }

    private AtomicBatch progress() {
        AtomicBatch batch = state.newBatch();
        batch.put(DelayedProgress.ROW, new DelayedProgress(topicId, publishedOffset));
        return batch;
    }

    /** Publishes the due messages, and retries what has failed. */
    void sweep() {
        int currentId = pubSub.topics().id(TOPIC);
        if (runningCount > 0 || currentId == TopicDirectory.NO_ID) {
            return;
        }
        if (!due.isEmpty()) {
            publish();
            return;
        }
        if (currentId != topicId) {
            topicId = currentId;
            publishedOffset = 0;
            readOffset = 0;
        }
        try {
            long end = state.endOffset(TOPIC);
            if (readOffset < end) {
                read(end);
            }
        } catch (RejectedException unreadable) {
            onUnreadable(unreadable.detail());
        }
    }

    private void read(long end) {
        long begin = readOffset;
        runningCount++;
        state.offload(reads -> read(reads, begin, end), Callback.of(this::onRead, failure -> {
            runningCount = 0;
            onUnreadable(failure.detail());
        }));
    }

    private void onRead(DueBatch batch) {
        runningCount--;
        due.putAll(batch.messages);
        readOffset = batch.endOffset;
        charge.resize(batch.heapBytes);
        publish();
    }

    private void onUnreadable(String problem) {
        context.warnings().warn("delayed unreadable", "Failed to read " + TOPIC + ", retrying: " + problem);
    }

    /** Runs on a reader thread. */
    private DueBatch read(LocalReads reads, long begin, long end) {
        Map<String, DueMessage> messages = new LinkedHashMap<>();
        long bytes = 0;
        long offset = begin;
        for (; offset < Math.min(end, begin + BATCH_COUNT_MAX) && bytes < BATCH_BYTES_MAX; offset++) {
            DueMessage message = reads.message(TOPIC, offset, DelayedRetained::decode);
            if (message == null || !isPublishable(message.content.topic())) {
                pubSub.discards().add(DiscardReason.UNREADABLE, 1);
                context.warnings()
                        .warn("delayed lost", "Skipping offset " + offset + " of " + TOPIC + ": deleted or invalid");
            } else if (messages.putIfAbsent(message.content.topic(), message) == null) {
                bytes += message.content.heapBytes();
            } else {
                break;
            }
        }
        return new DueBatch(messages, offset, bytes);
    }

    /**
     * Decodes a due message. Its sender gets full rights, because permissions were checked when the message arrived.
     */
    private static DueMessage decode(MessageRecord record) {
        Map<String, String> stored =
                MessageProperties.parse(record.buffer(), record.propertiesIndex(), record.propertiesLength());
        return new DueMessage(
                new PublishService.Sender(
                        PublishContent.publisher(stored),
                        null,
                        Principal.OWNER,
                        stored.getOrDefault(MqttOrigin.USER, ""),
                        record.bornHost(),
                        true),
                PublishContent.restore(stored, record.body()));
    }

    /** Validates the topic name again, because an operator can write arbitrary messages to the internal topic. */
    private static boolean isPublishable(String name) {
        return TopicName.validate(name) == null
                && name.charAt(0) != TopicFilter.SYSTEM_PREFIX
                && MqttRecords.isForApplications(TopicName.of(name).topic());
    }

    private void publish() {
        runningCount = due.size() + 1;
        for (DueMessage message : List.copyOf(due.values())) {
            String name = message.content.topic();
            publishing.publish(
                    message.sender,
                    message.content,
                    0,
                    Callback.of(stored -> onPublished(name), failure -> onPublishFailed(name, failure)));
        }
        onCompleted();
    }

    private void onPublished(String name) {
        due.remove(name);
        onCompleted();
    }

    private void onPublishFailed(String name, RejectedException failure) {
        switch (failure.errorCode().kind()) {
            case BUSY, READ_ONLY, UNAVAILABLE -> {}
            default -> drop(name, failure.detail());
        }
        onCompleted();
    }

    private void drop(String name, String problem) {
        due.remove(name);
        pubSub.discards().add(DiscardReason.UNDELIVERABLE, 1);
        context.warnings().warn("delayed", "Dropped a delayed message to the MQTT topic '" + name + "': " + problem);
    }

    private void onCompleted() {
        if (--runningCount == 0 && due.isEmpty()) {
            publishedOffset = readOffset;
            charge.resize(0);
            AtomicBatch batch = progress();
            batch.trimQueue(TOPIC, topicId, publishedOffset);
            state.store(batch, new LoggingCallback<>("the progress of delayed retained messages"));
            pubSub.later(0, this::sweep);
        }
    }
}
