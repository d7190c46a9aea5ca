package io.ternmq.mqtt.session;

import io.ternmq.broker.core.RateLimitedLog;
import io.ternmq.broker.request.Callback;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.broker.send.ProduceCallback;
import io.ternmq.broker.send.StoredMessages;
import io.ternmq.mqtt.context.MqttContext;
import io.ternmq.mqtt.message.MqttProduceRequest;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryUse;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the messages that clients publish. Confined to the MQTT event loop. */
public final class PublishService {
    private static final Logger LOG = LoggerFactory.getLogger(PublishService.class);

    /** The unreleased QoS 2 packet ids that a session may have while the memory budget is exhausted. */
    private static final int UNRELEASED_MAX_WHILE_FULL = 32;

    private final MqttContext mqttContext;
    private final MqttSessions mqttSessions;
    private final RateLimitedLog warnings;

    public PublishService(MqttContext mqttContext, MqttSessions mqttSessions) {
        this.mqttContext = mqttContext;
        this.mqttSessions = mqttSessions;
        this.warnings = new RateLimitedLog(LOG, mqttContext::nowMs);
    }

    /**
     * Stores a message. QoS 2 messages are deduplicated, because the client resends them until acknowledged, possibly
     * on another connection. The QoS 2 packet id and any retained copy are stored atomically with the message.
     *
     * @param from the publisher
     * @param mqttSession the publisher's session
     * @param packetId the packet id for QoS 2; 0 otherwise
     */
    public void publish(
            Client from,
            MqttSession mqttSession,
            MqttProduceRequest.Content content,
            int packetId,
            Callback<Boolean> callback) {
        if (packetId == 0) {
            store(from, mqttSession, content, packetId, callback);
        } else if (mqttSession.received().contains(packetId)) {
            callback.onSuccess(true); // A duplicate: the client missed the PUBREC.
        } else {
            Callback<Boolean> all = mqttSession.pendingPublishes().begin(packetId, callback);
            if (all != null) {
                store(from, mqttSession, content, packetId, all);
            }
        }
    }

    private void store(
            Client from,
            MqttSession mqttSession,
            MqttProduceRequest.Content content,
            int packetId,
            Callback<Boolean> callback) {
        RejectedException error = packetId == 0 ? null : checkPacketIdMemory(mqttSession);
        Charge reserved = mqttContext.broker().memory().newCharge(MemoryUse.METADATA);
        if (error == null && content.isRetained() && content.payload().length > 0) {
            error = mqttSessions.reserveRetained(content.topic(), reserved);
        }
        if (error == null) {
            store(
                    from,
                    mqttSession,
                    content,
                    packetId,
                    content.isRetained(),
                    new ReservationCallback<>(reserved, callback));
        } else if (content.qos() == 0 || from == mqttContext.internalClient()) {
            // A rejection of a will or a QoS 0 message cannot be reported, so at least deliver it to current
            // subscribers.
            warnings.warn(
                    "not retained",
                    "Delivered a message of the MQTT client '" + mqttSession.clientId() + "' without retaining it: "
                            + error.detail());
            store(from, mqttSession, content, packetId, false, callback);
        } else {
            callback.onRejected(error);
        }
    }

    private @Nullable RejectedException checkPacketIdMemory(MqttSession mqttSession) {
        MemoryAccount memory = mqttContext.broker().memory();
        MemoryUse use = Subscriptions.useOf(mqttSession);
        boolean fits = mqttSession.received().size() < UNRELEASED_MAX_WHILE_FULL
                || memory.hasCapacity(use, MqttDelivery.HEAP_BYTES);
        return fits ? null : RejectedException.overBudget(memory, use);
    }

    private void store(
            Client from,
            MqttSession mqttSession,
            MqttProduceRequest.Content content,
            int packetId,
            boolean retains,
            Callback<Boolean> callback) {
        AtomicBatch atomicBatch = mqttContext.sending().newBatch();
        SessionQueue sessionQueue = mqttSession.queue();
        if (packetId > 0 && sessionQueue != null) {
            mqttSessions.rows().putReceived(atomicBatch, sessionQueue.topic(), packetId);
        }
        MqttProduceRequest draft = new MqttProduceRequest(
                mqttContext.broker().catalog(), content, mqttSession.clientId(), mqttContext.nowMs(), atomicBatch);
        Runnable updateRetained = retains ? retain(draft, content, atomicBatch) : () -> {};
        mqttContext.sending().send(from, draft, new ProduceCallback() {
            @Override
            public void onSuccess(StoredMessages stored) {
                if (packetId > 0) {
                    mqttSessions.received(mqttSession, packetId);
                }
                updateRetained.run();
                callback.onSuccess(true);
            }

            @Override
            public void onRejected(RejectedException rejection) {
                callback.onRejected(rejection);
            }

            @Override
            public void onUnknown(String detail) {
                callback.onUnknown(detail);
            }
        });
    }

    /**
     * Adds the retained copy and returns the action to run once the batch is stored. An empty message is written too,
     * or compaction would keep the previous one forever.
     */
    private Runnable retain(MqttProduceRequest draft, MqttProduceRequest.Content content, AtomicBatch atomicBatch) {
        String topic = content.topic();
        boolean isEmpty = content.payload().length == 0;
        if (isEmpty && !mqttSessions.retained().has(topic)) {
            return () -> {};
        }
        EncodedMessage retainedCopy = draft.addRetainedCopy(atomicBatch);
        if (isEmpty) {
            mqttSessions.rows().removeRetained(atomicBatch, topic);
            return () -> mqttSessions.retained().remove(topic);
        }
        AtomicReference<RetainedIndex.@Nullable Entry> stored = new AtomicReference<>();
        mqttSessions.rows().putRetained(atomicBatch, topic, retainedCopy, stored::set);
        return () -> {
            RetainedIndex.Entry entry = stored.get();
            if (entry != null) {
                mqttSessions.retain(topic, entry);
            }
        };
    }

    /**
     * Releases a QoS 2 packet id, and completes once that is persisted. A later connection is stored after this, so it
     * sees the release.
     */
    public void release(MqttSession mqttSession, int packetId, Callback<Boolean> callback) {
        SessionQueue sessionQueue = mqttSession.queue();
        if (sessionQueue == null || !mqttSession.received().contains(packetId)) {
            callback.onSuccess(mqttSession.removeReceived(packetId));
            return;
        }
        AtomicBatch atomicBatch = mqttContext.sending().newBatch();
        mqttSessions.rows().removeReceived(atomicBatch, sessionQueue.topic(), packetId);
        mqttContext
                .sending()
                .store(
                        mqttContext.internalClient(),
                        atomicBatch,
                        callback.after(stored -> callback.onSuccess(mqttSession.removeReceived(packetId))));
    }
}
