package io.ternmq.mqtt.session;

import io.ternmq.broker.request.Callback;
import io.ternmq.node.pubsub.LoggingCallback;
import io.ternmq.node.pubsub.MqttRecords;
import io.ternmq.node.pubsub.RetainedRef;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.shard.command.RejectedException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the index of retained messages in sync with the shards, and frees the retained messages of deleted topics.
 * This cleanup only saves space: messages of deleted topics are not delivered even before it runs. Event loop only.
 */
final class RetainedMessages {
    /** Limits one removal to about 256 KB of records. */
    private static final int REMOVED_CHARS_MAX = 128 * 1024;

    private static final int ROW_CHARS = 256;

    private final SessionContext context;
    private final RetainedIndex index;

    /**
     * Whether the next sweep must look for retained messages of deleted topics. Volatile because the shard thread also
     * sets it. Initially true, because a topic may have been deleted while MQTT was not running.
     */
    private volatile boolean isDue = true;

    /** The shards with a removal in progress. */
    private final BitSet cleaning = new BitSet();

    RetainedMessages(SessionContext context) {
        this.context = context;
        this.index = new RetainedIndex(context.account());
        context.pubSub().topics().addListener(topic -> {
            if (MqttRecords.isForApplications(topic)
                    || context.pubSub().mapping().commonTopics().contains(topic)) {
                isDue = true;
            }
        });
        context.pubSub()
                .state()
                .forEach(RetainedRef.PREFIX, (topic, text) -> stored(0, topic, RetainedRef.parse(0, text)));
    }

    RetainedIndex index() {
        return index;
    }

    /**
     * Replaces the indexed retained messages of one shard with those in the shard's stored entries. Not used for the
     * metadata shard.
     */
    void load(int shard, Map<String, String> rows) {
        index.removeShard(shard);
        rows.forEach((key, text) -> {
            if (key.startsWith(RetainedRef.PREFIX)) {
                stored(shard, key.substring(RetainedRef.PREFIX.length()), RetainedRef.parse(shard, text));
            }
        });
    }

    /** @param entry the topic's new retained message; null if the shard has removed it */
    void stored(int shard, String topic, @Nullable RetainedRef entry) {
        RetainedRef previous = entry == null ? index.remove(topic) : index.put(topic, entry);
        // The replaced message is in another shard, because it was stored before the topic was spread over the shards.
        if (previous != null && previous.shard() != shard) {
            context.pubSub()
                    .publisher()
                    .removeRetained(
                            previous.shard(),
                            Map.of(topic, previous),
                            new LoggingCallback<>("the removal of a replaced retained message"));
        }
        // The topic may have been deleted after the message was stored but before the shard's response arrived here.
        if (entry != null && isDeleted(topic, entry)) {
            isDue = true;
        }
    }

    private boolean isDeleted(String topic, RetainedRef entry) {
        return context.topicIds().isDeleted(TopicName.of(topic).topic(), entry.topicId(), entry.location());
    }

    /** Call once per second. */
    void sweep() {
        if (!isDue) {
            return;
        }
        isDue = false;
        Map<Integer, Removal> removals = new HashMap<>();
        for (Map.Entry<String, RetainedRef> each : index.entries()) {
            if (isDeleted(each.getKey(), each.getValue())) {
                isDue = true;
                if (!cleaning.get(each.getValue().shard())) {
                    removals.computeIfAbsent(each.getValue().shard(), Removal::new)
                            .add(each.getKey(), each.getValue());
                }
            }
        }
        removals.keySet().forEach(cleaning::set);
        removals.forEach(
                (shard, removal) -> context.pubSub().publisher().removeRetained(shard, removal.entries, removal));
    }

    private final class Removal implements Callback<Boolean> {
        private final int shard;
        private final Map<String, RetainedRef> entries = new HashMap<>();
        private long chars;

        Removal(int shard) {
            this.shard = shard;
        }

        void add(String topic, RetainedRef entry) {
            if (chars < REMOVED_CHARS_MAX) {
                entries.put(topic, entry);
                chars += ROW_CHARS + topic.length();
            }
        }

        @Override
        public void onSuccess(Boolean stored) {
            cleaning.clear(shard);
            entries.forEach((topic, entry) -> {
                if (entry.equals(index.get(topic))) {
                    stored(shard, topic, null);
                }
            });
            sweep();
        }

        @Override
        public void onRejected(RejectedException rejection) {
            cleaning.clear(shard);
        }

        @Override
        public void onUnknown(String detail) {
            cleaning.clear(shard);
        }
    }
}
