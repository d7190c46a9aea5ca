package io.ternmq.mqtt.session;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.send.Bundle;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.message.PublicationDraft;
import io.ternmq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.Map;

/** Frees the retained messages of deleted topics. Delivery does not depend on it. Event loop only. */
final class RetainedCleaner {
    private static final long BUNDLE_BYTES_MAX = 256 * 1024;

    private final SessionContext context;
    private final Retained retained;

    /**
     * Also set on the shard thread. Initially true, because a topic may have been deleted while MQTT was not running.
     */
    private volatile boolean isDue = true;

    private boolean isStoring;

    RetainedCleaner(SessionContext context, Retained retained) {
        this.context = context;
        this.retained = retained;
        context.access().broker().catalog().whenTopicChanges(topic -> {
            if (TopicName.isForApplications(topic)) {
                isDue = true;
            }
        });
    }

    /** Checks a newly stored retained message, because its topic's deletion may have overtaken the response. */
    void stored(String topic, Retained.Entry entry) {
        if (isDeleted(topic, entry)) {
            isDue = true;
        }
    }

    private boolean isDeleted(String topic, Retained.Entry entry) {
        return context.topicIds().isDeleted(TopicName.of(topic).topic(), entry.topicId(), entry.position());
    }

    /** Call once per second. */
    void sweep() {
        if (!isDue || isStoring) {
            return;
        }
        isDue = false;
        Access access = context.access();
        Bundle bundle = access.sending().bundle();
        Map<String, Retained.Entry> removed = new HashMap<>();
        for (Map.Entry<String, Retained.Entry> each : retained.entries()) {
            if (bundle.bytes() < BUNDLE_BYTES_MAX && isDeleted(each.getKey(), each.getValue())) {
                Bundle removal = access.sending().bundle();
                PublicationDraft.addTombstone(removal, each.getKey());
                context.rows().removeRetained(removal, each.getKey());
                context.rows().ifStillRetained(bundle, each.getKey(), each.getValue(), removal);
                removed.put(each.getKey(), each.getValue());
            }
        }
        if (!removed.isEmpty()) {
            store(bundle, removed);
        }
    }

    private void store(Bundle bundle, Map<String, Retained.Entry> removed) {
        Access access = context.access();
        isStoring = true;
        isDue = true;
        access.sending().store(access.own(), bundle, new Answer<>() {
            @Override
            public void done(Bundle stored) {
                isStoring = false;
                removed.forEach((topic, entry) -> {
                    if (entry.equals(retained.get(topic))) {
                        retained.remove(topic);
                    }
                });
                sweep();
            }

            @Override
            public void refused(RefusedException why) {
                isStoring = false;
            }

            @Override
            public void unknown(String detail) {
                isStoring = false;
            }
        });
    }
}
