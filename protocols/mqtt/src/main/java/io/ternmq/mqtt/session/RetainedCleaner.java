package io.ternmq.mqtt.session;

import io.ternmq.broker.request.Callback;
import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.mqtt.context.MqttContext;
import io.ternmq.mqtt.message.MqttProduceRequest;
import io.ternmq.mqtt.topic.TopicName;
import io.ternmq.shard.command.RejectedException;
import java.util.HashMap;
import java.util.Map;

/** Frees the retained messages of deleted topics. Delivery does not depend on it. Event loop only. */
final class RetainedCleaner {
    private static final long BATCH_BYTES_MAX = 256 * 1024;

    private final SessionContext context;
    private final RetainedIndex retainedIndex;

    /**
     * Also set on the shard thread. Initially true, because a topic may have been deleted while MQTT was not running.
     */
    private volatile boolean isDue = true;

    private boolean isStoring;

    RetainedCleaner(SessionContext context, RetainedIndex retainedIndex) {
        this.context = context;
        this.retainedIndex = retainedIndex;
        context.mqttContext().broker().catalog().addTopicListener(topic -> {
            if (TopicName.isForApplications(topic)) {
                isDue = true;
            }
        });
    }

    /** Checks a newly stored retained message, because its topic's deletion may have overtaken the response. */
    void stored(String topic, RetainedIndex.Entry entry) {
        if (isDeleted(topic, entry)) {
            isDue = true;
        }
    }

    private boolean isDeleted(String topic, RetainedIndex.Entry entry) {
        return context.topicIds().isDeleted(TopicName.of(topic).topic(), entry.topicId(), entry.position());
    }

    /** Call once per second. */
    void sweep() {
        if (!isDue || isStoring) {
            return;
        }
        isDue = false;
        MqttContext mqttContext = context.mqttContext();
        AtomicBatch atomicBatch = mqttContext.sending().newBatch();
        Map<String, RetainedIndex.Entry> removed = new HashMap<>();
        for (Map.Entry<String, RetainedIndex.Entry> each : retainedIndex.entries()) {
            if (atomicBatch.bytes() < BATCH_BYTES_MAX && isDeleted(each.getKey(), each.getValue())) {
                AtomicBatch removal = mqttContext.sending().newBatch();
                MqttProduceRequest.addTombstone(removal, each.getKey());
                context.store().removeRetained(removal, each.getKey());
                context.store().ifStillRetained(atomicBatch, each.getKey(), each.getValue(), removal);
                removed.put(each.getKey(), each.getValue());
            }
        }
        if (!removed.isEmpty()) {
            store(atomicBatch, removed);
        }
    }

    private void store(AtomicBatch atomicBatch, Map<String, RetainedIndex.Entry> removed) {
        MqttContext mqttContext = context.mqttContext();
        isStoring = true;
        isDue = true;
        mqttContext.sending().store(mqttContext.internalClient(), atomicBatch, new Callback<>() {
            @Override
            public void onSuccess(AtomicBatch stored) {
                isStoring = false;
                removed.forEach((topic, entry) -> {
                    if (entry.equals(retainedIndex.get(topic))) {
                        retainedIndex.remove(topic);
                    }
                });
                sweep();
            }

            @Override
            public void onRejected(RejectedException rejection) {
                isStoring = false;
            }

            @Override
            public void onUnknown(String detail) {
                isStoring = false;
            }
        });
    }
}
