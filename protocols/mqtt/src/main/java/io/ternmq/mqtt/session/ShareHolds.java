package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.protocol.request.Callback;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.LogTailers;
import io.ternmq.pubsub.PubSub;
import java.util.HashMap;
import java.util.Map;

/**
 * Makes the group of a shared subscription hold its topic while any session has that subscription. Offsets alone do not:
 * the topic may be created or replaced, or the group deleted, while all of those sessions are offline. Event loop only.
 */
final class ShareHolds {
    private static final long REVIEW_MS = 10_000;

    private final PubSub pubSub;
    private final Subscriptions subscriptions;
    /** By group: the id that its topic had when the hold was last stored. */
    private final Map<String, Integer> topicIds = new HashMap<>();

    private long nextReviewMs;

    ShareHolds(PubSub pubSub, Subscriptions subscriptions) {
        this.pubSub = pubSub;
        this.subscriptions = subscriptions;
    }

    /** Call once per second. The next review repeats a write that has failed. */
    void sweep(long nowMs, LogTailers<?> tailers) {
        if (nowMs < nextReviewMs) {
            return;
        }
        nextReviewMs = nowMs + REVIEW_MS;
        topicIds.keySet()
                .removeIf(group ->
                        !subscriptions.hasMembers(group) || !pubSub.topics().hasGroup(group));
        for (SharedFilter filter : subscriptions.sharedFilters()) {
            String group = filter.group();
            String topic = filter.topic(pubSub.mapping());
            Integer id = pubSub.topics().id(topic);
            AtomicBatch batch = pubSub.state().newBatch();
            if (!pubSub.topics().hasGroup(group)) {
                tailers.startGroupAtEnd(batch, group, topic);
            } else if (!id.equals(topicIds.put(group, id))) {
                batch.subscribe(group, topic);
            }
            if (!batch.isEmpty()) {
                pubSub.state().store(batch, Callback.of(stored -> {}, failure -> topicIds.remove(group)));
            }
        }
    }
}
